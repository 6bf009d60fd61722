import "./world/quick";
import type { EtcdSpec } from "../../config";
import { EngineKilled } from "./world";
import { ClientStory } from "./world/client-story";

const permissions = [{ access: "readwrite", prefix: "/orders/" }];
const RESTART = "restart the application deployment/app0";

function putSecret({ world }: ClientStory, username: string, password: string): void {
  const name = `etcd-${username}`;
  const data = { username: btoa(username), password: btoa(password) };
  world.secrets.set(name, { apiVersion: "v1", kind: "Secret", metadata: { name, resourceVersion: password }, data });
}

function specOf(story: ClientStory, commonName: string, users: object[], tls = {}): EtcdSpec {
  const clients = [{ name: "app0", commonName, restart: ["deployment/app0"] }];
  return story.spec("from", { clients, ...tls }, { auth: { secretName: "etcd-root", enabled: true, users } });
}

const signingInAs = (story: ClientStory, name: string): EtcdSpec => specOf(story, name, [{ name, permissions }]);

async function begin(): Promise<ClientStory> {
  const story = await ClientStory.begin({ change: "rotation", shapes: ["Deployment"], replicas: 1 });
  putSecret(story, "root", "first");
  await story.once(signingInAs(story, "app0"));
  return story;
}

test("a renamed user has its permissions before its certificate exists, and the old one stays until the restart has ended", async () => {
  const story = await begin();
  const { accounts } = story.world;
  story.disturb([{ kind: "kill-before", at: "apply Certificate db-client-app0-cert" }]);
  await expect(story.once(signingInAs(story, "shop"))).rejects.toBeInstanceOf(EngineKilled);
  expect(accounts.known.users).toMatchObject({ app0: ["app0"], shop: ["shop"] });
  expect(accounts.known.roles.shop).toEqual(accounts.known.roles.app0);
  await story.step(signingInAs(story, "shop"));
  expect(Object.keys(accounts.known.users)).toEqual(["root", "shop"]);
  expect(story.restarts.applications).toEqual([1]);
});

test("permissions are added before the restart, and taken away after it", async () => {
  const story = await begin();
  const moved = [{ name: "app0", permissions: [{ access: "readwrite", prefix: "/shop/" }] }];
  const { planned } = await story.step(specOf(story, "app0", moved, { rotate: "1" }));
  expect(planned.filter((step) => step === RESTART || step.startsWith("users"))).toEqual([
    "users: let app0 read and write keys that begin with /shop/",
    RESTART,
    "users: no longer let app0 read and write keys that begin with /orders/",
  ]);
});

test("the old user is not deleted while pods that no update can restart sign in with it", async () => {
  const story = await begin();
  story.world.clients.applications[0]!.settings = { paused: true };
  await expect(story.once(signingInAs(story, "shop"))).rejects.toThrow(/signing in as app0.*Keep app0 in etcd:auth/s);
  await story.step(
    specOf(
      story,
      "shop",
      ["app0", "shop"].map((name) => ({ name, permissions })),
    ),
  );
});

test("a new password is set right before the restart of the pods that read it", async () => {
  const story = await begin();
  const users = [{ name: "job", secretName: "etcd-job", permissions }];
  putSecret(story, "job", "second");
  const [application] = story.world.clients.applications;
  const { template } = application!;
  const volumes = [...template.spec.volumes!, { secret: { secretName: "etcd-job" } }];
  application!.change({ ...template, spec: { volumes } });
  story.world.timeline.advance(120_000);
  await story.step(specOf(story, "app0", users));
  const SET = "users: set the password of job";
  expect((await story.step(specOf(story, "app0", users, { rotate: "1" }))).planned).not.toContain(SET);
  putSecret(story, "job", "third");
  const { planned } = await story.step(specOf(story, "app0", users, { rotate: "2" }));
  expect(planned.slice(planned.indexOf(SET))).toEqual([SET, RESTART, "pass 1/1: restart db-0", RESTART]);
});
