import { Client } from "ssh2";
import { HostsAdapter } from "../../../engine/adapters/hosts/hosts";
import { hosts, place } from "./one-host";
import { describeWithHosts, TestHost } from "./test-host";

jest.setTimeout(30_000);

// The connection to a member is renewed in the background, and an SSH connection that stays open keeps Node running.
describeWithHosts("closed hosts open no SSH connection", () => {
  const host = new TestHost(place.name, "127.0.0.1");
  const dials = jest.spyOn(Client.prototype, "connect");

  beforeAll(() => host.start());
  afterEach(() => {
    for (const client of dials.mock.contexts) client.end();
    dials.mockClear();
  });
  afterAll(() => host.remove());

  test.each([
    ["directly", () => ({})],
    ["behind a jump host", () => ({ jumpHost: host.access })],
  ])("for a connection to a member that is being opened %s", async (_, route) => {
    const members = [{ ...place, address: "127.0.0.1", listenAddress: "127.0.0.1" }];
    const spec = { name: "etcd", namespace: "hosts", hosts: { ...hosts, members } };
    const adapter = new HostsAdapter(spec, { hosts: [{ ...host.access, ...route() }] });
    const connect = () => adapter.transport().connect({ pod: place.name }, host.port, 10_000);
    (await connect()).resume();
    const before = dials.mock.calls.length;

    const opening = connect().catch((error) => error);
    await adapter.close();
    await opening;
    const later = await connect().catch((error) => error);

    expect(dials.mock.calls.length).toBe(before);
    expect(later).toMatchObject({ kind: "no-answer" });
  });
});
