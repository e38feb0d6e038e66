//go:build !nok8s

package command

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/klog/v2"
	"k8s.io/streaming/pkg/httpstream/wsstream"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/k8s"
)

// storeServer is an API server whose pods run the commands of k8s store in this process. The claim
// C is the directory claims/C.
type storeServer struct {
	mu sync.Mutex
	// objects are keyed as in "jobs/town".
	objects map[string]map[string]any
	uploads int
}

// newStoreServer starts a server, and writes the file "kubeconfig" for it.
func newStoreServer(t *testing.T) *storeServer {
	s := &storeServer{objects: map[string]map[string]any{}}
	web := httptest.NewServer(s)
	t.Cleanup(web.Close)
	text := `{current-context: a, clusters: [{name: c, cluster: {server: "` + web.URL + `"}}],
		contexts: [{name: a, context: {cluster: c}}]}`
	if err := os.WriteFile("kubeconfig", []byte(strings.ReplaceAll(text, "\t", " ")), 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *storeServer) put(key string, object map[string]any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects[key] = object
}

func (s *storeServer) get(key string) map[string]any {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.objects[key]
}

func (s *storeServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, key, _ := strings.Cut(r.URL.Path, "/namespaces/default/")
	w.Header().Set("Content-Type", "application/json")
	answer := s.get(key)
	switch {
	case path.Base(key) == "exec":
		s.exec(w, r, s.get(path.Dir(key)))
		return
	case r.Method == "POST":
		_ = json.NewDecoder(r.Body).Decode(&answer)
		answer["status"] = map[string]any{"phase": "Bound"}
		if key == "pods" {
			answer["status"] = json.RawMessage(`{"phase": "Running",
				"containerStatuses": [{"name": "simnode", "state": {"running": {}}}]}`)
		}
		s.put(fmt.Sprint(key, "/", k8s.Get(answer, "metadata.name")), answer)
	case !strings.Contains(key, "/"):
		answer = map[string]any{"items": nil}
	case answer == nil:
		w.WriteHeader(http.StatusNotFound)
		return
	}
	_ = json.NewEncoder(w).Encode(answer)
}

func (s *storeServer) exec(w http.ResponseWriter, r *http.Request, pod map[string]any) {
	out := wsstream.WriteChannel
	conn := wsstream.NewConn(map[string]wsstream.ChannelProtocolConfig{"v5.channel.k8s.io": {
		Binary: true, Channels: []wsstream.ChannelType{wsstream.ReadChannel, out, out, out},
	}})
	_, streams, err := conn.Open(w, r.WithContext(klog.NewContext(r.Context(), klog.Logger{})))
	if err != nil {
		return
	}
	defer conn.Close()
	args := r.URL.Query()["command"][1:]
	for _, volume := range k8s.Get(pod, "spec.volumes").([]any) {
		if claim := k8s.Get(volume.(map[string]any), "persistentVolumeClaim.claimName"); claim != nil {
			args = onClaim(args, claim.(string))
		}
	}
	e := &Env{Console: Console{Program: "simnode", Stdout: streams[1], Stderr: streams[2]}, extras: Everything}
	root := e.root()
	root.SetArgs(args)
	root.SetIn(streams[0])
	status := `{"status": "Success"}`
	if err := root.ExecuteContext(r.Context()); err != nil {
		// A pod names its files by where the claim is mounted.
		claims, _ := filepath.Abs("claims")
		claim := regexp.MustCompile(regexp.QuoteMeta(filepath.ToSlash(claims)) + "/[^/]+")
		e.Notify(claim.ReplaceAllString(err.Error(), "/store"))
		status = `{"status": "Failure", "reason": "NonZeroExitCode",
			"details": {"causes": [{"reason": "ExitCode", "message": "1"}]}}`
	}
	if slices.Contains(args, "put-table") {
		_, _ = io.Copy(io.Discard, streams[0])
		s.mu.Lock()
		s.uploads++
		s.mu.Unlock()
	}
	fmt.Fprint(streams[3], status)
}

// onClaim returns the arguments of a pod for this machine.
func onClaim(args []string, claim string) (local []string) {
	dir, _ := filepath.Abs(filepath.Join("claims", claim))
	for _, arg := range args {
		local = append(local, strings.Replace(arg, "/store/", filepath.ToSlash(dir)+"/", 1))
	}
	return local
}

//simnode:race kubernetes
func TestForksOnKubernetesEqualThoseOnOneMachine(t *testing.T) {
	tier.Full(t)
	t.Chdir(tempDirWith(t, map[string]string{"s.yaml": "model: probe\n", "town": "a program"}))
	s := newStoreServer(t)
	const (
		ranks  = "claims/town-store/town/checkpoints/"
		design = " s.yaml --replications 2 --workers 1 --end from+3s --from "
		render = "k8s render --upload --kubeconfig kubeconfig --parts 1" + design
	)
	do := func(line string) string { return succeeds(t, strings.Fields(line)...) }
	do("run s.yaml --data base --checkpoint-every-sim 4s --keep-every 1 --archive " + ranks + "town-job-1")
	if err := os.Mkdir(ranks+"ranks", 0o777); err != nil {
		t.Fatal(err)
	}
	s.put("persistentvolumeclaims/town-store", map[string]any{"status": map[string]any{"phase": "Bound"}})
	do("sweep" + design + "base@4s --out here")

	// fork runs the pod of a release, and returns its arguments.
	fork := func(name, claim, from string, uploads int) []string {
		t.Helper()
		manifests := do(render + from + " --name " + name)
		args := slices.DeleteFunc(podArgs(t, manifests), func(arg string) bool {
			return strings.HasPrefix(arg, "--health")
		})
		args[1] = inConfigMap(t, manifests)
		args = onClaim(args, claim)
		succeeds(t, args...)
		for _, table := range []string{"points.csv", "runs.parquet"} {
			if read(t, filepath.Join("claims", claim, name, "results", table)) != read(t, "here/"+table) {
				t.Errorf("--from %s gives another %s than one machine", from, table)
			}
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.uploads != uploads {
			t.Errorf("after --from %s there were %d uploads, want %d", from, s.uploads, uploads)
		}
		return args
	}
	refuses := func(from string, want ...string) {
		t.Helper()
		r := simnode(t.Context(), strings.Fields(render+from)...)
		isMissing := func(text string) bool { return !strings.Contains(r.stderr, text) }
		if r.code != BadUsage || slices.ContainsFunc(want, isMissing) {
			t.Errorf("--from %s: exit %d and %q, want %d and %q", from, r.code, r.stderr, BadUsage, want)
		}
	}
	fork("a", "a-store", "town@4s", 1)
	args := fork("b", "town-store", "town@4s --claim town-store", 1)
	r := simnode(t.Context(), append(args, "--from="+ranks+"@2", "--end=20s")...)
	if r.code != BadUsage || !strings.Contains(r.stderr, "has been replaced") {
		t.Errorf("a part takes another checkpoint: exit %d, %s", r.code, r.stderr)
	}
	refuses("town@6s", "job town has no checkpoint at 6s, only 1 at ", "repeat its k8s run with --fresh")
	refuses("city@4s", "there is no run city")
	refuses("city@4s --claim town-store", "there is no run city")
	refuses("town@4s --name town", "would take the place")
	refuses("town@4s --claim town-store --path town", "would take the place")

	// Now the Job exists, and has the name of the local run.
	objects, err := k8s.Release{Name: "base", Values: map[string]any{
		"scenario": map[string]any{"builtin": "none"},
		"storage":  map[string]any{"existingClaim": "town-store", "path": "town"},
	}}.Objects()
	if err != nil {
		t.Fatal(err)
	}
	s.put("jobs/base", objects[len(objects)-1])
	refuses("base@4s", "use --from ./base@4s for the first, or --from job:base@4s")
	fork("c", "town-store", "job:base@4s --claim town-store", 1)
	fork("a", "a-store", "./base@4s", 1) // the store has this checkpoint already
}
