#!/usr/bin/env node
import { text } from "node:stream/consumers";
import { ignoreClosedPipes, STANDARD_STREAMS } from "../shared";
import { run } from "./command";

ignoreClosedPipes();

const streams = {
  input: () => (process.stdin.isTTY ? undefined : text(process.stdin)),
  ...STANDARD_STREAMS,
};

run(process.argv.slice(2), streams).then((code) => {
  process.exitCode = code;
});
