package saved

import (
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/sim"
)

func TestATimeChoosesTheCheckpointThatWasDueThen(t *testing.T) {
	list := []*checkpoint.Manifest{
		{Number: 1, At: sim.Time(30*sim.Day + sim.Hour)},
		{Number: 2, At: sim.Time(31 * sim.Day)},
		{Number: 4, At: sim.Time(60 * sim.Day)},
		{Number: 5, At: sim.Time(90 * sim.Day), Closing: true},
	}
	const refused = 0
	for text, want := range map[string]uint64{
		"d": 4, "d@latest": 4, "d@2": 2, "d@30d": 1, "d@31 d": 2,
		"d@3": refused, "d@40d": refused, "d@91d": refused,
	} {
		where, choice, err := CutChoice(text)
		if err != nil || where != "d" {
			t.Fatalf("%s: got %q, %v", text, where, err)
		}
		got := uint64(refused)
		if m, err := choice.among(where, list); err == nil {
			got = m.Number
		}
		if got != want {
			t.Errorf("%s: got checkpoint %d, want %d", text, got, want)
		}
	}
}
