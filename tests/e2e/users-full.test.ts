import { CLUSTER, describeCreation, describeOnCluster, onScenario } from "./harness";
import { putUserSecret } from "./harness/cluster/user-secret";
import { enableAuthentication } from "./harness/load/etcd-writer";
import { etcdctl } from "./harness/load/etcdctl";

const UPDATE_MS = 180_000;

describeOnCluster("etcd's users", () => {
  const { step, current } = onScenario({ name: "users", replicas: 1, issuerKind: "Issuer" });

  const putSecret = (name: string, password: string, formerPassword?: string) =>
    putUserSecret(current().kube, current().namespace, `etcd-${name}`, { name, password }, formerPassword);

  const put = (key: string, user?: string) =>
    etcdctl(current(), "http", ...(user === undefined ? [] : [`--user=${user}`]), "put", key, "1");

  describeCreation("created without any", step, current, "http");

  step(
    "if they were set up by hand, the preview is refused without a user, its Secret or its password",
    async () => {
      const { stack, environment, members, folder, kube, namespace } = current();
      const running = async () => [
        (await kube.get("apps/v1", "StatefulSet", CLUSTER, namespace))?.metadata.resourceVersion,
        ...(await kube.identities(namespace)),
      ];
      const expectRefused = async (...says: string[]) => {
        const before = await running();
        const printed = await stack.previewRefused();
        for (const part of says) expect(printed).toContain(part);
        expect(printed).not.toContain("horse");
        expect(await running()).toEqual(before);
      };
      await enableAuthentication(environment, members, { name: "root", password: "correct-horse-battery" }, folder);
      await expectRefused(
        "etcd:auth.secretName: is required",
        "etcdserver: user name is empty",
        "create secret generic",
      );
      await stack.set({ "etcd:auth.secretName": "etcd-root" });
      await expectRefused('etcd:auth.secretName = "etcd-root"', "does not exist");
      await putSecret("root", "wrong-horse-battery");
      await expectRefused('etcd:auth.secretName = "etcd-root"', "invalid user ID or password", "Correct username");
      await etcdctl(current(), "http", "--user=root:correct-horse-battery", "auth", "disable");
    },
    UPDATE_MS,
  );

  step(
    "are created, and authentication is turned on, as the preview says",
    async () => {
      const { stack } = current();
      await putSecret("root", "correct-horse-battery");
      await putSecret("app", "only-my-own-keys");
      const users = [{ name: "app", secretName: "etcd-app", permissions: [{ prefix: "/app/" }] }];
      await stack.set({
        "etcd:auth.secretName": "etcd-root",
        "etcd:auth.enabled": "true",
        "etcd:auth.users": JSON.stringify(users),
      });
      const { stdout } = await stack.preview();
      const steps = stdout.split("\n").flatMap((line) => (line.trim().startsWith("users: ") ? [line.trim()] : []));
      expect(steps).toContain("users: let app read and write keys that begin with /app/");
      expect(steps.at(-1)).toBe("users: turn authentication on");
      const done = await stack.up({ skipPreview: true });
      for (const printed of [stdout, done.stdout]) expect(printed).not.toMatch(/horse|only-my/);
      expect(await put("/app/1", "app:only-my-own-keys")).toBe("OK\n");
      await expect(put("other", "app:only-my-own-keys")).rejects.toThrow("permission denied");
      await expect(put("other")).rejects.toThrow("user name is empty");
      await stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );

  step(
    "get a new password with their Secret",
    async () => {
      await putSecret("app", "another-one");
      await putSecret("root", "battery-staple", "correct-horse-battery");
      await current().stack.up();
      expect(await etcdctl(current(), "http", "--user=root:battery-staple", "user", "list")).toBe("app\nroot\n");
      expect(await put("/app/1", "app:another-one")).toBe("OK\n");
      await expect(put("/app/1", "app:only-my-own-keys")).rejects.toThrow("authentication failed");
      await current().stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );

  step(
    "stay when authentication is turned off",
    async () => {
      await current().stack.set({ "etcd:auth.enabled": "false" });
      await current().stack.up();
      expect(await put("other")).toBe("OK\n");
      expect(await etcdctl(current(), "http", "user", "list")).toBe("app\nroot\n");
      await current().stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );
});
