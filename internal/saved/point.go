package saved

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Latest stands for the newest checkpoint where a number is expected.
const Latest = 0

// ParseNumber parses a checkpoint number, or "latest".
func ParseNumber(text string) (uint64, error) {
	if text == "latest" {
		return Latest, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n == 0 {
		return 0, usage.Errorf("checkpoint %q: expected a checkpoint number, or latest", text)
	}
	return n, nil
}

// Point is the state from which a run resumes. The zero value means the start of the scenario.
type Point struct {
	Manifest  *checkpoint.Manifest
	Recording Recording
	// At is the simulated time.
	At sim.Time
	// Wall is the run's wall time up to At.
	Wall time.Duration
	// Sample identifies the program that wrote the checkpoint. It is nil without a checkpoint.
	Sample *spotcheck.Sample
}

// PointOf returns the Point of a manifest, without its Recording. For nil it returns the zero
// Point.
func PointOf(m *checkpoint.Manifest) Point {
	if m == nil {
		return Point{}
	}
	about, _ := metaOf(m) // a restore reports unreadable metadata
	if about.Sample == nil {
		about.Sample = new(spotcheck.Sample) // an earlier release
	}
	return Point{Manifest: m, At: m.At, Wall: about.Wall, Sample: about.Sample}
}

// NewestSample returns the sample of the run's end, or else that of its newest checkpoint. It
// returns nil if neither can be read.
func (d *Dir) NewestSample() *spotcheck.Sample {
	if sample := d.FinalSample(); sample != nil {
		return sample
	}
	store := d.store
	if store == nil {
		var err error
		if store, err = checkpoint.Open(d.storeOptions(true)); err != nil {
			return nil
		}
		defer store.Close()
	}
	for _, m := range slices.Backward(store.Manifests()) {
		if !d.Settings.isAbandoned(m.Number) {
			return PointOf(m).Sample
		}
	}
	return nil
}

// usable lists the checkpoints that were not abandoned, oldest first.
func (d *Dir) usable() []*checkpoint.Manifest {
	return slices.DeleteFunc(d.store.Manifests(), func(m *checkpoint.Manifest) bool { return d.Settings.isAbandoned(m.Number) })
}

// pick returns the checkpoint with the given number, or an error if it is missing or was abandoned.
// For Latest it returns the newest checkpoint that was not abandoned, or nil if there is none.
func (d *Dir) pick(number uint64) (*checkpoint.Manifest, error) {
	var numbers []uint64
	list := d.usable()
	for i, m := range list {
		if m.Number == number || (number == Latest && i == len(list)-1) {
			return m, nil
		}
		numbers = append(numbers, m.Number)
	}
	switch {
	case number == Latest:
		return nil, nil
	case d.Settings.isAbandoned(number):
		return nil, d.Errorf("checkpoint %d was abandoned when the run resumed from an older one: %s", number, available(numbers))
	}
	return nil, d.Errorf("no checkpoint %d (it may have been pruned); %s", number, available(numbers))
}

func available(numbers []uint64) string {
	if len(numbers) == 0 {
		return "there is none yet"
	}
	return "available: " + strings.ReplaceAll(strings.Trim(fmt.Sprint(numbers), "[]"), " ", ", ")
}

// Resume holds the options for resuming a run.
type Resume struct {
	Number uint64
	// End is the end time of the resumed run.
	End sim.Time
	// Out is the absolute path of a new output directory, or empty.
	Out string
	// Program is the name of the executable, for commands suggested in messages.
	Program string
}

// FindPoint chooses the checkpoint to resume from, and reads all of it to verify that it is intact.
// If r.Number is Latest and there is no checkpoint, it returns the zero Point. It writes nothing to
// disk, except that opening the store may repair or upgrade it.
func (d *Dir) FindPoint(ctx context.Context, r Resume) (Point, error) {
	if err := d.OpenStore(true); err != nil {
		return Point{}, err
	}
	m, err := d.pick(r.Number)
	if m == nil {
		return Point{}, err
	}
	if m.At >= r.End {
		remedy := "choose a later end"
		if older := d.before(m, func(o *checkpoint.Manifest) bool { return o.At < r.End }); older != nil {
			remedy += fmt.Sprintf(", or resume from checkpoint %d (at %v) with --at %d", older.Number, wording.SpokenTime(older.At), older.Number)
		}
		return Point{}, d.Errorf("checkpoint %d is at %v, but the run would end at %v: %s", m.Number, wording.SpokenTime(m.At), r.End, remedy)
	}
	p, err := d.readPoint(ctx, m, r.Out)
	if !IsDamage(err) {
		return p, err
	}
	intact := d.before(m, func(o *checkpoint.Manifest) bool {
		_, err := d.readPoint(ctx, o, r.Out)
		return err == nil
	})
	if intact == nil {
		return p, usage.Errorf("checkpoint %d cannot be used: %w; no older checkpoint is intact: start over with run --fresh, or import a copy%s", m.Number, err, d.archiveHint())
	}
	return p, usage.Errorf("checkpoint %d cannot be used: %w; the newest intact checkpoint is %d at %v: use %s resume %s --at %d",
		m.Number, err, intact.Number, wording.SpokenTime(intact.At), r.Program, usage.Quote(d.Path), intact.Number)
}

// before returns the newest checkpoint that is older than m, was not abandoned and satisfies fits,
// or nil.
func (d *Dir) before(m *checkpoint.Manifest, fits func(*checkpoint.Manifest) bool) *checkpoint.Manifest {
	for _, older := range slices.Backward(d.usable()) {
		if older.Number < m.Number && fits(older) {
			return older
		}
	}
	return nil
}

func (d *Dir) readPoint(ctx context.Context, m *checkpoint.Manifest, out string) (Point, error) {
	_, err := metaOf(m)
	if err != nil {
		return Point{}, err
	}
	p := PointOf(m)
	if p.Recording, err = recordingOf(d.store, m); err != nil {
		return p, err
	}
	regions, err := allRegions(d.store, m)
	if err != nil {
		return p, err
	}
	for _, g := range regions {
		if err := g.Read(func(uint64, byte, []byte) error { return ctx.Err() }); err != nil {
			return p, err
		}
	}
	if out != "" {
		d.relocate(out, p.Recording)
	}
	return p, d.verifyRecording(p.Recording)
}

// Rewind prepares to run from p. It opens the store for writing, and marks later checkpoints as
// abandoned. The changed settings are not stored until SaveSettings is called.
func (d *Dir) Rewind(p Point) error {
	if err := d.OpenStore(false); err != nil {
		return err
	}
	next := uint64(1)
	if p.Manifest != nil {
		next = p.Manifest.Number + 1
	}
	if newest := d.store.Latest(); newest != nil && next <= newest.Number {
		if later := (Range{next, newest.Number}); !slices.Contains(d.Settings.Abandoned, later) {
			d.Settings.Abandoned = append(d.Settings.Abandoned, later)
		}
	}
	return nil
}

// Restore returns what the engine needs to resume from p, or nil if p is the zero Point.
func (d *Dir) Restore(p Point) (*node.Restore, error) {
	if p.Manifest == nil {
		return nil, nil
	}
	return restoreOf(d.store, p.Manifest)
}

func restoreOf(from PartReader, m *checkpoint.Manifest) (*node.Restore, error) {
	regions, err := allRegions(from, m)
	r := &node.Restore{At: m.At}
	for _, g := range regions {
		r.Regions = append(r.Regions, g.Read)
	}
	return r, err
}
