package client

import (
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/k8s"
)

// everything returns the values of a release that has every kind of object.
func everything() []string {
	return []string{"monitoring={podMonitor: true, prometheusRule: true, dashboard: true}", "scenario.builtin=", "scenario.text=x"}
}

// collectGarbage deletes the objects of Jobs that are gone. s.mu must be held.
func (s *server) collectGarbage() {
	maps.DeleteFunc(s.objects, func(key string, o object) bool {
		owners := (&unstructured.Unstructured{Object: o}).GetOwnerReferences()
		return !s.keepsGarbage && !strings.HasPrefix(key, "pods/") && len(owners) > 0 && s.objects["jobs/"+owners[0].Name] == nil
	})
}

// wantOwned checks that the Job owns all objects except the claim.
func (s *server) wantOwned() {
	s.t.Helper()
	for key, o := range s.objects {
		want := "[map[apiVersion:batch/v1 kind:Job name:town uid:uid]]"
		if key == "jobs/town" || key == "persistentvolumeclaims/town-store" {
			want = "<nil>"
		}
		if got := fmt.Sprint(k8s.Get(o, "metadata.ownerReferences")); got != want {
			s.t.Errorf("the owners of %s are %s, want %s", key, got, want)
		}
	}
}

func (s *server) orphan() {
	for _, o := range s.objects {
		unstructured.RemoveNestedField(o, "metadata", "ownerReferences")
	}
}

func TestJobOwnsAllButTheClaim(t *testing.T) {
	s := newServer(t)
	s.start(Created, everything()...)
	if s.wantOwned(); len(s.objects) != 10 {
		t.Errorf("objects: %q", slices.Sorted(maps.Keys(s.objects)))
	}
	s.locked(s.orphan)
	s.start(Attached, everything()...)
	s.wantOwned()
}

func TestDeleteLeavesThePodsTheirObjectsUntilTheyEnd(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	removed, err := s.Delete(t.Context(), "town")
	if want := []string{"jobs/town", "services/town", "secrets/town", "poddisruptionbudgets/town", "networkpolicies/town"}; err != nil || !slices.Equal(removed, want) {
		t.Errorf("removed %q, %v", removed, err)
	}
}

func TestJobRunsEvenIfItCannotOwn(t *testing.T) {
	s := newServer(t)
	s.refuses["PATCH secrets/town"] = http.StatusForbidden
	s.start(Created)
	if len(s.said) != 1 || !strings.Contains(s.said[0], "Secret town may outlive the job") {
		t.Errorf("said %q", s.said)
	}
}

func TestObjectsWithoutAnOwnerAreTakenOver(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	keys := s.objects["secrets/town"]["data"]
	s.locked(func() { s.orphan(); delete(s.objects, "jobs/town") })
	s.set("persistentvolumeclaims/town-store", "metadata.annotations", object{})
	s.start(Created, "ranks=5")
	if got := k8s.Get(s.objects["persistentvolumeclaims/town-store"], `metadata.annotations.helm\.sh/resource-policy`); got != "keep" {
		t.Errorf("the claim's annotation is %v", got)
	}
	if s.wantOwned(); !reflect.DeepEqual(s.objects["secrets/town"]["data"], keys) {
		t.Error("the Secret was replaced")
	}
	if got := k8s.Get(s.objects["poddisruptionbudgets/town"], "spec.minAvailable"); got != 4.0 {
		t.Errorf("the budget keeps %v of 5 ranks", got)
	}
}

//simnode:race kubernetes
func TestJobWaitsForTheObjectsOfTheEarlierOneToGo(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	s.locked(func() { s.keepsGarbage, s.writes = true, nil; delete(s.objects, "jobs/town") })
	for name, deleted := range map[string]time.Time{"pods/ending": time.Now().Add(time.Hour), "pods/lost": time.Now().Add(-time.Hour)} {
		s.set(name, "metadata", object{"deletionTimestamp": deleted, "labels": object{instanceLabel: "town"}, "ownerReferences": []any{object{"kind": "Job", "name": "town"}}})
	}
	done := make(chan error)
	go func() {
		_, err := s.Apply(t.Context(), s.release(), nil, true)
		done <- err
	}()
	s.awaitLine("waiting for Kubernetes to delete PodDisruptionBudget town of the earlier job")
	s.locked(func() { s.keepsGarbage = false })
	s.awaitLine("waiting for Kubernetes to delete the pods of the earlier job")
	s.wrote()
	s.locked(func() { delete(s.objects, "pods/ending") })
	if err := <-done; err != nil || !slices.Contains(s.writes, "POST secrets/town") {
		t.Errorf("%v; writes %q", err, s.writes)
	}
}

// Another Apply runs to its end before each request of this one in turn.
func TestOnlyOneOfTwoCreatesTheJob(t *testing.T) {
	tier.Slow(t)
	for _, ranks := range []int{2, 5} {
		for turn, overtaken := int32(1), true; overtaken; turn++ {
			s := newServer(t)
			mine, theirs := s.release("scenario.builtin=", "scenario.text=x"), s.release("scenario.builtin=", "scenario.text=x", fmt.Sprint("ranks=", ranks))
			var requests atomic.Int32
			var keys any
			var outcomes [2]Outcome
			var errs [2]error
			s.before = func(_ http.ResponseWriter, _ *http.Request, key string) bool {
				if key != "" && requests.Add(1) == turn {
					outcome, err := s.Apply(t.Context(), theirs, nil, true)
					s.locked(func() { outcomes[1], errs[1], keys = outcome, err, s.objects["secrets/town"]["data"] })
				}
				return false
			}
			outcomes[0], errs[0] = s.Apply(t.Context(), mine, nil, true)
			s.locked(func() { overtaken = keys != nil })
			if !overtaken {
				break
			}
			winner := 0
			if outcomes[1] == Created && errs[1] == nil {
				winner = 1
			}
			if loser := 1 - winner; ranks == 5 {
				wantRefusal(t, errs[loser], "different settings")
			} else if outcomes[loser] != Attached || errs[loser] != nil {
				t.Errorf("turn %d: outcomes %v, errors %v", turn, outcomes, errs)
			}
			budget, pods := k8s.Get(s.objects["poddisruptionbudgets/town"], "spec.minAvailable"), k8s.Get(s.objects["jobs/town"], "spec.completions")
			if outcomes[winner] != Created || errs[winner] != nil || budget != pods.(float64)-1 || !reflect.DeepEqual(s.objects["secrets/town"]["data"], keys) {
				t.Errorf("turn %d: outcomes %v, errors %v, a budget of %v for %v ranks, or other keys", turn, outcomes, errs, budget, pods)
			}
			s.wantOwned()
		}
	}
}

func TestStorageValuesAreAppliedOrRefused(t *testing.T) {
	const claim = "persistentvolumeclaims/town-store"
	for _, outcome := range []Outcome{Attached, Created} {
		s := newServer(t)
		s.start(Created)
		s.set(claim, "spec.storageClassName", "standard")
		if outcome == Created {
			s.locked(func() { delete(s.objects, "jobs/town") })
		}
		s.forget()
		refused := func(value, want string) {
			t.Helper()
			_, err := s.Apply(t.Context(), s.release(value), nil, true)
			wantRefusal(t, err, want)
			s.wrote()
		}
		refused("storage.size=1Gi", "storage.size 10Gi, not 1Gi, and a claim can only grow: use it as it is with --claim town-store")
		refused("storage={storageClass: fast, accessMode: ReadWriteOnce}", "storage.storageClass standard, not fast, and storage.accessMode ReadWriteMany, not ReadWriteOnce")
		s.set(claim, "status.phase", "Pending")
		refused("storage.accessMode=ReadWriteOnce", "kubectl delete pvc town-store -n team")
		s.locked(func() { s.refuses["PATCH "+claim] = http.StatusForbidden })
		refused("storage.size=1Ti", "cannot grow to storage.size 1Ti")
		s.locked(func() { clear(s.refuses) })

		s.start(outcome, "storage.size=1Ti")
		s.awaitLine("expanding claim town-store to 1Ti")
		if got := k8s.Get(s.objects[claim], "spec.resources.requests.storage"); got != "1Ti" {
			t.Errorf("the claim has %v", got)
		}
		s.forget()
		s.start(Attached, "storage.size=1024Gi", "storage.storageClass=standard")
		s.wrote()
	}
}

// The hashes are those of the releases, whose pods are not told their address. The parts of a sweep
// now get other arguments, so its Job is replaced.
func TestRunsOfOlderChartsKeepTheirIdentity(t *testing.T) {
	s := newServer(t)
	for value, want := range map[string]string{
		"ranks=2":                "651fab1a52bc60bdf75f6fb881e955515d8af86d5ebfcc38a077387c67b07993",
		"security.enabled=false": "ed75fe3b103812d337d8edeba5bdf875121967529d887bb9d9b06275b19f227d",
	} {
		objects := s.release(value)
		job, err := identify(unstructured.Unstructured{Object: objects[len(objects)-1]})
		if err != nil || job.Annotations[identityAnnotation] != want {
			t.Errorf("%s: %s, %v", value, job.Annotations[identityAnnotation], err)
		}
	}
}

func TestMissingClaimIsRefusedBeforeAnythingIsCreated(t *testing.T) {
	s := newServer(t)
	_, err := s.Apply(t.Context(), s.release("storage.existingClaim=shraed"), nil, true)
	wantRefusal(t, err, "no claim shraed")
	s.wrote()
}

func TestScenarioIsThatOfTheExistingJob(t *testing.T) {
	s := newServer(t)
	if packed, args := s.Scenario(t.Context(), "town"); packed != nil || args != nil {
		t.Errorf("without a job: got %q and %q", packed, args)
	}
	s.start(Created, `scenario.builtin=""`, "scenario.packed=dG93bg==")
	if packed, args := s.Scenario(t.Context(), "town"); string(packed) != "town" || !slices.Contains(args, "node") {
		t.Errorf("got %q and %q", packed, args)
	}
}

func TestARebuiltClientAttachesAndFindsTheDescriptionOfTheFirst(t *testing.T) {
	s := newServer(t)
	s.start(Created, "client=first")
	s.start(Attached, "client=second")
	if _, words := s.Scenario(t.Context(), "town"); !slices.Contains(words, "SIMNODE_CLIENT=first") {
		t.Errorf("the job has %q", words)
	}
}
