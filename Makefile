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

.PHONY: help demo demo-down test-quick test test-rest test-patch test-e2e test-hosts test-release release-report docs lint format typecheck simulate mutate bench
.PHONY: cluster cluster-petsets cluster-zones cluster-vault cluster-down env build architecture schema record-states

help: ## List the targets.
	@grep -hE '^[a-z0-9-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 20

demo: build ## Run a three-member etcd with mTLS on a local Kubernetes, or on yours with KUBECONFIG=FILE.
	@node tools/demo.ts up

demo-down: ## Remove everything that the demo has created; takes the same KUBECONFIG.
	@node tools/demo.ts down

test-quick: build ## Lint, type check, unit tests and simulation: everything that needs no cluster.
	@node tools/test.ts lint typecheck unit simulation

# .ci/run names a file for the result of each target, and adds them up.
COUNTED = node tools/test.ts $(if $(TALLY),--tally="$(TALLY)")

test: build ## Lint, type check, unit tests, a sample of the simulation, and the TLS changes on Kubernetes.
	@$(COUNTED)

test-rest: build ## What .ci/run adds: the slow unit tests, most of the simulation, the adapters, and one case of each kind on Kubernetes and on hosts.
	@$(COUNTED) --rest

test-patch: ## The gate for a patch release: test and test-rest on a commit, with nothing skipped; FILE=PATH adds a long test.
	@changes=$$(git status --porcelain) && test -z "$$changes" || { echo "a release is a commit: commit your changes first" >&2; exit 1; }
	@.ci/run --no-skips $(if $(FILE),"make test-e2e")

export PULUMI_ETCD_E2E_ROWS := $(ROWS)

test-e2e: build ## SUITE=main, operations, faults, pairs, petsets, applications, vault, gitops, network, zones or large; or FILE=PATH.
	@$(COUNTED) $(or $(SUITE),$(if $(FILE),,main)) $(FILE)

test-hosts: build ## SUITE=hosts, systemd, adoption, host-faults, apiserver or monitoring; or FILE=tests/hosts/faults/NAME.test.ts.
	@node tools/test.ts $(or $(SUITE),$(if $(FILE),,hosts)) $(FILE)

test-release: build ## Every test that has not passed on this code yet; a part with SUITE=A,B or FILE=PATH.
	@node tools/test.ts --release $(SUITE) $(FILE); status=$$?; node tools/testing/release-report.ts && exit $$status

# Short forms, which the help leaves out.
$(addprefix test-,faults pairs petsets applications vault network zones large systemd host-faults apiserver monitoring install fetch): build
	@node tools/test.ts $(@:test-%=%) $(FILE)

test-unit: build
	@node tools/test.ts unit simulation

test-full: build
	@PULUMI_ETCD_E2E_FULL=1 node tools/test.ts hosts main operations pairs

test-cold:
	@node tools/cold.ts

release-report: node_modules/.installed ## Write the results of test-release to docs/reports/release.md.
	@node tools/testing/release-report.ts

docs: build ## Record the previews in docs/ from a run of SUITE or FILE; by default of the main suite.
	@UPDATE_DOCS=1 node tools/test.ts $(or $(SUITE),$(if $(FILE),,main)) $(FILE)

lint: node_modules/.installed ## Lint, and check formatting, also of Go, and import rules.
	@npm run --silent lint

format: node_modules/.installed ## Fix formatting and lint errors.
	npx biome check --write .
	gofmt -w tools examples

typecheck: build ## Check types, including those of tools/.
	npm run --silent typecheck

simulate: build ## Run a long simulation with coverage, and print its figures; in pieces with FILE="PATH-PREFIX ...".
	@node tools/simulate.ts $(FILE)

# Fetched only for this target, so that `npm ci` stays small.
STRYKER := npx --yes $(foreach part,core jest-runner,--package=@stryker-mutator/$(part)@10.1.1) stryker

mutate: build ## Change the code that stops members and deletes data, and list the changes that no test notices; FILE=PATH,PATH.
	@$(STRYKER) run tests/mutation/stryker.config.js $(if $(FILE),--mutate $(FILE))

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
kubernetes-schema: ## Generate the schema of pods from the sources of Kubernetes. Needs Go, but compiles nothing.
	node tools/kubernetes-schema.ts

schema: build ## Generate the JSON schema of the stack config, the types of the components' arguments, and the tables of keys.
	node dist/config/generate/write.js .

# The states of a release are never overwritten: use another folder for the next release.
STATES ?= tests/unit/components/states

record-states: build ## Record stack states of this release as test fixtures; STATES=FOLDER.
	@PULUMI_ETCD_E2E_STATES=$(abspath $(STATES)) node tools/test.ts states

node_modules/.installed: package.json package-lock.json
	@echo "installing npm packages"
	@npm ci --no-audit --no-fund --loglevel=error --ignore-scripts
	@touch $@
