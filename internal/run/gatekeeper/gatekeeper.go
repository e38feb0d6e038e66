// Package gatekeeper answers the participants of a run, in one process and in a cluster: it checks
// their inputs, has them journalled, waits for the run, and deals with those that fall silent.
package gatekeeper

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// maxRead bounds the attributes and the tables of one request.
const maxRead = 256

// Owner is what stores a run's journal and checkpoints: a session, or the log of a cluster. Its
// methods are called concurrently. An error that is meant for the participant is a
// *participant.Error.
type Owner interface {
	// Gate returns the current state, with every change that Commit has accepted.
	Gate() *gate.State
	// Commit stores a change, and only then lets it take effect. For a roll-over, it first stores
	// the inputs that leave if those are still wanted.
	Commit(ctx context.Context, c gate.Change) error
	// Kept returns the times of the kept checkpoints, oldest first, and whether the run takes any.
	Kept() (times []sim.Time, saves bool)
	// Save takes a checkpoint, and waits until it is kept.
	Save(ctx context.Context) error
	// Stop halts the run so that it can be resumed, if it has a run directory or is a job. The user
	// is told the reason.
	Stop(ctx context.Context, reason string) error
}

// Keeper implements participant.Run. It is safe for concurrent use.
type Keeper struct {
	// Limit is the size at which the journal is full. It may be lowered before the first call.
	Limit int

	run   live.Reader
	owner Owner
	// prog only describes the model, and need not be the program that runs.
	prog     *sim.Program
	describe func() *participant.Description
	// full is set while inputs wait for a roll-over.
	full atomic.Bool
	// offered is signalled after each request with inputs, whether or not they were accepted.
	offered chan struct{}
	// rollFailure is the error of the last attempt at a roll-over, or nil if that did not fail.
	rollFailure atomic.Pointer[error]

	mu      sync.Mutex
	callers map[string]*caller
}

// caller is what a Keeper knows of a participant besides the gate.
type caller struct {
	// sending is held while its inputs are checked and committed.
	sending sync.Mutex
	// calls counts those in progress. Like silentSince, it is guarded by Keeper.mu.
	calls int
	// silentSince is when Watch found the run waiting for it without a call, or zero.
	silentSince time.Time
	// federates are those that it has shown last.
	federates atomic.Pointer[[]participant.Federate]
}

// New returns the keeper of a run of p.
func New(run live.Reader, owner Owner, p *sim.Program) *Keeper {
	describe := sync.OnceValue(func() *participant.Description {
		d := participant.Describe(p)
		d.Punctual = true
		return d
	})
	return &Keeper{
		Limit: gate.MaxJournal, run: run, owner: owner, prog: p, describe: describe,
		offered: make(chan struct{}, 1), callers: map[string]*caller{},
	}
}

func invalid(format string, args ...any) error {
	return &participant.Error{Text: fmt.Sprintf(format, args...), Invalid: true}
}

// Exchange implements participant.Run.
func (k *Keeper) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	if err := k.check(&q); err != nil {
		return nil, err
	}
	if q.Watch != nil { // it lets no time pass, so it does not end a silence
		return k.watchRows(ctx, q)
	}
	c := k.called(q.Participant, 1)
	defer k.called(q.Participant, -1)
	r := &participant.Reply{}
	if q.Describe {
		r.Description = k.describe()
	}
	if q.Federates != nil {
		c.federates.Store(new(participant.Abridge(*q.Federates)))
	}
	if q.Again != 0 {
		if err := k.compare(ctx, &q, r); err != nil {
			return nil, err
		}
		q.Inputs = nil
	}
	if err := k.accept(ctx, c, &q, r); err != nil {
		return nil, err
	}
	p := *k.owner.Gate().Find(q.Participant)
	if err := k.await(ctx, &p, &q, r); err != nil {
		return nil, err
	}
	switch {
	case q.Leave:
		return r, k.owner.Commit(ctx, gate.Change{Participant: p.Name, Gone: "it has left"})
	case q.Lost && p.Gone == "":
		return r, k.lose(ctx, p, r.Over, "has ended without leaving")
	}
	return r, nil
}

func (k *Keeper) check(q *participant.Request) error {
	state := k.owner.Gate()
	p := state.Find(q.Participant)
	switch {
	case state == nil || len(state.Participants) == 0:
		return invalid("the run has no participants: start it with --participant")
	case p == nil:
		var names []string
		for _, p := range state.Participants {
			names = append(names, p.Name)
		}
		return invalid("the run has no participant %.70q: %s", q.Participant, spelling.Help(q.Participant, "participants", names))
	case p.Gone != "" && !q.Leave && !q.Lost:
		return &participant.Error{Text: p.Absence()}
	case len(q.Inputs) > 0 && (q.Sequence == 0 || q.Sequence > p.Next):
		return invalid("the inputs start at number %d, but the next number for participant %s is %d: "+
			"rejoin and send the missing inputs", q.Sequence, p.Name, p.Next)
	case q.Lead < 0:
		return invalid("the lead of %v is negative: omit it to wait until the run is at the bound", q.Lead)
	case q.Lead > 0 && q.Read != nil:
		return invalid("entities can be read only while the run stands at the bound: omit the lead")
	case len(q.Rows) > maxRead || (q.Read != nil && len(q.Read.Attributes) > maxRead):
		return invalid("a request can read at most %d tables and %d attributes", maxRead, maxRead)
	}
	for _, t := range q.Rows {
		if _, err := k.describe().Table(t.Table); err != nil {
			return invalid("%v", err)
		}
	}
	return nil
}

// called counts a call that begins or ends.
func (k *Keeper) called(name string, change int) *caller {
	k.mu.Lock()
	defer k.mu.Unlock()
	c := k.caller(name)
	c.calls, c.silentSince = c.calls+change, time.Time{}
	return c
}

// caller returns the entry of a participant. k.mu must be held.
func (k *Keeper) caller(name string) *caller {
	if k.callers[name] == nil {
		k.callers[name] = new(caller)
	}
	return k.callers[name]
}

// accept commits the good inputs of a request and its bound, and lists the others in r.
func (k *Keeper) accept(ctx context.Context, c *caller, q *participant.Request, r *participant.Reply) error {
	c.sending.Lock()
	defer c.sending.Unlock()
	if len(q.Inputs) > 0 {
		defer wait.Signal(k.offered)
	}
	state := k.owner.Gate()
	p := state.Find(q.Participant)
	refuse := func(sequence uint64, err error) {
		r.Refused = append(r.Refused, participant.Refusal{Sequence: sequence, Reason: err.Error()})
	}
	change := gate.Change{Participant: p.Name, Next: p.Next, Bound: max(p.Bound, min(q.Until, k.prog.End))}
	for i := range q.Inputs {
		sequence, earliest := q.Sequence+uint64(i), p.Bound
		if sequence < p.Next {
			earliest = 0 // the request may have raised the bound when it first came
		}
		in, err := q.Inputs[i].Resolve(k.prog, earliest)
		in.Participant = p.Name
		in.Sequence = sequence
		change.Next = max(change.Next, sequence+1)
		switch {
		case sequence < p.Next && state.Has(p.Name, sequence):
		case sequence < state.Forgotten.Next[p.Name] && err == nil: // the journal cannot tell any more
		case sequence < p.Next:
			refuse(sequence, cmp.Or(err, fmt.Errorf("input %s was refused when it was first sent, because of its time or entity",
				in.Name)))
		case err != nil:
			refuse(sequence, err)
		case gate.SizeOf(&in) > gate.MaxBlock:
			refuse(sequence, fmt.Errorf("input %s: %w", in.Name, gate.ErrLargeBlock))
		default:
			change.Inputs = append(change.Inputs, in)
		}
	}
	if change.Check() != nil {
		return invalid("the inputs of a request are too large: send at most %d KiB at once", gate.MaxChange>>10)
	}
	kindOf, err := k.kindsOf(ctx, change.Inputs)
	if err != nil {
		return err
	}
	full, err := k.checkRoom(state, change.Inputs)
	if err != nil {
		return err
	}
	room := k.Limit - state.Size
	change.Inputs = slices.DeleteFunc(change.Inputs, func(in sim.Input) bool {
		err := q.Inputs[in.Sequence-q.Sequence].CheckReceivers(k.prog, &in, kindOf)
		if room -= gate.SizeOf(&in); room < 0 && err == nil {
			err = fmt.Errorf("input %s: %s", in.Name, full)
		}
		if err != nil {
			refuse(in.Sequence, err)
		}
		return err != nil
	})
	slices.SortFunc(r.Refused, func(a, b participant.Refusal) int { return cmp.Compare(a.Sequence, b.Sequence) })
	if change.Next == p.Next && change.Bound == p.Bound {
		return nil
	}
	return k.owner.Commit(ctx, change)
}

// kindsOf returns a function that looks up the kind of each input's receiver. Before it treats a
// receiver as missing, it lets the run catch up with what participants have seen, since a resume or
// recovery sets the run back.
func (k *Keeper) kindsOf(ctx context.Context, inputs []sim.Input) (func(sim.EntityID) (uint16, bool), error) {
	var ids []sim.EntityID
	for _, in := range inputs {
		for row := range journal.Rows(&in) {
			ids = append(ids, row.Entity)
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	kinds := make(map[sim.EntityID]uint16, len(ids))
	for caughtUp := false; len(kinds) < len(ids); caughtUp = true {
		a, err := k.run.Read(ctx, node.Question{Name: ids})
		if err != nil {
			return nil, err
		}
		for _, b := range a.Briefs {
			kinds[b.ID] = b.Kind
		}
		if caughtUp || len(kinds) == len(ids) {
			break
		}
		fence := k.owner.Gate().Fence()
		if at, err := k.run.Await(ctx, fence, live.LongestWait); err != nil {
			return nil, err
		} else if at.Now < fence && !at.Ending {
			return nil, &participant.Error{Text: fmt.Sprintf("the run is at %v, and has to reach %v before it can look up an entity",
				at.Now, fence), Temporary: true}
		}
	}
	return func(id sim.EntityID) (uint16, bool) {
		kind, exists := kinds[id]
		return kind, exists
	}, nil
}

// await completes a reply with how far the run has come, and what the request reads there.
func (k *Keeper) await(ctx context.Context, p *gate.Participant, q *participant.Request, r *participant.Reply) error {
	patience := time.Duration(0)
	if q.Wait {
		patience = live.LongestWait
	}
	target := max(p.Bound-sim.Time(q.Lead), 0)
	if p.Bound >= k.prog.End {
		target = sim.Never // wait until the run says that it is ending
	}
	at, err := k.run.Await(ctx, target, patience)
	if err != nil {
		return err
	}
	r.Now = at.Now
	r.Over = at.Ending || at.Now >= k.prog.End
	r.Bound = p.Bound
	r.Next = p.Next
	for _, holder := range k.owner.Gate().Holding(r.Now, r.Over) {
		r.Waiting = append(r.Waiting, holder.Name)
	}
	if !r.IsWithin(q.Lead) {
		return nil
	}
	for _, t := range q.Rows {
		rows, err := k.run.Rows(ctx, k.seriesOf(t.Table), t.From, r.Now)
		if err != nil {
			return err
		}
		r.Rows = append(r.Rows, rows)
	}
	if q.Read == nil {
		return nil
	}
	a, err := k.run.Read(ctx, node.Question{At: r.Now, Read: q.Read})
	if err == nil {
		r.Read = a.Read
	}
	return err
}
