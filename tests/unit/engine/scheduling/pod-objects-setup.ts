import { KubeError } from "../../../../engine/adapters/kubernetes/error";

export const sidecar = (fields, volumes?) => ({ pod: { sidecars: [{ name: "a", image: "a", ...fields }], volumes } });
export const fromSecret = (name) => sidecar({ envFrom: [{ secretRef: { name } }] });

export function addSecret(world, name, data = {}) {
  world.secrets.set(name, { apiVersion: "v1", kind: "Secret", metadata: { name }, data });
}

/** Admission refuses pods that name a ServiceAccount or a PriorityClass in the returned set. */
export function withoutObjects(world, ...names) {
  const absent = new Set(names);
  const admit = world.room.admit.bind(world.room);
  world.room.admit = (pod) => {
    const { serviceAccountName, priorityClassName } = pod.spec;
    const refuse = (detail) => {
      throw new KubeError({ server: "simulated", reason: "Forbidden", detail });
    };
    if (absent.has(serviceAccountName)) refuse(`error looking up service account data/${serviceAccountName}`);
    if (absent.has(priorityClassName)) refuse(`no PriorityClass with name ${priorityClassName} was found`);
    return admit(pod);
  };
  return absent;
}
