package client

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/simnode/simnode/usage"
)

// A right is what the client does with one resource. Verbs are separated by spaces.
type right struct {
	group, resource string
	// run holds the verbs that a run needs.
	run string
	// other holds the verbs of the other commands, and those that a run can do without.
	other string
	// rendered is set if a run needs the right only if its release has such an object.
	rendered bool
}

// rights is the source of the Role, of the check before a run and of the table in the manual.
func rights() []right {
	const write, remove = "get create patch", "list delete"
	return []right{
		{"batch", "jobs", write, remove, true},
		{"", "services", write, remove, true},
		{"", "configmaps", write, remove, true},
		{"", "secrets", write, remove, true},
		{"", "persistentvolumeclaims", write, remove, true},
		{"policy", "poddisruptionbudgets", write, remove, true},
		{"networking.k8s.io", "networkpolicies", write, remove, true},
		{"monitoring.coreos.com", "podmonitors", write, remove, true},
		{"monitoring.coreos.com", "prometheusrules", write, remove, true},
		{"", "pods", "get list create delete", "watch", false},
		// An exec over WebSocket is a get, and falls back to a create.
		{"", "pods/exec", "create", "get", false},
		{"", "pods/log", "", "get", false},
		{"", "events", "", "list", false},
	}
}

// Role returns the manifest of a Role named simnode, which allows all that a Client does in a
// namespace. If namespace is empty, the Role has none.
func Role(namespace string) ([]byte, error) {
	text := []byte("apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: simnode\n")
	if namespace != "" {
		if err := checkName("namespace", namespace); err != nil {
			return nil, err
		}
		text = fmt.Appendf(text, "  namespace: %q\n", namespace)
	}
	text = append(text, "rules:\n"...)
	for _, r := range rights() {
		verbs := strings.Join(strings.Fields(r.run+" "+r.other), ", ")
		text = fmt.Appendf(text, "  - {apiGroups: [%q], resources: [%s], verbs: [%s]}\n", r.group, r.resource, verbs)
	}
	return text, nil
}

// checkRights returns a usage error that names all rights that the run of a release needs and the
// user lacks. Some are not used before the run has ended.
func (c *Client) checkRights(ctx context.Context, objects []unstructured.Unstructured) error {
	var asking sync.WaitGroup
	all := rights()
	lacks := make([][]string, len(all))
	for i, r := range all {
		names := []string{""}
		if r.rendered {
			names = nil
			for _, o := range objects {
				if resourceOf(o).plural == r.resource {
					names = append(names, o.GetName())
				}
			}
		}
		asking.Go(func() {
			for verb := range strings.FieldsSeq(r.run) {
				if slices.ContainsFunc(names, func(name string) bool { return c.denied(ctx, r, verb, name) }) {
					lacks[i] = append(lacks[i], verb)
				}
			}
		})
	}
	asking.Wait()
	var missing []string
	for i, verbs := range lacks {
		if verbs != nil {
			missing = append(missing, fmt.Sprintf("  %s: %s\n", all[i].resource, strings.Join(verbs, ", ")))
		}
	}
	if missing == nil {
		return nil
	}
	return usage.Errorf("the run needs permissions in namespace %s that you lack:\n%s"+
		"ask the cluster's administrator for the Role that k8s role prints, or choose another --namespace", c.Namespace, strings.Join(missing, ""))
}

// denied reports whether the server says that the user lacks a right. If it does not say, the
// request that needs the right will tell.
func (c *Client) denied(ctx context.Context, r right, verb, name string) bool {
	resource, subresource, _ := strings.Cut(r.resource, "/")
	if verb == "create" { // it is authorized before the name is known
		name = ""
	}
	review := map[string]any{
		"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
		"spec": map[string]any{"resourceAttributes": map[string]string{
			"namespace": c.Namespace, "group": r.group, "resource": resource, "subresource": subresource, "verb": verb, "name": name,
		}},
	}
	var answer struct{ Status struct{ Allowed *bool } }
	err := c.do(ctx, c.rest.Post().AbsPath("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"), review, &answer)
	return err == nil && answer.Status.Allowed != nil && !*answer.Status.Allowed
}
