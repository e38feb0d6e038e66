//go:build !nok8s

package command

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Package k8s/client tests the requests. These tests are about output and exit codes.

// apiServer serves the job "town", whose rank 1 has failed with exit code 2, and returns a
// kubeconfig for it.
func apiServer(t *testing.T) (web *httptest.Server, kubeconfig string) {
	const job = `{"metadata": {"name": "town", "namespace": "default", "labels": {"app.kubernetes.io/name": "simnode", "app.kubernetes.io/component": "run"}},
		"spec": {"completions": 2, "template": {"spec": {"containers": [{"name": "simnode", "env": [{"name": "SIMNODE_OWNER", "value": "ann"}]}]}}},
		"status": {"conditions": [{"type": "Failed", "status": "True", "message": "pod town-1 failed with exit code 2"}]}}`
	const pod = `{"metadata": {"name": "town-1", "uid": "1", "annotations": {"batch.kubernetes.io/job-completion-index": "1"}},
		"status": {"containerStatuses": [{"name": "simnode", "state": {"terminated": {"exitCode": 2, "message": "no such model\u001b"}}}]}}`
	answers := map[string]string{"jobs/town": job, "jobs": `{"items": [` + job + `]}`, "pods": `{"items": [` + pod + `]}`, "pods/town-1/log": "a line\x1b\n"}
	web = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, key, _ := strings.Cut(r.URL.Path, "/namespaces/default/")
		if answers[key] == "" {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprint(w, answers[key])
	}))
	t.Cleanup(web.Close)
	kubeconfig = filepath.Join(t.TempDir(), "config")
	text := `{current-context: a, clusters: [{name: c, cluster: {server: "` + web.URL + `"}}], contexts: [{name: a, context: {cluster: c}}]}`
	if err := os.WriteFile(kubeconfig, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return web, kubeconfig
}

func TestK8sClientCommands(t *testing.T) {
	web, kubeconfig := apiServer(t)
	check := func(line string, code int, want string) {
		t.Helper()
		var out strings.Builder
		got := Run(t.Context(), append(strings.Fields("simnode k8s "+line), "--kubeconfig", kubeconfig), &out, &out)
		if got != code || !strings.Contains(out.String(), want) {
			t.Errorf("%s: exit code %d, want %d and %q in:\n%s", line, got, code, want, &out)
		}
	}
	check("status", Done, "town  run    failed")
	check("status town", Done, `2     no such model\x1b`)
	check("status town -o json", Done, `"exit_code": 2`)
	check("status other", BadUsage, "no job other in namespace default")
	check("logs town --rank 1", Done, `a line\x1b`)
	check("logs town", Failed, "rank 0 has no pod")
	check("logs", BadUsage, "needs the name of a job")
	t.Setenv("USER", "bob")
	check("status town", Done, "owner      ann")
	check("stop town", BadUsage, "belongs to ann, and you are bob")
	check("delete town", BadUsage, "add --take-over")
	check("stop town --take-over", Done, "job town is failed")
	t.Setenv("USER", "ann")
	check("stop town", Done, "job town is failed")
	check("run phold --resume --fresh", BadUsage, "use only one")
	check("results town --wait", BadUsage, "job town failed")
	check("results town", BadUsage, `job town failed: no such model\x1b`)
	check("results town", BadUsage, "repeat or correct the k8s run command")
	check("run phold --set model=mine", BadUsage, "k8s run --build DIR")
	check("prune town mine", BadUsage, "is not a build")
	web.Close()
	check("status", Unreachable, "cannot reach the Kubernetes API server")
	if err := os.WriteFile(kubeconfig, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	check("run phold", BadUsage, "no Kubernetes cluster is selected")
}

// Advice on a flag of another command must name that command first.
func TestNoK8sCommandAdvisesAFlagThatItLacks(t *testing.T) {
	_, kubeconfig := apiServer(t)
	output := func(line string) string {
		var out strings.Builder
		Run(t.Context(), append(strings.Fields("simnode k8s "+line), "--kubeconfig", kubeconfig), &out, &out)
		return out.String()
	}
	mention := regexp.MustCompile(`k8s [a-z]+|--[a-z][a-z-]*`)
	hasFlag := func(verb, flag string) bool {
		return regexp.MustCompile(`(?m)^ +(-\w, )?` + flag + `[ \[]`).MatchString(output(verb + " --help"))
	}
	for _, verb := range []string{"status", "logs", "stop", "results", "checkpoint", "program", "prune", "delete"} {
		for _, args := range []string{"town", "other", "other --namespace none"} {
			t.Chdir(t.TempDir())
			for line := range strings.Lines(output(verb + " " + args)) {
				named := verb
				for _, word := range mention.FindAllString(line, -1) {
					if other, isCommand := strings.CutPrefix(word, "k8s "); isCommand {
						named = other
					} else if !hasFlag(verb, word) && (named == "status" || !hasFlag(named, word)) {
						t.Errorf("k8s %s %s advises %s: %s", verb, args, word, line)
					}
				}
			}
		}
	}
}

func TestK8sImageRefusesWhatIsNoProgram(t *testing.T) {
	dir := t.TempDir()
	var out strings.Builder
	code := Run(t.Context(), []string{"simnode", "k8s", "image", "--executable", "k8s_run_test.go", "--out", filepath.Join(dir, "image.tar")}, &out, &out)
	if code != BadUsage || len(names(t, dir)) > 0 {
		t.Errorf("exit code %d, files %q: %s", code, names(t, dir), &out)
	}
}
