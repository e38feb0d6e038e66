package client

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/usage"
)

// edited returns the files of an attempt after a change of its record.
func edited(files fileSet, edit func(*attempts.Record)) fileSet {
	for key, text := range files {
		var r attempts.Record
		_ = json.Unmarshal([]byte(text), &r)
		edit(&r)
		data, _ := json.Marshal(r)
		files[key] = string(data)
	}
	return files
}

func by(build string, files fileSet) fileSet {
	return edited(files, func(r *attempts.Record) { r.Builds, r.Owner = []string{build}, "ann" })
}

// runningStudy returns a server on which Ann's program a is at work.
func runningStudy(t *testing.T) (*server, request) {
	s := newServer(t)
	q := request{program: "a", user: "ann"}
	s.arrives(q, Created, "")
	s.run()
	writeFiles(t, filepath.Join(s.store, "town"), by("a", attempt(1, "uid", "town-0", killed, "")))
	s.locked(func() {
		s.held.Turns = []turns.Turn{turns.Alone([]string{"a"})}
		s.held.Work = []turns.Work{{Name: "run", Authors: []string{"a"}, Extent: 1, Bytes: 1000}}
	})
	return s, q
}

func TestRunningStudyOfAnotherProgramIsLeftAlone(t *testing.T) {
	s, first := runningStudy(t)
	s.arrives(first, Attached, "")
	s.locked(func() { s.program = "b" })
	for _, q := range []request{
		{program: "b", user: "ann"},
		{program: "b", user: "ann", values: "image=b:1"},
		{program: "a", user: "ann", values: "image=b:1"},
	} {
		s.refused(q, "to follow it: k8s results town --wait\n  to continue it with this program, repeat the command with --resume")
	}
	s.set("jobs/town", "status.ready", 0) // as after an eviction
	s.refused(request{program: "b", user: "ann"}, "still running")
	s.run()

	resumed := request{program: "b", user: "ann", resume: true, spotCheck: usage.Errorf("other events")}
	s.refused(resumed, "cannot continue job town, which keeps running: other events")
	resumed.spotCheck = nil
	s.arrives(resumed, Created, "--resume was not set and is now true")
	if said := strings.Join(s.said, "\n"); strings.Contains(said, "does not use") {
		t.Errorf("with --resume: %s", said)
	}

	// Without the request, the pods would set the work of both programs aside.
	s.run()
	s.arrives(resumed, Attached, "")
	s.refused(request{program: "b", user: "ann"}, "still running")
	s.end(conditionComplete, "")
	done := by("b", attempt(2, "uid", "town-0", 0, ""))
	writeFiles(t, filepath.Join(s.store, "town"), edited(done, func(r *attempts.Record) { r.Resume = true }))
	s.arrives(request{program: "b", user: "ann"}, Created, "does not use")
}

func TestAnotherProgramSaysFirstThatItComputesAnew(t *testing.T) {
	for name, end := range map[string]func(*server){
		"done":    func(s *server) { s.end(conditionComplete, "") },
		"stopped": func(s *server) { s.set("jobs/town", "spec.suspend", true) },
		"gone":    func(s *server) { _, _ = s.Delete(t.Context(), "town") },
	} {
		for _, text := range []string{"", "end: 1 h\nseed: 2"} {
			s, _ := runningStudy(t)
			s.set("jobs/town", "status.ready", 0)
			end(s)
			// The pods of a refused --resume have stored no work.
			writeFiles(t, filepath.Join(s.store, "town"), by("b", attempt(2, "x", "town-0", codeBadUsage, "")))
			s.locked(func() { s.program = "b" })
			s.arrives(request{program: "b", user: "ann", text: text}, Created, "to remove it, use k8s prune town")
			if !strings.Contains(s.said[0], "--resume=") {
				t.Errorf("%s: said %q", name, s.said)
			}
		}
	}
}

func TestABuildWithoutWorkIsRefusedBeforeTheJobIsReplaced(t *testing.T) {
	s, _ := runningStudy(t)
	s.end(conditionComplete, "")
	s.locked(func() { s.program = "b" })
	s.refused(request{program: "b", user: "ann", resume: true, resumeBuild: "0123456789abcdef"}, "no work of build 0123456789abcdef")
}

func TestPruningWaitsUntilARunningJobHasChosenItsWork(t *testing.T) {
	s, _ := runningStudy(t)
	j, err := s.Status(t.Context(), "town")
	must(t, err)
	for _, started := range []time.Duration{-time.Hour, time.Hour} {
		last := turns.Alone([]string{"b"})
		last.Started = j.Created.Add(started)
		s.locked(func() {
			s.held.Turns[0].Started = j.Created.Add(-2 * time.Hour)
			s.held.Turns = append(s.held.Turns[:1], last)
		})
		if p, err := s.Prune(t.Context(), j, nil, false); (err == nil) != (started > 0) || len(p.Removed) != 1 {
			t.Errorf("with a turn %v after the job's creation: got %+v, %v", started, p, err)
		}
	}
}

func TestBuildsOfOneProgramContinueEachOthersWork(t *testing.T) {
	s := newServer(t)
	s.arrives(request{program: "a", values: "program.builds=a,c"}, Created, "")
	s.run()
	s.arrives(request{program: "b", values: "program.builds=b,c"}, Attached, "")
	s.refused(request{program: "b", values: "program.builds=b,d"}, "still running")
}

func TestStudyOfAnotherOwnerNeedsTakingOver(t *testing.T) {
	s, _ := runningStudy(t)
	const refusal = "belongs to ann, and you are bob"
	s.arrives(request{program: "a", user: "bob"}, Attached, "")
	s.refused(request{user: "bob", fresh: true}, refusal)
	s.refused(request{user: "bob", values: "ranks=3"}, "add --take-over")
	_, err := s.Delete(t.Context(), "town")
	must(t, err)
	s.refused(request{user: "bob", fresh: true}, refusal)
	s.refused(request{user: "bob"}, refusal)
	s.set("persistentvolumeclaims/town-store", "status.phase", "Bound")
	j, err := s.Locate(t.Context(), "town", Access{})
	if must(t, err); s.Inspect(t.Context(), j) != nil || j.Owner != "ann" {
		t.Errorf("the owner of %+v is not ann", j)
	}
	s.arrives(request{user: "bob", fresh: true, takeOver: true}, Created, "deleted the run")
	s.refused(request{user: "ann", fresh: true}, "belongs to bob")

	studyWithResults(t).arrives(request{user: "bob", fresh: true}, Created, "deleted the run")
}

func TestUserHasTheLoginAndTheNameOnTheCluster(t *testing.T) {
	t.Setenv("USER", "ann")
	for onCluster, want := range map[string]study.Owner{"": "ann", "ann": "ann", "admin": "ann as admin"} {
		s := newServer(t)
		s.before = func(w http.ResponseWriter, _ *http.Request, _ string) bool {
			fmt.Fprintf(w, `{"status": {"userInfo": {"username": %q}}}`, onCluster)
			return true
		}
		if got, err := s.User(t.Context()); got != want || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func TestResultsOfAnEarlierJobAreNotThoseOfTheLast(t *testing.T) {
	unmerged := func(r *attempts.Record) { r.Unmerged = true }
	run := union(fileSet{summaryKey: runSummary}, by("a", attempt(1, "j", "town-0", 0, "")))
	sweep := union(fileSet{summaryKey: sweepSummary}, by("a", attempt(1, "j", "part-1", 0, "")))
	onePart := edited(by("b", attempt(2, "k", "part-0", 0, "")), unmerged)
	for i, c := range []struct {
		want  State
		files fileSet
	}{
		{Done, run},
		{Done, union(run, by("b", attempt(2, "k", "town-0", codeBadUsage, "")), by("b", attempt(3, "k", "town-1", codeStopped, "")))},
		{Done, union(run, by("b", attempt(2, "k", "town-0", 0, "")))},
		{Stopped, union(run, by("b", attempt(2, "k", "town-0", codeStopped, "")))},
		{Failed, union(run, by("b", attempt(2, "k", "town-0", codeFailed, "")))},
		{Stopped, union(run, fileSet{summaryKey: partialSummary}, by("b", attempt(2, "k", "town-0", codeStopped, "")))},
		{Partial, union(run, fileSet{summaryKey: partialSummary}, by("b", attempt(2, "k", "town-0", codeInterrupted, "")))},
		{Stopped, union(sweep, onePart)},
		{Done, union(sweep, edited(onePart, func(r *attempts.Record) { r.Complete = true }))},
		{Done, union(sweep, onePart, by("b", attempt(3, "k", "part-1", 0, "")))},
	} {
		dir := t.TempDir()
		writeFiles(t, dir, c.files)
		if s, err := DescribePlace(t.Context(), dir); err != nil || s.State != c.want {
			t.Errorf("case %d: got %+v, %v; want %s", i, s, err, c.want)
		}
	}
}

func TestSurveyCountsThePrograms(t *testing.T) {
	s := newServer(t)
	program := sharedText(strings.Repeat("x", 5000), new(int))
	program.Program = true
	s.share("town", program, sharedText("a table", new(int)))
	all, err := SurveyStore(t.Context(), s.store)
	if want := (tablestore.Amount{Files: 1, Bytes: 5000}); err != nil || len(all) != 1 || all[0].Programs != want || all[0].Bytes < 5000 {
		t.Errorf("got %+v, %v", all, err)
	}
}

// limit makes a quota refuse new objects of a resource for as long as isFull says so.
func (s *server) limit(resource string, isFull func() bool) {
	s.before = func(w http.ResponseWriter, r *http.Request, key string) bool {
		if r.Method != "POST" || key != resource || !isFull() {
			return false
		}
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": 403, "reason": "Forbidden",
			"message": "it is forbidden: exceeded quota: team"}`)
		return true
	}
}

func (s *server) hasJob() (has bool) {
	s.locked(func() { has = s.objects["jobs/town"] != nil })
	return has
}

func TestTransferPodWaitsUnderAFullQuota(t *testing.T) {
	s := studyWithResults(t)
	var requests atomic.Int32
	s.limit("pods", func() bool { return requests.Add(1) < 10 })
	j, err := s.Status(t.Context(), "town")
	must(t, err)
	_, err = s.Erase(t.Context(), j, true)
	must(t, err)
	s.awaitLine("waiting until namespace team has room for a pod to access claim town-store: exceeded quota: team")
}

func TestOwnJobMakesRoomInAFullQuota(t *testing.T) {
	s, q := runningStudy(t)
	var late atomic.Int32 // the quota learns of a deletion only later
	s.limit("jobs", func() bool { return s.hasJob() || late.Add(1) < 3 })
	q.values = "ranks=3"
	s.arrives(q, Created, "waiting until namespace team has room for job town")

	s, q = runningStudy(t)
	s.limit("pods", s.hasJob)
	q.fresh = true
	s.arrives(q, Created, "deleted the run")

	s = newServer(t)
	s.limit("jobs", func() bool { return true })
	s.refused(request{}, "exceeded quota")
}
