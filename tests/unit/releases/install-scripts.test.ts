import { parseHosts } from "../../../config";
import { installScript } from "../../../manifests";

/** The default of earlier releases. */
const RELEASED = "3.7.3";

// The program renders them from the package's default, and other user data would replace machines.
test("install scripts and their units are the same with the released default and with today's", () => {
  const scriptOf = (more: object): string => {
    const hosts = [1, 2, 3].map((n) => ({ name: `etcd-${n}`, address: `192.0.2.${n}` }));
    const settings = { defragmentAtStart: "100Mi", corruptionCheck: { initial: true } };
    const backup = { schedule: "@daily", directory: "/backups" };
    return installScript(
      parseHosts({ defaults: 2, hosts, settings, backup, ...more }).spec,
      0,
      undefined,
      "owner",
      true,
      true,
    );
  };
  expect(scriptOf({})).toBe(scriptOf({ version: RELEASED }));
});
