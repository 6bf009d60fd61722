import { messageLines, resourceRows, unwrapped } from "../../../e2e/harness/program/terminal-lines";

const PRINTED = `Previewing update (test):
    pulumi:pulumi:Stack etcd-test  warning: using pulumi-resource-tls from $PATH at /bin/pulumi-resource-tls

    pulumi:pulumi:Stack etcd-test running
 +  tls:index:PrivateKey etcd-ca-2 create
 ++ tls:index:LocallySignedCert etcd-peer create replacement [diff: ~caCertPem]
 +- tls:index:LocallySignedCert etcd-peer replace [diff: ~caCertPem]
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd update
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd update Steps:
    pulumi:pulumi:Stack etcd-test  1 warning
Diagnostics:
  pulumi:pulumi:Stack (etcd-test):
    warning: using pulumi-resource-tls from $PATH at /bin/pulumi-resource-tls

  pulumi-nodejs:dynamic/etcd:Rollout (etcd):
    Steps:
      a long
          line
        etcd-0

Resources:
    + 1 to create
    ~ 1 to update
    +-1 to replace
    3 changes. 3 unchanged

`;

test("a resource counts once", () => {
  expect(resourceRows(PRINTED).map((row) => row.split(" ").at(-1))).toEqual(["create", "replace", "update"]);
});

test("only the package's messages count, and only their wrapped lines are joined", () => {
  expect(messageLines(unwrapped(PRINTED)).slice(1)).toEqual(["    Steps:", "      a long line", "        etcd-0"]);
});
