import { runMain } from "./errors.ts";

await runMain(async () => {
  const action = process.argv[2] === "down" ? "demoDown" : "demoUp";
  const kubeconfig = process.env.PULUMI_ETCD_KUBECONFIG;
  // Loaded on demand, so that the demo on an existing cluster depends on none of the tools for Linux.
  if (kubeconfig) await (await import("./demo/existing.ts"))[action](kubeconfig);
  else await (await import("./demo/local.ts"))[action]();
});
