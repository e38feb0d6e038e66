package saved

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Inspect opens a run directory and its checkpoint store, for reading or, if write is set, for
// pruning. In either case it first merges any pending checkpoints; see Dir.MergePending. Unlike Read,
// it fails while the run is going on.
func Inspect(ctx context.Context, path string, write bool, notify func(string)) (*Dir, error) {
	d, err := Open(path, write)
	if err == nil && d.Settings.Pending != "" && d.lock == nil {
		d, err = Open(path, true)
	}
	if err != nil {
		return nil, err
	}
	if d.lock != nil {
		err = d.MergePending(ctx, Resume{}, notify)
	}
	if err == nil {
		err = d.OpenStore(!write)
	}
	if err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// Find returns the checkpoint that name gives: a number, or "latest" for the newest that was not
// abandoned. A number may name an abandoned checkpoint.
func (d *Dir) Find(name string) (*checkpoint.Manifest, error) {
	number, err := ParseNumber(name)
	if err != nil {
		return nil, err
	}
	return d.find(number)
}

func (d *Dir) find(number uint64) (*checkpoint.Manifest, error) {
	if m, err := d.store.Manifest(number); err == nil {
		return m, nil
	}
	m, err := d.pick(number)
	if err == nil && m == nil {
		err = d.Errorf("it has no checkpoint yet")
	}
	return m, err
}

// Entry describes a checkpoint. It is the JSON output of "checkpoint ls", so its keys and their
// order must not change.
type Entry struct {
	Number       uint64  `json:"number"`
	Parent       uint64  `json:"parent"`
	At           float64 `json:"at_s"`
	Written      string  `json:"written"`
	WrittenBytes uint64  `json:"written_bytes"`
	SharedBytes  uint64  `json:"shared_bytes"`
	Digest       string  `json:"digest"`
	Nodes        int     `json:"nodes"`
	Regions      int     `json:"regions"`
	Entities     uint64  `json:"entities"`
	Events       uint64  `json:"pending_events"`
	GivenUp      bool    `json:"given_up,omitempty"`
	// Time is At without rounding.
	Time sim.Time `json:"-"`
	// End is PlannedEnd.
	End sim.Time `json:"-"`
	// Wall is Point.Wall.
	Wall time.Duration `json:"-"`
}

func newEntry(m *checkpoint.Manifest, written, shared uint64) (Entry, error) {
	about, err := metaOf(m)
	return Entry{
		Number: m.Number, Parent: m.Parent, At: m.At.Seconds(), Written: m.Written.UTC().Format(time.RFC3339),
		WrittenBytes: written, SharedBytes: shared, Digest: about.Digest, Nodes: about.Nodes, Regions: about.Regions,
		Entities: about.Entities, Events: about.Events, Time: m.At, End: about.End, Wall: about.Wall,
	}, err
}

// entryOf describes a checkpoint in a store.
func entryOf(s *checkpoint.Store, m *checkpoint.Manifest) (Entry, error) {
	written, shared, err := s.Size(m.Number)
	if err != nil {
		return Entry{}, err
	}
	return newEntry(m, written, shared)
}

// List describes the checkpoints, oldest first.
func (d *Dir) List() ([]Entry, error) {
	list := []Entry{}
	for _, m := range d.store.Manifests() {
		e, err := entryOf(d.store, m)
		if err != nil {
			return nil, err
		}
		e.GivenUp = d.Settings.isAbandoned(m.Number)
		list = append(list, e)
	}
	return list, nil
}

// ListArchive describes the checkpoints in an archive. It omits those with damaged manifests, and
// reports them in damage.
func ListArchive(ctx context.Context, where string) (list []Entry, damage, err error) {
	a, _, err := openArchive(ctx, where)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = cmp.Or(err, a.Close()) }()
	all, damage := a.Checkpoints(ctx)
	if damage != nil && !IsDamage(damage) {
		return nil, nil, usage.Wrap(damage)
	}
	sizes, err := a.Sizes(ctx, all)
	if err != nil {
		return nil, nil, usage.Wrap(err)
	}
	list = make([]Entry, len(all))
	for i, c := range all {
		if list[i], err = newEntry(c.Manifest, uint64(sizes[i].Written), uint64(sizes[i].Shared)); err != nil {
			return nil, nil, err
		}
	}
	return list, damage, nil
}

// Each calls entity for each entity in checkpoint m of program p, and event for each pending event.
// Either function may be nil.
func (d *Dir) Each(ctx context.Context, p *sim.Program, m *checkpoint.Manifest, entity func(*node.SavedEntity) error, event func(*node.SavedEvent) error) error {
	regions, err := allRegions(d.store, m)
	for _, g := range regions {
		if _, err := node.ReadSaved(ctx, p, m.At, g.Read, entity, event); err != nil {
			return fmt.Errorf("checkpoint %d, region %d: %w", m.Number, g.Region, err)
		}
	}
	return err
}
