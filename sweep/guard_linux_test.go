package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/usage"
)

// The test takes the place of the cgroup, so it runs wherever those with a container do not.
//
//simnode:race
func TestTheGuardRepeatsARunAloneBeforeItFails(t *testing.T) {
	gate := t.TempDir()
	t.Setenv(gateVariable, gate)
	t.Setenv(footprint.GuardVariable, "on")
	pool, rows := hogSweep(t, "").NewPool(2, 1), make(chan Row, 1)
	defer pool.Close()
	go func() { _ = pool.Run(t.Context(), 0, []int{0}, func(r Row) error { rows <- r; return nil }) }()
	for attempt := range int64(2) {
		await(t, "a run", func() bool { return os.Remove(filepath.Join(gate, "reached")) == nil })
		pool.workers.Guard.See(limits.Pressure{Used: attempt + 1, Limit: 1, Full: true, Filling: true})
	}
	if r := <-rows; !strings.Contains(r.Error, "out of memory") || !strings.Contains(r.Error, "although it ran alone") {
		t.Errorf("%+v", r)
	}
}

func TestAMistypedGuardSettingIsRefused(t *testing.T) {
	t.Setenv(footprint.GuardVariable, "no")
	if _, err := hogSweep(t, "").Run(t.Context(), Options{Out: t.TempDir()}); !usage.Is(err) {
		t.Error(err)
	}
}
