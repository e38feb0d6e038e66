//go:build !nok8s

package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestK8sStoreCommandsRefuseWhatLeadsNowhere(t *testing.T) {
	_, kubeconfig := apiServer(t)
	for line, want := range map[string]string{
		"delete":                                  "needs the name of a job",
		"delete other":                            "no job other in namespace default",
		"delete town --claim shared":              "specify the store with --claim or --store",
		"delete town --claim ../jobs":             "invalid claim",
		"delete town --path=":                     "--path must not be empty",
		"delete town --store s3://b/p --path ../": "storage.path",
		"results town --store s3://b/p --claim c": "one store",
		"status --claim shared":                   "k8s list shows the contents of a store",
		"list town":                               "town",
		"list --path town":                        "--path",
		"list --store b":                          "storage.url",
	} {
		var out strings.Builder
		code := Run(t.Context(), append(strings.Fields("simnode k8s "+line), "--kubeconfig", kubeconfig), &out, &out)
		if code != BadUsage || !strings.Contains(out.String(), want) {
			t.Errorf("%s: exit code %d, want %q in:\n%s", line, code, want, &out)
		}
	}
}

func TestReasonOfAFailedK8sJobIsTheLastLine(t *testing.T) {
	_, kubeconfig := apiServer(t)
	var out strings.Builder
	Run(t.Context(), []string{"simnode", "k8s", "results", "town", "--kubeconfig", kubeconfig}, &out, &out)
	if !strings.HasSuffix(out.String(), "\nsimnode: job town failed: no such model\\x1b\n") {
		t.Errorf("printed:\n%s", &out)
	}
}

// These commands are what clients of any release run in transfer pods.
func TestK8sStoreCommandsInAPod(t *testing.T) {
	store := t.TempDir()
	place := filepath.Join(store, "town")
	if r := simnode(t.Context(), "run", "queue-network", "--end", "1h", "--out", filepath.Join(place, "results")); r.code != Done {
		t.Fatal(r.stderr)
	}
	for _, c := range [][3]string{{"list", store, `"path": "town"`}, {"show", place, `"state": "done"`}, {"delete", place, `"shape": "run"`}, {"show", place, "null"}} {
		if r := simnode(t.Context(), "k8s", "store", c[0], c[1]); r.code != Done || !strings.Contains(r.stdout, c[2]) {
			t.Errorf("%s: %+v", c[0], r)
		}
	}
	if left, _ := os.ReadDir(store); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

func TestK8sStoreReadsAnUnfinishedSweep(t *testing.T) {
	file, out := probeFile(t, "")
	ask := func(code int, want string, args ...string) {
		t.Helper()
		r := simnode(t.Context(), append([]string{"k8s", "store"}, args...)...)
		if r.code != code || !strings.Contains(r.stdout+r.stderr, want) {
			t.Errorf("%s: exit code %d, want %d and %q in:\n%.999s%s", args[0], r.code, code, want, r.stdout, r.stderr)
		}
	}
	ask(Done, "{}\n", "sweep-status", out, "0s")
	ask(Failed, "nothing-stored", "get-so-far", out)
	sweep := []string{"sweep", file, "--replications", "4", "--workers", "1", "--out", out}
	succeeds(t, append(sweep, "--part", "0/2")...)
	ask(Done, `"state":"stopped"`, "sweep-status", out, "0s")
	ask(Done, `"partial": true`, "get-so-far", out)
	succeeds(t, sweep...)
	ask(Done, `"line":"runs: 4 done; finished","finished":true}`, "sweep-status", out, "0s")
	ask(Failed, "nothing-stored", "get-so-far", out)
}
