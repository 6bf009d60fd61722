import {
  EtcdAdapter,
  KubeAdapter,
  loadKubeConfig,
  Memory,
  nodeTls,
  PodForward,
  SystemClock,
  WorkloadEvents,
} from "../../engine/adapters";
import type { UpdatePorts } from "./ports";

/** Uses the same context as kubectl. There is no option for another, because the user's apply command would not follow it. */
export function connect(report: UpdatePorts["report"]): { ports: UpdatePorts; server: string } {
  const server = loadKubeConfig({});
  server.login.prompt = (line) => report.warn(line);
  const [kube, etcd] = [new KubeAdapter(server), new EtcdAdapter(new PodForward(server))];
  const time = (): number | undefined => server.time;
  const view = (): UpdatePorts => {
    const memory = new Memory();
    const clock = new SystemClock(time, () => memory.forget());
    return { kube: kube.remembering(memory), etcd: etcd.remembering(memory), tls: nodeTls, clock, report, view };
  };
  const clock = new SystemClock(time);
  const events = new WorkloadEvents(kube, clock);
  return { ports: { kube, etcd, tls: nodeTls, clock, events, report, view }, server: server.address };
}
