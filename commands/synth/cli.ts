#!/usr/bin/env node
import { ignoreClosedPipes, STANDARD_STREAMS } from "../shared";
import { run } from "./command";

ignoreClosedPipes();

run(process.argv.slice(2), STANDARD_STREAMS).then((code) => {
  process.exitCode = code;
});
