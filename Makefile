.PHONY: build test release

build:
	go build -o simnode ./cmd/simnode

test:
	go test ./...

# Archives for all platforms in dist/, or for some: make release TARGETS="linux/amd64 darwin/arm64"
release:
	deploy/release.sh $(TARGETS)
