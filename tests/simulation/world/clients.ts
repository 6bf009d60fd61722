import { certificateOf, type EtcdSpec, trustBundleName } from "../../../config";
import type { KubeObject } from "../../../manifests";
import { Application, type ClientFiles, type ClientPod, kindOf, type Shape } from "./application";
import { refusals } from "./client-promise";
import { bundleOf } from "./pods";
import type { World } from "./world";

/** The programs that connect to the members, and whether they can. */
export class Clients {
  applications: Application[] = [];
  /** A client that no update can restart. */
  outside: ClientFiles | undefined;
  /** Whether a preview has warned that this application may stop working. */
  excuses: (application: Application) => boolean = () => false;
  private judged: unknown[] = [];

  constructor(private readonly world: World) {}

  deploy(name: string, shape: Shape, secretName: string, replicas?: number, readsCaFile?: boolean): Application {
    const application = new Application(this.world, name, shape, secretName, replicas, readsCaFile);
    this.applications.push(application);
    return application;
  }

  /** Somebody gives the outside client the present trust bundle and client certificate. */
  reloadOutside(spec: EtcdSpec): void {
    const { certManager, configMaps } = this.world;
    const leaf = certManager.secrets.get(certificateOf(spec.tls, "client")!.secretName)!.certificate;
    this.outside = { leaf, bundle: bundleOf(configMaps.get(trustBundleName(spec))) };
  }

  find(kind: string, name: string): Application | undefined {
    return this.applications.find((each) => each.name === name && kindOf(each.shape) === kind);
  }

  get pods(): { application: Application; pod: ClientPod }[] {
    return this.applications.flatMap((application) => application.pods.map((pod) => ({ application, pod })));
  }

  podObjects(): KubeObject[] {
    return this.pods.map(({ application, pod }) => application.podObject(pod));
  }

  /** Something happens to one of the pods. */
  hit(what: "crash" | "evict", choice: number): void {
    const found = this.pods[choice % this.pods.length];
    found?.application[what](found.pod);
  }

  breakOne(choice: number, ms: number): void {
    const application = this.applications[choice % this.applications.length];
    if (!application) return;
    application.isBroken = true;
    this.world.timeline.after(ms, () => application.mend());
  }

  /** The handshakes that would fail now; none if nothing has changed since the last call. */
  newRefusals(): string[] {
    if (this.applications.length === 0 && !this.outside) return [];
    const { raft } = this.world;
    // No update can see what a kubelet has given to a new pod.
    const pods = this.pods.flatMap(({ application, pod }) =>
      pod.isMisled || this.excuses(application) ? [] : [{ name: pod.name, files: pod.process }],
    );
    const clients = [...pods, { name: "the outside client", files: this.outside }];
    const state = [raft.topology, ...clients.map(({ files }) => files)];
    if (state.every((part, index) => part === this.judged[index])) return [];
    this.judged = state;
    return clients.flatMap(({ name, files }) => (files ? refusals(this.world, name, files) : []));
  }
}
