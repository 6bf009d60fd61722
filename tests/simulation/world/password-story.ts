import { CA_A } from "./client-story";
import { Scenario } from "./scenario";
import { tlsSpec } from "./specs";

export const JWT = { secretName: "jwt", key: "a", signMethod: "HS256" };
export const APP = { name: "app", secretName: "etcd-app", permissions: [{ prefix: "/app/" }] };
export const JOB = { name: "job", secretName: "etcd-job" };
export const WEB = { name: "web" };
export const USERS = [APP, JOB, WEB];

/** A cluster with authentication, and two declared workloads: app signs in with a password, and web with its certificate. */
export class PasswordStory extends Scenario {
  private writes = 0;

  constructor(private readonly base = {}) {
    super(tlsSpec(base.replicas));
    for (const name of ["root", "app", "job"]) this.putPassword(name, "first");
    this.putSecret("jwt", { a: "one key", b: "another key" });
  }

  static async begin(base = {}): Promise<PasswordStory> {
    const story = new PasswordStory(base);
    await story.once(story.spec());
    for (const name of ["app", "web"]) story.world.clients.deploy(name, "Deployment", `db-client-${name}-cert`);
    story.mount("app", "etcd-app");
    return story;
  }

  spec({ auth, tls, ...more } = {}) {
    const { base } = this;
    const clients = ["app", "web"].map((name) => ({ name, restart: [`deployment/${name}`] }));
    return tlsSpec(3, {
      ...base,
      ...more,
      tls: { ...CA_A, clients, ...base.tls, ...tls },
      auth: { secretName: "etcd-root", enabled: true, users: USERS, ...base.auth, ...auth },
    });
  }

  application(name: string) {
    return this.world.clients.find("Deployment", name)!;
  }

  mount(name: string, secretName: string): void {
    const { template } = this.application(name);
    this.application(name).change({
      ...template,
      spec: { volumes: [...template.spec.volumes, { secret: { secretName } }] },
    });
    this.world.timeline.advance(120_000);
  }

  putPassword(username: string, password: string, more = {}): void {
    this.putSecret(`etcd-${username}`, { username, password, ...more });
  }

  private putSecret(name: string, entries: Record<string, string>): void {
    const data = Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, btoa(value)]));
    const metadata = { name, resourceVersion: String(++this.writes) };
    this.world.secrets.set(name, { apiVersion: "v1", kind: "Secret", metadata, data });
  }
}
