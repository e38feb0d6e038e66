// Package image is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It builds a container image of a static program, without a container engine.
//
// The image has the same files and settings as the one that deploy/Dockerfile builds. The archive
// is an OCI image layout, for ctr images import, podman load and skopeo, and also has the
// manifest.json that docker load reads. It contains no times or host names, so the same executable
// and certificates always give the same bytes.
package image

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/usage"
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
	// OtherExecutables are the same program for further architectures. A node picks its own, but
	// Docker without containerd's image store loads only Executable.
	OtherExecutables [][]byte
}

// settings are the USER, WORKDIR, EXPOSE and ENTRYPOINT of the Dockerfile.
type settings struct {
	User         string
	WorkingDir   string
	ExposedPorts map[string]struct{}
	Entrypoint   []string
	// Env is set only in an image with several executables.
	Env []string `json:",omitempty"`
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

// Platforms returns the platform of each executable, such as linux/amd64.
func (m Image) Platforms() ([]string, error) {
	var platforms []string
	for _, executable := range m.executables() {
		arch, err := architecture(executable)
		if err != nil {
			return nil, err
		}
		if slices.Contains(platforms, "linux/"+arch) {
			return nil, usage.Errorf("two executables are for %s: expected one for each architecture", arch)
		}
		platforms = append(platforms, "linux/"+arch)
	}
	return platforms, nil
}

func (m Image) executables() [][]byte { return append([][]byte{m.Executable}, m.OtherExecutables...) }

// variables tells each of several executables that the others are the same program.
func (m Image) variables() []string {
	if len(m.OtherExecutables) == 0 {
		return nil
	}
	var builds []string
	for _, executable := range m.executables() {
		builds = append(builds, version.BuildOf(executable))
	}
	return []string{version.BuildsVariable + "=" + strings.Join(builds, ",")}
}

// Write writes the archive and returns the digest of the image's manifest or, with several
// executables, of its index. For an invalid tag or executable, it writes nothing and returns a
// usage error.
func (m Image) Write(w io.Writer) (digest string, err error) {
	name, label, err := parseTag(m.Tag)
	if err != nil {
		return "", err
	}
	platforms, err := m.Platforms()
	if err != nil {
		return "", err
	}
	licences, err := unpackLicences()
	if err != nil {
		return "", err
	}
	l := layout{entries: []entry{{"blobs/", 0o755, nil}, {"blobs/sha256/", 0o755, nil}}}
	for i, executable := range m.executables() {
		if err := l.addPlatform(platforms[i], m.files(executable, licences), m.variables()); err != nil {
			return "", err
		}
	}
	// Tools take each entry of index.json as an image, so the platforms get an index of their own.
	top := l.manifests[0]
	if len(l.manifests) > 1 {
		top = l.addBlob("index.v1+json", encodeIndex(l.manifests...))
	}
	tag := name + ":" + label
	top.Annotations = map[string]string{
		"io.containerd.image.name":          tag,
		"org.opencontainers.image.ref.name": label,
	}
	forDocker := map[string]any{
		"Config":   l.configs[0].path(),
		"RepoTags": []string{tag},
		"Layers":   []string{l.layers[0].path()},
	}
	return top.Digest, writeTar(w, append(l.entries,
		entry{"index.json", 0o644, encodeIndex(top)},
		entry{"manifest.json", 0o644, encode([]any{forDocker})},
		entry{"oci-layout", 0o644, encode(map[string]string{"imageLayoutVersion": "1.0.0"})},
	))
}

// layout collects the blobs of an archive.
type layout struct {
	entries []entry
	// Each platform has one layer, one configuration and one manifest.
	layers, configs, manifests []descriptor
}

func (l *layout) addBlob(kind string, data []byte) descriptor {
	d := descriptor{MediaType: mediaType + kind, Digest: "sha256:" + stored.Hash(data), Size: len(data)}
	l.entries = append(l.entries, entry{d.path(), 0o644, data})
	return d
}

func (l *layout) addPlatform(name string, files []entry, variables []string) error {
	var root bytes.Buffer
	if err := writeTar(&root, files); err != nil {
		return err
	}
	system, arch, _ := strings.Cut(name, "/")
	layer := l.addBlob("layer.v1.tar", root.Bytes())
	config := l.addBlob("config.v1+json", encode(map[string]any{
		"architecture": arch, "os": system,
		"config": settings{
			User: "65532:65532", WorkingDir: "/data", Entrypoint: []string{"/simnode"}, Env: variables,
			ExposedPorts: map[string]struct{}{"7373/tcp": {}, "7374/tcp": {}, "7374/udp": {}, "7375/tcp": {}},
		},
		"rootfs": map[string]any{"type": "layers", "diff_ids": []string{layer.Digest}},
	}))
	manifest := l.addBlob("manifest.v1+json", encode(map[string]any{
		"schemaVersion": 2, "mediaType": mediaType + "manifest.v1+json",
		"config": config, "layers": []descriptor{layer},
	}))
	manifest.Platform = &platform{arch, system}
	l.layers = append(l.layers, layer)
	l.configs = append(l.configs, config)
	l.manifests = append(l.manifests, manifest)
	return nil
}

func encodeIndex(manifests ...descriptor) []byte {
	return encode(map[string]any{
		"schemaVersion": 2, "mediaType": mediaType + "index.v1+json", "manifests": manifests,
	})
}

// files returns the file system of one platform.
func (m Image) files(executable, licences []byte) []entry {
	return []entry{
		{"LICENSES.txt", 0o644, licences},
		{"data/", 0o1777, nil},
		{"etc/", 0o755, nil},
		{"etc/ssl/", 0o755, nil},
		{"etc/ssl/certs/", 0o755, nil},
		{"etc/ssl/certs/ca-certificates.crt", 0o644, m.Certificates},
		{"simnode", 0o755, executable},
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
