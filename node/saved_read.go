package node

import (
	"cmp"
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// SavedEntity is an entity in a checkpoint.
type SavedEntity struct {
	ID   sim.EntityID
	Kind uint16
	// Sequence is the last sequence number that the entity used.
	Sequence uint64
	// Last is the time of the last event that the entity handled.
	Last sim.Time
	// Published is set if Motion holds the entity's latest publication, and Hidden if the entity
	// has hidden since.
	Published, Hidden bool
	Motion            sim.Motion
	// Position is the position at the checkpoint's time; zero without a space.
	Position sim.Vec
	// Digest is the entity's contribution to the run's digest.
	Digest uint64
	// State is the encoded state; see StateText. It is valid only until the callback returns.
	State []byte
}

// SavedEvent is a pending event in a checkpoint.
type SavedEvent struct {
	To, From  sim.EntityID
	Time      sim.Time
	Event     uint16
	Priority  sim.Priority
	Cancelled bool
}

// SavedRegion holds the totals of a region that was read, for comparison with its CapturedRegion.
// Events may be lower than CapturedRegion.Events, since not all events for removed entities are
// kept.
type SavedRegion struct{ Entities, Events, Digest uint64 }

// ReadSaved reads one region of the checkpoint at time at. It calls entity for each live entity,
// and event for each of their pending events; an entity comes before its events. Either callback
// may be nil. An error from a callback stops the reading and is returned.
func ReadSaved(ctx context.Context, p *sim.Program, at sim.Time, chunks RegionChunks, entity func(*SavedEntity) error, event func(*SavedEvent) error) (SavedRegion, error) {
	s := &savedReader{prog: p, at: at, onEntity: entity, onEvent: event}
	for _, state := range p.Declared().States {
		s.undigested = append(s.undigested, schema.UndigestedOf(state))
	}
	if p.Space.Kind != sim.NoSpace {
		space, err := spatial.New(p.Space)
		if err != nil {
			return s.sum, err
		}
		s.position = space.Position
	}
	reading := checkpointReading{p, describeOnce(p), at}
	if err := reading.readRegion(ctx, chunks, s, runDirectly); err != nil {
		return s.sum, fmt.Errorf("reading the checkpoint at %v: %w", at, err)
	}
	return s.sum, nil
}

// StateText formats the state of an entity for display.
func StateText(p *sim.Program, e *SavedEntity) (string, error) {
	store := p.Kinds[e.Kind].NewStore()
	i := store.Add()
	if err := store.Load(i, e.State); err != nil {
		return "", fmt.Errorf("entity %d: %w", e.ID, err)
	}
	return store.Text(i), nil
}

// savedReader is a regionVisitor that passes entities and events to the callbacks of ReadSaved.
type savedReader struct {
	prog     *sim.Program
	at       sim.Time
	position func(m sim.Motion, t sim.Time) sim.Vec
	onEntity func(*SavedEntity) error
	onEvent  func(*SavedEvent) error
	sum      SavedRegion
	// buf is a scratch buffer for the bytes that an entity's digest covers.
	buf []byte
	// undigested holds schema.UndigestedOf for each kind of the program that wrote the region.
	undigested []schema.Undigested
}

func (r *savedReader) edited(m *schema.Mapping, _ bool) error {
	r.undigested = m.StoredUndigested()
	return nil
}

func (r *savedReader) scheduled(*schema.Schedule) error { return nil }

func (r *savedReader) setUp() (*sim.Program, error) {
	if r.prog.IsPartial() || len(r.prog.EntityKind) == 0 {
		return wholeSetUp(r.prog)(nil)
	}
	return r.prog, nil
}

func (r *savedReader) dropped(s *saved) { r.count(s) }

// count adds an entity to the totals, and returns its digest. The manifest has those of what was
// written, so the entity must not be converted.
func (r *savedReader) count(stored *saved) uint64 {
	stored.setStream(r.prog.Seed)
	r.buf = append(stored.rng.AppendState(r.buf[:0]), stored.state...)
	digest := digestSaved(&stored.header, r.buf, r.undigested[stored.kind])
	r.sum.Entities++
	r.sum.Digest += digest
	return digest
}

func (r *savedReader) entity(d *reader, s *saved) {
	e := SavedEntity{
		ID: s.id, Kind: s.kind, Sequence: s.seq, Last: s.last, Position: s.pos, State: s.state,
		Published: s.flags&savedPublished != 0, Hidden: s.flags&savedHidden != 0, Motion: s.motion,
		Digest: r.count(cmp.Or(s.stored, s)),
	}
	if e.Published && r.position != nil {
		e.Position = r.position(s.motion, r.at)
	}
	if r.onEntity != nil && d.Err() == nil {
		if err := r.onEntity(&e); err != nil {
			d.Fail(err)
		}
	}
}

func (r *savedReader) event(d *reader, m *sim.Message, _ []byte, cancelled bool) {
	r.sum.Events++
	if r.onEvent != nil && d.Err() == nil {
		e := SavedEvent{sim.EntityID(m.Dst), m.Source(), m.Time, m.Event(), m.Priority(), cancelled}
		if err := r.onEvent(&e); err != nil {
			d.Fail(err)
		}
	}
}

func (r *savedReader) orphan(sim.Time) { r.sum.Events++ }

func (r *savedReader) rest(d *reader, kind byte) {
	kinds := kindsOf(r.prog)
	switch kind {
	case savedCounts:
		c := d.counts()
		r.sum.Digest += c.removedDigest
	case savedFirstStop:
		d.time()
	case savedWarnings:
		d.warnings()
	case savedWaiting:
		d.publication(kinds)
	case savedRemnant:
		d.remnant(kinds)
	case savedWrites:
		d.writes(r.prog, anyTile, new(writes))
	case savedOrphan:
		d.time()
		r.sum.Events++
	default:
		d.fail("record of kind %d", kind)
	}
}
