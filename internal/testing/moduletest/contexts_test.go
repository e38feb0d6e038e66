package moduletest

import (
	"go/ast"
	"go/types"
	"path"
	"testing"
)

// contextValues lists the keys of all values in contexts, each with the call that it belongs to.
var contextValues = map[string]string{
	"api.callerKey{}":                          "the sender of a request",
	"k8s/client.sentKey{}":                     "whether a request has got past its login",
	"internal/base/stuck.watchKey{}":           "the watchdog over a call",
	"internal/sizing/footprint.abandonedKey{}": "whether the watchdog of memory has given up a call",
	"internal/archive/attempts.contextKey{}":   "the attempt that a call is part of",
}

// No signature shows an option in a context, and the compiler cannot tell that a caller forgot it.
func TestAContextHoldsOnlyWhatBelongsToACall(t *testing.T) {
	found := map[string]bool{}
	eachFileOfSource(t, func(name string, file *ast.File) {
		for node := range ast.Preorder(file) {
			if calledName(node) != "context.WithValue" {
				continue
			}
			key := path.Dir(name) + "." + types.ExprString(node.(*ast.CallExpr).Args[1])
			found[key] = true
			if contextValues[key] == "" {
				t.Errorf("%s puts %s into a context: make an option a parameter or a field", name, key)
			}
		}
	})
	for key := range contextValues {
		if !found[key] {
			t.Errorf("no context holds %s: take it off the list", key)
		}
	}
}
