import { PolicyPack } from "@pulumi/policy";

const ROLLOUT = /:dynamic\/etcd:(Host)?Rollout$/;

new PolicyPack("etcd", {
  policies: [
    {
      name: "no-restarts",
      description: "An update must not restart etcd members, pause writes, or destroy data.",
      enforcementLevel: "mandatory",
      validateResource: ({ type, props }, reportViolation) => {
        if (!ROLLOUT.test(type)) return;
        const { restarts, pausesWrites, mayBeMore, deletedVolumes, replacesData } = props.cost;
        if (replacesData) reportViolation("this update replaces the data of the cluster");
        else if (deletedVolumes > 0) reportViolation(`this update deletes volumes (deletedVolumes: ${deletedVolumes})`);
        else if (restarts > 0) reportViolation(`this update restarts members (restarts: ${restarts})`);
        else if (pausesWrites) reportViolation("this update pauses writes");
        else if (mayBeMore) reportViolation("this update may restart members: the preview does not know yet");
      },
    },
    {
      name: "workloads-keep-access",
      description: "An update must not cut off workloads of the cluster's namespace.",
      enforcementLevel: "mandatory",
      validateResource: ({ type, props }, reportViolation) => {
        if (!ROLLOUT.test(type)) return;
        const { workloads } = props.cost.cutsOff;
        if (workloads.length > 0) reportViolation(`this update cuts off ${workloads.join(", ")}`);
      },
    },
    {
      name: "unseen-clients-keep-access",
      description: "Somebody should check the clients that a preview cannot see.",
      enforcementLevel: "advisory",
      validateResource: ({ type, props }, reportViolation) => {
        if (ROLLOUT.test(type) && props.cost.cutsOff.unseenClients)
          reportViolation("this update may cut off clients that the preview cannot see");
      },
    },
    {
      name: "no-replacements",
      description: "An update must not replace the workload of a cluster, or the CA of an issuer.",
      enforcementLevel: "mandatory",
      validateResource: ({ type, props }, reportViolation) => {
        if (type.includes(":dynamic/etcd:") && props.replaces)
          reportViolation(`this update replaces ${props.replaces}`);
      },
    },
  ],
});
