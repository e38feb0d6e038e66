package hla

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/rti"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// federate is a gateway at work.
type federate struct {
	*Gateway
	ctx   context.Context
	host  feed.Host
	run   *participant.Client
	model *model
	rti   *rti.RTI
	link  *link
	lobby *lobby
	tally *tally
	// isQuiet keeps the RTI from telling how the run itself comes and goes.
	isQuiet atomic.Bool

	receiver *receiver
	objects  *objects
	rows     *rows
	rpr      *rpr
	census   *census
}

func newFederate(ctx context.Context, g *Gateway, h feed.Host) *federate {
	f := &federate{Gateway: g, ctx: ctx, host: h, tally: &tally{notify: h.Notify, named: map[string]int{}}}
	f.isQuiet.Store(true)
	f.rti = rti.New(rti.Options{
		AutoProvide: func(federation, federate string) bool { return federation == g.federation && federate == g.name },
		Notify: func(text string) {
			if !f.isQuiet.Load() {
				h.Notify(text)
			}
		},
		HideRetractions: g.hideRetractions,
	})
	box := newMailbox()
	f.link = &link{ctx: ctx, client: fedpro.Local(&redirection{rti: f.rti, box: box}), box: box, answer: f.answer}
	f.census = &census{rti: f.rti, federation: g.federation, sent: map[publication]int64{}}
	f.lobby = &lobby{rti: f.census, federation: g.federation, clock: g.clock, tally: f.tally,
		changed: make(chan struct{}, 1), published: map[publication]bool{}}
	return f
}

// createFederation creates the federation of a run, and joins it.
func (f *federate) createFederation(d *participant.Description) error {
	f.model = newModel(d)
	l := f.link
	own := &fedpb.Module{File: &fedpb.File{Name: f.model.module.Name, Content: f.model.module.XML()}}
	l.call(&fedpb.CallRequest_Connect{Connect: &fedpb.Connect{}})
	l.call(&fedpb.CallRequest_CreateFederationExecutionWithModulesAndTime{CreateFederationExecutionWithModulesAndTime: &fedpb.CreateWithModules{
		Federation: f.federation, Modules: &fedpb.ModuleSet{Modules: append([]*fedpb.Module{own}, f.modules...)}, TimeType: f.clock.scale().String()}})
	l.call(&fedpb.CallRequest_JoinFederationExecutionWithName{JoinFederationExecutionWithName: &fedpb.JoinWithName{
		Name: f.name, Type: "simnode", Federation: f.federation}})
	return usage.Wrap(l.err) // the names and the further modules are the user's
}

// enter joins the run, and a new federation at the run's time.
func (f *federate) enter() (err error) {
	if f.run, err = f.host.Join(f.ctx); err != nil {
		return err
	}
	if err := f.createFederation(f.run.Description); err != nil {
		return err
	}
	l := f.link
	l.request(&fedpb.CallRequest_EnableTimeRegulation{EnableTimeRegulation: &fedpb.Timed{Time: f.clock.encode(0)}})
	l.request(&fedpb.CallRequest_EnableTimeConstrained{EnableTimeConstrained: &fedpb.Empty{}})
	l.call(&fedpb.CallRequest_EnableAsynchronousDelivery{EnableAsynchronousDelivery: &fedpb.Empty{}})
	l.advance(f.clock.encode(f.run.Now()))
	f.objects = newObjects(l, f.model, f.run, f.tally)
	shots := exchange.FollowShots(f.run) // first, since rows takes all the tables of a reply
	f.rows = newRows(l, f.model, f.run, f.tally)
	f.receiver = newReceiver(l, f.model, f.run, f.tally, f.clock)
	if err := f.receiver.openInlets(f.model); err != nil {
		return err
	}
	if f.rpr, err = newRPR(f, shots); err != nil {
		return err
	}
	f.receiver.rpr = f.rpr
	f.census.joined = f.rpr.declare
	f.isQuiet.Store(false)
	return l.err
}

// play takes the run to its end. fail is told if the run fails while it waits for the federation.
func (f *federate) play(fail context.CancelCauseFunc) error {
	ctx, dismiss := context.WithCancel(f.ctx)
	var attendant sync.WaitGroup
	attendant.Go(func() {
		err := f.attend(ctx)
		if ctx.Err() == nil {
			fail(err)
		}
	})
	attendant.Go(func() { f.rpr.attend(ctx) })
	err := f.awaitFederates()
	next := func(t sim.Time) sim.Time { return feed.NextOnGrid(t, f.stepLength(), f.run.Description.End) }
	// The first step of a resumed run has no length, and only sends the checkpoint's state.
	for until := cmp.Or(f.run.Now(), next(0)); err == nil; until = next(until) {
		err = f.step(until)
		if f.run.Over() {
			break
		}
	}
	dismiss()
	attendant.Wait()
	f.receiver.finish(f.census.counts())
	if err != nil {
		return err
	}
	return f.leave()
}

// stepLength depends on no clock unless the run has a pace, since it decides what federates see.
func (f *federate) stepLength() sim.Duration {
	if f.every != 0 {
		return f.every
	}
	step := sim.Second
	for step > 1 && step > sim.Duration(f.run.Description.End/100) {
		step /= 10
	}
	if pace := f.host.Pace(); pace > 0 {
		step = feed.PacedStep(pace)
	}
	return f.clock.whole(step)
}

// step runs the events before until. The grant shows that all messages for them have come.
func (f *federate) step(until sim.Time) error {
	from, stamp := f.run.Now(), f.clock.encode(until)
	// The request lets other federates advance, so answer their questions first.
	if err := f.answer(); err != nil {
		return err
	}
	f.link.advance(stamp)
	if f.link.err != nil {
		return f.link.err
	}
	// A message may be the first of the RPR FOM, for which answer must then read the entities.
	f.receiver.collect(from)
	if err := f.answer(); err != nil {
		return err
	}
	f.receiver.nameUnused(f.lobby.takeFresh())
	f.receiver.deliver(from, until)
	_, f.rows.wanted = f.link.box.wanted(f.model)
	step, err := f.run.AdvanceTo(f.ctx, until, f.objects.question(f.objects.wanted, until))
	if err != nil {
		return err
	}
	f.receiver.noteRefused(step.Refused)
	if err := f.objects.update(step.Read, stamp); err != nil {
		return err
	}
	// A row may name an entity that was born or removed in this step, so it comes in between.
	f.rows.send(from, stamp)
	f.objects.removeAbsent(stamp)
	if err := f.lookForRPR(); err != nil {
		return err
	}
	f.rpr.send(f.clock)
	if err := f.rpr.holdForStart(f.ctx); err != nil {
		return err
	}
	if err := f.receiver.nameTooFast(); err != nil {
		return err
	}
	if f.run.Over() {
		f.tally.sent(new(int64), f.model.end, f.link.interact(f.model.end, stamp, encodeWhole(int64(f.run.Now()))))
		// This brings the messages for later times, so that they are counted.
		f.link.call(&fedpb.CallRequest_FlushQueueRequest{FlushQueueRequest: &fedpb.Timed{Time: stamp}})
	}
	return f.link.err
}

// answer sends federates the current state of the objects that they have subscribed to or asked
// for. It runs between two steps, since a federate that waits for an answer may be holding up the
// run.
func (f *federate) answer() error {
	if kinds, _ := f.link.box.wanted(f.model); !slices.Equal(kinds, f.objects.wanted) {
		f.rows.wanted = nil
		step, err := f.run.AdvanceTo(f.ctx, f.run.Now(), f.objects.question(kinds, f.run.Now()))
		f.rows.read = nil
		if err != nil {
			return err
		}
		f.receiver.noteRefused(step.Refused)
		if _, err := f.objects.refresh(step.Read); err != nil {
			return err
		}
	}
	f.objects.answer()
	if err := f.lookForRPR(); err != nil {
		return err
	}
	f.rpr.answer()
	return f.link.err
}

func (f *federate) lookForRPR() error {
	refused, err := f.rpr.look(f.ctx, f.stepLength())
	f.receiver.noteRefused(refused)
	return err
}

// glance is the wall time between two looks at what sends no signal.
const glance = 200 * time.Millisecond

// awaitFederates returns once enough have joined, and they seem to have declared what they need.
func (f *federate) awaitFederates() error {
	n := f.federates
	if n < 0 && f.host.Pace() == 0 {
		n = 1
	}
	if n <= 0 || f.run.Over() {
		return nil
	}
	f.host.Say("the run is waiting at %v for %s to join",
		f.run.Now(), map[bool]string{true: "a federate", false: fmt.Sprint(n, " federates")}[n == 1])
	var named rti.OpenPoint
	return f.await(f.link.box.questioned, func(a attendance) bool {
		return a.arrived >= n && (a.preparing == 0 || f.hasSettled(a, &named))
	})
}

// hasSettled reports whether the run can start although some federates have not asked to advance,
// and says why. named is the last point that the run has said it waits for.
func (f *federate) hasSettled(a attendance, named *rti.OpenPoint) bool {
	if time.Since(a.prepared) < f.settle {
		return false
	}
	point, isOpen := f.rti.OldestPoint(f.federation)
	if isOpen && !a.hasAdvanced {
		if point != *named {
			f.host.Say("the run is waiting for federate %.70q to achieve the synchronization point "+
				"%.70q: if that point is not part of the start-up, use federates=0",
				point.WaitsFor, point.Label)
			*named = point
		}
		return false
	}
	if f.lobby.current() != a {
		return false // the last point may have been reached just now
	}
	f.host.Say("the run starts, since its federates have declared nothing for %v: "+
		"use settle=T to wait longer", f.settle)
	return true
}

// await waits until enough returns true. Meanwhile it calls answer whenever questioned, which may
// be nil, is signalled.
func (f *federate) await(questioned <-chan struct{}, enough func(attendance) bool) error {
	for f.ctx.Err() == nil && !enough(f.lobby.current()) {
		select {
		case <-f.ctx.Done():
		case <-f.lobby.changed:
		case <-time.After(glance):
		case <-questioned:
			if err := f.answer(); err != nil {
				return err
			}
		}
	}
	return f.ctx.Err()
}

// attend does what cannot wait for the end of a step, which a pause or a federate may put off for
// ever. It achieves synchronization points, shows the federation, and so notices a stop.
func (f *federate) attend(ctx context.Context) error {
	run, err := f.host.Join(ctx)
	ticker := time.NewTicker(glance)
	defer ticker.Stop()
	var shown []participant.Federate
	for at := (time.Time{}); err == nil; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-f.link.box.announced:
			for _, label := range f.link.box.takeLabels() {
				// It fails only for a point that is gone, or as every other call does.
				_, _ = f.link.try(&fedpb.CallRequest_SynchronizationPointAchieved{
					SynchronizationPointAchieved: &fedpb.PointAchieved{Label: label, Successfully: true}})
			}
		case now := <-ticker.C:
			if members := f.members(); now.Sub(at) >= time.Second || !reflect.DeepEqual(members, shown) {
				shown = members
				at = now
				err = run.Show(ctx, members)
			}
		}
	}
	return err
}

// members lists the federation. The run has joined first.
func (f *federate) members() []participant.Federate {
	for _, x := range f.rti.Status() {
		if x.Name == f.federation {
			return x.Federates
		}
	}
	return nil
}

// leave lets the run write its results, and the federates read their last messages. Its objects
// stay, since a deletion without a time could overtake those.
func (f *federate) leave() error {
	f.link.call(&fedpb.CallRequest_ResignFederationExecution{ResignFederationExecution: &fedpb.Resign{
		Action: fedpb.ResignAction_UNCONDITIONALLY_DIVEST_ATTRIBUTES}})
	if _, err := f.run.Leave(f.ctx); err != nil {
		return err
	}
	began := time.Now()
	err := f.await(nil, func(a attendance) bool { return a.sessions == 0 || time.Since(began) >= f.linger })
	if left := f.members(); err == nil && len(left) > 0 {
		f.host.Say("federate %.70q has not resigned within %v of the end: use linger=T to wait longer", left[0].Name, f.linger)
	}
	return f.link.err
}
