# Developers and CI use the same targets. `make help` lists them.

GO      ?= go
RACE    ?=
SHORT   ?= -short
TARGETS ?=
OUT     ?= reports/out

# With GOTOOLCHAIN=local, an older Go cannot download the version in go.mod: report that instead of failing later.
ifneq ($(filter core conformance bench bin dist image test test-all,$(or $(MAKECMDGOALS),help)),)
ifeq ($(shell $(GO) version 2>/dev/null),)
$(error there is no go on your PATH, or it is too old: install Go 1.26 or newer from https://go.dev/dl)
endif
endif

# The same flags everywhere, so that each package is compiled once. Only the race detector needs cgo.
export CGO_ENABLED := $(if $(RACE),1,0)
export GOFLAGS := $(shell $(GO) env GOFLAGS 2>/dev/null) -trimpath

.PHONY: help core conformance publish-conformance publish-versions defects bench publish-bench publish-peers publish-zone bench-smoke benchcmp speed test test-all pages dist race cover lint histories storm soak fuzz bin linux image bench-image control-image clean tools

# Packages with goroutines. The rest of the reference has none, which TestWalls checks.
CONCURRENT = . ./reference ./reference/server ./reference/cli ./reference/control/... ./internal/faultapi ./steps/... ./compose/... ./bench/... ./reports/...

# The slowest packages start first, so that no processor is idle at the end. Their tests mostly wait, so several run at a time.
SLOW = ./steps/check ./steps/cli ./steps ./reference/control ./compose/rediscluster ./internal/faultapi ./reference/control/server ./reference/server ./conformance ./docs

# `make cover` tests these.
PROTOCOL = slot|bus|nodesconf|cluster|migration|replication|sim

# `make lint` runs go vet. Results are not cached, since Go does not see which servers the machine has.
TEST = $(GO) run ./internal/cmd/testsummary $(GO) test -json -count=1 -vet=off -timeout 60m

help: ## list the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sort | awk -F ':.*## ' '{printf "  make %-14s %s\n", $$1, $$2}'

core: ## run the cluster protocol on the reference and real Redis, side by side; writes reports/out/index.html
	$(GO) run . run --suite core --out $(OUT) $(or $(TARGETS),$(if $(shell command -v redis-server),--target reference --target redis-server))

conformance: ## run all scenarios on the reference and the servers on this machine; writes reports/out/index.html
	$(GO) run . run --out $(OUT) $(TARGETS)

publish-conformance: ## update reports/published/conformance; needs an idle machine (docs/report.md)
	.ci/publish-conformance $(ARGS)

publish-versions: ## update reports/published/versions with releases of Redis and Valkey (docs/report.md)
	.ci/publish-versions $(ARGS)

pages: bin ## make the pages of the published runs, in reports/out/published
	for run in conformance versions; do \
		bin/clusterspec merge --out $(OUT)/published/$$run reports/published/$$run/report.json.gz >/dev/null || test $$? -le 2 || exit; \
	done
	for run in $(notdir $(wildcard reports/published/bench-*)); do \
		mkdir -p $(OUT)/published/$$run && cp reports/published/$$run/bench.json $(OUT)/published/$$run/ && \
		bin/clusterspec bench page $(OUT)/published/$$run/bench.json || exit; \
	done

defects: ## check that the scenarios notice every deliberate error of the reference (docs/defects.md)
	$(GO) run . defects --out $(OUT) $(ARGS)

bench: ## compare the reference with redis-server; writes reports/out/bench/
	$(GO) run . bench --out $(OUT)/bench $(or $(TARGETS),--gates bench/gates.yaml)

publish-bench: ## update the benchmark in reports/published and docs/bench.png; needs an idle machine
	.ci/publish-bench $(ARGS)

# The first of PEERS is the base, and should be the fastest.
PEERS ?= --target 'redis-8.8=exec:redis-8.8 {options}' --target 'valkey-9.1=exec:valkey-9.1 {options}'
publish-peers: bin ## update reports/published/bench-peers; needs an idle machine, and the servers of PEERS on PATH
	PATH="$$PWD/bin:$$PATH" clusterspec bench $(PEERS) --target redis-server --target reference --part serving,figures \
		--workload get,set --sweep=false --duration 20s --figures peak --out $(OUT)/peers
	mkdir -p reports/published/bench-peers
	cp $(OUT)/peers/bench.json $(OUT)/peers/summary.md reports/published/bench-peers/

publish-zone: bin ## update reports/published/bench-zone and its table in docs/speed.md; needs the same as publish-peers
	PATH="$$PWD/bin:$$PATH" clusterspec bench $(PEERS) --target reference --part change --zone-only \
		--zone-for 7m --out $(OUT)/zone $(ARGS)
	mkdir -p reports/published/bench-zone
	cp $(OUT)/zone/bench.json $(OUT)/zone/summary.md reports/published/bench-zone/
	$(GO) test ./docs -run Speed -update

speed: ## compare the reference with redis-server, and list the goals it reaches (docs/speed.md)
	$(GO) run $(if $(ARGS),./bench/speed $(ARGS),. bench --goals --out $(OUT)/goals $(TARGETS))
	$(GO) test -run '^$$' -bench AgainstGoRedis ./reference/slot | grep x-faster
	$(GO) test -run 'DoesNotAllocate|MemoryPerKey' -v ./reference/internal/engine ./reference/keyspace | grep -E '^(ok|---|FAIL)|bytes a key'

bench-smoke: ## check the gates of bench/gates.yaml in two minutes; fails only for a confirmed regression
	@$(MAKE) --no-print-directory bin
	bin/clusterspec bench gate --budget 9s --out $(OUT)/smoke $(TARGETS) || test $$? -eq 2

benchcmp: ## compare micro-benchmarks of the reference with another revision: make benchcmp BASE=main
	.ci/benchcmp "$(BASE)"

test: cover ## run the tests but the long ones, and check the coverage of the protocol; skips what the machine lacks (RACE=-race: with the race detector)
	$(TEST) -p 5 $(SHORT) $(RACE) $(SLOW) $$($(GO) list ./... | grep -vE '/reference/($(PROTOCOL))$$')

test-all: export CLUSTERSPEC_EXHAUSTIVE = 1
test-all: SHORT =
test-all: test ## the same with the long ones, and with every step where `make test` tries a sample of them

race: export CGO_ENABLED = 1
race: SHORT =
race: tools ## run the tests of packages with goroutines under the race detector (PACKAGES=./bench/...: only these)
	$(TEST) -p 4 $(SHORT) -race $(or $(PACKAGES),$(CONCURRENT))

cover: tools ## run the protocol's tests, which need a coverage of 95 % (PACKAGES=./reference/...: show other packages too)
	CGO_ENABLED=0 .ci/cover coverage.out $(PACKAGES)

lint: ## run gofmt, go vet, staticcheck, go mod tidy, and the linters of the drivers' languages
	.ci/lint-drivers
	@test -z "$$(gofmt -l .)" || { echo "gofmt would change:"; gofmt -l .; exit 1; }
	$(GO) vet ./...
	$(GO) run honnef.co/go/tools/cmd/staticcheck@v0.8.2 ./...
	$(GO) mod tidy -diff

histories: ## test a hundred thousand random sequences of kills, power failures, full disks and restarts of a node (a few minutes)
	$(GO) test ./reference/server -run 'TestHistories$$' -histories 100000 -timeout 0

storm: bin ## search for faults with random histories and a fresh seed, for STORM (default 30m) (docs/storm.md)
	bin/clusterspec storm --out $(OUT)/storm --for $(or $(STORM),30m) --seed $$(date +%s) $(or $(TARGETS),--target reference) $(ARGS)

soak: ## run an application on a cluster whose nodes are killed, restarted and replaced, for SOAK (default 10m)
	$(GO) test ./reference/soak -run TestApplication -v -soak $(or $(SOAK),10m) -timeout 0

fuzz: ## run every fuzz target for FUZZTIME (default 20s)
	.ci/fuzz $(or $(FUZZTIME),20s)

bin: ## build the clusterspec binary into bin/
	CGO_ENABLED=0 $(GO) build -trimpath -ldflags='-s -w' -o bin/clusterspec .

dist: ## build archives for Linux, macOS and Windows, with checksums, into bin/dist
	GO="$(GO)" .ci/dist

# The binary for images. On Linux it is that of `make bin`, which is reused if nothing has changed.
LINUX = $(if $(filter Linux,$(shell uname -s)),bin/clusterspec,bin/linux/clusterspec)
linux:
	CGO_ENABLED=0 GOOS=linux $(GO) build -trimpath -ldflags='-s -w' -o $(LINUX) .

image: ## build the container image clusterspec/reference
	GO="$(GO)" .ci/image clusterspec/reference

bench-image: linux ## build the container image clusterspec/bench, for compose/bench.compose.yaml
	rm -rf bin/bench-image && mkdir -p bin/bench-image
	cp $(LINUX) bin/bench-image/clusterspec
	docker build --tag clusterspec/bench --file compose/bench.Dockerfile bin/bench-image

control-image: linux ## build the container image clusterspec/control, for compose/control.compose.yaml
	rm -rf bin/control-image && mkdir -p bin/control-image/data
	cp $(LINUX) bin/control-image/clusterspec
	docker build --tag clusterspec/control --file compose/control.Dockerfile bin/control-image

tools:
	@.ci/install --if-allowed

clean: ## remove binaries and reports
	rm -rf bin $(OUT) coverage.out
