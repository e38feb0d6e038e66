package sim

import (
	"fmt"
	"strings"
	"testing"
	"unsafe"
)

func TestResultsFromStatesAreNamedWithAWarmUp(t *testing.T) {
	read := func(f *Final) { Each(f, Kind[int]{}, func(EntityID, *int) {}) }
	for _, c := range []struct {
		warmUp  Time
		results func(*Final)
		want    string
	}{
		{0, read, ""},
		{0, func(f *Final) { f.WholeRun("a") }, ""},
		{1, func(*Final) {}, ""},
		{1, read, "may include the warm-up"},
		{1, func(f *Final) { read(f); f.WholeRun() }, ""},
		{1, func(f *Final) { read(f); f.WholeRun("a", "b", "a") }, "including the warm-up: a, b [warm-up: results]]"},
		{0, func(f *Final) { f.Warnf("%d wait", 3); f.Warnf("3 wait") }, "[3 wait]"},
	} {
		p := &Program{WarmUp: c.warmUp, results: func(f *Final) (map[string]any, error) {
			c.results(f)
			return nil, nil
		}}
		f := &Final{End: 2, Program: p, States: func(func(EntityID, uint16, unsafe.Pointer) bool) {}}
		if _, err := p.Results(f); err != nil {
			t.Fatal(err)
		}
		got := f.Warnings()
		if (c.want == "") != (len(got) == 0) || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("after %v: got the warnings %q, want %q", c.warmUp, got, c.want)
		}
	}
}
