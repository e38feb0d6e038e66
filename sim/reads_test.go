package sim

import (
	"strings"
	"testing"
)

func TestExpectReadNeedsAFieldInsideTheEvent(t *testing.T) {
	type large struct{ Indexes [9]int32 }
	table, outside := make([]int, 3), new(int32)
	for name, declare := range map[string]func(lookouts){
		"a variable": func(l lookouts) {
			ExpectRead(l.Builder, DefineEvent[int32](l.Builder, "e", State), table, func(*int32) *int32 { return outside })
		},
		"no payload": func(l lookouts) { ExpectRead(l.Builder, l.look, table, func(*None) *int32 { return nil }) },
		"a large payload": func(l lookouts) {
			ExpectRead(l.Builder, DefineEvent[large](l.Builder, "e", State), table, func(p *large) *int32 { return &p.Indexes[0] })
		},
	} {
		if _, err := lookoutProgram(Plane, declare); err == nil || !strings.Contains(err.Error(), "needs a field of a payload") {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}
	}
}
