import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/clone.ts";
import { reportOf } from "./report-page.ts";
import { allRuns, PUBLISHED } from "./results.ts";
import { SUITES } from "./suites.ts";

const { page, data } = reportOf(repository, SUITES, allRuns(repository));
writeFileSync(join(repository, PUBLISHED), data);
writeFileSync(join(repository, "docs/reports/release.md"), page);
