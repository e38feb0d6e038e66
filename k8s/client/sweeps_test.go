package client

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"

	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/summary"
)

const (
	wholeLine = "runs: 400 done"
	ownLine   = "part 0: 7 runs, 3 s left"
)

// runningSweep returns a server on which one part runs. With isShort, that part's pod runs no
// command, and with isFull, a quota refuses further pods.
func runningSweep(t *testing.T, isShort, isFull bool) *server {
	s := startStored(t, nil, "shape=sweep")
	s.run()
	s.setPod(pod("town-0", 0, "n", process("running", object{})))
	s.locked(func() {
		s.logs["town-0"] = "7 runs, 3 s left\n"
		s.sends = fmt.Appendf(nil, `{"status": {"runs": 400}, "line": %q}`, wholeLine)
	})
	s.before = func(w http.ResponseWriter, r *http.Request, key string) bool {
		if (isShort && key == "pods/town-0/exec") || (isFull && key == "pods" && r.Method == "POST") {
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": 403,
				"reason": "Forbidden", "message": "exceeded quota: pods"}`)
			return true
		}
		return false
	}
	return s
}

//simnode:race kubernetes
func TestTheWholeSweepIsReadWhereverThereIsRoom(t *testing.T) {
	for _, c := range []struct {
		isShort, isFull bool
		want            string
		writes          []string
	}{
		{false, true, wholeLine, nil},
		{true, false, wholeLine, []string{"POST pods/town", "DELETE pods/town"}},
		{true, true, ownLine, nil},
	} {
		s := runningSweep(t, c.isShort, c.isFull)
		j := s.inspected(accessWith())
		s.ReadSweep(t.Context(), j)
		isWhole := c.want == wholeLine
		if j.Progress != c.want || (j.Sweep != nil) != isWhole || (len(s.said) == 0) != isWhole {
			t.Errorf("%+v: the progress is %q, the status %s, and the client has said %q", c, j.Progress, j.Sweep, s.said)
		}
		s.wrote(c.writes...)

		wait := s.follow(t.Context())
		s.awaitLine(c.want)
		s.end(conditionComplete, "")
		_, err := wait()
		must(t, err)
	}
}

func TestAStoppedSweepIsShownButNotOneThatAnEarlierJobHasFinished(t *testing.T) {
	for _, isFinished := range []bool{false, true} {
		s := startStored(t, nil, "shape=sweep", "job.suspend=true")
		s.locked(func() { s.sends = fmt.Appendf(nil, `{"status": {}, "finished": %t}`, isFinished) })
		j := s.inspected(accessWith())
		if s.ReadSweep(t.Context(), j); j.State != Stopped || (j.Sweep == nil) != isFinished {
			t.Errorf("finished: %t; got %+v", isFinished, j)
		}
	}
}

func TestPartialResultsComeFromTheJobsProgramAndReplaceNoCompleteOnes(t *testing.T) {
	const partial = `{"scenario": "town", "partial": true, "output_names": []}`
	hash := strings.Repeat("a", 64)
	s := startStored(t, nil, "shape=sweep", "program.name=shop", "program.sha256.amd64="+hash)
	made := filepath.Join(t.TempDir(), resultsDir)
	writeFiles(t, made, fileSet{summary.File: partial})
	var stream bytes.Buffer
	must(t, SendResults(t.Context(), made, nil, &stream))
	var command string
	s.locked(func() { s.sends = stream.Bytes() })
	s.before = func(_ http.ResponseWriter, r *http.Request, key string) bool {
		if strings.HasSuffix(key, "/exec") {
			s.locked(func() { command = strings.Join(r.URL.Query()["command"], " ") })
		}
		return false
	}
	j, dir := s.inspected(accessWith()), t.TempDir()
	text, where, err := s.FetchSoFar(t.Context(), j, dir)
	if err != nil || string(text) != partial || where != dir {
		t.Fatalf("got %s in %s, %v", text, where, err)
	}
	want := "/simnode k8s run-stored-program shop amd64=/store/town/results/" + hash +
		" -- k8s store get-so-far /store/town/results"
	if command != want {
		t.Errorf("the pod has run %q, want %q", command, want)
	}

	complete := filepath.Join(dir, summary.File)
	writeFiles(t, s.store, fileSet{"town/" + summaryKey: sweepSummary})
	s.locked(func() { s.sends = nil })
	_, err = s.Fetch(t.Context(), j, dir)
	must(t, err)
	s.locked(func() { s.sends = stream.Bytes() })
	_, where, err = s.FetchSoFar(t.Context(), j, dir)
	if kept, _ := os.ReadFile(complete); err != nil || string(kept) != sweepSummary || where != filepath.Join(dir, written.Aside) {
		t.Errorf("the partial results are in %s, and the complete ones are now %s; %v", where, kept, err)
	}
}

func TestAPodThatSetsUpTheModelMayUseTheMemoryOfAPart(t *testing.T) {
	limitedTo := func(size string) (r corev1.ResourceRequirements) {
		if size != "0" {
			r.Limits = corev1.ResourceList{corev1.ResourceMemory: quantity.MustParse(size)}
		}
		return r
	}
	for job, want := range map[string]string{"8Gi": "8Gi", "64Mi": "512Mi", "0": "0"} {
		roomy := withMemoryLimitOf(limitedTo(job), limitedTo("512Mi"))
		if got := roomy.Limits.Memory().String(); got != want {
			t.Errorf("beside parts with %s, the limit is %s, want %s", job, got, want)
		}
	}
}
