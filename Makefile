.PHONY: build test image release

build:
	go build -o simnode ./cmd/simnode

test:
	go test ./...

# A container image in simnode-image.tar, without Docker: make image TAG=example.com/simnode:v1 ARCH=arm64
TAG = localhost/simnode:dev
ARCH = $(shell go env GOARCH)
VERSION ?= $(shell git describe --tags --match 'v[0-9]*' --always --dirty)
image:
	CGO_ENABLED=0 GOOS=linux GOARCH=$(ARCH) go build -trimpath \
		-ldflags "-s -w -X github.com/simnode/simnode/internal/base/version.release=$(VERSION)" -o simnode-linux ./cmd/simnode
	go run ./cmd/simnode k8s image --executable simnode-linux --tag $(TAG)

# Archives and wheels for all platforms in dist/, or for some: make release TARGETS="linux/amd64 darwin/arm64"
release:
	deploy/release.sh $(TARGETS)
