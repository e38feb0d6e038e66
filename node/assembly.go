package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// pieceSize is the approximate size in bytes of the pieces in which a member sends its result. A
// piece exceeds it by its last state, and then usually still fits pieceRoom, the size up to which a
// link reuses its buffers.
const pieceSize, pieceRoom = 60 << 10, 64 << 10

// Result encodes this member's part of the result: first the digest and counts, then the final
// states and positions that the model may read, in the order of IDs. The run must have ended at
// time at, and no region may be running. Result yields the pieces in order and stops at the first
// error. The caller may retain them.
func (p *Part) Result(at sim.Time, yield func(piece []byte, last bool) error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waitForCapture()
	if p.slices.running > 0 {
		return errors.New("internal error: the result of a run that has not ended")
	}
	piece, err := p.summary(at)
	if err != nil {
		return err
	}
	if p.w.prog.ReadsStates() {
		if piece, err = p.w.appendStates(piece, min(at, p.w.prog.End), yield); err != nil {
			return err
		}
	}
	return yield(piece, true)
}

// summary encodes the start of the result: everything except the final states.
func (p *Part) summary(at sim.Time) ([]byte, error) {
	for _, r := range p.own {
		p.takeInbox(r)
		if next := r.next(); next < at && p.failure == nil {
			return nil, fmt.Errorf("internal error: the run ended at %v while region %d is at %v", at, r.id, next)
		}
		r.applyWrites(at)
	}
	paged := p.appendPaging(nil) // before the digest reads all states
	digest, err := p.w.digest()
	if err != nil {
		return nil, err
	}
	t := p.w.totals()
	piece := le.AppendUint64(nil, digest)
	piece = le.AppendUint64(piece, t.Events)
	piece = le.AppendUint64(piece, t.Dropped)
	piece = le.AppendUint64(piece, uint64(t.FirstStop))
	piece = le.AppendUint64(t.warnings.append(piece), uint64(t.Entities))
	piece = le.AppendUint64(piece, uint64(p.cuts))
	piece = le.AppendUint64(piece, uint64(p.migrated))
	piece = appendPartition(appendPartition(piece, p.w.placement.Shown()), p.w.lastMap())
	piece = le.AppendUint64(piece, uint64(p.balanced.Moved))
	piece = le.AppendUint64(piece, uint64(p.balanced.MostMoved))
	if p.slices.fixedBudget > 0 {
		p.balanced.LongestPause = 0 // without wall time, the same calls produce the same frames
	}
	piece = le.AppendUint64(piece, uint64(p.balanced.LongestPause))
	piece = le.AppendUint64(le.AppendUint64(le.AppendUint64(piece, p.speculation.Rounds), p.speculation.Kept), p.speculation.Undone)
	piece = append(piece, 0)
	if p.speculative {
		piece[len(piece)-1] = 1
	}
	piece = append(piece, 0)
	if p.w.prog.WatchedDraws().Found() {
		piece[len(piece)-1] = 1
	}
	piece = t.outlook.append(piece)
	piece = append(p.appendSpent(piece, at), paged...)
	piece = le.AppendUint32(piece, uint32(len(p.own)))
	for i, r := range p.own {
		piece = appendLoad(piece, r.id, t.Regions[i])
	}
	if p.w.prog.Profile {
		piece = appendProfile(piece, p.w.timers.entries())
	}
	if p.w.declared.Agents.Any() {
		piece = p.w.appendFinalAgents(piece)
	}
	return piece, nil
}

// appendPartition appends a map, which may be nil.
func appendPartition(dst []byte, m *partition.Map) []byte {
	var encoded []byte
	if m != nil {
		encoded, _ = m.MarshalBinary() // never fails
	}
	return appendBytes(dst, encoded)
}

func (d *reader) partition() *partition.Map {
	encoded, m := d.blob(), new(partition.Map)
	if len(encoded) == 0 {
		return nil
	}
	if err := m.UnmarshalBinary(encoded); err != nil {
		d.fail("%v", err)
	}
	return m
}

const minLoadSize = 2 + 8 + 8 + 8 + 4

func appendLoad(dst []byte, region int, l RegionLoad) []byte {
	dst = le.AppendUint16(dst, uint16(region))
	dst = le.AppendUint64(dst, l.Events)
	dst = le.AppendUint64(dst, uint64(l.Entities))
	dst = le.AppendUint64(dst, uint64(l.Busy))
	dst = le.AppendUint32(dst, uint32(len(l.Bins)))
	for _, n := range l.Bins {
		dst = le.AppendUint64(dst, n)
	}
	return dst
}

// finalEntities returns the local entities whose states the model may read, in the order of IDs.
func (w *world) finalEntities() []entry {
	most := 0
	for _, r := range w.local() {
		most += r.ents.len()
	}
	list := make([]entry, 0, most)
	for _, r := range w.local() {
		r.ents.each(func(slot uint32, e *entity) {
			if w.prog.IsFinalKind(e.kind) {
				list = append(list, entry{e.id, makePlace(r.id, slot, e.gen)})
			}
		})
	}
	slices.SortFunc(list, func(a, b entry) int { return cmp.Compare(a.id, b.id) })
	return list
}

// appendStates appends the final states to piece, each with its position at end if there is a
// space. It yields each piece that fills up, and returns the unfinished last one.
func (w *world) appendStates(
	piece []byte, end sim.Time, yield func([]byte, bool) error,
) (rest []byte, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("a state could not be encoded at the end of the run: %v", v)
		}
	}()
	out := spanWriter{data: piece}
	var record []byte
	for _, x := range w.finalEntities() {
		if len(out.data) >= pieceSize {
			if err := yield(out.data, false); err != nil {
				return nil, err
			}
			out = spanWriter{data: make([]byte, 0, pieceRoom)}
		}
		r := w.rs[x.at.region()]
		e := r.ents.at(x.at.slot())
		record = r.kinds[e.kind].store.AppendFinal(record[:0], e.state)
		if err := w.checkSent(e.id, e.kind, record); err != nil {
			return nil, err
		}
		if r.view != nil {
			record = appendVec(record, r.view.position(x.at.slot(), end))
		}
		out.add(e.id, e.kind, 1, record)
	}
	return out.data, nil
}

// Assembly combines the results of all members on the recorder.
type Assembly struct {
	prog    *sim.Program
	started []bool
	ended   []bool
	totals  totals
	// hasAgents is set if the program has swarms. agents is nil unless members have sent some.
	hasAgents bool
	agents    pictureCollectors
	// kinds describes the states of each kind as members send them.
	kinds []*sim.KindInfo
	// stores has an empty store of each kind, which checks states.
	stores []*sim.Store
	// spool holds the blocks of all lists.
	spool spool
	// arrived holds the final states by member, until Outcome merges them into sorted.
	arrived []stateList
	sorted  stateList
	// few is set if the states have needed no file when they arrived.
	few bool
	err atomic.Pointer[error]

	// mu guards the remaining fields, since a model's results may use goroutines.
	mu sync.Mutex
	// decoded holds the spans that are in memory, by their first IDs.
	decoded map[sim.EntityID]*decodedSpan
	located locatedBlock
}

// NewAssembly returns an Assembly for the given number of members that holds all final states in
// memory.
func NewAssembly(p *sim.Program, members int) *Assembly { return NewAssemblyIn("", p, members) }

// NewAssemblyIn returns an Assembly that holds a few megabytes of final states in memory, and the
// rest in a temporary file in dir. The caller must close it.
func NewAssemblyIn(dir string, p *sim.Program, members int) *Assembly {
	a := &Assembly{
		prog: p, started: make([]bool, members), ended: make([]bool, members),
		totals:  totals{Outcome: Outcome{Spent: make([]Spent, members)}},
		spool:   spool{dir: dir, limit: spoolLimit},
		decoded: map[sim.EntityID]*decodedSpan{},
	}
	declared := p.Declared()
	a.hasAgents = declared.Agents.Any()
	a.sorted.spool = &a.spool
	a.arrived = slices.Repeat([]stateList{a.sorted}, members)
	for kind := range p.Kinds {
		k := declared.Sent(uint16(kind)).(*sim.KindInfo)
		a.kinds = append(a.kinds, k)
		a.stores = append(a.stores, k.NewStore())
	}
	return a
}

// Close frees the final states and their file. It may be repeated, but not during a read.
func (a *Assembly) Close() {
	a.fail(errors.New("the final states are no longer available: the results are complete"))
	a.spool.close()
	a.arrived = nil
	a.sorted.blocks = nil
	a.decoded = nil
}

// Take adds a piece of a member's result, and reports whether all members' results are complete.
func (a *Assembly) Take(from int, piece []byte, last bool) (complete bool, err error) {
	if from < 0 || from >= len(a.ended) || a.ended[from] {
		return false, fmt.Errorf("result of member %d of %d, which does not exist or is already complete", from, len(a.ended))
	}
	if err := a.Err(); err != nil {
		return false, err
	}
	d := newReader(piece)
	if !a.started[from] {
		a.started[from] = true
		a.readSummary(from, d)
	}
	states := d.Bytes(d.Len())
	if err := d.done(); err != nil {
		return false, fmt.Errorf("result of member %d: %w", from, err)
	}
	if err := a.addStates(&a.arrived[from], states); err != nil {
		a.fail(fmt.Errorf("result of member %d: %w", from, err))
		return false, a.Err()
	}
	a.ended[from] = last
	return !slices.Contains(a.ended, false), nil
}

func (a *Assembly) readSummary(from int, d *reader) {
	o := &a.totals
	o.Digest += d.Uint64()
	o.Events += d.Uint64()
	o.Dropped += d.Uint64()
	o.FirstStop.Add(lbts.FirstStop(d.time()))
	o.warnings.add(new(d.warnings()))
	o.Entities += int(d.Uint64())
	o.Cuts = max(o.Cuts, int(d.Uint64()))
	o.Migrated += int(d.Uint64())
	o.Map, o.Balanced.Map = d.partition(), d.partition()
	o.Balanced.Moved += int(d.Uint64())
	o.Balanced.MostMoved += int(d.Uint64())
	o.Balanced.LongestPause = max(o.Balanced.LongestPause, time.Duration(d.Uint64()))
	o.Speculation = o.Speculation.Plus(lbts.Speculation{Rounds: d.Uint64(), Kept: d.Uint64(), Undone: d.Uint64()})
	o.Speculative = d.Uint8() != 0 || o.Speculative
	if d.Uint8() != 0 {
		a.prog.WatchedDraws().Note()
	}
	o.outlook.add(d.outlook())
	o.Spent[from] = d.spent()
	o.Spent[from].Paging = d.paging()
	for range d.count(minLoadSize) {
		region := d.region(MaxRegions)
		l := RegionLoad{Events: d.Uint64(), Entities: int(d.Uint64()), Busy: time.Duration(d.Uint64())}
		l.Bins = make([]uint64, d.count(8))
		for i := range l.Bins {
			l.Bins[i] = d.Uint64()
		}
		for d.Err() == nil && len(o.Regions) <= region {
			o.Regions = append(o.Regions, RegionLoad{})
		}
		if d.Err() == nil {
			o.Regions[region] = l
		}
	}
	if a.prog.Profile {
		o.Profile = append(o.Profile, d.profile()...)
	}
	if a.hasAgents {
		a.readFinalAgents(d)
	}
}

// Outcome returns the outcome of a run that ended at time at, as Run would, or an error if a
// member's result is incomplete or damaged. The caller sets Elapsed.
func (a *Assembly) Outcome(at sim.Time, how control.Ending) (*Outcome, error) {
	if i := slices.Index(a.ended, false); i >= 0 {
		return nil, fmt.Errorf("the result of member %d is not complete", i)
	}
	if err := a.Err(); err != nil {
		return nil, err
	}
	if err := a.merge(); err != nil {
		a.fail(err)
		return nil, err
	}
	o := a.totals.outcome(a.prog, min(at, a.prog.End), how == control.EndStopped)
	o.states, o.finalStates = a.wholeStates, a.wholeStates
	o.sent = a.each
	o.position = a.position
	o.agents = func() pictureCollectors { return a.agents }
	return o, nil
}
