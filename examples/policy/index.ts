import { PolicyPack } from "@pulumi/policy";

new PolicyPack("etcd", {
  policies: [
    {
      name: "no-restarts",
      description: "An update must not restart etcd members, pause writes, or destroy data.",
      enforcementLevel: "mandatory",
      validateResource: ({ type, props }, reportViolation) => {
        if (!/:dynamic\/etcd:(Host)?Rollout$/.test(type)) return;
        const { restarts, pausesWrites, mayBeMore, deletedVolumes, replacesData } = props.cost;
        if (replacesData) reportViolation("this update replaces the data of the cluster");
        else if (deletedVolumes > 0) reportViolation(`this update deletes volumes (deletedVolumes: ${deletedVolumes})`);
        else if (restarts > 0) reportViolation(`this update restarts members (restarts: ${restarts})`);
        else if (pausesWrites) reportViolation("this update pauses writes");
        else if (mayBeMore) reportViolation("this update may restart members: the preview does not know yet");
      },
    },
  ],
});
