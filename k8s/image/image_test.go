package image

import (
	"archive/tar"
	"bytes"
	"debug/elf"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/usage"
)

// program returns the headers of an executable with one segment.
func program(machine elf.Machine, abi elf.OSABI, segment elf.ProgType) []byte {
	var b bytes.Buffer
	_ = binary.Write(&b, binary.LittleEndian, elf.Header64{
		Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1, byte(abi)}, Type: uint16(elf.ET_EXEC), Machine: uint16(machine),
		Version: 1, Entry: 0x1000, Phoff: 64, Ehsize: 64, Phentsize: 56, Phnum: 1,
	})
	_ = binary.Write(&b, binary.LittleEndian, elf.Prog64{Type: uint32(segment)})
	return b.Bytes()
}

func example() Image {
	return Image{Tag: DefaultTag, Executable: program(elf.EM_AARCH64, 0, elf.PT_LOAD), Certificates: []byte("CAs")}
}

func untar(t *testing.T, data []byte) map[string]entry {
	t.Helper()
	entries := map[string]entry{}
	for r := tar.NewReader(bytes.NewReader(data)); ; {
		h, err := r.Next()
		if err == io.EOF {
			return entries
		} else if err != nil {
			t.Fatal(err)
		}
		content, _ := io.ReadAll(r)
		entries[h.Name] = entry{h.Name, h.Mode, content}
	}
}

type config struct {
	platform
	Config settings
	RootFS struct {
		DiffIDs []string `json:"diff_ids"`
	}
}

// load follows the archive's references as containerd and Docker do, and returns the image's
// configuration and files.
func load(t *testing.T, m Image) (c config, files map[string]entry) {
	t.Helper()
	var b bytes.Buffer
	digest, err := m.Write(&b)
	if err != nil {
		t.Fatal(err)
	}
	all := untar(t, b.Bytes())
	decode := func(data []byte, v any) {
		if err := json.Unmarshal(data, v); err != nil {
			t.Fatal(err)
		}
	}
	blob := func(d descriptor) []byte {
		data := all[d.path()].data
		if d.Size != len(data) || d.Digest != "sha256:"+stored.Hash(data) {
			t.Fatalf("%+v does not describe its blob", d)
		}
		return data
	}
	var index, manifest struct {
		Manifests, Layers []descriptor
		Config            descriptor
	}
	var docker []struct {
		Config           string
		RepoTags, Layers []string
	}
	decode(all["index.json"].data, &index)
	decode(all["manifest.json"].data, &docker)
	decode(blob(index.Manifests[0]), &manifest)
	decode(blob(manifest.Config), &c)
	layer := manifest.Layers[0]
	got := []string{index.Manifests[0].Digest, index.Manifests[0].Annotations["io.containerd.image.name"], docker[0].RepoTags[0], docker[0].Config, docker[0].Layers[0], c.RootFS.DiffIDs[0]}
	if want := []string{digest, m.Tag, m.Tag, manifest.Config.path(), layer.path(), layer.Digest}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	return c, untar(t, blob(layer))
}

func TestArchive(t *testing.T) {
	m := example()
	c, files := load(t, m)
	if c.platform != (platform{"arm64", "linux"}) {
		t.Errorf("platform %v", c.platform)
	}
	if !bytes.Equal(files["simnode"].data, m.Executable) || files["simnode"].mode != 0o755 || string(files["etc/ssl/certs/ca-certificates.crt"].data) != "CAs" {
		t.Errorf("files %v", files)
	}
	var first, second bytes.Buffer
	_, _ = m.Write(&first)
	_, _ = m.Write(&second)
	if !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Error("two archives of the same image differ")
	}
}

func TestOneNameForSeveralArchitectures(t *testing.T) {
	m := example()
	m.OtherExecutables = [][]byte{program(elf.EM_X86_64, 0, elf.PT_LOAD)}
	var b bytes.Buffer
	digest, err := m.Write(&b)
	if err != nil {
		t.Fatal(err)
	}
	all := untar(t, b.Bytes())
	listed := func(name string, want int) []descriptor {
		var index struct{ Manifests []descriptor }
		if err := json.Unmarshal(all[name].data, &index); err != nil || len(index.Manifests) != want {
			t.Fatalf("%s lists %+v, want %d entries: %v", name, index, want, err)
		}
		return index.Manifests
	}
	top := listed("index.json", 1)[0]
	name := top.Annotations["io.containerd.image.name"]
	if top.Digest != digest || top.MediaType != mediaType+"index.v1+json" || name != m.Tag {
		t.Errorf("the archive's image is %+v", top)
	}
	decode := func(d descriptor, v any) {
		if err := json.Unmarshal(all[d.path()].data, v); err != nil {
			t.Fatalf("%s: %v", d.Digest, err)
		}
	}
	builds := "SIMNODE_BUILDS=" + version.BuildOf(m.Executable) + "," + version.BuildOf(m.OtherExecutables[0])
	for i, arch := range []string{"arm64", "amd64"} {
		var manifest struct {
			Config descriptor
			Layers []descriptor
		}
		var got config
		platform := listed(top.path(), 2)[i]
		decode(platform, &manifest)
		decode(manifest.Config, &got)
		alone := example()
		alone.Executable = m.executables()[i]
		want, _ := load(t, alone)
		want.Config.Env = []string{builds}
		if !reflect.DeepEqual(got, want) || platform.Platform.Architecture != arch {
			t.Errorf("%s: got %+v for %+v, want %+v", arch, got, platform.Platform, want)
		}
		if layer := manifest.Layers[0]; "sha256:"+stored.Hash(all[layer.path()].data) != want.RootFS.DiffIDs[0] {
			t.Errorf("%s: the layer is missing or wrong", arch)
		}
	}
	m.OtherExecutables = [][]byte{m.Executable}
	if _, err := m.Write(io.Discard); !usage.Is(err) {
		t.Errorf("one architecture twice: error %v", err)
	}
}

func TestAgreesWithTheDockerfile(t *testing.T) {
	data, err := os.ReadFile("../../deploy/Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	build, final, _ := strings.Cut(strings.ReplaceAll(string(data), "\r", ""), "FROM scratch\n")
	c, files := load(t, example())

	ports := strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(c.Config.ExposedPorts)), " "), "/tcp", "")
	want := []string{"COPY --from=build /image/ /", "USER " + c.Config.User, "WORKDIR " + c.Config.WorkingDir, "EXPOSE " + ports, "ENTRYPOINT " + string(encode(c.Config.Entrypoint))}
	got := slices.DeleteFunc(strings.Split(final, "\n"), func(line string) bool { return line == "" || line[0] == '#' })
	if !slices.Equal(got, want) {
		t.Errorf("the Dockerfile has %q, the archive %q", got, want)
	}

	made, mode := map[string]string{}, "755"
	words := strings.Fields(build)
	for i, word := range words {
		if word == "-m" {
			mode = words[i+1]
		} else if name, ok := strings.CutPrefix(word, "/image/"); ok {
			made[name] = mode
		}
	}
	packed := map[string]string{}
	for name, e := range files {
		if !strings.HasSuffix(name, "/") || e.mode != 0o755 { // install -D makes the parents
			packed[strings.TrimSuffix(name, "/")] = fmt.Sprintf("%o", e.mode)
		}
	}
	if !maps.Equal(made, packed) {
		t.Errorf("the Dockerfile makes %v, the archive has %v", made, packed)
	}
}

func TestRefusedExecutables(t *testing.T) {
	for want, executable := range map[string][]byte{
		"not a Linux program":      []byte("#!/bin/sh\n"),
		"dynamically linked":       program(elf.EM_X86_64, 0, elf.PT_INTERP),
		"another operating system": program(elf.EM_X86_64, elf.ELFOSABI_FREEBSD, elf.PT_LOAD),
		"unsupported processor":    program(elf.EM_SPARC, 0, elf.PT_LOAD),
	} {
		var b bytes.Buffer
		_, err := Image{Tag: DefaultTag, Executable: executable}.Write(&b)
		if !usage.Is(err) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "CGO_ENABLED=0") || b.Len() > 0 {
			t.Errorf("%s: error %v after %d bytes", want, err, b.Len())
		}
	}
}

func TestTags(t *testing.T) {
	for tag, want := range map[string]string{
		"model": "docker.io/library/model latest", "team/model:v1": "docker.io/team/model v1",
		"localhost/simnode:dev": "localhost/simnode dev", "example.com:5000/a/b": "example.com:5000/a/b latest",
		"": " ", "Model": " ", "a:": " ", "a b": " ", "a@sha256:00": " ", "a:b:c": " ", "a//b": " ", "a\n": " ",
	} {
		if name, version, err := parseTag(tag); name+" "+version != want || usage.Is(err) != (want == " ") {
			t.Errorf("%q: %s %s, %v", tag, name, version, err)
		}
	}
}

func TestMissingCertificates(t *testing.T) {
	t.Setenv("SSL_CERT_FILE", filepath.Join(t.TempDir(), "none.pem"))
	if _, err := SystemCertificates(); !usage.Is(err) || !strings.Contains(err.Error(), "none.pem") {
		t.Errorf("error %v", err)
	}
}
