import { PULUMI_TERMS, parseHosts, parseSpec } from "../../../config";
import { failureText } from "../../../engine/driver";
import { BASE as COMMON, GitOpsStory } from "./gitops";
import { HostsScenario } from "./hosts/scenario";
import { authority, issue } from "./leaves";
import { checkNextPreview } from "./next-preview";
import { preview, upWithoutPreview } from "./program";
import { Deployment, DynamicState } from "./pulumi";
import { Scenario } from "./scenario";
import { ANY_NAME } from "./specs";
import { BEGINNING } from "./timeline";

/*
 * The three ways to run an update, behind one interface. `job` is a preview followed by an update, and returns what its
 * user sees. `tls: SUPPLIED` stands for certificates from elsewhere, which `supply` writes. `hasChanges`: whether
 * a preview fails with `--expect-no-changes`.
 */

/** The simulated hosts have this release. */
const VERSION = { version: "3.7.5" };
const BASE = { ...COMMON, ...VERSION };

export const DAY_MS = 86_400_000;
export const SUPPLIED = {
  secrets: { server: "given-x-server", peer: "given-x-peer", client: "given-x-client" },
  ...ANY_NAME,
};

let serial = 1000;

/** Certificates for the names of `spec`. Their age and lifetime, and the age of their one-year CA, are in days. */
function certificatesFor(
  spec,
  { ca = "corp", caAge = 100, age = 0, lifetime = 90, usages, intermediateEnds, serverName = "db" },
) {
  const signer = authority(ca, 0, BEGINNING - caAge * DAY_MS);
  const signsWith =
    intermediateEnds && signer.intermediate("below", { notAfter: new Date(BEGINNING + intermediateEnds * DAY_MS) });
  const leaves = spec.tls.certificates.map(({ alias, dnsNames, ipAddresses }) => {
    const wish = {
      commonName: alias === "server" ? serverName : "root",
      dnsNames,
      ipAddresses,
      duration: `${lifetime * 24}h`,
    };
    return [alias, issue(signer, wish, serial++, BEGINNING - age * DAY_MS, { usages, signsWith })];
  });
  return { ca: signer.certificate, leaves: Object.fromEntries(leaves) };
}

const codeIn = (error) => /^ETCD_\w+/.exec(error.printed ?? failureText(error))?.[0] ?? error.name;

class OnKubernetes {
  get world() {
    return this.scenario.world;
  }

  supply(terms) {
    const { ca, leaves } = certificatesFor(parseSpec({ ...BASE, tls: { issuer: {} } }).spec, terms);
    for (const [alias, name] of Object.entries(SUPPLIED.secrets))
      this.world.certManager.giveSecret(name, { ...leaves[alias], ca });
  }

  setLastSnapshot(time) {
    const status = { lastSuccessfulTime: new Date(time).toISOString() };
    this.world.surroundings.set("CronJob/db", { kind: "CronJob", metadata: { name: "db" }, status });
  }
}

/** Pulumi shows the preview's lines, and the program fails if this update has recorded outages. */
async function pulumiJob(world, { preview: runPreview, update, afterSuccess, outputs }) {
  const [startedAt, seen] = [world.now(), { plan: [], warnings: [], errors: [], exit: 0 }];
  try {
    const { notes, warnings, changed } = await runPreview();
    Object.assign(seen, { plan: notes.filter((line) => !warnings.includes(line)), warnings });
    if (!update) return { ...seen, hasChanges: changed.length > 0 };
    seen.warnings.push(...(await update()).warnings);
    const { at = 0, lines, codes = ["ETCD_OUTAGE_NEAR"] } = outputs().outages ?? {};
    if (at >= startedAt) return { ...seen, errors: lines, exit: codes[0] };
    if (changed.length > 0) await afterSuccess();
    return seen;
  } catch (error) {
    return { ...seen, errors: error.message.split("\n"), exit: codeIn(error) };
  }
}

export class PulumiDriver extends OnKubernetes {
  async begin() {
    this.scenario = await Scenario.settled(parseSpec(BASE).spec);
    return this;
  }

  job(config, { isPreview, account = (ports) => ports } = {}) {
    const { faults, state, world } = this.scenario;
    const { spec } = parseSpec({ ...BASE, ...config });
    world.certManager.updatedAt = world.now();
    world.data.update = { spec, startedAt: world.now() };
    return pulumiJob(world, {
      preview: () => faults.run((ports) => preview(account(ports), spec, state)),
      update: !isPreview && (() => faults.run((ports) => upWithoutPreview(ports, spec, state))),
      afterSuccess: () => this.scenario.checkNextPreview(spec),
      outputs: () => state.dynamic.outputs("membership"),
    });
  }
}

export class CommandDriver extends OnKubernetes {
  async begin() {
    // With the same terms, the same message is the same text.
    this.scenario = await GitOpsStory.running(VERSION, { terms: PULUMI_TERMS });
    return this;
  }

  async job(config, options) {
    const { failure, hasChanges } = await this.scenario.update({ ...VERSION, ...config }, options).then(
      (isDue) => (options?.isPreview ? { hasChanges: isDue } : {}),
      (failure) => ({ failure }),
    );
    const { lines, warnings } = this.scenario;
    const shown = lines.includes("Updating:") ? lines.slice(0, lines.indexOf("Updating:")) : lines;
    const plan = shown.filter((line) => !warnings.includes(line));
    return {
      plan,
      warnings,
      errors: failure?.message.split("\n") ?? [],
      exit: failure ? codeIn(failure) : 0,
      hasChanges,
    };
  }
}

export class HostsDriver {
  scenario = new HostsScenario(3, []);
  state = new DynamicState();
  hosts = this.world.spec.hosts.members.map(({ name, address }) => ({ name, address }));

  get world() {
    return this.scenario.world;
  }

  async begin() {
    await this.job({});
    return this;
  }

  specOf({ tls, backup, ...config }) {
    const { namespace: _, ...base } = BASE;
    const more = {
      ...(tls && { tls: { client: tls.client, certificates: tls.certificates, pauseCAChange: tls.pauseCAChange } }),
      ...(backup && { backup: { ...backup, directory: "/backups" } }),
    };
    return parseHosts({ ...base, hosts: this.hosts, ...config, ...more }, ["server", "peer", "client"]).spec;
  }

  supply(terms) {
    this.supplied = certificatesFor(this.specOf({ tls: SUPPLIED }), terms);
  }

  setLastSnapshot(time) {
    const name = `db-${new Date(time).toISOString().replace(/[-:]|\.\d+/g, "")}.db`;
    for (const { data } of this.world.machines) data.snapshots.add(name);
  }

  /** `more`: further inputs of the resource. */
  job(config, { isPreview, more } = {}) {
    const spec = this.specOf(config);
    const outputs = () => this.state.outputs("hosts");
    const declare = (dryRun) => async (ports) => {
      const run = new Deployment(ports, this.state, dryRun);
      const { applications, revocations } = outputs() ?? {};
      const given = { ...(spec.tls && this.supplied), last: { applications, revocations }, ...more };
      await run.declare("hosts", { spec, access: { hosts: [] }, owner: "organization/etcd/test", ...given });
      return { notes: run.lines, warnings: run.warnings, changed: [...run.changed.keys()] };
    };
    this.world.data.update = { spec, startedAt: this.world.now() };
    const { faults } = this.scenario;
    const deploy = (dryRun) => () => faults.run(spec, outputs()?.spec, declare(dryRun));
    const findWork = async () => {
      const { notes, warnings, changed } = await faults.inspect(spec, declare(true));
      // A near outage counts as a change, too. It has a warning and no plan.
      const isReport = warnings.length > 0 && !notes.some((line) => line.startsWith("Plan:"));
      return changed.length === 0 || isReport ? [] : [...changed, ...notes];
    };
    const afterSuccess = () => checkNextPreview(this.scenario, spec, findWork);
    return pulumiJob(this.world, { preview: deploy(true), update: !isPreview && deploy(false), afterSuccess, outputs });
  }
}
