//go:build !nok8s

package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// tinyModule returns a module that compiles much faster than a model does.
func tinyModule(t *testing.T, source string) string {
	t.Setenv("GOWORK", "off")
	return tempDirWith(t, map[string]string{"go.mod": "module tiny\ngo 1.27\n", "main.go": source})
}

func TestK8sImageCompilesForBothArchitectures(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	// The settings of the user's own machine must not reach the image.
	t.Setenv("GOOS", "darwin")
	t.Setenv("GOAMD64", "v3")
	// With another -trimpath than that of the tests, Go would compile its runtime again.
	t.Setenv("GOFLAGS", "-trimpath=false "+os.Getenv("GOFLAGS"))
	for sum, fused := range map[string]bool{"x*x + x": true, "float64(x*x) + x": false} {
		t.Chdir(tinyModule(t, "package main\nvar x = 0.1\nfunc main() { x = "+sum+" }\n"))
		r := simnode(t.Context(), "k8s", "image", ".", "--tag", "example.com/m:v1", "--out", "a b.tar")
		for _, want := range []string{
			"wrote example.com/m:v1 for linux/amd64 and linux/arm64 to a b.tar\nprogram tiny\n",
			"skopeo copy --all 'oci-archive:a b.tar' docker://example.com/m:v1\n",
			"program tiny lacks the k8s commands",
		} {
			if r.code != Done || !strings.Contains(r.stdout+r.stderr, want) {
				t.Fatalf("got %+v, want %q", r, want)
			}
		}
		if strings.Contains(r.stderr, "mix architectures") != fused {
			t.Errorf("%s: the warnings are %q", sum, r.stderr)
		}
		for _, want := range []string{"GOAMD64=v1", "GOARM64=v8.0"} {
			if !strings.Contains(read(t, "a b.tar"), want) {
				t.Errorf("the image has no program with %s", want)
			}
		}
	}
	r := simnode(t.Context(), "k8s", "image", ".", "--arch", "arm64")
	if r.code != Done || !strings.Contains(r.stdout, "Only nodes with linux/arm64") {
		t.Errorf("--arch arm64: %+v", r)
	}
}

func TestK8sImageFindsMistakesBeforeItCompiles(t *testing.T) {
	t.Chdir(tinyModule(t, "package library\n"))
	for args, want := range map[string]string{
		".":                      "no main package",
		"main.go":                "not a directory",
		". --executable main.go": "use only one",
		"--executable main.go":   "k8s image DIR",
		"--arch arm64":           "k8s image DIR",
		". --arch x86_64":        "such as amd64",
		". --tag Model":          "invalid image tag",
		". --out none/image.tar": "--out none/image.tar",
	} {
		r := simnode(t.Context(), strings.Fields("k8s image "+args)...)
		if r.code != BadUsage || !strings.Contains(r.stderr, want) || len(names(t, ".")) != 2 {
			t.Errorf("%s: got %+v and the files %q, want %q", args, r, names(t, "."), want)
		}
	}
	t.Setenv("PATH", "")
	if r := simnode(t.Context(), "k8s", "image", "."); !strings.Contains(r.stderr, "install Go") {
		t.Errorf("without go: %+v", r)
	}
}

func TestK8sImageSaysHowToGetTheCommandsThatAJobNeeds(t *testing.T) {
	tier.Full(t)
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -buildvcs=false -tags=nok8s")
	out := filepath.Join(t.TempDir(), "image.tar")
	for dir, want := range map[string]string{"examples/flock": UseFull, "cmd/simnode": "remove the tag"} {
		r := simnode(t.Context(), "k8s", "image", filepath.Join(moduleRoot, dir), "--out", out)
		if r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: got %+v, want %q", dir, r, want)
		}
	}
}

func TestK8sImageKeepsAUsersFile(t *testing.T) {
	dir := tempDirWith(t, map[string]string{"image.tar": "mine"})
	path := filepath.Join(dir, "image.tar")
	r := simnode(t.Context(), "k8s", "image", "--out", path)
	if r.code != BadUsage || !strings.Contains(r.stderr, "rename or remove it") || read2(t, path) != "mine" {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}
