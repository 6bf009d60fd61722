#!/usr/bin/env bash
# Takes the quickstart stack of docs/install.md and a new CA through a cluster with cert-manager, and removes what it has created.
# It uses the pulumi and kubectl on PATH, and leaves the clone and your Pulumi login alone.
set -euo pipefail

context=${1:?usage: tools/quick-start.sh CONTEXT [NAMESPACE]}
namespace=${2:-etcd-quickstart}
clone=$(cd "$(dirname "$0")/.." && pwd)

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

kube() {
  kubectl -n "$namespace" "$@"
}

plaintext() {
  kube exec etcd-0 -c etcd -- etcdctl --endpoints=http://etcd:2379 "$@"
}

over_tls() {
  local tls=/var/run/etcd/tls
  kube exec etcd-0 -c etcd -- etcdctl --endpoints=https://etcd:2379 \
    --cacert=$tls/ca/ca.crt --cert=$tls/peer/tls.crt --key=$tls/peer/tls.key "$@"
}

update() {
  pulumi up --yes --non-interactive
}

ca_bundle() {
  pulumi stack output --json | node -p 'JSON.parse(fs.readFileSync(0)).__details.caBundle.trim()'
}

clean_up() {
  local status=$?
  if ((status != 0)); then
    kube get pods,persistentvolumeclaims,events || true
    for member in etcd-{0,1,2}; do kube logs "$member" -c etcd --tail=30 || true; done
  fi
  rm -rf "$project"
  kubectl delete namespace "$namespace" --ignore-not-found --timeout=5m
}

# The quick start uses the current context, which may be any cluster.
[[ $(kubectl config current-context) == "$context" ]] || fail "the current context of kubectl is not $context"
existing=$(kubectl get namespace "$namespace" --ignore-not-found -o name)
[[ -z $existing ]] || fail "the namespace $namespace exists, and this test would delete it. Name another one"

project=$(mktemp -d)
trap clean_up EXIT
cd "$project"
cp -R "$clone"/{Pulumi.yaml,index.ts,package.json,tsconfig.json,stacks,dist} .
ln -s "$clone/node_modules" .
export PULUMI_BACKEND_URL=file://$project PULUMI_CONFIG_PASSPHRASE=quickstart

pulumi version
pulumi stack init quickstart
pulumi config set namespace "$namespace"
# Only the local cluster sets this, because it cannot pull the default image.
if [[ -n ${PULUMI_ETCD_LOCAL_ETCD_IMAGE:-} ]]; then pulumi config set image "$PULUMI_ETCD_LOCAL_ETCD_IMAGE"; fi
update
plaintext put before-tls kept

pulumi config set --path tls.issuer.generation 1
update
over_tls put greeting hello
if plaintext get greeting &>/dev/null; then fail "the members still accept plaintext"; fi
old_ca=$(ca_bundle)

pulumi config set --path tls.issuer.generation 2
update
new_ca=$(ca_bundle)
[[ $new_ca == *CERTIFICATE* && $new_ca != *"$old_ca"* ]] || fail "the new CA has not replaced the old one"
[[ $(over_tls get before-tls --print-value-only) == kept ]] || fail "the key from before TLS cannot be read"
[[ $(over_tls get greeting --print-value-only) == hello ]] || fail "the key from before the new CA cannot be read"
# This dials the pods by name, and DNS may keep the previous address of the last one to restart for 30 s.
sleep 30
over_tls endpoint health --cluster
pulumi preview --expect-no-changes --non-interactive

pulumi config set protect false
update
pulumi destroy --yes --non-interactive
echo "The quick start and the CA rotation have passed."
