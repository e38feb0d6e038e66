package queues

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type bufferSettings struct {
	Capacity platform.Number       `min:"0" max:"1e9" inf:"max" enum:"unlimited" default:"unlimited" read:"steps" doc:"the number of items that it has room for; with 0, a supplier waits until a consumer takes its item"`
	Item     *platform.MessageType `optional:"yes" doc:"the message type that describes an item; without it, items are only counted"`
	Level    platform.Number       `min:"0" default:"0" read:"initial" doc:"the number of items at the start, whose fields are all zero; with inf, each get makes a new item, and what is put vanishes"`
	labelSettings
}

// The directions of an errand.
const (
	putting = iota
	getting
)

// errand is a put or a get.
type errand struct {
	By        bufferUser
	Direction int
	Patience  sim.Duration
}

// delivery is a put with its item.
type delivery struct {
	Errand errand
	Item   platform.Message
}

// bufferUser is a porter of one platform.
type bufferUser struct {
	ID sim.EntityID
	// Porter is the index in stocking.porters.
	Porter int
}

// waitingErrand is a put that is blocked, or a get that is starved.
type waitingErrand struct {
	Errand errand
	Item   platform.Message
	Since  sim.Time
	Expiry sim.Ref
}

// rememberedUsers is how many suppliers, and how many consumers, a buffer remembers.
const rememberedUsers = 16

// mostInitialItems limits the memory that the setting level takes.
const mostInitialItems = 1_000_000

type bufferState struct {
	Capacity, Level int
	// Passed counts the items that consumers have taken.
	Passed int
	// Endless is set if the level is infinite. Level then stays 0.
	Endless bool
	// Items holds the oldest first. It is empty if items are only counted.
	Items []platform.Message
	// Waiting holds the errands of each direction, in order of arrival. It may have gaps; see
	// buffer_waiting.go.
	Waiting [2][]waitingErrand
	// Users holds the latest users of each direction, among whom a deadlock is looked for.
	Users [2][]bufferUser
}

type buffer struct {
	*bufferSettings
	slot     *platform.Slot
	state    platform.State[bufferState]
	stocking *stocking
	roll     *platform.Roll
	expire   sim.Event[bufferUser]
	level    lineSeries
	refused  lineSeries
	// waiting holds the gauges blocked and starved, by direction.
	waiting [2]lineSeries
	// portions is defined only if hasPortions is set.
	portions    platform.State[portionsState]
	hasPortions bool
	// batches is defined only if hasBatches is set.
	batches    platform.State[batchesState]
	hasBatches bool
	// review serves the waiting errands, after all timers of the same instant. It is nil unless
	// reviewsAll or hasBatches is set.
	review *sim.Event[sim.None]
	// reviewsAll is set if even an errand that is possible when it arrives waits for the review.
	reviewsAll bool
}

func BufferPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "buffer", Author: builtin.Author, Version: 1,
		Summary: "holds items between a supplier, who waits while it is full, " +
			"and a consumer, who waits while it is empty",
		Doc: "Suppliers and consumers each use a porter. Items leave in the order in which they " +
			"came, and porters are served in the order in which they asked: a small amount does not " +
			"overtake a large one. A buffer that is not working keeps its items, and all porters wait.",
		Example: "{is: buffer, capacity: 5}",
	}, installBuffer)
}

func installBuffer(slot *platform.Slot, set *bufferSettings) {
	b := &buffer{
		bufferSettings: set,
		slot:           slot,
		state:          platform.DefineState[bufferState](slot),
		stocking:       stockingOf(slot),
		roll:           slot.Roll(),
	}
	b.stocking.buffers = append(b.stocking.buffers, b)
	b.expire = platform.DefineEvent(slot, "expire", sim.Statistics,
		func(p *platform.Platform, by bufferUser) {
			if b.review != nil && b.serveAny(p) {
				b.expireAgain(p, by)
				return
			}
			b.refuseErrand(p, by, b.stocking.tooLate)
		})
	checkWhole(slot, "capacity", set.Capacity)
	if _, most := set.Level.Range(); most > 0 && set.Item != nil {
		slot.Sends(set.Item)
	}
	b.declareAttributes()
	set.applyLabels(slot)
	slot.HasQueue()
	slot.Later(b.defineSeries)
	slot.Later(b.definePortions)
	slot.Later(b.defineReview)
	slot.Later(b.defineBatches)
	slot.OnStart(b.start)
	slot.Follow("capacity", set.Capacity, b.applyCapacity)
	slot.OnSwitch(func(p *platform.Platform, _ bool) { b.changed(p) })
	b.declareForks()
	builtin.Removal(slot).Listen(slot, b.close)
	slot.Later(func() {
		isFor := func(o *porter) bool { return o.For == slot.Name() }
		if !slices.ContainsFunc(b.stocking.porters, isFor) {
			help := "give its users a part such as {is: porter, for: " + slot.Name() + "}"
			slot.Setting("is").Warn(warning.UnusedInput, help, "no porter uses %s", slot)
		}
	})
	slot.OnResults(b.warnOfLookahead)
	slot.OnResults(b.warnOfGrowth)
	watchForDeadlocks(slot, b.addWaits)
}

func (b *buffer) declareAttributes() {
	b.slot.Post("level", "the number of items in it",
		func(p *platform.Platform) int { return b.state.Of(p).Level })
	b.slot.Post("blocked", "the number of suppliers that are waiting for room",
		func(p *platform.Platform) int { return b.countErrands(p, putting) })
	b.slot.Post("starved", "the number of consumers that are waiting for an item",
		func(p *platform.Platform) int { return b.countErrands(p, getting) })
}

func (b *buffer) defineSeries() {
	define := func(kind sim.SeriesKind, name, doc string) lineSeries {
		return defineLineSeries(b.slot, kind, name, "", doc)
	}
	b.level = define(sim.GaugeSeries, "level", "the items in the buffer")
	b.waiting[putting] = define(sim.GaugeSeries, "blocked", "the suppliers that wait for room")
	b.waiting[getting] = define(sim.GaugeSeries, "starved", "the consumers that wait for an item")
	b.refused = define(sim.CounterSeries, "refused", "the puts and gets that were given up")
	b.slot.Titles(
		sim.ResultTitle{Result: "level", Title: "Items in stock", Rank: 1},
		sim.ResultTitle{Result: "blocked", Title: "Suppliers waiting for room", Rank: 2,
			Better: sim.LowerIsBetter},
		sim.ResultTitle{Result: "starved", Title: "Consumers waiting for items", Rank: 3,
			Better: sim.LowerIsBetter},
		sim.ResultTitle{Result: "refused", Title: "Puts and gets given up",
			Better: sim.LowerIsBetter})
}

func (b *buffer) start(p *platform.Platform) {
	b.applyCapacity(p)
	state := b.state.Of(p)
	level := b.whole(p, "level", b.Level)
	if level == math.MaxInt {
		state.Endless = true
		return
	}
	if most := min(state.Capacity, mostInitialItems); level > most {
		p.Fail("%s: %s starts with %d items, but can start with at most %d: lower its level, or "+
			"write inf for an endless supply", b.slot.Setting("level").Where(), b.slot, level, most)
	}
	state.Level = level
	if b.Item != nil {
		state.Items = slices.Repeat([]platform.Message{b.Item.New(p)}, state.Level)
	}
	b.level.change(p, state.Level)
}

// whole computes a setting that is a number of items. It returns math.MaxInt for no limit.
func (b *buffer) whole(p *platform.Platform, setting string, n platform.Number) int {
	x := n.Of(p)
	if n.Word() != "" || x >= math.MaxInt {
		return math.MaxInt
	}
	if x != math.Trunc(x) {
		p.Fail("%s: the %s of %s is %g, which is not a whole number: use round(...)",
			b.slot.Setting(setting).Where(), setting, b.slot, x)
	}
	return int(x)
}

func (b *buffer) applyCapacity(p *platform.Platform) {
	b.state.Of(p).Capacity = b.whole(p, "capacity", b.Capacity)
	b.changed(p)
}

// receive handles a new errand. item is nil for a get, and for a put of an amount of items. most is
// the up_to of a batch, and 0 for any other errand.
func (b *buffer) receive(p *platform.Platform, e errand, item *platform.Message, n portion, most int) {
	state := b.state.Of(p)
	if users := &state.Users[e.Direction]; !slices.Contains(*users, e.By) {
		if len(*users) == rememberedUsers {
			*users = slices.Delete(*users, 0, 1)
		}
		*users = append(*users, e.By)
	}
	needsReview := b.reviewsAll || most > 0
	if !needsReview && len(state.Waiting[e.Direction]) == 0 && b.isPossible(p, e.Direction, n) {
		b.carryOut(p, e, item, n, 0)
		if b.hasPortions {
			b.changed(p)
		}
		return
	}
	e.Patience = b.stocking.porters[e.By.Porter].patience[e.Direction].Received(p, e.By.ID, e.Patience)
	w := waitingErrand{Errand: e, Since: p.Now()}
	if item != nil {
		w.Item = *item
	}
	b.expireAfter(p, &w, e.Patience)
	b.enqueue(p, &w, n, most)
	if b.review != nil {
		b.changed(p)
	}
}

// expireAfter sets when an errand gives up, and cancels any time that was set before.
func (b *buffer) expireAfter(p *platform.Platform, w *waitingErrand, patience sim.Duration) {
	if w.Expiry != (sim.Ref{}) {
		p.Context().Cancel(w.Expiry)
		w.Expiry = sim.Ref{}
	}
	if p.Now().Add(patience) != sim.Never {
		w.Expiry = b.expire.Schedule(p.Context(), patience, w.Errand.By)
	}
}

// isPossible reports whether an errand could be carried out now.
func (b *buffer) isPossible(p *platform.Platform, direction int, n portion) bool {
	switch state := b.state.Of(p); {
	case !b.slot.Working(p):
		return false
	case state.Endless:
		return true
	case direction == putting:
		return n.Amount <= state.Capacity-state.Level || b.canPair(p, direction, n)
	default:
		return n.Amount <= state.Level || b.canPair(p, direction, n)
	}
}

// canPair reports whether an errand and the first errand that waits in the other direction are for
// one item each. Together they leave the level as it is, so they need neither room nor stock. A put
// is never paired with a batch, since further puts may follow in the same instant.
func (b *buffer) canPair(p *platform.Platform, direction int, n portion) bool {
	if direction == putting && b.firstMost(p) > 0 {
		return false
	}
	return len(b.state.Of(p).Waiting[1-direction]) > 0 && n.Amount == 1 &&
		b.firstPortion(p, 1-direction).Amount == 1
}

// carryOut completes an errand that is possible, and the opposite errand that has waited for it.
func (b *buffer) carryOut(
	p *platform.Platform, e errand, item *platform.Message, n portion, waited sim.Duration,
) {
	state := b.state.Of(p)
	before := state.Level
	pairs := b.canPair(p, e.Direction, n)
	// The item of a blocked supplier is not in the buffer yet, and so is not its newest.
	takesNewest := n.Newest && state.Level > 0
	if pairs && e.Direction == getting && state.Level <= state.Capacity && !takesNewest {
		b.moveFirst(p, putting)
	}
	b.move(p, e, item, n, waited)
	if pairs && e.Direction == putting {
		b.moveFirst(p, getting)
	}
	b.level.change(p, state.Level-before)
}

// moveFirst moves the item of the first errand that waits in a direction.
func (b *buffer) moveFirst(p *platform.Platform, direction int) {
	n := b.firstPortion(p, direction)
	w := b.dequeue(p, direction, 0)
	b.move(p, w.Errand, &w.Item, n, p.Now().Sub(w.Since))
}

// move stores or hands out a portion, and answers the porter.
func (b *buffer) move(
	p *platform.Platform, e errand, item *platform.Message, n portion, waited sim.Duration,
) {
	b.stocking.porters[e.By.Porter].changes[e.Direction].Made(p, e.By.ID)
	end := errandEnd{Porter: e.By.Porter, Waited: waited}
	if e.Direction == getting {
		b.state.Of(p).Passed += n.Amount
		given := givenItem{End: end}
		b.take(p, &given.Item, n)
		if b.stocking.porters[e.By.Porter].counts {
			b.stocking.giveCounted.Send(p, e.By.ID, countedItems{given, n.Amount})
		} else {
			b.stocking.give.Send(p, e.By.ID, given)
		}
		return
	}
	if state := b.state.Of(p); !state.Endless {
		state.Level += n.Amount
		if b.Item != nil {
			state.Items = append(state.Items, *item)
		}
	}
	b.stocking.answer.Send(p, e.By.ID, end)
}

func (b *buffer) take(p *platform.Platform, item *platform.Message, n portion) {
	state := b.state.Of(p)
	if !state.Endless {
		state.Level -= n.Amount
	}
	switch {
	case b.Item == nil:
	case state.Endless:
		*item = b.Item.New(p)
	default:
		at := 0
		if n.Newest {
			at = len(state.Items) - 1
		}
		*item = state.Items[at]
		state.Items = sortedlist.DeleteAt(state.Items, at)
	}
}

// serve carries out the errands that have become possible while they waited.
func (b *buffer) serve(p *platform.Platform) {
	for b.serveAny(p) {
		if b.hasBatches { // a supplier that was served may put again before the next batch is taken
			b.changed(p)
			return
		}
	}
}

func (b *buffer) serveAny(p *platform.Platform) bool {
	if b.firstMost(p) > 0 {
		return b.serveFirst(p, putting) || b.serveFirst(p, getting)
	}
	return b.serveFirst(p, getting) || b.serveFirst(p, putting)
}

// serveFirst carries out the first errand that waits in a direction, and reports whether it could.
func (b *buffer) serveFirst(p *platform.Platform, direction int) bool {
	if len(b.state.Of(p).Waiting[direction]) == 0 || p.Removed() {
		return false
	}
	n := b.firstPortion(p, direction)
	if !b.isPossible(p, direction, n) {
		return false
	}
	if direction == getting && b.firstMost(p) > 0 {
		b.serveBatch(p, n)
		return true
	}
	w := b.dequeue(p, direction, 0)
	b.carryOut(p, w.Errand, &w.Item, n, p.Now().Sub(w.Since))
	return true
}

// refuseErrand refuses the errand of a user, if that is still waiting.
func (b *buffer) refuseErrand(p *platform.Platform, by bufferUser, reason platform.Text) {
	for direction := range b.state.Of(p).Waiting {
		if at := b.findErrand(p, direction, by); at >= 0 {
			w := b.dequeue(p, direction, at)
			b.refused.write(p, 1)
			b.stocking.answer.Send(p, by.ID, errandEnd{by.Porter, p.Now().Sub(w.Since), reason})
		}
	}
	if b.hasPortions { // the errand may have held up smaller ones
		b.changed(p)
	}
}

// close is called when the platform is removed.
func (b *buffer) close(p *platform.Platform, _ *sim.None) {
	state := b.state.Of(p)
	for direction := range state.Waiting {
		for len(state.Waiting[direction]) > 0 {
			b.refuseErrand(p, state.Waiting[direction][0].Errand.By, b.stocking.gone)
		}
	}
	b.level.change(p, -state.Level)
}
