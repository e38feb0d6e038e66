package sweep

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
	"github.com/simnode/simnode/usage"
)

// depotFault names the variable that holds the error of a depot: a number of the operating system,
// or a text.
const depotFault = "DEPOT_FAULT"

func faultOfDepot() error {
	text := os.Getenv(depotFault)
	if number, err := strconv.Atoi(text); err == nil {
		return fmt.Errorf("noting a parcel: %w", &fs.PathError{Op: "write", Path: "notes", Err: syscall.Errno(number)})
	} else if text != "" {
		return errors.New(text)
	}
	return nil
}

// depot meets the error in depotFault on a busy day, which is every other day, at the place Where.
// With Where at "spill", a busy day has more rows than a table keeps in memory.
func depot() sim.Model {
	type params struct {
		Where string `default:"spill"`
	}
	type parcel struct {
		Mass float64 `col:"mass"`
	}
	return sim.Define(sim.Model{Name: "depot", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(sim.Second))
		isBusy := b.Stream("busy").Bernoulli(0.5)
		meet := func(place string) error {
			err := faultOfDepot()
			isInWorker := workers.IsWorker()
			if err == nil || !isBusy || !isInWorker || !strings.HasPrefix(p.Where, place) {
				return nil
			}
			if strings.HasSuffix(p.Where, "panic") {
				panic(err)
			}
			return err
		}
		docks := sim.DefineKind[sim.None](b, "dock", "")
		parcels := sim.DefineFullTable[parcel](b, "parcels", "")
		sim.Add(docks, sim.Vec{}, sim.None{})
		sim.OnStart(docks, func(c *sim.Context, _ *sim.None) {
			_ = meet("handler") // A handler can only panic.
			for i := 0; i < 100_001 && isBusy && p.Where == "spill"; i++ {
				parcels.Write(c, parcel{1})
			}
		})
		b.Results(func(*sim.Final) (map[string]any, error) {
			return map[string]any{"busy": isBusy}, meet("results")
		})
		return meet("setup")
	})
}

func depotSweep(t *testing.T, where string) *Sweep {
	return diceSweep(t, "replications: 6, on_error: skip", "model=depot", "params.where="+where)
}

// wantNoOutcome checks that a sweep ends while a variable has a value that disturbs its runs, and
// then continues to the undisturbed results.
func wantNoOutcome(t *testing.T, s *Sweep, part Part, variable, value string) {
	t.Helper()
	calm, out := t.TempDir(), t.TempDir()
	ran(t, s, Options{Out: calm, Workers: 1})
	before := os.Getenv(variable)
	t.Setenv(variable, value)
	_, err := s.Run(t.Context(), Options{Out: out, Part: part, Workers: 1})
	mentions(t, err, "has met a fault of the machine")
	// A scheduler does not start a part again after one of these.
	if usage.Is(err) || errors.As(err, new(*Failure)) || errors.As(err, new(scenario.Problems)) {
		t.Errorf("%v is blamed on the model or the user", err)
	}
	t.Setenv(variable, before)
	ran(t, s, Options{Out: out, Workers: 1})
	sameResults(t, "after the fault", out, calm)
}

func TestAMissingTempDirIsNoOutcomeOfARun(t *testing.T) {
	for _, part := range tier.Pick([]Part{{}}, []Part{{}, {0, 1}}) {
		variable := "TMPDIR"
		if filepath.Separator == '\\' {
			variable = "TMP"
		}
		wantNoOutcome(t, depotSweep(t, "spill"), part, variable, filepath.Join(t.TempDir(), "missing"))
	}
}

func TestAFaultOfTheMachineIsNoOutcomeWhereverItSurfaces(t *testing.T) {
	for where, errno := range map[string]syscall.Errno{
		"setup":         syscall.EMFILE,
		"setup-panic":   syscall.EROFS,
		"handler-panic": syscall.ENOSPC,
		"results":       syscall.EFBIG,
		"results-panic": syscall.EIO,
	} {
		t.Run(where, func(t *testing.T) {
			wantNoOutcome(t, depotSweep(t, where), Part{}, depotFault, strconv.Itoa(int(errno)))
		})
	}
}

func TestAFailureOfTheModelIsStoredWhateverItSays(t *testing.T) {
	for _, fault := range []string{syscall.ENOSPC.Error(), strconv.Itoa(int(syscall.ENOENT))} {
		t.Setenv(depotFault, fault)
		s, out := depotSweep(t, "results"), t.TempDir()
		ran(t, s, Options{Out: out})
		if result, p := ran(t, s, Options{Out: out}); result.Failed == 0 || p.Reused != p.Done {
			t.Errorf("%s: %d runs have failed, and %d of %d are reused", fault, result.Failed, p.Reused, p.Done)
		}
	}
}

func TestFailuresThatAnotherBuildHasStoredAreTriedAgain(t *testing.T) {
	s := diceSweep(t, "replications: 3, on_error: skip", "model=queue", "end=1 min")
	calm, out := t.TempDir(), t.TempDir()
	ran(t, s, Options{Out: calm})
	dir := filepath.Join(out, ledgerDir)
	check(t, os.Mkdir(dir, 0o700))
	l := newFileLedger(dir, s.id+"-"+buildNamed("a")+"-0of0-")
	check(t, l.Append(Row{Replication: 1, Build: buildNamed("a"), Error: "no space left on device"}))
	check(t, l.flush())
	ran(t, s, Options{Out: out})
	sameResults(t, "after an upgrade", out, calm)
}
