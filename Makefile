.PHONY: build test image release

build:
	go build -o simnode ./cmd/simnode

test:
	go test ./...

# A container image in simnode-image.tar, without Docker: make image TAG=example.com/simnode:v1
TAG = localhost/simnode:dev
ARCH = amd64,arm64
VERSION ?= $(shell git describe --tags --match 'v[0-9]*' --always --dirty)
image: build
	GOFLAGS="$$(go env GOFLAGS) -trimpath '-ldflags=-s -w -X github.com/simnode/simnode/internal/base/version.release=$(VERSION)'" \
		./simnode k8s image ./cmd/simnode --arch $(ARCH) --tag $(TAG)

# Archives and wheels for all platforms in dist/, or for some: make release TARGETS="linux/amd64 darwin/arm64"
release:
	deploy/release.sh $(TARGETS)
