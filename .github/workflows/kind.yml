# The other tests build Pulumi and the images themselves. This one takes what users download.
name: kind

on:
  push:
    branches: [main]
  pull_request:
  # A new release of Pulumi can break the quick start without any commit here.
  schedule:
    - cron: "23 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  quick-start:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
          cache: npm
      # Installs the CLI, which later downloads its plugins.
      - uses: pulumi/actions@v7
        with:
          pulumi-version: latest
      - uses: helm/kind-action@v1
        with:
          cluster_name: etcd
      - name: Install cert-manager
        run: |
          kubectl apply -f https://github.com/cert-manager/cert-manager/releases/download/v1.21.2/cert-manager.yaml
          kubectl -n cert-manager wait deployment --all --for=condition=Available --timeout=5m
      - run: npm ci
      - run: tools/quick-start.sh kind-etcd
