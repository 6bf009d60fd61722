# A Node that is new enough: the machine's own, or one that is fetched once.
NODE_BIN := $(shell tools/node.sh)
ifeq ($(NODE_BIN),)
$(error no Node that is new enough, see the error above)
endif
export PATH := $(NODE_BIN):$(PATH)

# `make demo KUBECONFIG=...` uses that cluster. KUBECONFIG in the environment is ignored: it may be any cluster.
ifeq ($(origin KUBECONFIG),command line)
export PULUMI_ETCD_KUBECONFIG := $(abspath $(patsubst ~/%,$(HOME)/%,$(KUBECONFIG)))
endif

# For every target that uses the local cluster. A running cluster keeps the value.
ifdef DNS_CACHE
export PULUMI_ETCD_DNS_CACHE := $(DNS_CACHE)
endif

.PHONY: architecture bench help demo demo-down test test-full test-faults record-states test-quick test-cold test-fetch lint format typecheck test-unit test-hosts test-systemd test-monitoring test-network simulate test-e2e cluster cluster-petsets cluster-down build schema docs env test-apiserver test-applications test-host-faults test-pairs test-petsets test-zones test-large cluster-zones cluster-vault test-vault

help: ## List the targets.
	@grep -hE '^[a-z0-9-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 20

demo: build ## Run a three-member etcd with mTLS on a local Kubernetes, or on yours with KUBECONFIG=FILE.
	@node tools/demo.ts up

demo-down: ## Remove everything that the demo has created; takes the same KUBECONFIG.
	@node tools/demo.ts down

test: build ## Lint, type check, unit tests and end-to-end tests; the last line is the result.
	@node tools/test.ts

lint: node_modules/.installed ## Lint, and check formatting, also of Go, and import rules.
	@npm run --silent lint

format: node_modules/.installed ## Fix formatting and lint errors.
	npx biome check --write .
	gofmt -w tools examples

typecheck: build ## Check types, including those of tools/.
	npm run --silent typecheck

test-unit: build ## Unit tests and simulation, without a cluster.
	@node tools/test.ts unit simulation

test-fetch: build ## Fetch the sources of all tools with empty caches, without building them.
	@node tools/test.ts fetch

.PHONY: test-install
test-install: build ## Install the package as the README says, with each release of npm and pnpm, and upgrade earlier projects.
	@node tools/test.ts install

test-quick: build ## Lint, type check and unit tests: everything that needs no cluster.
	@node tools/test.ts lint typecheck unit simulation

test-cold: ## `make demo` and `make test-quick` in a fresh clone with empty caches; writes docs/reports/cold-start.md.
	@node tools/cold.ts

test-hosts: build ## Tests of etcd on hosts, which this machine simulates with SSH servers.
	@node tools/test.ts hosts

test-systemd: build ## Tests on machines with systemd, in containers, with some faults; writes docs/reports/hosts-faults.md.
	@PULUMI_ETCD_HOST_FAULTS_REPORT=docs/reports/hosts-faults.md node tools/test.ts systemd host-faults \
		tests/host-faults/one-of-each.test.ts tests/host-faults/members-full.test.ts

test-host-faults: build ## All faults during updates of such machines; one file with FILE=tests/host-faults/NAME.test.ts.
	@node tools/test.ts host-faults $(FILE)

test-apiserver: build ## A kube-apiserver while its etcd's certificates and CA change; writes docs/reports/apiserver.md.
	@node tools/test.ts apiserver

test-applications: build ## Applications that read their certificates once, while TLS changes; one file with FILE=tests/e2e/applications/NAME.test.ts.
	@node tools/test.ts applications $(FILE)

test-monitoring: build ## Tests of metrics and alerts with a real Prometheus, which is built once.
	@node tools/test.ts monitoring

simulate: build ## Run the simulation with coverage, and write docs/reports/simulation.md; in pieces with FILE="PATH-PREFIX ...".
	@node tools/simulate.ts $(FILE)

test-e2e: build ## End-to-end tests on a real cluster; one file with FILE=tests/e2e/NAME.test.ts.
	@node tools/test.ts e2e $(FILE)

test-pairs: build ## Every pair of certificate source, users, workload, etcd version and operation; some rows with ROWS=2,JWT.
	@PULUMI_ETCD_E2E_ROWS="$(ROWS)" node tools/test.ts pairs

bench: build ## Time previews and TLS changes; more with PARTS=far,clusters; updates docs/reports/speed.md and the README.
	@PULUMI_ETCD_BENCH_PARTS="$(PARTS)" PULUMI_ETCD_BENCH_RUNS=$(RUNS) node tools/test.ts bench

cluster: ## Start the local Kubernetes cluster; DNS_CACHE=0, 5 (default) or 30 sets the seconds of its DNS cache, also while it runs.
	@node tools/cli.ts cluster up

cluster-petsets: ## Start the local cluster with stand-ins for the definition and the controller of PetSet, or add them to it.
	@node tools/cli.ts cluster petsets

cluster-zones: ## Start the local cluster with three nodes in three zones.
	@node tools/cli.ts cluster zones

cluster-vault: ## Start the local cluster with Vault in dev mode, or add Vault to it; needs micromamba.
	@node tools/cli.ts cluster vault

cluster-down: ## Remove the local Kubernetes cluster.
	@node tools/cli.ts cluster down

env: ## Print the environment variables for the local cluster, for eval.
	@node tools/cli.ts cluster env | sed 's/^/export /'

build: node_modules/.installed ## Compile the package.
	@npm run --silent build

architecture: node_modules/.installed ## Update the diagram of modules in docs/internals/architecture.md.
	@node tools/architecture.ts

.PHONY: kubernetes-schema
kubernetes-schema: export PULUMI_ETCD_KUBERNETES = source
kubernetes-schema: cluster ## Take the schema that synth validates with from the local Kubernetes.
	node tools/kubernetes-schema.ts

schema: build ## Generate the JSON schema of the stack config, the types of the components' arguments, and the tables of keys.
	node dist/config/generate/write.js .

docs: build ## Run the end-to-end tests of `make test`, and update the previews and the reports in docs/.
	@UPDATE_DOCS=1 PULUMI_ETCD_E2E_REPORT=docs/reports/operations.md PULUMI_ETCD_E2E_FAULTS_REPORT=docs/reports/faults.md node tools/test.ts e2e

test-full: build ## All end-to-end tests of operations, including long ones; updates the previews and the report in docs/.
	@PULUMI_ETCD_E2E_FULL=1 UPDATE_DOCS=1 PULUMI_ETCD_E2E_REPORT=docs/reports/operations.md node tools/test.ts hosts e2e

test-faults: build ## All faults during updates: killed processes, lost pods and volumes, a stopped API server; updates docs/reports/faults.md.
	@PULUMI_ETCD_E2E_FAULTS=1 PULUMI_ETCD_E2E_FAULTS_REPORT=docs/reports/faults.md node tools/test.ts faults

# The states of a release are never overwritten: use another folder for the next release.
STATES ?= tests/components/states

record-states: build ## Record stack states of this release as test fixtures; STATES=FOLDER.
	@PULUMI_ETCD_E2E_STATES=$(abspath $(STATES)) node tools/test.ts states

test-network: build ## Tests with NetworkPolicies, on a cluster that enforces them.
	@node tools/test.ts network

test-vault: build ## Certificates from a real Vault, with the role of docs/vault.md; needs micromamba.
	@node tools/test.ts vault

test-zones: build ## Faults on a cluster with three nodes in three zones; updates docs/reports/faults.md.
	@PULUMI_ETCD_E2E_FAULTS_REPORT=docs/reports/faults.md node tools/test.ts zones

test-large: build ## Operations on 4 GB of data with the default timeouts; needs 40 GB of disk.
	@node tools/test.ts large

test-petsets: build ## End-to-end tests of members that a PetSet runs; the controller is a stand-in; one file with FILE=tests/e2e/NAME.test.ts.
	@PULUMI_ETCD_E2E_WORKLOAD=PetSet PULUMI_ETCD_E2E_REPORT=docs/reports/operations.md node tools/test.ts petsets $(FILE)

node_modules/.installed: package.json package-lock.json
	@echo "installing npm packages"
	@npm ci --no-audit --no-fund --loglevel=error --ignore-scripts
	@touch $@
