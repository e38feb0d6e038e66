package node

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/hugepages"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// world is the state that all regions of a run share. While events run, only the directory's
// spawned entities and the scratch buffers change. The map and the ownership of entities change at
// cuts.
type world struct {
	prog *sim.Program
	// rs holds the regions by number. The entries for other members' regions are nil.
	rs      []*region
	regions int
	// members describes the cluster. It is nil in a single-process run.
	members *members
	dir     *directory
	// scenarioEntities is the number of scenario entities. Their IDs start at 1.
	scenarioEntities int

	limits     sim.Limits
	lookahead  sim.Duration
	localSends bool
	chainLimit uint32
	trace      bool
	sink       sim.Sink
	bins       int
	// large is set if some event type has a payload that is too large for a message.
	large bool
	// tagged is true if the model has several types of attributes, which publications must tell
	// apart.
	tagged bool

	// space and pmap are nil without a space.
	space *spatial.Space
	pmap  *partition.Map
	// firstMap is the map computed from the scenario.
	firstMap *partition.Map
	// remapped is set if pmap has changed since the last reshape.
	remapped bool
	// sampled is the simulated time at which load samples were last taken.
	sampled sim.Time
	// slack is how far an entity can stray from its region before the next cut, and margin how far
	// from a region an entity can be and still need a ghost there. Both are in metres. They are 0
	// with one region, and otherwise infinite without a speed limit.
	slack, margin float64
	// tolerance is the rounding error allowed in a published position, in metres.
	tolerance float64
	// hop is the longest jump that the margin allows for, in metres: the declared one, or more
	// after a rollback. maxLead is the largest lead that the margin then covers; see checkJump.
	hop, maxLead float64
	// cutEvery is the time between cuts; Forever if none are needed.
	cutEvery sim.Duration

	// holders holds, by tile, the set of regions that own the tile or have a copy. See holdersOf.
	holders []uint64
	// tileKinds are the kinds whose entities are tiles.
	tileKinds sim.KindSet
	// unshared is set from a restore to the next cut, which copies the tiles to their holders.
	unshared bool
	// hasGrid is set if entities may move without publishing.
	hasGrid bool
	// stepwise is set if the order of activations must not depend on the slots, because a replay
	// counts them.
	stepwise bool

	// past holds the totals from the checkpoint that the run resumed from.
	past counts
	// atCut, if not nil, is called at the end of each cut. Only tests set it.
	atCut func(t sim.Time)

	// buffers holds each region's scratch buffer for encoding states.
	buffers [][]byte
}

func newSpace(p *sim.Program) (*spatial.Space, error) { return spatial.New(p.Space) }

// members describes which member of a cluster owns each region.
type members struct {
	owner []int
	me    int
	// n is how many members there are.
	n int
	// lookahead is the lookahead between each pair of regions along the shortest path.
	lookahead *lbts.Matrix
	// digest covers the program and its partition. All members must agree on it.
	digest uint64
	// startMap is PartOptions.Map.
	startMap []byte
}

// isLocal reports whether region i belongs to this process.
func (w *world) isLocal(i int) bool { return w.members == nil || w.members.owner[i] == w.members.me }

// hasOtherMembers reports whether other members own regions.
func (w *world) hasOtherMembers() bool { return w.members != nil && w.members.n > 1 }

// local lists the regions of this process.
func (w *world) local() (list []*region) {
	for _, r := range w.rs {
		if r != nil {
			list = append(list, r)
		}
	}
	return list
}

// newWorld partitions the program and sets up the local regions with their entities. m is nil in a
// single-process run.
func newWorld(ctx context.Context, p *sim.Program, o Options, m *members) (*world, error) {
	w := &world{
		members: m,
		prog:    p, regions: o.Regions, scenarioEntities: len(p.EntityKind), limits: p.Limits,
		lookahead: p.Limits.Lookahead, localSends: p.Limits.LocalSends,
		chainLimit: o.ChainLimit, trace: o.Trace && o.Sink != nil, sink: o.Sink, bins: o.Bins,
		cutEvery: sim.Forever, buffers: make([][]byte, o.Regions),
		tagged: p.PublicTypes() > 1, hop: max(p.Limits.Hop, o.hop), maxLead: math.Inf(1),
	}
	w.large = slices.ContainsFunc(p.Events, func(e *sim.EventInfo) bool { return e.Size > sim.InlinePayload })
	for i, k := range p.Kinds {
		if w.hasGrid = w.hasGrid || k.Leave != nil; k.Tiles {
			w.tileKinds |= 1 << i
		}
	}
	w.dir = newDirectory(w.scenarioEntities, w.hasOtherMembers())
	w.dir.exclusive = w.regions == 1
	if p.Space.Kind != sim.NoSpace {
		s, err := newSpace(p)
		if err != nil {
			return nil, err
		}
		w.space = s
	}
	owner, err := w.assign(ctx)
	if err != nil {
		return nil, err
	}
	if w.space != nil {
		w.computeMargins()
	} else if len(p.Tiles) > 0 && w.regions > 1 {
		w.cutEvery = w.usualCutEvery() // a region without events applies its writes only at cuts
	}
	w.findHolders()
	if m != nil {
		w.computeDigest(owner)
	}
	for i := range w.regions {
		w.rs = append(w.rs, nil)
		if !w.isLocal(i) {
			continue
		}
		w.rs[i] = newRegion(w, i)
		if w.space != nil {
			w.rs[i].view = newView(w, i)
		}
	}
	if o.Restore != nil {
		w.prepareRestore()
	} else if err := w.populate(ctx, owner); err != nil {
		return nil, err
	}
	p.Release()
	return w, nil
}

// assign returns the region of each scenario entity. With a space it uses the map; otherwise it
// splits the IDs into ranges of equal weight.
func (w *world) assign(ctx context.Context) ([]int32, error) {
	p := w.prog
	owner := make([]int32, w.scenarioEntities)
	if w.space == nil {
		w.assignByID(owner)
		w.dir.byID(owner, w.regions)
		return owner, nil
	}
	var points []partition.Point
	if w.regions > 1 {
		points = make([]partition.Point, w.scenarioEntities)
	}
	for i := range points {
		if i&(1<<16-1) == 0 && ctx.Err() != nil {
			return nil, ctx.Err()
		}
		points[i] = partition.Point{Pos: w.space.Wrap(p.EntityPos[i]), Weight: w.weight(i)}
	}
	m, err := partition.Cut(ctx, w.space, points, w.regions)
	if err != nil {
		return nil, err
	}
	w.firstMap = m
	if w.members != nil && w.members.startMap != nil {
		if m, err = w.decodeMap(w.members.startMap); err != nil {
			return nil, err
		}
	}
	w.pmap = m
	if w.regions > 1 {
		for i := range owner {
			owner[i] = int32(m.Region(p.EntityPos[i]))
		}
	}
	return owner, nil
}

func (w *world) weight(i int) float64 {
	if i < len(w.prog.EntityWeight) {
		return float64(w.prog.EntityWeight[i])
	}
	return 1
}

func (w *world) assignByID(owner []int32) {
	total := 0.0
	for i := range owner {
		total += w.weight(i)
	}
	sum := 0.0
	for i := range owner {
		share := float64(i) / float64(len(owner))
		if total > 0 {
			share = sum / total
		}
		owner[i] = int32(min(int(share*float64(w.regions)), w.regions-1))
		sum += w.weight(i)
	}
}

// usualCutEvery returns the time between cuts where no speed limit sets it.
func (w *world) usualCutEvery() sim.Duration {
	if step := w.prog.Steps.Every; step > 0 {
		// An entity that moves a cell in each step stays among the tiles that its region holds.
		return step.Mul(16)
	}
	return max(sim.Duration(w.prog.End)/128, w.lookahead, 1)
}

// computeMargins computes the tolerance, the slack, the margin and the time between cuts.
func (w *world) computeMargins() {
	l := w.limits
	// The tolerance follows from the space and the limits alone. It must not depend on the number
	// of regions, since it decides what is rejected.
	w.tolerance = 1e-6 * (l.Range + l.Speed)
	if w.space.Spec().Kind == sim.Earth {
		w.tolerance = 2
	}
	if w.regions == 1 {
		return
	}
	if l.Speed <= 0 {
		w.slack, w.margin = math.Inf(1), math.Inf(1)
		w.cutEvery = w.usualCutEvery()
		return
	}
	aged := fp.Unfused(l.Speed * l.Lookahead.Seconds())
	w.slack = max(l.Range/4, w.width()/64, 8*aged)
	w.cutEvery = max(sim.FromSeconds(w.slack/l.Speed), 1)
	// Between cuts, both the observer and the observed entity can move by up to slack + maxLead.
	// The visible state was published one lookahead earlier and is no farther off, since the slack
	// is several times the distance covered in a lookahead. The margin is slightly larger than
	// necessary.
	w.maxLead = w.hop + w.freeHop()
	w.margin = l.Range + 2*w.slack + 2*aged + fp.Unfused(0.1*w.slack) + fp.Unfused(100*w.tolerance) + 2*w.hop
}

// freeHop returns the length in metres of a jump that every margin covers, and that a model need
// not declare.
func (w *world) freeHop() float64 {
	l := w.limits
	return fp.Unfused(l.Speed*l.Lookahead.Seconds()) + l.Range/100 + fp.Unfused(40*w.tolerance)
}

// width is the mean side of a region in metres.
func (w *world) width() float64 {
	sum := 0.0
	for i := range w.regions {
		b := w.firstMap.DrawBox(i)
		sum += w.space.Distance(b.Min, sim.Vec{X: b.Max.X, Y: b.Min.Y, Z: b.Min.Z}) +
			w.space.Distance(b.Min, sim.Vec{X: b.Min.X, Y: b.Max.Y, Z: b.Min.Z})
	}
	return sum / float64(2*w.regions)
}

// populate adds the scenario's entities and initial events to the local regions. It stops early if
// ctx is done.
func (w *world) populate(ctx context.Context, owner []int32) error {
	p := w.prog
	for _, r := range w.local() {
		for k := range r.kinds {
			if w.regions == 1 {
				r.kinds[k].store = p.Kinds[k].InitialStore()
			} else {
				r.kinds[k].store = p.Kinds[k].NewStore()
			}
		}
	}
	if err := w.copyInitialTiles(); err != nil {
		return err
	}
	w.reservePlaces(owner)
	for i, kind := range p.EntityKind {
		if i&(1<<16-1) == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		r := w.rs[owner[i]]
		if r == nil {
			w.dir.set(sim.EntityID(i+1), makePlace(int(owner[i]), 0, 0))
			continue
		}
		id := sim.EntityID(i + 1)
		var pos sim.Vec
		if w.space != nil {
			pos = w.space.Wrap(p.EntityPos[i])
		}
		slot := r.addEntity(id, kind, pos)
		e := r.ents.at(slot)
		e.state = p.EntityState[i]
		if w.regions > 1 {
			e.state = r.kinds[kind].store.Take(p.Kinds[kind].InitialStore(), e.state)
		}
		at := makePlace(r.id, slot, 0)
		w.dir.set(id, at)
		if p.Kinds[kind].Start != nil {
			r.queue.push(startMessage(0, at, id))
		}
	}
	w.queueInitialEvents()
	w.linkTiles()
	return nil
}

// queueInitialEvents queues the scenario's first events.
func (w *world) queueInitialEvents() {
	p := w.prog
	for _, ev := range p.Initial {
		at := w.dir.find(ev.Entity)
		r := w.rs[at.region()]
		if r == nil {
			continue
		}
		e := r.ents.at(at.slot())
		e.seq++
		if ev.At != sim.Never {
			r.queue.push(&sim.Message{
				Time: ev.At, Key: sim.MakeKey(p.Events[ev.Event].Priority, ev.Entity),
				Seq: e.seq<<16 | uint64(ev.Event), Dst: uint64(at), Body: ev.Body,
			})
		}
	}
}

// reservePlaces preallocates each local region's places for its initial entities.
func (w *world) reservePlaces(owner []int32) {
	if w.space == nil {
		return
	}
	counts := make([]int, w.regions)
	for _, i := range owner {
		counts[i]++
	}
	for _, r := range w.local() {
		r.view.places = hugepages.Resize(r.view.places, counts[r.id])
	}
}

// maxDayWidth returns the limit on the width of a queue's day. With several regions it is a
// fraction of the lookahead, so that regions report several times per lookahead and need not wait
// for one another.
func (w *world) maxDayWidth() sim.Duration {
	switch {
	case w.lookahead == 0:
		return sim.Forever
	case w.regions == 1:
		return w.lookahead
	}
	return max(w.lookahead/4, 1)
}

// addGhostRegions adds to set the regions that need a ghost of an entity at p.
func (w *world) addGhostRegions(p sim.Vec, set regionSet) {
	if w.regions == 1 || math.IsInf(w.margin, 1) {
		for i := range w.regions {
			set.add(i)
		}
		return
	}
	var room [16]int
	for _, i := range w.pmap.Near(p, w.margin, room[:0]) {
		set.add(i)
	}
}

// hasSpatialLookahead reports whether the lookahead between two regions depends on how far apart
// they are.
func (w *world) hasSpatialLookahead() bool {
	if w.prog.HasClaims || len(w.prog.Tiles) > 0 {
		return false // claims and writes reach any region after one lookahead
	}
	return w.localSends && w.space != nil && !math.IsInf(w.margin, 1) && w.regions > 1
}

// matrix returns the direct lookahead between each pair of regions, ignoring paths through others.
// It is incomplete if ctx is done.
func (w *world) matrix(ctx context.Context) *lbts.Matrix {
	if w.hasSpatialLookahead() {
		gap := func(i, j int) float64 {
			if ctx.Err() != nil {
				return 0
			}
			return w.pmap.Gap(i, j)
		}
		return lbts.Spatial(w.regions, w.lookahead, gap, w.margin, 0, w.limits.Speed)
	}
	m := lbts.NewMatrix(w.regions)
	for i := range w.regions {
		for j := range w.regions {
			if i != j {
				m.Set(i, j, w.lookahead)
			}
		}
	}
	return m
}

// closedMatrix returns the lookahead between each pair of regions along the shortest path, which
// may lead through other regions.
func (w *world) closedMatrix(ctx context.Context) (*lbts.Matrix, error) {
	m := w.matrix(ctx)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := m.Close(); err != nil {
		return nil, fmt.Errorf("model %s on %d regions: %w", w.prog.Model.Name, w.regions, err)
	}
	return m, nil
}

// solver returns a new grant solver for a single-process run.
func (w *world) solver(ctx context.Context) (*lbts.Solver, error) {
	m, err := w.closedMatrix(ctx)
	if err != nil {
		return nil, err
	}
	return lbts.New(m)
}

// scratch lends a region a buffer; keepScratch gives it back.
func (w *world) scratch(region int) []byte          { return w.buffers[region][:0] }
func (w *world) keepScratch(region int, buf []byte) { w.buffers[region] = buf }
