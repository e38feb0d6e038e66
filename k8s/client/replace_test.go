package client

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// A request is a k8s run command for the release "town".
type request struct {
	// text follows the model in the scenario. The default is an end of 1 h.
	text string
	// values are those of the chart, separated by "; ".
	values string
	fresh  bool
	// location, unless empty, is where the packed scenario lies instead of in a ConfigMap.
	location string
	// program is the build of a client with a user's model, or empty for a built-in model.
	program          string
	user             study.Owner
	resume, takeOver bool
	resumeBuild      string
	// spotCheck is the outcome of the check before a resume.
	spotCheck error
}

// prepare returns the objects of a request, and its order.
func (s *server) prepare(q request) ([]object, *study.Order) {
	s.t.Helper()
	type params struct{ Size int }
	model := sim.Define(sim.Model{Name: "still", Version: 1}, func(b *sim.Builder, _ *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		sim.Add(sim.DefineKind[params](b, "stone", ""), sim.Vec{}, params{})
		return nil
	})
	if q.text == "" {
		q.text = "end: 1 h"
	}
	file := filepath.Join(s.store, "s.yaml")
	must(s.t, os.WriteFile(file, []byte("model: still\nparams: {size: 1}\n"+q.text+"\n"), 0o600))
	o := scenario.Options{Models: []sim.Model{model}}
	bundle, err := scenario.Pack(file, o)
	must(s.t, err)
	values := []string{`scenario.builtin=""`, "scenario.packed=" + base64.StdEncoding.EncodeToString(bundle.Data)}
	if q.location != "" {
		values[1] = "scenario.location=" + q.location
	}
	if q.values != "" {
		values = append(values, strings.Split(q.values, "; ")...)
	}
	if q.program != "" {
		values = append(values, `client='{"sample": {"build": "`+q.program+`"}}'`)
	}
	values = append(values, "owner="+string(q.user), fmt.Sprint("resume=", q.resume))
	objects := s.release(values...)
	r, err := newRelease(objects)
	must(s.t, err)
	flags := flagsOf(r.job)
	o.Seed = lastOf(flags["seed"])
	o.End = lastOf(flags["end"])
	o.Set = flags["set"]
	order := &study.Order{
		Fresh: q.fresh, Resume: q.resume, ResumeBuild: q.resumeBuild, User: q.user, TakeOver: q.takeOver,
		Given:       scenario.Identity{Bundle: bundle.Data, Options: o},
		CheckResume: func(context.Context, study.Ask, string, study.Program) error { return q.spotCheck },
		Command:     func(words ...string) string { return "k8s " + strings.Join(words, " ") },
	}
	if q.program != "" {
		order.Program = new(starterOf(r.job))
	}
	return objects, order
}

func (s *server) order(q request) (Outcome, error) {
	s.t.Helper()
	objects, order := s.prepare(q)
	return s.CarryOut(s.t.Context(), order, objects, nil, false)
}

// arrives checks the outcome of a request, and that the client says something.
func (s *server) arrives(q request, want Outcome, says string) {
	s.t.Helper()
	s.locked(func() { s.said = nil })
	got, err := s.order(q)
	var said string
	s.locked(func() { said = strings.Join(s.said, "\n") })
	if got != want || err != nil || !strings.Contains(said, says) {
		s.t.Fatalf("%+v: outcome %d, %v, and said %q; want %d and %q", q, got, err, said, want, says)
	}
}

// refused checks that a request is refused, and leaves all but transfer pods alone.
func (s *server) refused(q request, says string) {
	s.t.Helper()
	s.forget()
	_, err := s.order(q)
	wantRefusal(s.t, err, says)
	s.locked(func() {
		s.writes = slices.DeleteFunc(s.writes, func(w string) bool { return strings.HasSuffix(w, " pods/town") })
	})
	s.wrote()
}

func (s *server) run() { s.set("jobs/town", "status.ready", 1) }

// studyWithResults returns a server on which the default request is done.
func studyWithResults(t *testing.T) *server {
	s := newServer(t)
	s.arrives(request{}, Created, "")
	s.end(conditionComplete, "")
	writeFiles(t, s.store, fileSet{"town/" + summaryKey: runSummary, "town/" + endingsDir + "finished": ""})
	return s
}

func (s *server) hasResults() bool {
	_, err := os.Stat(filepath.Join(s.store, "town", summaryKey))
	return err == nil
}

func TestJobIsReplacedForWhatDoesNotChangeTheAnswer(t *testing.T) {
	s := studyWithResults(t)
	q := request{values: "image=a:1"}
	for _, step := range [][2]string{
		{"image=a:2", "--image was localhost/simnode:dev and is now a:2"},
		{"resources.limits.memory=1Gi", "--memory was 128Mi and is now 1Gi"},
		{"ranks=70", "--ranks was 2 and is now 70"},
		{"tolerations=[{key: spot}]", `tolerations was not set and is now [{"key":"spot"}]`},
		{"job.backoffLimitPerIndex=99", "and is now 99"},
		{"scenario.end=60min", "--end was not set and is now 60min"},
	} {
		q.values += "; " + step[0]
		s.arrives(q, Created, step[1])
		s.run()
		s.arrives(q, Attached, "")
	}
	q.text = "end: 3600 s"
	s.arrives(q, Created, "replacing job town (running)")
	s.wantOwned()
	if got := k8s.Get(s.objects["secrets/town"], `metadata.annotations.simnode\.io/ranks`); got != "140" {
		t.Errorf("the certificate is for %v ranks", got)
	}
	if len(s.objects) != 7 || !s.hasResults() || slices.Contains(s.writes, "DELETE persistentvolumeclaims/town-store") {
		t.Errorf("objects %q after %q", slices.Sorted(maps.Keys(s.objects)), s.writes)
	}
}

func TestAnotherStudyIsRefusedAndTheRemediesWork(t *testing.T) {
	s := studyWithResults(t)
	for says, q := range map[string]request{
		"seed was 1 and is now 2":                {values: "scenario.seed=2"},
		"end was 1 h and is now 2 h":             {text: "end: 2 h"},
		"params.size was 1 and is now 3":         {values: "scenario.set=[params.size=3]"},
		"--record was not set and is now raw":    {values: "run.record=raw"},
		"it was a run and is now a sweep; use t": {values: "shape=sweep"},
	} {
		s.refused(q, says)
	}
	s.arrives(request{}, Attached, "")
	s.arrives(request{text: "end: 2 h", fresh: true}, Created, "deleted the run at town in claim town-store (done)")
	if s.hasResults() {
		t.Error("the results have outlasted --fresh")
	}
	s.run()
	s.arrives(request{text: "end: 2 h"}, Attached, "")

	moved := request{values: "storage.path=other"}
	s.refused(moved, "its place was town in claim town-store and is now other in claim town-store")
	s.set("jobs/town", "status.ready", 0)
	_, err := s.Stop(t.Context(), "town")
	must(t, err)
	s.arrives(moved, Created, "the earlier place keeps its data")
}

func TestJobThatHoldsNoStudyIsReplacedByAnyOther(t *testing.T) {
	s := newServer(t)
	s.arrives(request{}, Created, "")
	s.arrives(request{text: "end: 2 h"}, Created, "replacing job town (waiting): end was 1 h and is now 2 h")
	s.end(conditionFailed, "failed with exit code 2")
	s.arrives(request{text: "end: 2 h"}, Created, "replacing job town (failed)")
	s.end(conditionFailed, "failed with exit code 2")
	s.arrives(request{}, Created, "replacing job town (failed)")
	s.set("jobs/town", "spec.suspend", true)
	s.arrives(request{text: "end: 2 h"}, Created, "replacing job town (stopped)")

	s.set("jobs/town", "spec.suspend", true)
	writeFiles(t, filepath.Join(s.store, "town"), attempt(1, "uid", "town-0", codeStopped, "stopped"))
	s.refused(request{}, "(stopped) belongs to another study")
	s.arrives(request{text: "end: 2 h"}, Continued, "")
}

func TestSweepTakesThePlaceOfARunOnlyWithFresh(t *testing.T) {
	s := studyWithResults(t)
	s.end(conditionFailed, "failed with exit code 2")
	s.refused(request{values: "shape=sweep"}, "it was a run and is now a sweep")
	s.arrives(request{values: "shape=sweep", fresh: true}, Created, "deleted the run")
	if s.objects["services/town"] != nil {
		t.Error("the Service of the run has stayed")
	}
}

func TestPlaceWithoutItsJobKeepsItsShape(t *testing.T) {
	s := studyWithResults(t)
	forgetJob := func() {
		_, err := s.Delete(t.Context(), "town")
		must(t, err)
	}
	sweep := request{values: "shape=sweep"}
	forgetJob()
	s.refused(sweep, "town in claim town-store holds a run (done), whose results this sweep would overwrite")
	s.arrives(request{values: "shape=sweep; storage.path=other"}, Created, "")
	s.refused(sweep, "holds a run (done)")
	s.arrives(request{}, Created, "")
	forgetJob()
	s.arrives(request{values: "shape=sweep", fresh: true}, Created, "deleted the run")

	forgetJob()
	writeFiles(t, filepath.Join(s.store, "town"), attempt(1, "uid", "town-0", codeStopped, "stopped"))
	s.refused(sweep, "holds a run (stopped)")
	writeFiles(t, s.store, fileSet{"town/" + summaryKey: `{"output_names": []}`})
	s.refused(request{}, "holds a sweep (done)")
	s.arrives(sweep, Created, "")
}

func TestRunIsNotDeletedWhileForksReadItsCheckpoint(t *testing.T) {
	s := studyWithResults(t)
	objects := s.release("shape=sweep", "storage.path=forks", "extraArgs=[--from=/store/town/checkpoints@7d]")
	forks := objects[len(objects)-1]
	k8s.Set(forks, "metadata.name", "forks")
	s.locked(func() { s.objects["jobs/forks"] = forks })
	base, err := s.Status(t.Context(), "town")
	must(t, err)

	_, byDelete := s.Erase(t.Context(), base, false)
	_, byFresh := s.order(request{fresh: true})
	for _, err := range []error{byDelete, byFresh} {
		if !strings.Contains(fmt.Sprint(err), "the forks of job forks start from") || !s.hasResults() {
			t.Fatalf("got %v, and results: %t", err, s.hasResults())
		}
	}
	s.set("jobs/forks", "status.conditions", []object{{"type": conditionComplete, "status": "True"}})
	s.arrives(request{fresh: true}, Created, "deleted the run")
}

func TestSweepGrowsAndGivesWayOnlyWhenItRests(t *testing.T) {
	s := newServer(t)
	s.arrives(request{values: "shape=sweep; sweep.replications=4"}, Created, "")
	s.run()
	s.arrives(request{values: "shape=sweep; sweep.replications=8; sweep.parts=3"}, Created,
		"--parts was 4 and is now 3; --replications was 4 and is now 8")
	s.run()
	other := request{values: "shape=sweep; scenario.seed=2"}
	s.refused(other, "seed was 1 and is now 2; choose another --name, or stop it with k8s stop town -n team")
	_, err := s.Stop(t.Context(), "town")
	must(t, err)
	s.arrives(other, Created, "with a new sweep: seed was 1 and is now 2")
}

func TestPartsAreAddedWithoutEndingThePods(t *testing.T) {
	s := newServer(t)
	s.arrives(request{values: "shape=sweep; sweep.parallelism=2"}, Created, "")
	s.run()
	s.forget()
	six := request{values: "shape=sweep; sweep.parts=6"}
	s.arrives(six, Attached, "job town grows from 4 to 6 parts")
	s.arrives(six, Attached, "")
	s.wrote("PATCH jobs/town")
	job, err := s.job(t.Context(), "town")
	must(t, err)
	got := []int{count(job.Spec.Completions), count(job.Spec.Parallelism), count(job.Spec.MaxFailedIndexes)}
	if !slices.Equal(got, []int{6, 6, 5}) {
		t.Errorf("the completions, the parallelism and the limit of failed parts are %v", got)
	}
	s.arrives(request{values: "shape=sweep; sweep.parts=5"}, Created, "--parts was 6 and is now 5")
	s.arrives(request{values: "shape=sweep; sweep.parts=9; sweep.parallelism=7"}, Created, "--parts was 5 and is now 9")
	s.arrives(request{values: "shape=sweep; queueName=q"}, Created, "")
	s.arrives(request{values: "shape=sweep; queueName=q; sweep.parts=5"}, Created, "--parts was 4 and is now 5")
}

func TestSweepOfForksIsIdentifiedByItsCheckpoint(t *testing.T) {
	s := newServer(t)
	fork := func(from, id string) request {
		return request{values: "shape=sweep; extraArgs=[--from=" + from + ", --fork-id=" + id + "]"}
	}
	s.arrives(fork("base@1", "a"), Created, "")
	s.run()
	s.arrives(fork("copy@1", "a"), Created, "replacing job town (running)")
	s.run()
	s.refused(fork("base@2", "b"), "--from was copy@1 and is now base@2")
	s.refused(fork("copy@1", "b"), "the checkpoint copy@1 has changed")
	s.refused(request{values: "shape=sweep"}, "--from was copy@1 and is now not set")
}

func TestScenarioInTheStoreIsCompared(t *testing.T) {
	s := newServer(t)
	_, order := s.prepare(request{})
	s.sends, _ = json.Marshal(order.Given.Bundle)
	s.arrives(request{location: "a.simnode"}, Created, "")
	s.run()
	s.refused(request{location: "a.simnode", values: "scenario.seed=2"}, "seed was 1 and is now 2")
	s.refused(request{location: "b.simnode", text: "end: 2 h"}, "end was 1 h and is now 2 h")
	s.arrives(request{location: "b.simnode", text: "end: 60 min"}, Created, "replacing job town (running)")
	s.run()
	s.arrives(request{location: "b.simnode", text: "end: 60 min"}, Attached, "")
	s.arrives(request{location: "b.simnode", text: "end: 3 h"}, Created, "replacing job town")
	s.run()
	s.locked(func() { s.sends = []byte("the help of an earlier release") })
	s.refused(request{location: "c.simnode"}, "was /store/b.simnode and is now /store/c.simnode")
}

func TestInvalidCommandLeavesTheStudyAlone(t *testing.T) {
	s := studyWithResults(t)
	s.refused(request{fresh: true, values: "storage.size=1Gi"}, "a claim can only grow")
	s.refused(request{fresh: true, values: "storage.existingClaim=none"}, "there is no claim none")
	s.locked(func() { s.lacks = []string{"delete jobs"} })
	s.refused(request{fresh: true}, "needs the permission to delete jobs")
	s.locked(func() { s.lacks, s.refuses["POST jobs"] = nil, http.StatusUnprocessableEntity })
	s.refused(request{fresh: true}, "applying Job town")
	s.locked(func() { clear(s.refuses) })
	s.before = func(_ http.ResponseWriter, r *http.Request, key string) bool {
		if r.Method == "GET" && strings.Contains(key, "-copy-") {
			s.set(key, "status", process("waiting", object{"reason": "ImagePullBackOff"}))
		}
		return false
	}
	s.refused(request{fresh: true, values: "image=mistyped"}, "cannot start (ImagePullBackOff)")
	if !s.hasResults() {
		t.Error("the results are lost")
	}
}

func TestJobThatApplyHasCreatedIsAttachedToAndReplaced(t *testing.T) {
	s := newServer(t)
	objects, _ := s.prepare(request{})
	_, err := s.Apply(t.Context(), objects, nil, false)
	must(t, err)
	s.run()
	repacked, order := s.prepare(request{text: "end: 1 h # packed into other bytes"})
	order.AsBefore = objects
	if got, err := s.CarryOut(t.Context(), order, repacked, nil, false); got != Attached || err != nil {
		t.Errorf("outcome %d, %v", got, err)
	}
	s.arrives(request{values: "ranks=3"}, Created, "--ranks was 2 and is now 3")
	s.locked(func() { delete(k8s.Get(s.objects["jobs/town"], "metadata.annotations").(object), identityAnnotation) })
	s.refused(request{fresh: true}, "was not started by k8s run")
}

func TestFollowGivesUpOnAMissingImageAndOnAReplacedJob(t *testing.T) {
	s := newServer(t)
	objects, order := s.prepare(request{values: "image=a:11"})
	ctx := t.Context()
	_, err := s.CarryOut(ctx, order, objects, nil, false)
	must(t, err)
	s.setPod(pod("town-0", 0, "a", process("waiting", object{"reason": "ImagePullBackOff"})))
	_, err = s.FollowOrder(ctx, order, "town", false)
	wantRefusal(t, err, "check --image a:11 and the value imagePullSecrets; a corrected command replaces the job")
	s.arrives(request{values: "image=a:1"}, Created, "--image was a:11 and is now a:1")
	s.end(conditionComplete, "")
	if _, err := s.FollowOrder(ctx, order, "town", false); err == nil || !strings.Contains(err.Error(), "has replaced job town") {
		t.Errorf("got %v", err)
	}
}

// Before each request of a replacement in turn, its client is killed or another one gets ahead.
func TestReplacementSurvivesAKillAndARace(t *testing.T) {
	tier.Slow(t)
	for _, kill := range []bool{true, false} {
		for turn, reached := int32(1), true; reached; turn++ {
			s := studyWithResults(t)
			s.set("jobs/town", "metadata.uid", "earlier")
			s.locked(s.orphan)
			mine := request{text: "end: 60 min", values: "ranks=3"}
			objects, order := s.prepare(mine)
			theirs, theirOrder := s.prepare(request{text: "end: 3600 s", values: "ranks=5"})
			ctx, cancel := context.WithCancel(t.Context())
			var requests atomic.Int32
			s.before = func(w http.ResponseWriter, r *http.Request, key string) bool {
				switch {
				case key == "" || requests.Add(1) != turn:
				case kill:
					cancel()
					return true
				default:
					_, _ = s.CarryOut(t.Context(), theirOrder, theirs, nil, false)
				}
				return s.refusesStaleDeletion(w, r, key)
			}
			_, err := s.CarryOut(ctx, order, objects, nil, false)
			cancel()
			if reached = requests.Load() >= turn; kill || err != nil {
				requests.Store(turn)
				_, err = s.order(mine)
			}
			volumes := fmt.Sprint(k8s.Get(s.objects["jobs/town"], "spec.template.spec.volumes"))
			complete := slices.ContainsFunc(slices.Collect(maps.Keys(s.objects)), func(key string) bool {
				name, isMap := strings.CutPrefix(key, "configmaps/")
				return isMap && strings.Contains(volumes, name)
			})
			if err != nil || !complete || s.objects["secrets/town"] == nil || !s.hasResults() {
				t.Fatalf("kill %t, turn %d: %v; objects %q", kill, turn, err, slices.Sorted(maps.Keys(s.objects)))
			}
		}
	}
}

// refusesStaleDeletion checks the precondition of a request that deletes the Job.
func (s *server) refusesStaleDeletion(w http.ResponseWriter, r *http.Request, key string) (refused bool) {
	var options struct{ Preconditions struct{ UID string } }
	if r.Method != "DELETE" || key != "jobs/town" || json.NewDecoder(r.Body).Decode(&options) != nil {
		return false
	}
	s.locked(func() { refused = options.Preconditions.UID != k8s.Get(s.objects[key], "metadata.uid") })
	if refused {
		w.WriteHeader(http.StatusConflict)
	}
	return refused
}
