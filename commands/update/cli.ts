#!/usr/bin/env node
import { ignoreClosedPipes, STANDARD_STREAMS } from "../shared";
import { run } from "./command";

ignoreClosedPipes();

// Idle connections to the members would keep the process alive.
run(process.argv.slice(2), STANDARD_STREAMS).then((code) => process.stdout.write("", () => process.exit(code)));
