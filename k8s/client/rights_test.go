package client

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func (s *server) serveReview(w http.ResponseWriter, r *http.Request) {
	var review struct {
		Spec struct {
			ResourceAttributes struct{ Verb, Resource, Subresource string }
		}
	}
	_ = json.NewDecoder(r.Body).Decode(&review)
	a := review.Spec.ResourceAttributes
	fmt.Fprintf(w, `{"status": {"allowed": %t}}`, !slices.Contains(s.lacks, a.Verb+" "+path.Join(a.Resource, a.Subresource)))
}

func TestAllMissingRightsAreNamedBeforeAnythingIsCreated(t *testing.T) {
	s := newServer(t)
	s.lacks = []string{"get jobs", "create secrets", "patch secrets", "create pods/exec", "create podmonitors", "list events"}
	for _, refusal := range []int{0, http.StatusForbidden} {
		s.locked(func() { s.refuses["GET jobs/town"] = refusal })
		_, err := s.Apply(t.Context(), s.release(), nil, true)
		wantRefusal(t, err, "lack:\n  jobs: get\n  secrets: create, patch\n  pods/exec: create\nask")
		s.wrote()
	}
}

func TestRunNeedsNoRightsToWhatItDoesNotUse(t *testing.T) {
	s := newServer(t)
	s.lacks = []string{"create secrets", "get persistentvolumeclaims", "delete jobs", "get pods/exec", "list events"}
	s.refuses = map[string]int{"GET persistentvolumeclaims/mine": http.StatusForbidden}
	s.start(Created, "security.existingSecret=mine", "storage.existingClaim=mine")
}

func TestRunStartsIfRightsCannotBeChecked(t *testing.T) {
	s := newServer(t)
	s.before = func(w http.ResponseWriter, _ *http.Request, key string) bool {
		if key == "" {
			w.WriteHeader(http.StatusForbidden)
		}
		return key == ""
	}
	s.start(Created)
}

func TestRoleCoversEveryObjectOfARelease(t *testing.T) {
	text, err := Role("123")
	var role rbacv1.Role
	if err != nil || yaml.UnmarshalStrict(text, &role) != nil || role.Namespace != "123" {
		t.Fatalf("%v\n%s", err, text)
	}
	for _, object := range newServer(t).release(everything()...) {
		o := unstructured.Unstructured{Object: object}
		if !slices.ContainsFunc(role.Rules, func(r rbacv1.PolicyRule) bool {
			return r.APIGroups[0] == o.GroupVersionKind().Group && r.Resources[0] == resourceOf(o).plural && len(r.Verbs) == 5
		}) {
			t.Errorf("no rule for %s", o.GetKind())
		}
	}
	_, err = Role("a\nb")
	wantRefusal(t, err, "invalid namespace")
}

func TestManualListsTheRights(t *testing.T) {
	var table strings.Builder
	list := func(verbs string) string { return strings.ReplaceAll(verbs, " ", ", ") }
	all := rights()
	for i, r := range all {
		if i == 0 || all[i-1].run != r.run || all[i-1].other != r.other {
			table.WriteString("| ")
		}
		if i+1 < len(all) && all[i+1].run == r.run && all[i+1].other == r.other {
			table.WriteString(r.resource + ", ")
		} else {
			fmt.Fprintf(&table, "%s | %s | %s |\n", r.resource, list(r.run), list(r.other))
		}
	}
	if page, err := os.ReadFile("../../docs/reference/kubernetes.md"); err != nil || !strings.Contains(string(page), "|---|\n"+table.String()+"\n") {
		t.Errorf("docs/reference/kubernetes.md should have these rows (%v):\n%s", err, &table)
	}
}
