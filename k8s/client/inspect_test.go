package client

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/k8s"
)

const taintOfN2 = "kubectl taint node n2 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"

func accessWith(assignments ...string) Access {
	a := Access{Values: object{}, DefaultImage: "default:1"}
	for _, assignment := range assignments {
		more, _ := k8s.ParseValue(assignment)
		k8s.Merge(a.Values, more)
	}
	return a
}

func (s *server) inspected(access Access) *Job {
	s.t.Helper()
	j, err := s.Locate(s.t.Context(), "town", access)
	if err == nil {
		err = s.Inspect(s.t.Context(), j)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return j
}

// startStored starts the release with a bound claim that holds files at the place "town".
func startStored(t *testing.T, files fileSet, assignments ...string) *server {
	s := newServer(t)
	s.start(Created, assignments...)
	s.set("persistentvolumeclaims/town-store", "status.phase", "Bound")
	writeFiles(t, filepath.Join(s.store, "town"), files)
	s.forget()
	return s
}

func (s *server) loseJob() { s.locked(func() { delete(s.objects, "jobs/town") }) }

// lostPod returns a pod of the release as Kubernetes shows it when its node n2 has fallen silent.
func lostPod() object {
	p := pod("b", 1, "n2", process("running", object{}))
	k8s.Set(p, "status.conditions", []object{{"type": "Ready", "status": "False"}, {"type": "ContainersReady", "status": "True"}})
	k8s.Merge(p, object{"metadata": object{"labels": object{nameLabel: "simnode", instanceLabel: "town"}}})
	k8s.Set(p, "spec.containers", []object{{"name": containerName, "args": []string{"--out=/store/town/results"}}})
	k8s.Set(p, "spec.volumes", []object{{"name": "store", "persistentVolumeClaim": object{"claimName": "town-store"}}})
	return p
}

func TestClaimLeadsToTheWorkOfAJobThatIsGone(t *testing.T) {
	s := startStored(t, fileSet{summaryKey: sweepSummary}, "image=first:1")
	s.loseJob()
	second := []string{"image=second:1", "storage.path=town/b", "serviceAccountName=sim", "podSecurityContext.runAsUser=null"}
	if err := s.Remember(t.Context(), s.release(second...)); err != nil {
		t.Fatal(err)
	}
	writeFiles(t, filepath.Join(s.store, "town", "b"), fileSet{summaryKey: runSummary})
	j := s.inspected(accessWith())
	p, _ := transferPod(j.place)
	if !j.Gone || j.State != Done || j.Shape != "run" || j.Results != "/store/town/b/results" {
		t.Errorf("%+v", j)
	}
	if spec := p.Spec; spec.Containers[0].Image != "second:1" || spec.ServiceAccountName != "sim" || spec.SecurityContext.RunAsUser != nil || spec.SecurityContext.FSGroup == nil {
		t.Errorf("%+v", spec)
	}
	j = s.inspected(accessWith("storage.path=town", "image=third:1"))
	if p, _ = transferPod(j.place); j.Shape != "sweep" || p.Spec.Containers[0].Image != "third:1" {
		t.Errorf("%+v with %s", j, p.Spec.Containers[0].Image)
	}
	if all, err := s.Survey(t.Context(), accessWith()); err != nil || len(all) != 2 || all[1].Claim != "town-store" || all[1].Path != "town/b" {
		t.Errorf("%+v, %v", all, err)
	}

	s.set("persistentvolumeclaims/shared", "status.phase", "Bound")
	j = s.inspected(accessWith("storage.existingClaim=shared"))
	if p, _ = transferPod(j.place); j.Shape != "sweep" || p.Spec.Containers[0].Image != "default:1" || claimOf(p.Spec) != "shared" {
		t.Errorf("%+v with %+v", j, p.Spec)
	}
	s.set("persistentvolumeclaims/pending", "status.phase", "Pending")
	for assignment, want := range map[string]string{
		"storage.existingClaim=none": "--claim", "storage.existingClaim=pending": "not bound", "storage.path=../x": "storage.path",
		"storage.path=other": "no simnode data is stored at other in claim town-store",
	} {
		j, err := s.Locate(t.Context(), "town", accessWith(assignment))
		if err == nil {
			err = s.Inspect(t.Context(), j)
		}
		wantRefusal(t, err, want)
	}
}

// In the fake server, the UID of every Job is "uid".
func TestFollowAsksTheStoreAboutAJobThatIsGone(t *testing.T) {
	done := fileSet{summaryKey: runSummary}
	for _, c := range []struct {
		want  string
		files fileSet
	}{
		{"done 0 ", union(done, attempt(1, "uid", "a", 0, ""))},
		{"failed 1 a: exit code 1: fuse", attempt(1, "uid", "a", 1, "fuse")},
		{"failed 1 a: killed", attempt(1, "uid", "a", killed, "")},
		{"failed 130 ", union(fileSet{summaryKey: partialSummary}, attempt(1, "uid", "a", 130, "early"))},
		{"failed 2 a: exit code 2: another scenario", union(done, attempt(1, "earlier", "a", 0, ""), attempt(2, "uid", "a", 2, "another scenario"))},
		{"job town was deleted", attempt(1, "uid", "a", 75, "")},
		{"job town was deleted", union(done, attempt(1, "earlier", "a", 0, ""))},
		{"job town was deleted", attempt(1, "earlier", "a", 1, "fuse")},
	} {
		s := startStored(t, c.files)
		s.setPod(pod("a", 0, "n1", process("running", object{})))
		wait := s.follow(t.Context())
		s.awaitLine("rank 0 is running in pod a on n1")
		s.loseJob()
		j, err := wait()
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(j.State, " ", j.ExitCode, " ", j.Reason)
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestResultsCountAlthoughAPodIsLost(t *testing.T) {
	for name, c := range map[string]struct {
		shape     string
		succeeded int
		files     fileSet
	}{
		"another rank is done":     {"run", 1, nil},
		"all ranks are lost":       {"run", 0, union(fileSet{summaryKey: runSummary}, attempt(1, "uid", "a", 0, ""))},
		"another part has merged":  {"sweep", 1, fileSet{summaryKey: sweepSummary}},
		"the lost part has merged": {"sweep", 0, union(fileSet{summaryKey: sweepSummary}, attempt(1, "uid", "part-1", 0, ""))},
	} {
		s := startStored(t, c.files, "shape="+c.shape)
		s.setPod(lostPod())
		s.set("jobs/town", "status.succeeded", c.succeeded)
		j, err := s.Follow(t.Context(), "town", false)
		if err != nil || j.State != Done || !strings.Contains(strings.Join(s.said, "\n"), taintOfN2) || !slices.Equal(j.place.avoid, []string{"n2"}) {
			t.Errorf("%s: %+v, %v; said %q", name, j, err, s.said)
		}
	}
}

func TestResultsOfAnEarlierSweepDoNotCount(t *testing.T) {
	s := startStored(t, union(fileSet{summaryKey: sweepSummary}, attempt(1, "earlier", "part-1", 0, ""), attempt(2, "uid", "part-1", killed, "")), "shape=sweep")
	s.setPod(lostPod())
	if j := s.inspected(accessWith()); j.State != Waiting || j.Stored == nil || !j.Pods[0].Lost || !strings.HasSuffix(strings.Join(j.Messages, ""), taintOfN2) {
		t.Errorf("%+v", j)
	}
}

func TestOnlyPodsOnSilentNodesAreLost(t *testing.T) {
	conditions := func(ready, reason, containers string) []object {
		return []object{{"type": "Ready", "status": ready, "reason": reason}, {"type": "ContainersReady", "status": containers}}
	}
	for name, c := range map[string]struct {
		conditions []object
		deleted    time.Duration
		want       bool
	}{
		"silent":       {conditions("False", "", "True"), 0, true},
		"ready":        {conditions("True", "", "True"), 0, false},
		"not ready":    {conditions("False", "ContainersNotReady", "False"), 0, false},
		"gated":        {conditions("False", "ReadinessGatesNotReady", "True"), 0, false},
		"within grace": {nil, time.Hour, false},
		"overdue":      {nil, -time.Hour, true},
	} {
		s, p := startStored(t, nil), lostPod()
		if k8s.Set(p, "status.conditions", c.conditions); c.deleted != 0 {
			k8s.Set(p, "metadata.deletionTimestamp", time.Now().Add(c.deleted).Format(time.RFC3339))
		}
		s.setPod(p)
		if j, err := s.Status(t.Context(), "town"); err != nil || j.Pods[0].Lost != c.want {
			t.Errorf("%s: %+v, %v", name, j, err)
		}
	}
}

//simnode:race kubernetes
func TestStopSaysThatItWaitsForALostPod(t *testing.T) {
	s := startStored(t, nil)
	s.setPod(lostPod())
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stopped := make(chan State)
	go func() {
		state, _ := s.Stop(ctx, "town")
		stopped <- state
	}()
	s.awaitLine(s.lostMessage("n2"))
	s.locked(func() { delete(s.objects, "pods/b") })
	if state := <-stopped; state != Stopped {
		t.Errorf("the job is %s", state)
	}
}

func TestReasonOfAFailureComesFromPodsOrTheStore(t *testing.T) {
	s := startStored(t, attempt(1, "uid", "town-1", 74, "disk full"))
	s.set("jobs/town", "status.failedIndexes", "1")
	s.set("jobs/town", "status.conditions", []object{{"type": "FailureTarget", "status": "True", "reason": "MaxFailedIndexesExceeded"}})
	s.setPod(pod("a", 0, "n1", process("terminated", object{"exitCode": 75, "message": "told to end"})))
	if j := s.inspected(accessWith()); j.State != Failed || j.Reason != "town-1: exit code 74: disk full" {
		t.Errorf("%+v", j)
	}
	s.forget()
	s.setPod(pod("b", 1, "n1", process("terminated", object{"exitCode": 137, "reason": "OOMKilled", "message": "out of memory"})))
	const reason = "rank 1 failed too often, most recently with exit code 137: OOMKilled: out of memory"
	if j := s.inspected(accessWith()); j.Reason != reason {
		t.Errorf("%+v", j)
	}
	s.wrote()
}

func TestEraseRefusesAPlaceInUse(t *testing.T) {
	s := startStored(t, fileSet{summaryKey: runSummary})
	erase := func(name string, onlyShow bool, want string, assignments ...string) {
		t.Helper()
		j, err := s.Locate(t.Context(), name, accessWith(assignments...))
		if err != nil {
			t.Fatal(err)
		}
		e, err := s.Erase(t.Context(), j, onlyShow)
		if got := fmt.Sprint(e, err); !strings.Contains(got, want) {
			t.Errorf("got %s, want %q", got, want)
		}
	}
	erase("town", false, "in use by town")
	erase("other", false, "in use by town", "storage.existingClaim=town-store", "storage.path=town")
	s.end("Complete", "")
	s.setPod(lostPod())
	erase("town", false, taintOfN2)
	s.locked(func() { delete(s.objects, "pods/b") })
	s.set("jobs/town", `metadata.annotations.meta\.helm\.sh/release-name`, "town")
	erase("town", false, "helm uninstall")
	s.set("jobs/town", `metadata.annotations.meta\.helm\.sh/release-name`, "")
	s.wrote()
	erase("town", true, "[jobs/town]")
	s.wrote("POST pods/town", "DELETE pods/town")
	wantFiles(t, s.store, "town")
	erase("town", false, "[jobs/town")
	wantFiles(t, s.store)
	erase("town", false, "no simnode data")
}

func TestTransferPodWaitsForNothingOfTheJob(t *testing.T) {
	s := startStored(t, nil, "schedulerName=volcano", "scenario.builtin=", "scenario.text=x",
		`podLabels={kueue.x-k8s.io/podset: main, scheduling.x-k8s.io/pod-group: g, azure.workload.identity/use: "true"}`,
		`podAnnotations={kueue.x-k8s.io/workload: w, scheduling.k8s.io/group-name: g, iam.amazonaws.com/role: r}`)
	s.set("jobs/town", "spec.template.spec.schedulingGates", []object{{"name": "kueue.x-k8s.io/topology"}})
	p, err := transferPod(s.inspected(accessWith()).place)
	if err != nil {
		t.Fatal(err)
	}
	meta := fmt.Sprint(p.Labels, p.Annotations)
	if strings.Contains(meta, "k8s.io") || !strings.Contains(meta, "azure") || !strings.Contains(meta, "amazonaws") || p.OwnerReferences != nil {
		t.Errorf("%+v", p.ObjectMeta)
	}
	if p.Spec.SchedulingGates != nil || p.Spec.SchedulerName != "" || len(p.Spec.Volumes) != len(p.Spec.Containers[0].VolumeMounts) {
		t.Errorf("%+v", p.Spec)
	}
	for _, v := range p.Spec.Volumes {
		if v.Secret != nil || v.ConfigMap != nil {
			t.Errorf("volume %s goes with the Job", v.Name)
		}
	}
}

func TestStatusNeedsNoRightToStartPods(t *testing.T) {
	s := startStored(t, nil)
	s.end("Failed", "too often")
	s.refuses["POST pods"] = http.StatusForbidden
	if j := s.inspected(accessWith()); j.State != Failed || !strings.Contains(fmt.Sprint(s.said), "cannot read the store") {
		t.Errorf("%+v; said %q", j, s.said)
	}
}

func TestImageOfAnEarlierReleaseIsNamed(t *testing.T) {
	s := startStored(t, fileSet{summaryKey: runSummary}, "image=old:1")
	s.sends = []byte("Copy files from and to a store, inside a pod\n")
	s.end("Complete", "")
	_, err := s.Survey(t.Context(), accessWith())
	wantRefusal(t, err, "image old:1 contains another version")
	_, err = s.Erase(t.Context(), s.inspected(accessWith()), false)
	wantRefusal(t, err, "--image")
	if j := s.inspected(accessWith()); j.Gone || j.State != Done {
		t.Errorf("%+v", j)
	}
}

func TestWorkThatEndsWhileItIsReadHasNotFailed(t *testing.T) {
	s := startStored(t, attempt(1, "uid", "town-0", killed, ""))
	s.before = func(_ http.ResponseWriter, _ *http.Request, key string) bool {
		if strings.HasSuffix(key, "/exec") {
			s.end("Complete", "")
		}
		return false
	}
	if all, err := s.Survey(t.Context(), accessWith()); err != nil || len(all) != 1 || all[0].State != Running {
		t.Errorf("%+v, %v", all, err)
	}
}

func TestRefusedJobDoesNotHideTheResultsAtItsPlace(t *testing.T) {
	s := startStored(t, fileSet{summaryKey: runSummary})
	s.end("Failed", "failed with exit code 2")
	if j := s.inspected(accessWith()); j.State != Failed {
		t.Errorf("the job: %+v", j)
	}
	if j := s.inspected(accessWith("storage.path=town")); j.State != Done || !strings.HasPrefix(j.Messages[0], earlierResults) {
		t.Errorf("the place: %+v", j)
	}
}

func TestRemediesOfPodsAreWordedForK8sRun(t *testing.T) {
	const text = "in use: choose another directory with --out"
	const worded = "in use: give k8s run another --name or --path"
	line := diagnosis.Of(diagnosis.OtherOut()).Line()
	unknown := diagnosis.Of(diagnosis.Action("later").As("choose")).Line()
	s := startStored(t, fileSet{})
	for message, want := range map[string]string{text + line: worded, text: text, text + unknown: text} {
		s.setPod(pod("a", 0, "n1", process("terminated", object{"exitCode": 2, "message": message + "\n"})))
		j, err := s.Status(t.Context(), "town")
		must(t, err)
		if got := j.Pods[0].Message; got != want {
			t.Errorf("%q is shown as %q", message, got)
		}
	}

	where := t.TempDir()
	a, err := attempts.Begin(t.Context(), attempts.Options{
		Where: where + "/" + checkpointsDir, Name: "a", Progress: attempts.RunProgress,
	})
	must(t, err)
	a.End(2, text+line)
	if stored, err := DescribePlace(t.Context(), where); err != nil || stored.Last.Reason != "a: exit code 2: "+worded {
		t.Errorf("the store says %+v, %v", stored, err)
	}
}
