#!/usr/bin/env node
import { ignoreClosedPipes, STANDARD_STREAMS } from "../shared";
import { readPiped, run } from "./command";

ignoreClosedPipes();

const streams = {
  input: () => (process.stdin.isTTY ? undefined : readPiped(process.stdin)),
  ...STANDARD_STREAMS,
};

run(process.argv.slice(2), streams).then((code) => {
  process.exitCode = code;
});
