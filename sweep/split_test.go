package sweep

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/models/queue"
	"github.com/simnode/simnode/sim"
)

func TestASplittingSaysWhichLevelNoTrialHasReached(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(`
model: queue
end: 1 min
params: {warmup: 0 s}
sweep:
  split: {series: in_system, levels: [1, 3, 4], effort: 5, every: 1 s}
`), 0o600))
	spec := Spec{Name: file, Vary: []string{"params.capacity=9,2"}, Replications: 2}
	s, err := Load(t.Context(), spec, []sim.Model{queue.Model()})
	check(t, err)
	summary, _ := ran(t, s, Options{Workers: 1})
	warns(t, summary, "at 1 of 2 points no trial of the splitting reached the last level (none reached 3 with capacity=2)")
}
