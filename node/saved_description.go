package node

import (
	"bytes"
	"errors"
	"fmt"
	"sync"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// description is what a checkpoint says about the program that wrote it.
type description struct {
	*schema.Description
	encoded []byte
}

// describeOnce postpones the work, since most runs neither write nor read a checkpoint.
func describeOnce(p *sim.Program) func() description {
	return sync.OnceValue(func() description {
		d := schema.OfEntities(p)
		return description{d, d.Encode()}
	})
}

// chunk returns the chunkDescription of a region: the region's number, then the description.
func (d description) chunk(region int) []byte {
	return append(le.AppendUint16(nil, uint16(region)), d.encoded...)
}

// described reads a chunkDescription.
func (g *regionReading) described(data []byte) error {
	if g.isDescribed {
		return nil // one program has written all increments
	}
	data, err := expand(&g.buf, data)
	if err != nil {
		return err
	}
	d := newReader(data)
	region := d.Uint16()
	encoded := d.Bytes(d.Len())
	if g.number != 0 {
		d.fail("a description that is not the region's first chunk")
	}
	if err := d.done(); err != nil {
		return err
	}
	g.isDescribed = true
	return g.convertFrom(encoded, region)
}

// assumeDescription serves a region from a release that stored no descriptions. Its model must be
// the present one, but fields that digests leave out are younger than descriptions.
func (g *regionReading) assumeDescription() error {
	encoded := g.description().WithoutUndigested()
	if encoded == nil {
		return nil
	}
	return g.convertFrom(encoded, 0)
}

// convertFrom sends the region's other chunks through a converter, if the model differs from a
// stored description.
func (g *regionReading) convertFrom(encoded []byte, region uint16) error {
	own := g.description()
	if bytes.Equal(encoded, own.encoded) {
		return nil
	}
	stored, err := schema.Decode(encoded)
	if err != nil {
		return err
	}
	mapping, err := schema.Match(stored, own.Description)
	if err != nil {
		return fmt.Errorf("model %s was edited: %w", g.prog.Model.Name, err)
	}
	if mapping.NeedsSetup() {
		p, err := g.to.setUp()
		if err != nil {
			return fmt.Errorf("setting model %s up again for its new fields: %w", g.prog.Model.Name, err)
		}
		if err := mapping.UseSetup(p); err != nil {
			return fmt.Errorf("model %s was edited: %w", g.prog.Model.Name, err)
		}
	}
	g.kinds = kindLimits{len(stored.Kinds), len(stored.Publics)}
	if err := g.to.edited(mapping, region == 0); err != nil {
		return err
	}
	g.to = &converter{
		regionVisitor: g.to,
		mapping:       mapping,
		seed:          g.prog.Seed,
		region:        region,
		at:            g.at,
		gone:          map[sim.EntityID]bool{},
		counts:        map[string]uint64{},
		kinds:         g.kinds,
		layers: &sim.Program{
			Kinds: make([]*sim.KindInfo, len(stored.Kinds)), // only their number is read
			Tiles: mapping.StoredTiles(g.prog.Tiles),
		},
	}
	return nil
}

// setUp implements regionVisitor. It changes no region, so it needs no lock.
func (x *restorer) setUp() (*sim.Program, error) {
	if x.whole != nil {
		return x.whole, nil
	}
	p, err := x.w.setUpAgain(func(sim.EntityID, uintptr) bool { return true })
	if err != nil {
		return nil, err
	}
	if !schema.OfEntities(p).Equal(x.w.description().Description) {
		return nil, errors.New("it differs from the first: setup must depend only on the parameters " +
			"and the streams of its Builder; simnode check finds the difference")
	}
	x.whole = p
	return p, nil
}

func (*restorer) dropped(*saved) {}

// converter passes a region to a visitor as the edited program would have written that region.
type converter struct {
	regionVisitor
	mapping *schema.Mapping
	seed    uint64
	region  uint16
	at      sim.Time
	// gone holds the entities of dropped kinds.
	gone map[sim.EntityID]bool
	// counts holds the numbers of dropped entities and events, by a phrase for them.
	counts map[string]uint64
	// kinds and layers stand for the stored program while a record is decoded.
	kinds  kindLimits
	layers *sim.Program
	// buf is a scratch buffer for a converted record.
	buf []byte
}

func (c *converter) entity(d *reader, s *saved) {
	if name, err := c.mapping.DroppedKind(s.kind); err != nil {
		d.Fail(err)
		return
	} else if name != "" {
		c.gone[s.id] = true
		c.counts["entities of kind "+name]++
		c.dropped(s)
		return
	}
	stored := *s
	s.stored = &stored
	// A tile may get another ID, from which its stream would not follow.
	s.setStream(c.seed)
	s.flags |= savedStream
	s.id = c.mapping.Entity(stored.id)
	s.kind = c.mapping.Kind(stored.kind)
	var err error
	s.state, err = c.mapping.State(stored.id, stored.kind, stored.state)
	if err == nil && s.flags&savedVisible != 0 {
		err = c.convertPublic(&s.seen.kind, &s.seen.public)
	}
	if err != nil {
		d.Fail(fmt.Errorf("entity %d: %w", stored.id, err))
		return
	}
	c.regionVisitor.entity(d, s)
}

func (c *converter) event(d *reader, m *sim.Message, blob []byte, cancelled bool) {
	if c.gone[sim.EntityID(m.Dst)] {
		return
	}
	name, err := c.mapping.DroppedEvent(m.Event())
	switch {
	case name != "" && cancelled:
		return
	case name != "" && err == nil:
		c.counts["pending events "+name]++
		return
	case err == nil:
		blob, err = c.mapping.Event(m, blob)
	}
	if err != nil {
		d.Fail(fmt.Errorf("the event at %v for entity %d: %w", m.Time, m.Dst, err))
		return
	}
	c.regionVisitor.event(d, m, blob, cancelled)
}

func (c *converter) rest(d *reader, kind byte) {
	var err error
	switch kind {
	case savedWaiting:
		p := d.publication(c.kinds)
		// A publication that hides or removes its entity has no kind and no attributes.
		if c.gone[p.id] || (!p.hide && c.isDropped(p.kind)) {
			return
		}
		p.id = c.mapping.Entity(p.id)
		if !p.hide {
			err = c.convertPublic(&p.kind, &p.public)
		}
		c.buf = appendPublication(append(c.buf[:0], kind), &p)
	case savedRemnant:
		m := d.remnant(c.kinds)
		if m.visible && c.isDropped(m.seen.kind) {
			return
		}
		m.id = c.mapping.Entity(m.id)
		if m.visible {
			err = c.convertPublic(&m.seen.kind, &m.seen.public)
		}
		c.buf = m.append(c.buf[:0])
	case savedWrites:
		var piece writes
		d.writes(c.layers, anyTile, &piece)
		err = c.convertWrites(&piece)
		c.buf = piece.append(append(c.buf[:0], kind))
	case savedCounts: // each region has one such record, after its entities and events
		c.regionVisitor.rest(d, kind)
		var w warnings
		w.note(droppedNotes(c.region, c.at, c.counts))
		c.buf = w.append(append(c.buf[:0], savedWarnings))
	default:
		c.regionVisitor.rest(d, kind)
		return
	}
	if d.Err() != nil {
		return
	}
	if err == nil {
		record := newReader(c.buf)
		c.regionVisitor.rest(record, record.Uint8())
		err = record.done()
	}
	if err != nil {
		d.Fail(err)
	}
}

func (c *converter) isDropped(kind taggedKind) bool {
	name, _ := c.mapping.DroppedKind(kind.kind()) // entity has reported the error
	return name != ""
}

func (c *converter) convertPublic(kind *taggedKind, attributes *sim.Body) error {
	publicType, converted, err := c.mapping.Publication(kind.publicType(), *attributes)
	*kind = taggedKind(c.mapping.Kind(kind.kind()) | publicType<<kindBits)
	*attributes = converted
	return err
}

func (c *converter) convertWrites(w *writes) error {
	for i := range w.patches {
		c.mapping.Patch(&w.patches[i])
	}
	for i := range w.changes {
		if err := c.mapping.Change(&w.changes[i]); err != nil {
			return err
		}
	}
	return nil
}
