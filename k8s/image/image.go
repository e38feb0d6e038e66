// Package image builds a container image of one static executable, without a container engine.
//
// The image has the same files and settings as the one that deploy/Dockerfile builds. The archive
// is an OCI image layout, for ctr images import, podman load and skopeo, and also has the
// manifest.json that docker load reads. It contains no times or host names, so the same executable
// and certificates always give the same bytes.
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package image

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"time"

	"github.com/simnode/simnode/stored"
)

// DefaultTag names an image that is loaded into nodes directly and never pulled.
const DefaultTag = "localhost/simnode:dev"

// Image is the content of an image archive.
type Image struct {
	// Tag is the name under which the image is loaded, such as registry.example.com/team/model:v1.
	Tag string
	// Executable is a static Linux program. It determines the image's architecture.
	Executable []byte
	// Certificates are the trusted CAs in PEM, for object stores.
	Certificates []byte
}

// settings are the USER, WORKDIR, EXPOSE and ENTRYPOINT of the Dockerfile.
type settings struct {
	User         string
	WorkingDir   string
	ExposedPorts map[string]struct{}
	Entrypoint   []string
}

type platform struct {
	Architecture string `json:"architecture"`
	OS           string `json:"os"`
}

// descriptor points to a blob.
type descriptor struct {
	MediaType   string            `json:"mediaType"`
	Digest      string            `json:"digest"`
	Size        int               `json:"size"`
	Platform    *platform         `json:"platform,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

const mediaType = "application/vnd.oci.image."

// entry is a file of a tar archive, or a directory if its name ends with a slash.
type entry struct {
	name string
	mode int64
	data []byte
}

// Write writes the archive and returns the digest of the image's manifest. For an invalid tag or
// executable, it writes nothing and returns a usage error.
func (m Image) Write(w io.Writer) (digest string, err error) {
	name, version, err := parseTag(m.Tag)
	if err != nil {
		return "", err
	}
	arch, err := architecture(m.Executable)
	if err != nil {
		return "", err
	}
	var root bytes.Buffer
	if err := writeTar(&root, m.files()); err != nil {
		return "", err
	}

	entries := []entry{{"blobs/", 0o755, nil}, {"blobs/sha256/", 0o755, nil}}
	add := func(kind string, data []byte) descriptor {
		d := descriptor{MediaType: mediaType + kind, Digest: "sha256:" + stored.Hash(data), Size: len(data)}
		entries = append(entries, entry{d.path(), 0o644, data})
		return d
	}
	layer := add("layer.v1.tar", root.Bytes())
	config := add("config.v1+json", encode(map[string]any{
		"architecture": arch, "os": "linux",
		"config": settings{
			User: "65532:65532", WorkingDir: "/data", Entrypoint: []string{"/simnode"},
			ExposedPorts: map[string]struct{}{"7373/tcp": {}, "7374/tcp": {}, "7374/udp": {}, "7375/tcp": {}},
		},
		"rootfs": map[string]any{"type": "layers", "diff_ids": []string{layer.Digest}},
	}))
	manifest := add("manifest.v1+json", encode(map[string]any{
		"schemaVersion": 2, "mediaType": mediaType + "manifest.v1+json", "config": config, "layers": []descriptor{layer},
	}))
	tag := name + ":" + version
	manifest.Platform = &platform{arch, "linux"}
	manifest.Annotations = map[string]string{"io.containerd.image.name": tag, "org.opencontainers.image.ref.name": version}
	return manifest.Digest, writeTar(w, append(entries,
		entry{"index.json", 0o644, encode(map[string]any{"schemaVersion": 2, "mediaType": mediaType + "index.v1+json", "manifests": []descriptor{manifest}})},
		entry{"manifest.json", 0o644, encode([]map[string]any{{"Config": config.path(), "RepoTags": []string{tag}, "Layers": []string{layer.path()}}})},
		entry{"oci-layout", 0o644, encode(map[string]string{"imageLayoutVersion": "1.0.0"})},
	))
}

// files returns the image's file system.
func (m Image) files() []entry {
	return []entry{
		{"data/", 0o1777, nil},
		{"etc/", 0o755, nil},
		{"etc/ssl/", 0o755, nil},
		{"etc/ssl/certs/", 0o755, nil},
		{"etc/ssl/certs/ca-certificates.crt", 0o644, m.Certificates},
		{"simnode", 0o755, m.Executable},
		{"tmp/", 0o1777, nil},
	}
}

func (d descriptor) path() string { return "blobs/" + strings.Replace(d.Digest, ":", "/", 1) }

func encode(v any) []byte {
	data, _ := json.Marshal(v) // strings and numbers always encode
	return data
}

func writeTar(w io.Writer, entries []entry) error {
	out := tar.NewWriter(w)
	for _, e := range entries {
		header := &tar.Header{Typeflag: tar.TypeReg, Name: e.name, Mode: e.mode, Size: int64(len(e.data)), ModTime: time.Unix(0, 0)}
		if strings.HasSuffix(e.name, "/") {
			header.Typeflag = tar.TypeDir
		}
		if err := out.WriteHeader(header); err != nil {
			return err
		}
		if _, err := out.Write(e.data); err != nil {
			return err
		}
	}
	return out.Close()
}
