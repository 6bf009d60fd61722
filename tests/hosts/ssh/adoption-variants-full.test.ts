import { setUpByHand } from "./hand-made";
import { answering } from "./identities";
import { describeSideBySide } from "./side-by-side";
import { type ClientWay, overTls } from "./writer";

jest.setTimeout(300_000);

const PLAIN: ClientWay = { scheme: "http" };

describeSideBySide("one host with an etcd without TLS that was set up by hand; a small supervisor instead of systemd", {
  "one restart": {
    address: "127.0.0.44",
    run: async (own) => {
      setUpByHand([own.host]);
      const before = await answering(own.address);
      expect(await own.takeOver(own.cluster.request({}), [PLAIN])).toBe(1);
      expect(await answering(own.address)).toEqual(before);
    },
  },
  "TLS can be added in the same update": {
    address: "127.0.0.45",
    run: async (own) => {
      const { address, authority, cluster, host, server } = own;
      setUpByHand([host]);
      const before = await answering(address);
      const request = cluster.request({ tls: {} }, [authority], { server });
      expect(await own.takeOver(request, [PLAIN, overTls(authority, server)])).toBe(1);
      expect(await answering(address, authority, server)).toEqual(before);
    },
  },
});

describeSideBySide("one host whose etcd has a port for HTTP; a small supervisor instead of systemd", {
  "it needs the key, and its HTTP clients go on": {
    address: "127.0.0.184",
    run: async (own) => {
      const { address, authority, cluster, host, server } = own;
      setUpByHand([host], { authority, leaf: server, httpPort: 2382 });
      const before = await answering(address, authority, server);
      const request = (settings) => cluster.request({ tls: {}, settings }, [authority], { server });
      await expect(cluster.plan(request({}))).rejects.toThrow(/settings.httpPort.*Set it to 2382/);
      expect(await own.takeOver(request({ httpPort: 2382 }), [{ ...overTls(authority, server), port: 2382 }])).toBe(1);
      expect(await answering(address, authority, server)).toEqual(before);
    },
  },
});
