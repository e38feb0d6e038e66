package replicate

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Snapshot is a checkpoint that replications fork from. It is safe for concurrent use.
type Snapshot struct {
	// Cache, unless nil, has the tables of the forks, which the original scenario then shares.
	Cache *scenario.TableCache

	Number uint64
	At     sim.Time
	// WarmUp is the time from which the checkpoint's run has counted.
	WarmUp sim.Time

	// image lacks the data of its chunks if they are in a file.
	image saved.Image
	// regions has the chunks in either case.
	regions checkpoint
	// isLarge is set once the model is known to exceed largeModel.
	isLarge atomic.Bool
	// tables has the large tables of its run.
	tables scenario.TableStore
	// seed is that of the run that took the checkpoint.
	seed uint64
	// sent holds the inputs that its participants had sent, in order.
	sent []sim.Input
	// gone describes the inputs that the run's journal had forgotten in a roll-over.
	gone sim.ForgottenInputs

	// The program with the original parameters is set up once, when the model is known.
	once     sync.Once
	original *original
	err      error

	replaying sync.Mutex
	past      *record.Recorder
}

// checkpoint is a node.Image or a packedFile.
type checkpoint interface {
	Restore() *node.Restore
	Fork() *node.Restore
}

// Unpack reads what WriteImage has written, which must not change afterwards. The run's large
// tables are in a store.
func Unpack(data []byte, tables scenario.TableStore) (*Snapshot, error) {
	image := new(saved.Image)
	if err := decodeImage(data, image); err != nil {
		return nil, damaged(err)
	}
	return newSnapshot(image, image, int64(len(data)), tables)
}

// UnpackFrom is Unpack for a checkpoint that is too large to hold in memory. Each fork reads it
// again, so content must stay readable.
func UnpackFrom(content io.ReaderAt, size int64, tables scenario.TableStore) (*Snapshot, error) {
	f, err := openPacked(content, size)
	if err != nil {
		return nil, damaged(err)
	}
	return newSnapshot(&f.image, f, size, tables)
}

func newSnapshot(
	image *saved.Image, regions checkpoint, size int64, tables scenario.TableStore,
) (_ *Snapshot, err error) {
	s := &Snapshot{Number: image.Number, At: image.At, image: *image, regions: regions, tables: tables}
	s.isLarge.Store(size > largeModel)
	if s.seed, err = strconv.ParseUint(image.Seed, 10, 64); err != nil {
		return nil, damaged(err)
	}
	if s.sent, s.gone, err = record.Journal(image.Recording); err != nil {
		return nil, damaged(err)
	}
	if s.WarmUp, err = record.WarmUp(image.Recording); err != nil {
		return nil, damaged(err)
	}
	return s, nil
}

func damaged(err error) error {
	return usage.Errorf("the sweep's copy of its checkpoint is damaged: %w: start the sweep again", err)
}

// Bundle returns the packed scenario of the checkpoint's run, for scenario.Options.Continues.
func (s *Snapshot) Bundle() []byte { return s.image.Bundle }

// HasReplayed reports whether the original run was repeated for the rows of its tables. Further
// forks of this Snapshot are spared that work.
func (s *Snapshot) HasReplayed() bool {
	s.replaying.Lock()
	defer s.replaying.Unlock()
	return s.past != nil
}

// Check returns an error if a scenario cannot continue from the snapshot.
func (s *Snapshot) Check(setup Setup) error {
	_, err := s.open(s.withInputs(setup), dropStates)
	return err
}

// open builds the program with the original run's seed and the parameters of setup, and a recorder
// that continues the original statistics. trim may drop what the caller does not need of the
// program, before other programs are set up beside it.
func (s *Snapshot) open(setup Setup, trim func(*sim.Program)) (simulation *host.Simulation, err error) {
	s.collect()
	p, err := setup(s.seed, false)
	if err != nil {
		return nil, err
	}
	// What the original run has left out of its statistics is gone.
	p.WarmUp = cmp.Or(p.WarmUp, s.WarmUp)
	s.noteSize(p)
	now := shapeOf(p)
	trim(p)
	if err = s.fits(p, now); err == nil {
		simulation, err = host.Fork(p, s.regions.Restore(), s.image.Recording)
	}
	if err != nil {
		return nil, usage.Errorf("cannot continue from checkpoint %d at %v: %w", s.Number, wording.SpokenTime(s.At), err)
	}
	return simulation, nil
}

func (s *Snapshot) fits(p *sim.Program, now shape) error {
	m := &s.image
	switch {
	case p.Model.Name != m.Model:
		return fmt.Errorf("it belongs to model %s, not %s: use the scenario of its run", m.Model, p.Model.Name)
	case p.Model.Version != m.ModelVersion:
		return fmt.Errorf("it was written by version %d of model %s, but this program has version %d: use the program that wrote it",
			m.ModelVersion, m.Model, p.Model.Version)
	case p.End <= s.At:
		return fmt.Errorf("the scenario ends at %v: choose a later end or an earlier checkpoint", p.End)
	}
	s.once.Do(func() {
		defer s.collect()
		var was *sim.Program
		if was, s.err = s.originalProgram(p); s.err == nil {
			s.original = newOriginal(was, s.At, s.collect)
		}
	})
	if s.err != nil {
		return s.err
	}
	return s.original.admit(p, now)
}

// originalProgram sets up the run that took the checkpoint. A packed checkpoint has no sample, so
// the rule version comes from the fork, whose sweep has stored it.
func (s *Snapshot) originalProgram(fork *sim.Program) (*sim.Program, error) {
	s.collect()
	run := plan.Forked{Image: &s.image, Models: []sim.Model{fork.Model}, Rules: fork.Rules,
		Tables: s.tables, Cache: s.Cache}
	return run.Program()
}
