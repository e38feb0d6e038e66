package scenario

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestALogNeedsNoColumnForItsOnlyReceiver(t *testing.T) {
	load := func(ships int) (*Scenario, error) {
		model := sim.Define(sim.Model{Name: "fleet"}, func(b *sim.Builder, _ *struct{}) error {
			sim.Add(sim.DefineKind[struct{ N int }](b, "buoy", ""), sim.Vec{}, struct{ N int }{})
			ship := sim.DefineKind[struct{ N int }](b, "ship", "")
			sim.Handle(ship, sim.DefineInput[steer](b, "steer", ""), func(*sim.Context, *struct{ N int }, steer) {})
			for range ships {
				sim.Add(ship, sim.Vec{}, struct{ N int }{})
			}
			return nil
		})
		files := &bundleSource{tolerant: true, files: map[string][]byte{"in.csv": []byte("time (s),speed (m/s)\n5,2\n")}}
		return loadFrom(files, "s.yaml", []byte(fleet), Options{Models: []sim.Model{model}})
	}
	s, err := load(1)
	if err != nil {
		t.Fatal(err)
	}
	if inputs, _ := s.Program.Journal.Final(); len(inputs) != 1 || inputs[0].Entity != 2 || len(s.Warnings) > 0 {
		t.Errorf("inputs %v, warnings %q", inputs, s.Warnings)
	}
	if _, err := load(2); !strings.Contains(fmt.Sprint(err), `the table has no column "entity"`) {
		t.Errorf("with two ships: %v", err)
	}
}
