package nodeloop

import (
	"reflect"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// group is the members a, b and their relay r, and the coordinators x and y. A node's boot ID is
// its name.
type group map[string]*groupNode

type groupNode struct {
	quietHost
	fakeMachine
	all   group
	name  string
	loop  *Loop
	inbox Inbox
	// payloads counts what has arrived on links.
	payloads int
}

const hold = time.Second

func newGroup() group {
	g := group{}
	for _, name := range []string{"a", "b", "r", "x", "y"} {
		n := &groupNode{all: g, name: name}
		n.loop = New(Config{Self: name, Boot: name, Agent: n, Coordinator: n, Host: n, Relays: Relays{3, hold}})
		n.enter(1)
		g[name] = n
	}
	return g
}

func (n *groupNode) enter(epoch uint64) {
	names := []string{"a", "b", "r"}
	job := &control.Job{Phase: control.Running, Epoch: epoch, Members: names, Boots: names}
	n.inbox.Add(control.Applied{State: &control.State{Jobs: []*control.Job{job}}})
	n.turn(0)
}

func (n *groupNode) Boot(of string) string { return of }

func (n *groupNode) Send(to string, payload []byte) error {
	p, err := Decode(n.name, n.name, payload)
	n.all[to].inbox.Add(p.Input)
	n.all[to].payloads++
	return err
}

func (n *groupNode) turn(now time.Duration) {
	n.got = nil
	n.loop.Turn(now, &n.inbox)
}

func (n *groupNode) say(to string, messages ...control.Message) {
	for _, m := range messages {
		n.loop.perform([]control.Output{control.Send{To: to, Message: m}})
	}
}

// expect checks what has reached the node since the last call, and in how many payloads.
func (n *groupNode) expect(t *testing.T, payloads int, want ...control.Input) {
	t.Helper()
	if n.turn(0); n.payloads != payloads || !reflect.DeepEqual(n.got, want) {
		t.Errorf("%s got %+v in %d payloads, want %+v in %d", n.name, n.got, n.payloads, want, payloads)
	}
	n.payloads = 0
}

func from(name string, m control.Message) control.Heard {
	return control.Heard{From: name, Boot: name, Message: m}
}

func inTerm(term uint64) control.Header { return control.Header{Epoch: 1, Term: term} }

func reportOf(term uint64, next sim.Time, sent ...lbts.Sent) *control.Report {
	return &control.Report{Header: inTerm(term), Regions: []lbts.Report{{Next: next, Sent: sent}}, Asides: control.Asides{Events: uint64(next)}}
}

func TestARelayCombinesTheReportsOfAnInterval(t *testing.T) {
	g, sent := newGroup(), lbts.Sent{To: 1, Batch: 1, Least: 9}
	g["a"].say("x", reportOf(1, 5, sent), reportOf(1, 6))
	g["b"].say("x", reportOf(1, 7))
	if g["r"].turn(hold - 3); g["r"].loop.Wait() != 3 {
		t.Errorf("the relay asks for a turn in %v, want 3ns", g["r"].loop.Wait())
	}
	g["x"].expect(t, 0)
	if g["r"].turn(hold); g["r"].loop.Wait() != 0 {
		t.Error("the relay asks for a turn, although it holds nothing")
	}
	g["x"].expect(t, 1, from("a", reportOf(1, 6, sent)), from("b", reportOf(1, 7)))
}

func TestARelayKeepsTheOrderAndTellsTermsApart(t *testing.T) {
	g, done := newGroup(), &control.CutDone{Header: inTerm(3), Number: 1}
	g["a"].say("y", reportOf(1, 4))
	g["a"].say("x", reportOf(2, 5), reportOf(3, 6), done, reportOf(3, 7))
	g["r"].turn(0)
	g["y"].expect(t, 1, from("a", reportOf(1, 4)))
	g["x"].expect(t, 1, from("a", reportOf(2, 5)), from("a", reportOf(3, 6)), from("a", done))
}

func TestARelayHandsOutGrants(t *testing.T) {
	g := newGroup()
	a, b := &control.Grants{Header: inTerm(1), Serial: 1}, &control.Grants{Header: inTerm(1), Serial: 2}
	g["x"].loop.perform([]control.Output{control.Send{To: "a", Message: a}, control.Send{To: "b", Message: b}})
	g["r"].expect(t, 1)
	g["a"].expect(t, 1, control.Heard{From: "x", Message: a})
	g["b"].expect(t, 1, control.Heard{From: "x", Message: b})
}

func TestAMemberWithoutARelayGetsGrantsAndWindowInOnePayload(t *testing.T) {
	g := newGroup()
	grants, window, release := &control.Grants{Header: inTerm(1)}, &control.Window{Header: inTerm(1)}, &control.Release{Header: inTerm(1)}
	g["x"].loop.perform([]control.Output{control.Send{To: "r", Message: grants}, control.Send{To: "r", Message: window}})
	g["r"].expect(t, 1, control.Heard{From: "x", Message: grants}, control.Heard{From: "x", Message: window})
	g["x"].say("r", release)
	g["r"].expect(t, 1, from("x", release))
}

func TestSignsOfLifeNeedNoRelay(t *testing.T) {
	g := newGroup()
	ping, pong, broken := &control.Ping{Header: inTerm(1)}, &control.Pong{Header: inTerm(1)}, &control.Broken{Header: inTerm(1)}
	g["x"].say("a", ping)
	g["a"].say("x", pong, broken)
	g["a"].expect(t, 1, from("x", ping))
	g["x"].expect(t, 2, from("a", pong), from("a", broken))
}

func TestARelayDropsTheLettersOfAnEpochThatIsOver(t *testing.T) {
	g := newGroup()
	g["a"].say("x", reportOf(1, 5))
	g["r"].turn(0)
	g["r"].enter(2)
	g["a"].say("x", reportOf(1, 6))
	g["r"].turn(hold)
	g["x"].expect(t, 0)
}

func TestBadEnvelopesAreRefused(t *testing.T) {
	g := newGroup()
	stranger := &control.Envelope{Header: inTerm(0), Coordinator: "x", Letters: []control.Letter{{Member: 3, Message: reportOf(1, 5)}}}
	g["r"].say("x", stranger)
	g["x"].expect(t, 1)
	nested := &control.Envelope{Letters: []control.Letter{{Message: stranger}}}
	if _, err := Decode("r", "r", control.Payload(KindControl, nested)); err == nil {
		t.Error("an envelope in an envelope is accepted")
	}
}

func TestARelayKeepsTheLabelsOfAllReportsThatItCombines(t *testing.T) {
	g := newGroup()
	first, second, want := reportOf(1, 5), reportOf(1, 6), reportOf(1, 6)
	first.Labels = []sums.Label{{Key: 1}}
	second.Labels = []sums.Label{{Key: 2}}
	want.Labels = []sums.Label{{Key: 1}, {Key: 2}}
	g["a"].say("x", first, second)
	g["r"].turn(hold)
	g["x"].expect(t, 1, from("a", want))
}
