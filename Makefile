.PHONY: build test image release

build:
	go build -o simnode ./cmd/simnode

test:
	go test ./...

# A container image in simnode-image.tar, without Docker: make image TAG=example.com/simnode:v1
TAG = localhost/simnode:dev
ARCH = amd64,arm64
image: build
	GOFLAGS="$$(go env GOFLAGS) -trimpath '-ldflags=-s -w -X github.com/simnode/simnode/internal/base/version.release=$(VERSION)'" \
		./simnode k8s image ./cmd/simnode --arch $(ARCH) --tag $(TAG)

# Archives and wheels for all platforms, and the source, in dist/. For some: make release TARGETS="linux/amd64 source"
release:
	deploy/release.sh $(TARGETS)
