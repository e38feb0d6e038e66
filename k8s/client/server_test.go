package client

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/klog/v2"
	"k8s.io/streaming/pkg/httpstream/wsstream"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/usage"
)

type object = map[string]any

// server is a fake API server without controllers, so tests set the status of objects. The
// exception is a pod created through the server, which is running at once.
type server struct {
	*Client
	t *testing.T
	// store stands in for /store.
	store string
	// watch feeds a watch of pods.
	watch chan object

	mu sync.Mutex
	// objects are keyed as in "jobs/town".
	objects map[string]object
	// writes are the requests that changed something, as in "PATCH jobs/town".
	writes  []string
	said    []string
	logs    map[string]string
	refuses map[string]int
	// sends, if not nil, replaces the output of "k8s store get".
	sends []byte
	// earlier makes the pods those of a release without a shared place.
	earlier bool
	// program is the build of the pods' image.
	program string
	// held is the work of programs in the store.
	held turns.Store
	// lacks holds the rights that the user is told to lack, as in "create pods/exec".
	lacks []string
	// keepsGarbage stops the deletion of objects whose Job is gone.
	keepsGarbage bool
	// before, if not nil, sees each request first, and reports whether it has answered it.
	before func(w http.ResponseWriter, r *http.Request, key string) bool
}

func kubeconfig(t *testing.T, url string) string {
	file := filepath.Join(t.TempDir(), "config")
	text := `current-context: a
clusters: [{name: c, cluster: {server: "` + url + `"}}]
contexts: [{name: a, context: {cluster: c, namespace: team}}, {name: b, context: {cluster: c}}]`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func newServer(t *testing.T) *server {
	s := &server{t: t, store: t.TempDir(), watch: make(chan object), objects: map[string]object{}, logs: map[string]string{}, refuses: map[string]int{}}
	web := httptest.NewServer(s)
	t.Cleanup(web.Close)
	var err error
	s.Client, err = Open(Options{Kubeconfig: kubeconfig(t, web.URL), Notify: func(line string) {
		s.locked(func() { s.said = append(s.said, line) })
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	s.poll = time.Millisecond
	return s
}

func (s *server) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, key, _ := strings.Cut(r.URL.Path, "/namespaces/team/")
	w.Header().Set("Content-Type", "application/json")
	switch {
	case s.before != nil && s.before(w, r, key):
	case strings.HasSuffix(r.URL.Path, "/selfsubjectaccessreviews"):
		s.serveReview(w, r)
	case r.FormValue("watch") == "true":
		for {
			w.(http.Flusher).Flush()
			select {
			case <-r.Context().Done():
				return
			case pod := <-s.watch:
				_ = json.NewEncoder(w).Encode(object{"type": "DELETED", "object": pod})
			}
		}
	case strings.HasSuffix(key, "/exec"):
		s.serveExec(w, r)
	case strings.HasSuffix(key, "/log"):
		s.locked(func() { fmt.Fprint(w, s.logs[path.Base(path.Dir(key))]) })
	default:
		s.mu.Lock()
		defer s.mu.Unlock()
		answer, code := s.answer(r, key)
		if code != http.StatusOK {
			answer = object{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": code, "message": key + ": " + http.StatusText(code)}
			if code == http.StatusConflict {
				answer["reason"] = "AlreadyExists"
			}
		}
		w.WriteHeader(code)
		_ = json.NewEncoder(w).Encode(answer)
	}
}

func (s *server) answer(r *http.Request, key string) (object, int) {
	var body object
	_ = json.NewDecoder(r.Body).Decode(&body)
	if code := s.refuses[r.Method+" "+key]; code != 0 {
		return nil, code
	}
	s.collectGarbage()
	switch {
	case r.Method == "POST" && s.objects[fmt.Sprint(key, "/", k8s.Get(body, "metadata.name"))] != nil:
		return nil, http.StatusConflict
	case r.FormValue("dryRun") != "":
		return body, http.StatusOK
	case r.Method == "GET" && !strings.Contains(key, "/"):
		selector, _ := labels.Parse(r.FormValue("labelSelector"))
		var items []object
		for _, name := range slices.Sorted(maps.Keys(s.objects)) {
			o := unstructured.Unstructured{Object: s.objects[name]}
			if path.Dir(name) == key && selector.Matches(labels.Set(o.GetLabels())) {
				items = append(items, o.Object)
			}
		}
		return object{"items": items}, http.StatusOK
	case r.Method == "POST":
		if key == "pods" {
			body["status"] = process("running", object{})
		} else {
			k8s.Set(body, "metadata.uid", "uid")
		}
		key += "/" + k8s.Get(body, "metadata.name").(string)
		s.objects[key] = body
	case r.Header.Get("Content-Type") == "application/apply-patch+yaml":
		k8s.Set(body, "metadata.uid", "uid")
		k8s.Set(body, "metadata.ownerReferences", k8s.Get(s.objects[key], "metadata.ownerReferences"))
		s.objects[key] = body
	case s.objects[key] == nil:
		return nil, http.StatusNotFound
	case r.Method == "GET":
		return s.objects[key], http.StatusOK
	case r.Method == "PATCH":
		k8s.Merge(s.objects[key], body)
	case r.Method == "DELETE":
		delete(s.objects, key)
	}
	name, _, _ := strings.Cut(key, "-copy-")
	s.writes = append(s.writes, r.Method+" "+name)
	return s.objects[key], http.StatusOK
}

// local returns the location that stands in for one of pods.
func (s *server) local(where string) string {
	if strings.HasPrefix(where, s.store) { // the pod has named it
		return where
	}
	return strings.Replace(where, "/store", s.store, 1)
}

// serveExec does what "simnode k8s store" does in a pod.
func (s *server) serveExec(w http.ResponseWriter, r *http.Request) {
	out := wsstream.WriteChannel
	conn := wsstream.NewConn(map[string]wsstream.ChannelProtocolConfig{
		"v5.channel.k8s.io": {Binary: true, Channels: []wsstream.ChannelType{wsstream.ReadChannel, out, out, out}},
	})
	_, streams, err := conn.Open(w, r.WithContext(klog.NewContext(r.Context(), klog.Logger{})))
	if err != nil {
		s.t.Error(err)
		return
	}
	defer conn.Close()
	var sends []byte
	var program string
	s.locked(func() { sends, program = s.sends, s.program })
	command := r.URL.Query()["command"]
	switch where := s.local(command[min(4, len(command)-1)]); {
	case command[3] == "program":
		fmt.Fprintf(streams[1], `{"builds": [%q]}`, program)
	case s.earlier && slices.Contains([]string{"use", "tidy", "inputs", "held-alone", "prune-study"}, command[3]):
		fmt.Fprintln(streams[1], "Work on a store, inside a pod")
	case command[3] == "prune-study":
		err = s.prune(r.Context(), where, command[5], streams[1])
	case command[3] == "put":
		err = ReceiveFile(r.Context(), where, streams[0])
		_, _ = io.Copy(io.Discard, streams[0])
	case command[3] == "put-table":
		err = ReceiveTable(r.Context(), where, streams[0])
	case command[3] == "get-checkpoint" && sends == nil:
		err = SendCheckpoint(r.Context(), where, command[5], streams[1])
	case command[3] == "use" && sends == nil:
		var granted tablestore.Granted
		if granted, err = tablestore.UseShared(r.Context(), where, command[5]); err == nil {
			err = json.NewEncoder(streams[1]).Encode(granted)
		}
	case command[3] != "get":
		err = s.describe(r.Context(), command[3], where, streams[1])
	case sends != nil:
		_, _ = streams[1].Write(sends)
	default:
		err = SendResults(r.Context(), where, command[5:], streams[1])
	}
	status := `{"status": "Success"}`
	if err != nil {
		fmt.Fprintln(streams[2], "simnode:", err)
		status = `{"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": [{"reason": "ExitCode", "message": "1"}]}}`
		if usage.Is(err) {
			status = strings.Replace(status, `"1"`, `"2"`, 1)
		}
	}
	fmt.Fprint(streams[3], status)
}

// release renders the release "town" with values given as key=value.
func (s *server) release(assignments ...string) []object {
	s.t.Helper()
	values := object{"scenario": object{"builtin": "epidemic-town"}, "ranks": 2}
	for _, a := range assignments {
		more, _ := k8s.ParseValue(a)
		k8s.Merge(values, more)
	}
	objects, err := k8s.Release{Name: "town", Namespace: "team", Values: values}.Objects()
	if err != nil {
		s.t.Fatal(err)
	}
	return objects
}

// start applies the release and checks the outcome.
func (s *server) start(want Outcome, assignments ...string) {
	s.t.Helper()
	if got, err := s.Apply(s.t.Context(), s.release(assignments...), nil, true); got != want || err != nil {
		s.t.Fatalf("outcome %d, want %d; %v", got, want, err)
	}
}

func (s *server) set(key, field string, value any) {
	s.locked(func() {
		if s.objects[key] == nil {
			s.objects[key] = object{}
		}
		k8s.Set(s.objects[key], field, value)
	})
}

func (s *server) setPod(pod object) {
	s.locked(func() { s.objects["pods/"+k8s.Get(pod, "metadata.name").(string)] = pod })
}

func (s *server) end(condition, message string) {
	s.set("jobs/town", "status.conditions", []object{{"type": condition, "status": "True", "reason": "Why", "message": message}})
}

// wrote checks the writes since the last call.
func (s *server) wrote(want ...string) {
	s.t.Helper()
	var got []string
	s.locked(func() { got, s.writes = s.writes, nil })
	if !slices.Equal(got, want) {
		s.t.Errorf("writes %q, want %q", got, want)
	}
}

func (s *server) forget() { s.locked(func() { s.writes = nil }) }

// awaitLine waits until the client has passed line to Notify.
func (s *server) awaitLine(line string) {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		var said []string
		s.locked(func() { said = slices.Clone(s.said) })
		if slices.Contains(said, line) {
			return
		} else if time.Now().After(deadline) {
			s.t.Fatalf("%q is not among %q", line, said)
		}
	}
}

func process(state string, details object) object {
	return object{"containerStatuses": []object{{"name": "simnode", "state": object{state: details}}}}
}

func pod(name string, rank int, node string, status object) object {
	return object{"status": status, "spec": object{"nodeName": node}, "metadata": object{
		"name": name, "uid": name, "labels": object{"batch.kubernetes.io/controller-uid": "uid"},
		"annotations": object{"batch.kubernetes.io/job-completion-index": fmt.Sprint(rank)},
	}}
}
