import { parseSpec } from "../../../../config";
import { liveWorkload } from "../../../../engine/adapters/kubernetes/workload";
import { memberPod, withOrdinal } from "../../../../engine/scheduling";
import { PLAIN, renderWorkload } from "../../../../manifests";

test.each([
  ["StatefulSet", "apps/v1"],
  ["PetSet", "apps.k8s.appscode.com/v1"],
])("the pod of a dry run has what the controller of a %s adds", (kind, apiVersion) => {
  const { spec } = parseSpec({ name: "db", workload: { kind } });
  const object = renderWorkload(spec, { stage: PLAIN });
  const { template } = object.spec;
  const live = { ...object, metadata: { ...object.metadata, uid: "1" }, status: { updateRevision: "db-5f7c" } };
  const pod = (workload, revision, uid) =>
    expect(withOrdinal(spec, memberPod(spec, template, workload), 2)).toEqual({
      metadata: {
        ...template.metadata,
        name: "db-2",
        generateName: "db-",
        labels: {
          ...template.metadata.labels,
          "statefulset.kubernetes.io/pod-name": "db-2",
          "apps.kubernetes.io/pod-index": "2",
          "controller-revision-hash": revision,
        },
        ownerReferences: [{ apiVersion, kind, name: "db", uid, controller: true }],
      },
      spec: {
        ...template.spec,
        hostname: "db-2",
        subdomain: "db-pods",
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-db-2" } }],
      },
    });
  pod(liveWorkload(kind, live), "db-5f7c", "1");
  pod(undefined, expect.stringMatching(/^db-/), expect.any(String));
});
