package hla

import (
	"context"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func TestMain(m *testing.M) {
	session.Init()
	os.Exit(m.Run())
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func second(x float64) sim.Time { return sim.Time(math.Round(x * 1e9)) }

// harbour has a tower, which records what it is told and sees, and a boat that goes east for 7.5 s.
const harbour = `model: platforms
end: 10 s
sides: {blue: {hostile: [red]}, red: {}}
messages: {say: {n: number}}
templates:
  tower:
    side: blue
    accepts: [say, ships.update]
    parts:
      radar: {is: sensor, range: 1 km, every: 1 s}
      ships: {is: traffic, of: ship, silence: 2 s}
    rules:
      - {on: outside.say, record: heard, columns: {n: it.n}}
      - {on: radar.found, if: it.template == ship, record: seen, columns: {relation: it.relation, distance: it.distance}}
      - {on: ships.dropped, record: dropped, columns: {key: it.key}}
  boat:
    side: blue
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: start, do: move.head(90 deg)}, {at: 7.5 s, do: remove()}]
  ship:
    parts: {move: {is: reckoner, max_speed: 200 m/s}}
platforms: [{template: tower, name: Tower, at: [0 m, 0 m]}, {template: boat, name: Tern, at: [0 m, 100 m]}]
`

// trial is a run with a gateway.
type trial struct {
	t       *testing.T
	ctx     context.Context
	options session.Options
	run     session.Run
	gateway *Gateway
	// played is closed once counts and err are set.
	played chan struct{}
	counts Counts
	err    error

	mu    sync.Mutex
	said  string
	shown []participant.Federate
	reads int
}

func optionsFor(t *testing.T, scenario string) session.Options {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "s.yaml"), []byte(scenario), 0o666))
	return session.Options{Models: []sim.Model{platforms.Model()}, File: filepath.Join(dir, "s.yaml"), Out: filepath.Join(dir, "out"),
		Regions: 1, Workers: 1, Participants: []participant.Terms{{Name: "hla"}}}
}

// start runs harbour in steps of a second. The start and the end wait for federates as long as
// they take, so that no test depends on the clock.
func start(t *testing.T, spec string) *trial {
	return startWith(t, optionsFor(t, harbour), patient+spec)
}

const patient = ",every=1s,settle=1h,linger=1h"

func startWith(t *testing.T, o session.Options, spec string) *trial {
	g, err := Open("127.0.0.1:0"+spec, false)
	must(t, err)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	x := &trial{t: t, ctx: ctx, options: o, run: session.Start(context.Background(), o), gateway: g, played: make(chan struct{})}
	pace, _ := strconv.ParseFloat(o.Pace, 64)
	go func() {
		defer close(x.played)
		defer g.Close()
		x.counts, x.err = g.Play(ctx, feed.Host{Run: x, Name: "hla", Pace: func() float64 { return pace }, Notify: func(text string) {
			x.mu.Lock()
			defer x.mu.Unlock()
			x.said += text + "\n"
		}})
	}()
	t.Cleanup(func() {
		cancel()
		<-x.played
		_ = x.run.Stop(context.Background())
		if _, err := x.run.Wait(context.Background()); t.Failed() {
			t.Logf("run: %v\ngateway: %v\n%s", err, x.err, x.said)
		}
	})
	return x
}

// Exchange notes what the gateway asks of the run.
func (x *trial) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	x.mu.Lock()
	if q.Federates != nil {
		x.shown = *q.Federates
	}
	if q.Until > 0 && (q.Read != nil || q.Rows != nil) {
		x.reads++
	}
	x.mu.Unlock()
	return x.run.(participant.Run).Exchange(ctx, q)
}

func (x *trial) Pause(ctx context.Context) error    { return x.run.Pause(ctx) }
func (x *trial) Continue(ctx context.Context) error { return x.run.Continue(ctx) }
func (x *trial) Stop(ctx context.Context) error     { return x.run.Stop(ctx) }

// shows waits until the gateway has shown the run such a federation.
func (x *trial) shows(is func([]participant.Federate) bool) {
	x.t.Helper()
	for ok := false; !ok; time.Sleep(5 * time.Millisecond) {
		must(x.t, x.ctx.Err())
		x.mu.Lock()
		ok = len(x.shown) > 0 && is(x.shown)
		x.mu.Unlock()
	}
}

// end resigns some federates, and waits for the run.
func (x *trial) end(peers ...*peer) *summary.Summary {
	x.t.Helper()
	for _, p := range peers {
		p.resign()
	}
	<-x.played
	must(x.t, x.err)
	s, err := x.run.Wait(x.ctx)
	must(x.t, err)
	return s
}

func (x *trial) hasSaid(texts ...string) {
	x.t.Helper()
	for _, text := range texts {
		if n := strings.Count(x.said, text); n != 1 {
			x.t.Errorf("%q was said %d times", text, n)
		}
	}
}

// peer is a federate on a socket.
type peer struct {
	*link
	t     *testing.T
	clock clock
}

func (x *trial) connect() *peer {
	x.t.Helper()
	client, err := fedpro.Dial(x.ctx, x.gateway.Address(), nil)
	must(x.t, err)
	x.t.Cleanup(client.Abort)
	p := &peer{&link{ctx: x.ctx, client: client}, x.t, x.gateway.clock}
	p.do(&fedpb.CallRequest_Connect{Connect: &fedpb.Connect{}})
	return p
}

func (p *peer) join(name string) *peer {
	p.do(&fedpb.CallRequest_JoinFederationExecutionWithName{JoinFederationExecutionWithName: &fedpb.JoinWithName{Name: name, Type: "test", Federation: "simnode"}})
	return p
}

// join returns a federate that is constrained, and regulating without lookahead.
func (x *trial) join(name string) *peer {
	p := x.connect().join(name)
	p.do(&fedpb.CallRequest_EnableTimeRegulation{EnableTimeRegulation: &fedpb.Timed{Time: p.at(0)}})
	p.until("timeRegulationEnabled")
	p.do(&fedpb.CallRequest_EnableTimeConstrained{EnableTimeConstrained: &fedpb.Empty{}})
	p.until("timeConstrainedEnabled")
	return p
}

func (p *peer) resign() {
	p.do(&fedpb.CallRequest_ResignFederationExecution{ResignFederationExecution: &fedpb.Resign{Action: fedpb.ResignAction_DELETE_OBJECTS}})
	p.client.Close()
}

func (p *peer) do(call fedpb.Call) *fedpb.CallResponse {
	p.t.Helper()
	r := p.call(call)
	must(p.t, p.err)
	return r
}

func (p *peer) at(seconds float64) *fedpb.Handle { return p.clock.encode(second(seconds)) }

func (p *peer) seconds(stamp *fedpb.Handle) float64 {
	bits, _ := stamp.Uint64()
	return p.clock.time(timing.Time(bits)).Seconds()
}

// until returns the callbacks up to one with a name.
func (p *peer) until(name string) (list []*fedpb.CallbackRequest) {
	p.t.Helper()
	for {
		c, err := p.client.Next(p.ctx)
		must(p.t, err)
		if c.Name() == name {
			return append(list, c)
		}
		list = append(list, c)
	}
}

func (p *peer) ask(seconds float64) {
	p.do(&fedpb.CallRequest_TimeAdvanceRequestAvailable{TimeAdvanceRequestAvailable: &fedpb.Timed{Time: p.at(seconds)}})
}

func (p *peer) goTo(seconds float64) []*fedpb.CallbackRequest {
	p.t.Helper()
	p.ask(seconds)
	return p.until("timeAdvanceGrant")
}

func (p *peer) sends(name string, parameters ...string) *class {
	c := &class{name: name, members: parameters}
	p.findInteractionClass(c)
	p.do(&fedpb.CallRequest_PublishInteractionClass{PublishInteractionClass: subject(c.handle)})
	return c
}

func (p *peer) receives(name string, parameters ...string) *class {
	c := &class{name: name, members: parameters}
	p.findInteractionClass(c)
	p.do(&fedpb.CallRequest_SubscribeInteractionClass{SubscribeInteractionClass: subject(c.handle)})
	return c
}

func (p *peer) say(seconds, n float64) {
	p.t.Helper()
	must(p.t, p.interact(p.sends("SimnodeInput.say", "Entity", "n"), p.at(seconds), encodeText("Tower"), encodeNumbers(n)))
}

func (p *peer) watches(name string, attributes ...string) *class {
	c := &class{name: name, members: attributes}
	p.findObjectClass(c)
	p.do(&fedpb.CallRequest_SubscribeObjectClassAttributes{SubscribeObjectClassAttributes: &fedpb.Subscribe{
		Subject: fedpb.NewHandle(c.handle), Members: fedpb.NewHandleSet(c.handles...)}})
	return c
}

// owns registers an object, and returns a function that updates its position, velocity and side.
func (p *peer) owns(kind string) (*fedpb.Handle, func(seconds float64, values ...[]byte)) {
	c := &class{name: "SimnodeEntity." + kind, members: []string{"Position", "Velocity", "Side"}}
	p.findObjectClass(c)
	p.do(&fedpb.CallRequest_PublishObjectClassAttributes{PublishObjectClassAttributes: &fedpb.Members{
		Subject: fedpb.NewHandle(c.handle), Members: fedpb.NewHandleSet(c.handles...)}})
	h := p.do(&fedpb.CallRequest_RegisterObjectInstance{RegisterObjectInstance: &fedpb.Named{Subject: fedpb.NewHandle(c.handle)}}).Handle
	return h, func(seconds float64, values ...[]byte) {
		p.do(&fedpb.CallRequest_UpdateAttributeValuesWithTime{UpdateAttributeValuesWithTime: &fedpb.Send{
			Subject: h, Values: c.valueMap(values), Time: p.at(seconds)}})
	}
}
