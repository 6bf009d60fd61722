import { appendFileSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { describeWithMachines } from "../../systemd/machine";
import { STORY_MS } from "../story";
import { generate } from "./generate";
import { titleOf } from "./installation";
import { checkAdoption } from "./property";

/*
 * Whatever somebody has installed, adoption either keeps it or refuses it and changes nothing.
 * PULUMI_ETCD_SEEDS=1-40,45 chooses other installations. With PULUMI_ETCD_SET_UP_ONLY=1, they are only started.
 */

/** One member without TLS, three with a CA whose key is lost, and three that are refused for their metrics URL. */
const USUAL_SEEDS = "1,21,22";
const RESULTS = join(__dirname, "../../../../node_modules/.cache/pulumi-etcd-adoption/generated.txt");

function seedsIn(list: string): number[] {
  return list.split(",").flatMap((range) => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    const length = Number(last) - Number(first) + 1;
    if (!(length > 0)) throw new Error(`PULUMI_ETCD_SEEDS must be like 1-40,45, but has "${range}"`);
    return Array.from({ length }, (_, index) => Number(first) + index);
  });
}

async function recorded(seed: number, check: () => Promise<string>): Promise<void> {
  const started = Date.now();
  const record = (result: string) => {
    mkdirSync(dirname(RESULTS), { recursive: true });
    const seconds = Math.round((Date.now() - started) / 1000);
    appendFileSync(RESULTS, `seed ${seed}\t${seconds} s\t${result.split("\n")[0]}\n`);
  };
  await check().then(record, (error) => {
    record(`FAILED: ${error.message}`);
    throw error;
  });
}

describeWithMachines("is adopted as it is, or left alone", () => {
  const setsUpOnly = process.env.PULUMI_ETCD_SET_UP_ONLY === "1";
  for (const seed of seedsIn(process.env.PULUMI_ETCD_SEEDS || USUAL_SEEDS)) {
    const installation = generate(seed);
    test(titleOf(installation), () => recorded(seed, () => checkAdoption(installation, setsUpOnly)), STORY_MS);
  }
});
