.PHONY: build install run test env image release

# The settings of the go command, here and in .ci/run. All targets share them, so each package is
# compiled once. Your own GOFLAGS come last, and win.
#   -dwarf=false, -s  leave out what only a debugger reads; stack traces and profiles still have names
#   -vet=off          leaves vet to the stage lint of .ci/run
COMPILER = -dwarf=false$(ONE_THREAD)
FLAGS = '-gcflags=all=$(COMPILER)' $(INLINE_LESS) -ldflags=-s -vet=off $(COLLECT_LESS)
SETTINGS = CGO_ENABLED=$${CGO_ENABLED:-0} GOFLAGS="$(strip $(FLAGS)) $$(go env GOFLAGS)"

# These libraries talk to Kubernetes, clouds, DNS and monitors, and no simulation waits for their
# code. Without inlining, they compile a fifth faster.
COLD = k8s.io sigs.k8s.io github.com/aws github.com/Azure cloud.google.com github.com/miekg \
	go.opentelemetry.io github.com/prometheus
INLINE_LESS = $(foreach prefix,$(COLD),'-gcflags=$(prefix)...=$(COMPILER) -l')

CORES := $(shell getconf _NPROCESSORS_ONLN 2>/dev/null)

# On a few cores, whole packages keep them all busy, and threads within a compiler only add work.
ONE_THREAD = $(if $(filter 1 2 3 4,$(CORES)), -c=1)

# The compiler and the linker, but no test or run, collect garbage less often if there is room for
# that. One of them runs on each core, and the largest then take about a gigabyte.
ifndef GOGC
COLLECT_LESS = $(shell exec 2>/dev/null; \
	bytes=$$(($$(getconf _PHYS_PAGES) * $$(getconf PAGESIZE) / $(CORES))); \
	[ $$bytes -ge 1200000000 ] && echo "'-toolexec=env GOGC=400'")
endif

# The program as ./simnode.
build:
	@echo go build -o simnode ./cmd/simnode
	@$(SETTINGS) go build -o simnode ./cmd/simnode

# The program in GOBIN, which is ~/go/bin by default.
install:
	@echo go install ./cmd/simnode
	@$(SETTINGS) go install ./cmd/simnode

# Installs the program, and simulates a day of US air traffic.
run: install
	@set -e; \
	program=$$(go list -f '{{.Target}}' ./cmd/simnode); \
	"$$program" run airspace-us; \
	echo; \
	echo "The report is $$PWD/out/airspace-us/report.html"; \
	echo "The program is $$program"; \
	[ "$$(command -v simnode)" -ef "$$program" ] || \
		echo "To call it as simnode, run: export PATH=\"$$(dirname "$$program"):\$$PATH\""

test:
	@$(SETTINGS) go test ./...

# Lets your own go commands reuse what make has compiled: eval "$(make -s env)"
env:
	@$(SETTINGS) sh -c 'echo "export CGO_ENABLED=$$CGO_ENABLED GOFLAGS=\"$$GOFLAGS\""'

# A container image in simnode-image.tar, without Docker: make image TAG=example.com/simnode:v1
TAG = localhost/simnode:dev
ARCH = amd64,arm64
image: build
	GOFLAGS="$$(go env GOFLAGS) -buildvcs=auto '-ldflags=-s -w$(if $(VERSION), -X github.com/simnode/simnode/internal/base/version.release=$(VERSION))'" \
		./simnode k8s image ./cmd/simnode --arch $(ARCH) --tag $(TAG)

# Archives and wheels for all platforms, and the source, in dist/. For some: make release TARGETS="linux/amd64 source"
release:
	deploy/release.sh $(TARGETS)
