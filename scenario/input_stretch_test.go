package scenario

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// loadScanner loads a table for a model with a periodic event, and an input unless its name is "".
func loadScanner(table string, most int, input string) (*Scenario, error) {
	type state struct{ Turn sim.Turn }
	model := sim.Define(sim.Model{Name: "fleet", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		kind := sim.DefineKind[state](b, "radar", "")
		scan := sim.DefineEvent[sim.None](b, "scan", sim.Interaction)
		sim.Handle(kind, scan, func(*sim.Context, *state, sim.None) {})
		sim.DefinePeriodic(kind, scan, most, func(s *state) *sim.Turn { return &s.Turn })
		if input != "" {
			type zoom struct{ Factor float64 }
			sim.Handle(kind, sim.DefineInput[zoom](b, input, ""), func(*sim.Context, *state, zoom) {})
		}
		sim.Add(kind, sim.Vec{}, state{})
		return nil
	})
	source := &bundleSource{tolerant: true, files: map[string][]byte{"in.csv": []byte(table)}}
	return loadFrom(source, "s.yaml", []byte(fleet), Options{Models: []sim.Model{model}})
}

func TestTablesHoldChangesOfTheStretch(t *testing.T) {
	const header = "time (s),entity,input,factor\n"
	for _, c := range []struct {
		table, input string
		most         int
		want         string
	}{
		{"time (s),factor\n1,4\n2,1\n", "", 8, "[{1000000000 4} {2000000000 1}]"},
		{header + "1,1,zoom,0.5\n1,,stretch,3\n2,1,,2.5\n", "zoom", 8, "[{1000000000 3}]"},
		{header + "1,1,stretch,2.5\n", "stretch", 1, "[]"},
		{header + "1,,stretch,0\n", "", 8, "error: at least 1"},
		{header + "1,,stretch,1001\n", "", 8, "error: at most 1000"},
		{header + "1,,stretch,2.5\n", "zoom", 8, "error: whole"},
		{header + "1,,stretch,\n", "", 8, "error: needs a value for factor"},
		{header + "1,1,stretch,2\n", "", 8, "error: one value for the whole run"},
		{header + "1,,strech,2\n", "", 8, "error: accepts only stretch"},
		{header + "1,,stretch,2\n", "", 1, "error: nothing in this scenario"},
		{header + "1,,stretch,2\n", "zoom", 1, "error: nothing in this scenario"},
	} {
		s, err := loadScanner(c.table, c.most, c.input)
		if want, fails := strings.CutPrefix(c.want, "error: "); fails || err != nil {
			if !fails || !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%q: got error %v, want %s", c.table, err, c.want)
			}
			continue
		}
		if got := fmt.Sprint(journal.Stretches(s.Program.Journal)); got != c.want {
			t.Errorf("%q: got %s, want %s", c.table, got, c.want)
		}
		table := written(t, s.Program, s.Program.Journal.All())
		again, err := loadScanner(table, c.most, c.input)
		if err != nil || fmt.Sprint(again.Program.Journal.All()) != fmt.Sprint(s.Program.Journal.All()) {
			t.Errorf("%q is not read back as it was written, with error %v", table, err)
		}
	}
}
