package queues

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type porterSettings struct {
	For string `names:"part" doc:"the name of the buffer part, in this or another template"`
}

type porterState struct {
	// Owner is the platform that has the buffer, or 0 once the errand has ended.
	Owner sim.EntityID
	// Item is the last that was got or put.
	Item    platform.Message
	HasItem bool
	Check   sim.Ref
}

// errandEnd tells a porter that its errand has ended. Each errand gets exactly one.
type errandEnd struct {
	Porter int
	Waited sim.Duration
	// Reason is 0 unless the errand was refused.
	Reason platform.Text
}

// givenItem ends a get that has succeeded.
type givenItem struct {
	End  errandEnd
	Item platform.Message
}

// porterNews is the record of the events of a porter.
type porterNews struct {
	Owner  sim.EntityID  `param:"owner" doc:"the platform that owns the buffer"`
	Waited sim.Duration  `param:"waited" doc:"how long it waited"`
	Reason platform.Text `param:"reason" enum:"patience,cancelled,gone,amount" doc:"why it was refused: its patience ran out, it was cancelled, the owner is gone, or the amount can never fit"`
}

// stocking is what the buffers and porters of a scenario share.
type stocking struct {
	buffers []*buffer
	porters []*porter
	get     platform.Exchange[errand]
	put     platform.Exchange[delivery]
	cancel  platform.Exchange[bufferUser]
	answer  platform.Exchange[errandEnd]
	give    platform.Exchange[givenItem]
	// These are the reasons for which an errand is refused.
	tooLate, cancelled, gone platform.Text
	// portion and the reason tooMuch are defined only if a porter uses portions.
	portion platform.Exchange[portionErrand]
	tooMuch platform.Text
	// batch is defined only if a porter uses batches, and giveCounted only if a porter counts.
	batch       *platform.Exchange[batchErrand]
	giveCounted *platform.Exchange[countedItems]
}

// stockingOf returns the scenario's stocking. The first call defines the events.
func stockingOf(slot *platform.Slot) *stocking {
	all := platform.Shared[stocking](slot)
	if all.gone != 0 {
		return all
	}
	all.tooLate = slot.World().Text("patience")
	all.cancelled = slot.World().Text("cancelled")
	all.gone = slot.World().Text("gone")
	all.get = platform.DefineRequest(slot, "get", func(p *platform.Platform, e errand) {
		if b := all.porters[e.By.Porter].bufferIn(p.Template()); b != nil {
			b.receive(p, e, nil, oneItem(), 0)
		}
	})
	all.put = platform.DefineRequest(slot, "put", func(p *platform.Platform, d delivery) {
		if b := all.porters[d.Errand.By.Porter].bufferIn(p.Template()); b != nil {
			b.receive(p, d.Errand, &d.Item, oneItem(), 0)
		}
	})
	all.cancel = platform.DefineRequest(slot, "cancel", func(p *platform.Platform, by bufferUser) {
		if b := all.porters[by.Porter].bufferIn(p.Template()); b != nil {
			b.refuseErrand(p, by, all.cancelled)
		}
	})
	all.answer = platform.DefineAnswer(slot, "answer", func(p *platform.Platform, end errandEnd) {
		o := all.porters[end.Porter]
		if end.Reason == 0 {
			o.finish(p, o.delivered, end)
		} else {
			o.finish(p, o.refused, end)
		}
	})
	all.give = platform.DefineAnswer(slot, "give", func(p *platform.Platform, given givenItem) {
		all.porters[given.End.Porter].accept(p, &given)
	})
	return all
}

type porter struct {
	*porterSettings
	// patience is nil for a direction whose patience is never random.
	patience [2]*platform.Redraw
	slot     *platform.Slot
	state    platform.State[porterState]
	stocking *stocking
	number   int
	// item is nil if items are only counted.
	item *platform.MessageType
	// buffers are the parts that For names.
	buffers []*buffer
	// changes holds what a put and a get do to a buffer, by direction.
	changes [2]*platform.LateChange
	// check finds out whether an errand has reached its buffer.
	check                   sim.Event[sim.None]
	got, delivered, refused platform.Signal[porterNews]
	// machine is nil unless its platform is one.
	machine *platform.Machine
	// putBit is the porter's bit in platform.Machine.Notes, which is set for a put.
	putBit uint32
	// usesPortions is set if a put or a get has amount, newest or up_to.
	usesPortions bool
	// usesBatches is set if a get has up_to.
	usesBatches bool
	// counts is set if a script reads the attribute taken. Only then is the state taken defined.
	counts bool
	taken  platform.State[takenState]
	// abandon is nil unless a process may leave with a command that no script follows.
	abandon func(*platform.Platform)
}

func PorterPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "porter", Author: builtin.Author, Version: 1,
		Summary: "puts items into a buffer and gets items from it, and waits until that is possible",
		Doc: "A porter does one thing at a time. Each get ends with got or refused, and each put " +
			"with delivered or refused. A request and its answer each take one lookahead.",
		Example: "{is: porter, for: stock}",
	}, installPorter)
}

// errandTerms are the arguments that put and get share.
type errandTerms struct {
	At       sim.EntityID `param:"at" optional:"yes" doc:"the platform that owns the buffer; by default this platform if it has the buffer, otherwise the only one that does"`
	HasAt    bool         `given:"at"`
	Patience sim.Duration `param:"patience" min:"0 s" default:"inf" doc:"the maximum time to wait"`
	Amount   float64      `param:"amount" min:"1" max:"1e9" default:"1" added:"yes" doc:"how many items it moves, all at once; only for a buffer without the setting item"`
}

type getArguments struct {
	errandTerms
	Newest  bool    `param:"newest" default:"false" added:"yes" doc:"whether it takes the item that came last, instead of the oldest"`
	UpTo    float64 `param:"up_to" min:"1" max:"1e9" optional:"yes" added:"yes" doc:"the most items that it takes: it waits until amount are there, and then takes all that are there, up to this number; only for a buffer without the setting item"`
	HasUpTo bool    `given:"up_to"`
}

type putArguments struct {
	Item    platform.Message `param:"item" unit:"own" optional:"yes" doc:"the item, created by calling its message type by name; by default the porter's item"`
	HasItem bool             `given:"item"`
	errandTerms
}

func installPorter(slot *platform.Slot, set *porterSettings) {
	o := &porter{
		porterSettings: set,
		slot:           slot,
		item:           slot.ShareMessage("buffer", set.For),
		state:          platform.DefineState[porterState](slot),
		stocking:       stockingOf(slot),
	}
	o.got = platform.DefineSignal[porterNews](slot, "got", "it has taken an item from the buffer")
	o.delivered = platform.DefineSignal[porterNews](slot, "delivered", "the buffer has taken its item")
	o.refused = platform.DefineSignal[porterNews](slot, "refused", "a put or a get has been given up")
	o.number = len(o.stocking.porters)
	o.stocking.porters = append(o.stocking.porters, o)
	o.check = platform.DefineEvent(slot, "check", sim.Statistics,
		func(p *platform.Platform, _ sim.None) {
			hasOwner := func(b *buffer) bool { return b.roll.Has(p, o.state.Of(p).Owner) }
			if !slices.ContainsFunc(o.buffers, hasOwner) {
				o.miss(p)
			}
		})
	slot.JoinsQueues()
	slot.Later(o.findBuffers)
	slot.Later(o.findMachine)
	put := platform.Command(slot, "put", "puts an item into the buffer, as soon as there is room", o.put)
	get := platform.Command(slot, "get", "takes the oldest item from the buffer, as soon as there is one", o.get)
	platform.EndsWith(put, o.delivered, o.refused)
	put.WithdrawWith(o.withdraw)
	platform.EndsWith(get, o.got, o.refused)
	get.WithdrawWith(o.withdraw)
	o.declareChanges(put, get)
	put.OnUse(o.checkUse)
	get.OnUse(o.checkUse)
	slot.Later(func() {
		o.declareForks(put, putting)
		o.declareForks(get, getting)
	})
	platform.Command(slot, "cancel", "gives up waiting, unless the buffer has already served it",
		func(p *platform.Platform, _ sim.None) { o.cancel(p) })
	platform.Attribute(slot, "waits", "", "whether a put or a get is under way",
		func(p *platform.Platform) bool { return o.state.Of(p).Owner != 0 })
	platform.Attribute(slot, "item", "", "the item that it last got or put, if the buffer has the setting item",
		func(p *platform.Platform) platform.Message { return o.state.Of(p).Item })
	o.declareTaken()
	attention := slot.Attention()
	slot.Later(func() { o.findUnawaited(put, get, attention) })
	builtin.Removal(slot).Listen(slot, func(p *platform.Platform, _ *sim.None) {
		if o.abandon != nil {
			o.abandon(p)
		}
		o.cancel(p)
	})
}

// declareChanges lets a when rule follow the puts and gets of its work.
func (o *porter) declareChanges(put, get *platform.Member) {
	o.changes[putting] = platform.DefineLateChange(o.For, put, map[string]float64{"level": 1, "starved": -1})
	o.changes[getting] = platform.DefineLateChange(o.For, get, map[string]float64{"level": -1, "blocked": -1})
	o.slot.UnderWay(func(p *platform.Platform) bool { return o.state.Of(p).Owner != 0 })
}

func (o *porter) findBuffers() {
	var names []string
	for _, b := range o.stocking.buffers {
		names = append(names, b.slot.Name())
		if b.slot.Name() != o.For {
			continue
		}
		o.buffers = append(o.buffers, b)
		if b.Item != o.buffers[0].Item {
			b.slot.Errorf("give both the same item, or rename one",
				"%s and %s have one name, but different items", o.buffers[0].slot, b.slot)
		}
	}
	if node := o.slot.Setting("for"); o.buffers == nil && node.Exists() {
		help := "give a platform a part such as \"" + o.For + ": {is: buffer, capacity: 5}\""
		if names != nil {
			help = spelling.Help(o.For, "buffers", slices.Compact(slices.Sorted(slices.Values(names))))
		}
		node.Errorf(help, "no platform has a buffer called %q", o.For)
	}
}

// checkUse reports an item of the wrong type, and an errand whose buffer is ambiguous.
func (o *porter) checkUse(u platform.Use) {
	hasAt := u.Has("at")
	o.usesBatches = o.usesBatches || u.Has("up_to")
	o.usesPortions = o.usesPortions || o.usesBatches || u.Has("amount") || u.Has("newest")
	o.slot.Later(func() {
		switch {
		case o.buffers == nil:
		case u.Message != nil && u.Message != o.item:
			u.Errorf("give the buffer \"item: "+u.Message.Name+"\"",
				"%s does not hold items of the type %s", o.For, u.Message.Name)
		case hasAt || o.bufferIn(o.slot.Template()) != nil:
		case len(o.buffers) > 1 || !o.buffers[0].slot.Single():
			u.Errorf("list one under platforms, or choose one of several, as in at=north",
				"the call does not specify an owner, and the buffer %s has no unique owner", o.For)
		}
	})
}

// bufferIn returns the porter's buffer in a template, or nil.
func (o *porter) bufferIn(t platform.Template) *buffer {
	for _, b := range o.buffers {
		if b.slot.Template() == t {
			return b
		}
	}
	return nil
}

func (o *porter) carry(p *platform.Platform, item *platform.Message) {
	state := o.state.Of(p)
	state.Item = *item
	state.HasItem = true
}

// accept ends a get that has succeeded.
func (o *porter) accept(p *platform.Platform, given *givenItem) {
	o.carry(p, &given.Item)
	o.finish(p, o.got, given.End)
}

func (o *porter) put(p *platform.Platform, a putArguments) {
	switch state := o.state.Of(p); {
	case a.HasItem || o.item == nil:
	case state.HasItem:
		a.Item = state.Item
	default:
		p.Decline("%s: %s has no item to put: get one first, or write put(%s(...))",
			o.slot.Setting("for").Where(), o.slot, o.item.Name)
		return
	}
	o.begin(p, &a.Item, a.errandTerms, false, 0)
}

func (o *porter) get(p *platform.Platform, a getArguments) {
	switch {
	case !a.HasUpTo || a.UpTo == a.Amount:
		o.begin(p, nil, a.errandTerms, a.Newest, 0)
	case a.UpTo < a.Amount:
		p.Decline("%s: %s is to take at least %g items, but only up to %g: raise up_to, or lower amount",
			o.slot.Setting("for").Where(), o.slot, a.Amount, a.UpTo)
	case o.canCarry(p, "up_to", a.UpTo):
		o.begin(p, nil, a.errandTerms, a.Newest, int(a.UpTo))
	}
}

// canCarry reports whether an argument is a number of items that the porter can move at once, and
// declines the command if it is not.
func (o *porter) canCarry(p *platform.Platform, argument string, items float64) bool {
	switch {
	case items != float64(fp.Int64(items)):
		p.Decline("%s: %s has %s=%g, which is not a whole number: use round(...), or count "+
			"in a smaller unit", o.slot.Setting("for").Where(), o.slot, argument, items)
		return false
	case items > 1 && o.item != nil:
		p.Decline("%s: %s has %s=%g, but can carry only one %s: move one at a time, or remove "+
			"the setting item of %s", o.slot.Setting("for").Where(), o.slot, argument, items, o.item.Name, o.For)
		return false
	}
	return true
}

// begin sends the buffer a put or, if item is nil, a get. most is 0 unless that is a batch.
func (o *porter) begin(p *platform.Platform, item *platform.Message, a errandTerms, newest bool, most int) {
	state := o.state.Of(p)
	switch {
	case p.Removed():
		return
	case state.Owner != 0:
		p.Decline("%s: %s is still waiting at %s: give that command a patience or cancel() it, "+
			"go on in a rule on got or delivered, or use a second porter", o.slot.Setting("for").Where(), o.slot, o.For)
		return
	case a.Amount != 1 && !o.canCarry(p, "amount", a.Amount):
		return
	case a.HasAt:
	case o.bufferIn(p.Template()) != nil:
		a.At = p.ID()
	case len(o.buffers[0].roll.All(p)) > 0:
		a.At = o.buffers[0].roll.All(p)[0]
	}
	if item != nil {
		o.carry(p, item)
	} else if o.counts {
		o.taken.Of(p).Items = 0
	}
	if a.At == 0 {
		o.miss(p)
		return
	}
	state.Owner = a.At
	o.noteDirection(p, item != nil)
	if !slices.ContainsFunc(o.buffers, func(b *buffer) bool { return b.roll.Reaches(p, a.At) }) {
		state.Check = o.check.Schedule(p.Context(), roundTrip(o.slot), sim.None{})
	}
	e := errand{bufferUser{p.ID(), o.number}, putting, a.Patience}
	if item == nil {
		e.Direction = getting
	}
	switch n := (portion{int(a.Amount), newest}); {
	case most > 0:
		o.stocking.batch.Send(p, a.At, batchErrand{portionErrand{e, n}, most})
	case n != oneItem():
		o.stocking.portion.Send(p, a.At, portionErrand{e, n})
	case item == nil:
		o.stocking.get.Send(p, a.At, e)
	default:
		o.stocking.put.Send(p, a.At, delivery{e, *item})
	}
}

func (o *porter) cancel(p *platform.Platform) {
	if owner := o.state.Of(p).Owner; owner != 0 {
		o.stocking.cancel.Send(p, owner, bufferUser{p.ID(), o.number})
	}
}

// withdraw cancels the errand. Only the buffer can tell whether it has served the errand already.
func (o *porter) withdraw(p *platform.Platform) platform.Withdrawal {
	o.cancel(p)
	return platform.WithdrawalAsked
}

// miss refuses an errand that has found no buffer. No statistic counts such errands, so a
// production line would stop unnoticed. miss therefore declines the command too, unless a script
// hears refused or the template accepts inputs, which must never fail a run.
func (o *porter) miss(p *platform.Platform) {
	if !o.refused.Heard(p.Template()) && !o.slot.Accepts() {
		p.Decline("%s: %s finds no buffer %s at %s: choose a platform that has one, or add a rule "+
			"on %s.refused", o.slot.Setting("for").Where(), o.slot, o.For,
			p.World().PlatformName(o.state.Of(p).Owner), o.slot.Name())
	}
	o.finish(p, o.refused, errandEnd{Reason: o.stocking.gone})
}

func (o *porter) finish(p *platform.Platform, outcome platform.Signal[porterNews], end errandEnd) {
	state := o.state.Of(p)
	platform.Reschedule(p, o.check, &state.Check, sim.Never)
	outcome.Raise(p, porterNews{state.Owner, end.Waited, end.Reason})
	state.Owner = 0
}
