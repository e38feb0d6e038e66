package node

import (
	"reflect"
	"testing"
)

// Package sim finds some actions by type assertions, which the compiler does not check.
func TestEngineListsEveryActionOfARegion(t *testing.T) {
	for method := range reflect.TypeFor[*region]().Methods() {
		if _, listed := reflect.TypeFor[engine]().MethodByName(method.Name); !listed && method.Name != "UseContext" {
			t.Errorf("add %s to the interface engine, and its undo to the speculator", method.Name)
		}
	}
}
