#!/usr/bin/env node
import { text } from "node:stream/consumers";
import { STANDARD_STREAMS } from "../shared";
import { run } from "./command";

const streams = {
  input: () => (process.stdin.isTTY ? undefined : text(process.stdin)),
  ...STANDARD_STREAMS,
};

run(process.argv.slice(2), streams).then((code) => {
  process.exitCode = code;
});
