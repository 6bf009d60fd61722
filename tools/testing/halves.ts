import { join } from "node:path";
import { repository } from "../cluster/clone.ts";
import { sum } from "../tally.ts";
import { endToEnd } from "./end-to-end.ts";
import { adapters, hosts, inTheWaits, programs } from "./projects.ts";
import type { Suite } from "./suite.ts";
import { SUITES } from "./suites.ts";

/* CI runs the suites lint, typecheck, unit, hosts and main, most of the simulation, and one file of adoption. These two halves divide them. */

/** Removes and adds TLS, changes the CA and rotates, on three members under load. */
const MAIN_JOB = "tests/e2e/three-members.test.ts";

/** `make test` */
export const FIRST_HALF: Record<string, Suite> = {
  lint: SUITES.lint!,
  typecheck: SUITES.typecheck!,
  unit: inTheWaits("unit tests and a sample of the simulation", "unit", "sample"),
  main: { files: [MAIN_JOB], run: (files) => endToEnd(files, { tools: ["etcd-writer"], testImages: false }) },
};

/** Each run empties its folder, and the logs of a failure in the first half must outlast the second. */
const folder = `${process.env.PULUMI_ETCD_E2E_FOLDER ?? join(repository, "node_modules/.cache/pulumi-etcd-e2e")}-rest`;

/** `make test-rest` */
export const SECOND_HALF: Record<string, Suite> = {
  simulation: inTheWaits("slow unit tests and the simulation", "slow", "simulation"),
  programs,
  hosts,
  // The adapters mostly wait, and the machines have their own network.
  "adapters and adoption": {
    projects: adapters.projects!,
    files: ["tests/hosts/adoption/one-layout.test.ts"],
    run: async (files) => sum(...(await Promise.all([adapters.run([]), SUITES.adoption!.run(files)]))),
  },
  main: {
    files: SUITES.main!.files!.filter((file) => file !== MAIN_JOB),
    run: (files) => endToEnd(files, { petSets: true, folder }),
  },
};
