# From the root of the repository:
#
#   docker build -f deploy/Dockerfile --pull -t simnode .
#   docker run --rm --user "$(id -u):$(id -g)" -v "$PWD:/data" simnode run airspace-us
#
# simnode k8s image makes the same image without Docker; keep the two in step (k8s/image).
#
# Give a node, or a run with --data, --stop-timeout 45: Docker's default of 10 s can cut the last checkpoint short.

FROM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
# Optional: replaces the version that the source has.
ARG VERSION
RUN CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X github.com/simnode/simnode/internal/base/version.release=$VERSION" -o /image/simnode ./cmd/simnode
# The CA certificates are for archives in object stores.
RUN install -d -m 1777 /image/tmp /image/data && \
    install -m 644 deploy/LICENSES.txt /image/LICENSES.txt && \
    install -D -m 644 /etc/ssl/certs/ca-certificates.crt /image/etc/ssl/certs/ca-certificates.crt

FROM scratch
COPY --from=build /image/ /
USER 65532:65532
WORKDIR /data
# The API, the port for other nodes, and health checks.
EXPOSE 7373 7374 7374/udp 7375
ENTRYPOINT ["/simnode"]
