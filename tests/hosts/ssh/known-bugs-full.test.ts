import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DEFAULT_VERSION } from "../../../config";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { HostsStack } from "./stack";
import { describeWithHosts, testHosts } from "./test-host";

jest.setTimeout(600_000);

const OLD = "3.7.3";
const WARNING = `etcd:binary: etcd ${OLD} has a known bug`;

describeWithHosts("known bugs of the binary on hosts; a small supervisor instead of systemd", () => {
  const stack = new HostsStack(testHosts("127.0.0.141", "127.0.0.142", "127.0.0.143"));
  let folder: string;
  const old = (): string => join(folder, "etcd");

  const install = (file: string): void => {
    for (const host of stack.hosts)
      host.inside(`umount -l /usr/local/bin/etcd; rm /usr/local/bin/etcd; install ${file} /usr/local/bin/etcd`);
  };
  const copyOf = (file: string) => ({ file, sha256: createHash("sha256").update(readFileSync(file)).digest("hex") });
  const printed = (changes = {}): Promise<string> => stack.preview(changes).then(() => stack.printed);

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "old-etcd-"));
    // Only the newest releases are built, so a copy that calls itself older stands in.
    writeFileSync(old(), readFileSync(findEtcd()!, "latin1").replaceAll(DEFAULT_VERSION, OLD), "latin1");
    await stack.cluster.start();
  });
  afterAll(async () => {
    await stack.remove();
    rmSync(folder, { recursive: true });
  });

  test("the installed binary counts and not `version`, and the running one until the members restart", async () => {
    stack.reset();
    expect(await printed({ version: OLD })).not.toContain("known bug");
    install(old());
    expect(await printed()).toContain(WARNING);
    await stack.create();
    expect((await stack.preview()).hasChanges).toBe(false);
    expect(stack.printed).toContain(`Install etcd ${DEFAULT_VERSION} as /usr/local/bin/etcd on every host`);
    install(findEtcd()!);
    expect(await printed()).toMatch(new RegExp(`${WARNING}.* The hosts have etcd ${DEFAULT_VERSION} already`));
    const { restarts } = await stack.up({ version: DEFAULT_VERSION, rollout: { restart: "1" } });
    expect(restarts).toHaveLength(3);
    expect(stack.printed).not.toContain("known bug");
    await stack.expectWhole();
  });

  test("binary.file counts before it is copied", async () => {
    await stack.up({ binary: copyOf(old()) });
    expect(stack.printed).toContain(WARNING);
    expect(await printed()).toContain(
      `Set etcd:binary.file and etcd:binary.sha256 to those of etcd ${DEFAULT_VERSION}`,
    );
    await stack.up({ binary: copyOf(findEtcd()!), version: DEFAULT_VERSION });
    expect(stack.printed).not.toContain("known bug");
    await stack.expectWhole();
  });
});
