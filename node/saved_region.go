package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// RegionChunks yields the chunks of one region of a checkpoint: increments newest first, and the
// chunks of each increment in the order in which they were written.
type RegionChunks func(yield func(number uint64, kind byte, data []byte) error) error

// regionVisitor receives the contents of one region of a checkpoint. Each entity comes before its
// pending events. Methods record errors in the reader.
type regionVisitor interface {
	// edited comes first, and only if the model was edited after the checkpoint was written. The
	// other methods then receive converted records. isFirst is set for one region of a checkpoint.
	edited(m *schema.Mapping, isFirst bool) error
	// scheduled comes next, unless the checkpoint has no description. stored is nil if it has no
	// chunkSchedule.
	scheduled(stored *schema.Schedule) error
	// setUp returns the program with all the states that setup gives it.
	setUp() (*sim.Program, error)
	// dropped receives a live entity whose kind the edit has dropped, as it is stored.
	dropped(s *saved)
	// entity receives a live entity, which is valid only during the call.
	entity(d *reader, s *saved)
	// event receives a pending event, whose Dst is the ID of its receiver.
	event(d *reader, m *sim.Message, blob []byte, cancelled bool)
	// orphan receives the time of a pending event whose receiver was removed.
	orphan(t sim.Time)
	// rest decodes one record of a ChunkRegion, whose first byte was kind. It is called after all
	// entities and events.
	rest(d *reader, kind byte)
}

// checkpointReading is a program's reading of the checkpoint at a time.
type checkpointReading struct {
	prog        *sim.Program
	description func() description
	at          sim.Time
}

// readRegion merges the increments of one region of the checkpoint, and passes the result to the
// regionVisitor. It runs each step through do, which may take a lock.
func (c checkpointReading) readRegion(ctx context.Context, chunks RegionChunks, to regionVisitor,
	do func(func() error) error) error {
	g := &regionReading{
		checkpointReading: c,
		to:                to,
		kinds:             kindsOf(c.prog),
		slots:             map[uint32]*[pageOfSlots]slotRead{},
	}
	isFirst := true
	err := joinPieces(chunks)(func(number uint64, kind byte, data []byte) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		wasFirst := isFirst
		isFirst = false
		switch {
		case kind == chunkDescription:
			return g.described(data)
		case kind == chunkOfImage:
			return nil
		case wasFirst:
			if err := g.assumeDescription(); err != nil {
				return err
			}
		}
		if err := g.passSchedule(kind, data); err != nil || kind == chunkSchedule {
			return err
		}
		return do(func() error { return g.chunk(number, kind, data) })
	})
	if err == nil {
		err = do(g.end)
	}
	if errors.Is(err, errFrame) && !g.isDescribed {
		return fmt.Errorf("%w; the checkpoint does not describe its model, so if the model was edited, "+
			"first resume without the edit until there is a new checkpoint", err)
	}
	return err
}

// passSchedule acts on the chunk that follows the first description. It needs no lock, and may take
// as long as a setup.
func (g *regionReading) passSchedule(kind byte, data []byte) error {
	if !g.isDescribed || g.isScheduled {
		return nil
	}
	g.isScheduled = true
	if kind != chunkSchedule {
		return g.to.scheduled(nil)
	}
	data, err := expand(&g.buf, data)
	if err != nil {
		return err
	}
	stored, err := schema.DecodeSchedule(data)
	if err != nil {
		return err
	}
	return g.to.scheduled(stored)
}

// runDirectly runs a step of readRegion without taking a lock.
func runDirectly(f func() error) error { return f() }

type regionReading struct {
	checkpointReading
	to regionVisitor
	// kinds is that of the program that wrote the checkpoint.
	kinds kindLimits
	// isDescribed is set once a chunkDescription has been read.
	isDescribed bool
	// isScheduled is set once passSchedule has acted.
	isScheduled bool

	number uint64
	newest uint64
	// slots records, for each slot, the newest increment that holds it and the entity in it.
	slots map[uint32]*[pageOfSlots]slotRead
	// events holds the current increment's ChunkEvents, and rest the newest increment's
	// ChunkRegion. Both are decompressed.
	events, rest [][]byte
	// added holds the ChunkAdded chunks. Their receivers are in older increments, which are read
	// later.
	added []addedEvents
	// buf is a scratch buffer for decompression.
	buf []byte
}

// addedEvents is a ChunkAdded with the number of its increment.
type addedEvents struct {
	number uint64
	data   []byte
}

const pageOfSlots = 1 << 10

type slotRead struct {
	number uint64
	id     sim.EntityID // 0 if it is empty
	gen    uint32
}

func (g *regionReading) slot(slot uint32) *slotRead {
	p := g.slots[slot/pageOfSlots]
	if p == nil {
		p = new([pageOfSlots]slotRead)
		g.slots[slot/pageOfSlots] = p
	}
	return &p[slot%pageOfSlots]
}

func (g *regionReading) chunk(number uint64, kind byte, data []byte) error {
	if number != g.number {
		if g.number != 0 && number > g.number {
			return fmt.Errorf("increment %d of a region after %d: newer ones come first", number, g.number)
		}
		if err := g.flush(); err != nil {
			return err
		}
		g.number, g.newest = number, max(g.newest, number)
	}
	data, err := expand(&g.buf, data)
	if err != nil {
		return err
	}
	switch kind {
	case ChunkEntities:
		return g.entities(data)
	case ChunkEvents:
		g.events = append(g.events, append([]byte(nil), data...))
	case ChunkAdded:
		g.added = append(g.added, addedEvents{number, append([]byte(nil), data...)})
	case ChunkRegion:
		if number == g.newest {
			g.rest = append(g.rest, append([]byte(nil), data...))
		}
	default:
		return fmt.Errorf("chunk of kind %d", kind)
	}
	return nil
}

// entities passes a chunk's live entities to the visitor, except those in slots that a newer
// increment holds.
func (g *regionReading) entities(data []byte) error {
	d := newReader(data)
	var s saved // it escapes, and one for each entity would be much garbage
	for near := d.begin(); d.Len() > 0; {
		s = d.saved(&near, g.kinds)
		if d.Err() != nil {
			break
		}
		at := g.slot(s.slot)
		if at.number != 0 {
			continue
		}
		*at = slotRead{g.number, s.id, s.gen}
		if s.flags&savedLive != 0 {
			g.to.entity(d, &s)
		}
	}
	return d.done()
}

// flush passes the current increment's events to the visitor, except those whose receiver's slot a
// newer increment holds. All of the increment's entities must have been read.
func (g *regionReading) flush() error {
	events := g.events
	g.events = nil
	for _, data := range events {
		if err := g.pending(data, func(s *slotRead) bool { return s.number == g.number }); err != nil {
			return err
		}
	}
	return nil
}

// pending passes a chunk's events to the visitor, if counts returns true for the receiver's slot.
// It skips events before the checkpoint's time: a cancelled event, or one for a removed entity,
// leaves the queue without changing an entity, so an old increment may still hold it.
func (g *regionReading) pending(data []byte, counts func(*slotRead) bool) error {
	d := newReader(data)
	for near := d.begin(); d.Len() > 0; {
		m, blob, cancelled := d.pending(&near)
		if d.Err() != nil {
			break
		}
		to := place(m.Dst)
		at := g.slot(to.slot())
		switch {
		case !counts(at) || m.Time < g.at:
		case at.id == 0 || at.gen != to.gen():
			if !cancelled { // an orphan counts as dropped, which a cancelled event must not
				g.to.orphan(m.Time)
			}
		default:
			m.Dst = uint64(at.id)
			g.to.event(d, &m, blob, cancelled)
		}
	}
	return d.done()
}

// end passes to the visitor the oldest increment's events, then the added events, then the region's
// other records.
func (g *regionReading) end() error {
	if err := g.flush(); err != nil {
		return err
	}
	for _, a := range g.added {
		if err := g.pending(a.data, func(s *slotRead) bool { return s.number != 0 && s.number < a.number }); err != nil {
			return err
		}
	}
	for _, data := range g.rest {
		d := newReader(data)
		for d.Len() > 0 {
			g.to.rest(d, d.Uint8())
		}
		if err := d.done(); err != nil {
			return err
		}
	}
	return nil
}
