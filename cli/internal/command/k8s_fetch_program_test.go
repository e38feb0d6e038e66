//go:build !nok8s && unix

package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/saved/tablestore"
)

//simnode:race kubernetes
func TestK8sProgramFetchesTheProgramOfTheResultsAndNoOther(t *testing.T) {
	tier.Full(t)
	t.Chdir(tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"}))
	newStoreServer(t).put("persistentvolumeclaims/town-store", map[string]any{"status": map[string]any{"phase": "Bound"}})
	place, _ := filepath.Abs("claims/town-store/town")
	// upload stores a program as --build does, and returns its build and its file in the store.
	upload := func(content string) (build, file string) {
		f := tablestore.SharedFile{SHA256: stored.Hash([]byte(content)), Program: true, Build: version.BuildOf([]byte(content))}
		request, _ := json.Marshal(tablestore.Needs{Depth: 1, Files: []tablestore.SharedFile{f}})
		succeeds(t, "k8s", "store", "use", place, string(request))
		file = filepath.Join("claims/town-store", sharing.Dir, "tables", f.SHA256)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil || os.WriteFile(file, []byte(content), 0o600) != nil {
			t.Fatalf("cannot write %s: %v", file, err)
		}
		return f.Build, file
	}
	fetch := func(args string, code int, says ...string) {
		t.Helper()
		r := simnode(t.Context(), strings.Fields("k8s program town --kubeconfig kubeconfig --image i "+args)...)
		for _, want := range says {
			if r.code != code || !strings.Contains(r.stdout+r.stderr, want) {
				t.Fatalf("%s: want %q in %+v", args, want, r)
			}
		}
	}
	first, file := upload("first")
	second, _ := upload("second")
	fetch("--out newest", Done, second, "did not compute")

	t.Setenv(version.BuildsVariable, version.Build()+","+first)
	succeeds(t, "sweep", "s.yaml", "--replications=1", "--workers=1", "--out", place+"/results")
	fetch("", Done, "computed the stored results", version.BuildsVariable+"=", " out/town-program/town-"+first+" sweep out/town ")
	if got := names(t, "out/town-program"); len(got) != 1 || read2(t, "out/town-program/town-"+first) != "first" {
		t.Errorf("got the files %q", got)
	}
	fetch("", BadUsage, "is not empty")
	fetch(second+" --out named", Done, "named/town-"+second, "did not compute")
	fetch("0123456789abcdef --out none", BadUsage, "lacks build 0123456789abcdef", first, second)

	if err := os.WriteFile(file, []byte("fir5t"), 0o600); err != nil {
		t.Fatal(err)
	}
	fetch("--out none", Failed, "does not match")
	if err := os.Remove(filepath.Join(place, sharing.Notes, filepath.Base(file))); err != nil {
		t.Fatal(err)
	}
	fetch("--out none", BadUsage, "lacks the program of the results", second)
	if left, _ := filepath.Glob("none*"); len(left) > 0 {
		t.Errorf("the refusals have left %q", left)
	}
}
