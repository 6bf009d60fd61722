#!/usr/bin/env node
import { STANDARD_STREAMS } from "../shared";
import { run } from "./command";

run(process.argv.slice(2), STANDARD_STREAMS).then((code) => {
  process.exitCode = code;
});
