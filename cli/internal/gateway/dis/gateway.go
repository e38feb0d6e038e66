// Package dis lets a run exchange entities, shots and orders with an exercise, as IEEE 1278.1 defines
// them. A Gateway carries them as PDUs over UDP, and a Bridge as the RPR FOM of an HLA federation.
// Both reach the run as a participant, so the journal repeats the run without them.
// docs/reference/dis.md is the manual.
package dis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/usage"
)

const (
	// standstill is the wall time without a step after which a run counts as paused.
	standstill = 5 * feed.StepWall
	// burst is how many PDUs are sent in a millisecond, which the buffer of a socket can hold.
	burst = 64
)

// socket is what a gateway needs of a *net.UDPConn.
type socket interface {
	ReadFromUDPAddrPort([]byte) (int, netip.AddrPort, error)
	WriteTo([]byte, net.Addr) (int, error)
	LocalAddr() net.Addr
	Close() error
}

// Gateway holds the sockets to an exercise.
type Gateway struct {
	spec *spec
	// in is nil if nothing is received, and out if nothing is sent.
	in, out socket
}

// Open opens the sockets of LISTEN[,OPTION=VALUE...], so that what is wrong with them is known
// before a run starts.
func Open(spec string) (*Gateway, error) {
	s, err := parseSpec(spec)
	if err != nil {
		return nil, usage.Wrap(err)
	}
	g := &Gateway{spec: s}
	if s.listen != nil {
		if g.in, err = listen(s.listen); err != nil {
			return nil, usage.Errorf("%w: specify a local address with a free port", err)
		}
	}
	if s.to != nil {
		// A connected socket would lose PDUs to the errors of earlier ones that nobody received.
		local := &net.UDPAddr{}
		if s.to.IP.IsLoopback() {
			local.IP = s.to.IP
		}
		out, err := net.ListenUDP(network(s.to), local)
		if err != nil {
			g.Close()
			return nil, fmt.Errorf("cannot send to %v: %w", s.to, err)
		}
		g.out = out
	}
	return g, nil
}

func network(a *net.UDPAddr) string {
	if a.IP != nil && a.IP.To4() == nil {
		return "udp6"
	}
	return "udp4"
}

func listen(a *net.UDPAddr) (c *net.UDPConn, err error) {
	if a.IP.IsMulticast() {
		c, err = net.ListenMulticastUDP(network(a), nil, a)
	} else {
		c, err = net.ListenUDP(network(a), a)
	}
	if err == nil {
		_ = c.SetReadBuffer(4 << 20) // a smaller one only loses more in a burst
	}
	return c, err
}

// Close closes the sockets. Play must have returned.
func (g *Gateway) Close() {
	for _, s := range []socket{g.in, g.out} {
		if s != nil {
			s.Close()
		}
	}
}

// player is a gateway at work.
type player struct {
	*Gateway
	host     *feed.Host
	client   *participant.Client
	reader   *exchange.Reader
	receiver *receiver
	shots    *exchange.ShotLog
	// scenes holds the latest scene that has not been sent, so that no network holds up the run.
	scenes       chan news
	sent, unsent atomic.Int64
}

// news is a scene, with the shots since the last scene that was sent.
type news struct {
	scene
	shots []shot
}

// Play takes part in a run until that ends, and then leaves. It may be called once. After an
// error, the participant still has its place.
func (g *Gateway) Play(ctx context.Context, h feed.Host) (Counts, error) {
	p := &player{Gateway: g, host: &h, scenes: make(chan news, 1)}
	first, err := p.join(ctx)
	if err != nil {
		return Counts{}, err
	}
	p.receiver.sayAssumptions(&h, p.client.Description)
	var group sync.WaitGroup
	defer wait.Beside(ctx, p.receiver.steering.serve)()
	if g.out != nil {
		p.receiver.ownPort = uint16(g.out.LocalAddr().(*net.UDPAddr).Port)
		h.Say("sending to %v as site %d, application %d of exercise %d", g.spec.to, g.spec.site, g.spec.application, g.spec.exercise)
		group.Go(p.send)
	}
	if g.in != nil {
		h.Say("listening on %v", g.in.LocalAddr())
		group.Go(p.receive)
	}
	err = p.play(ctx, first)
	close(p.scenes)
	if g.in != nil {
		g.in.Close()
	}
	group.Wait()
	p.receiver.deliverShots(scene{}) // those that came too late
	counts := p.receiver.counts
	counts.Sent, counts.Unsent = p.sent.Load(), p.unsent.Load()
	counts.NotUsed = p.receiver.unused.Snapshot()
	return counts, err
}

// join returns the scene from which the run goes on.
func (p *player) join(ctx context.Context) (first scene, err error) {
	if p.client, err = p.host.Join(ctx); err != nil {
		return first, err
	}
	inlets, err := exchange.Connect(ctx, p.client)
	if err != nil {
		return first, err
	}
	m, err := p.mappingFor(p.client.Description, inlets)
	if err != nil {
		return first, usage.Wrap(err)
	}
	if first.pace = p.host.Pace(); first.pace == 0 && !p.client.Over() {
		return first, usage.Errorf("DIS works in real time, but the run has no pace: add --pace 1")
	}
	p.reader = exchange.NewReader(p.client.Description)
	p.reader.AskWhatEntitiesNotice(p.client.Description)
	p.shots = exchange.FollowShots(p.client)
	p.receiver = newReceiver(m, p.host.Notify)
	p.receiver.steering = newSteering(p.spec, p.host)
	p.receiver.reply = func(pdu []byte) { p.write(pdu, &p.receiver.voice) }
	step, err := p.client.AdvanceTo(ctx, p.client.Now(), p.reader.Question)
	if err != nil {
		return first, err
	}
	first.time, first.wall = p.client.Now(), time.Now()
	first.entities, err = p.reader.Entities(step.Read)
	p.receiver.adopt(first.entities, first.wall)
	for kind, t := range m.typeOf {
		comes := slices.ContainsFunc(inlets, func(in *exchange.Inlet) bool { return in.Kind == kind })
		if m.shotInlets[kind] == nil && (t == nil || (p.out == nil && !comes)) {
			p.reader.Question.Kinds &^= 1 << kind
		}
	}
	return first, err
}

func (p *player) play(ctx context.Context, now scene) error {
	c, v := p.client, voice{notify: p.host.Notify}
	gunner := newGunner(p.receiver.mapping, p.host.Notify)
	for !c.Over() {
		pace := p.host.Pace()
		now.pace = cmp.Or(pace, now.pace)
		if pace == 0 {
			v.sayOnce("the run is no longer paced, so other simulators cannot follow it: set a pace again")
		}
		p.post(news{now, gunner.take(p.shots, now)})
		p.receiver.compare(now)
		inputs := p.receiver.step(now.moment)
		if now.time > 0 { // before that, no entity has published
			shots, _ := p.receiver.deliverShots(now)
			inputs = append(inputs, shots...)
			if err := p.receiver.steering.holdForStart(ctx); err != nil {
				return err
			}
		}
		for _, in := range inputs {
			c.Send(in)
		}
		step, err := c.AdvanceTo(ctx, feed.NextOnGrid(c.Now(), feed.PacedStep(now.pace), c.Description.End), p.reader.Question)
		if err != nil {
			return err
		}
		now.moment = now.next(c.Now(), time.Now())
		p.receiver.noteRefused(step.Refused)
		if now.entities, err = p.reader.Entities(step.Read); err != nil {
			return err
		}
	}
	if shots := gunner.take(p.shots, now); len(shots) > 0 {
		p.post(news{now, shots})
	}
	_, err := c.Leave(ctx)
	return err
}

// post replaces a scene that has not been sent, but keeps its shots.
func (p *player) post(latest news) {
	if p.out == nil {
		return
	}
	select {
	case earlier := <-p.scenes:
		latest.shots = append(earlier.shots, latest.shots...)
	default:
	}
	p.scenes <- latest
}

// write sends a PDU, if the gateway sends any.
func (p *player) write(pdu []byte, v *voice) {
	if p.out == nil {
		return
	}
	if _, err := p.out.WriteTo(pdu, p.spec.to); err != nil {
		v.sayOnce("cannot send a PDU, but the run continues: %v", err)
		p.unsent.Add(1)
		return
	}
	p.sent.Add(1)
}

// receive reads until the socket is closed.
func (p *player) receive() {
	buffer, v := make([]byte, 1<<16), voice{notify: p.host.Notify}
	senders := senders{local: p.in.LocalAddr().(*net.UDPAddr).AddrPort()}
	for {
		n, from, err := p.in.ReadFromUDPAddrPort(buffer)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			v.sayOnce("failed to receive, retrying: %v", err)
			time.Sleep(feed.StepWall)
			continue
		}
		now := time.Now()
		if !p.spec.public {
			if err := senders.check(from, now); err != nil {
				v.sayOnce("the sender %v is ignored: %v; to let in every user of this machine, listen on %v,public=yes",
					from, err, senders.local)
				continue
			}
		}
		p.receiver.hear(buffer[:n], from, now)
	}
}

// send sends the scenes, and after the last an empty one, which deactivates all entities.
func (p *player) send() {
	s := newSender(p.receiver.mapping, p.host.Notify)
	var now news
	for more, wait := true, standstill; more; {
		before := now.wall
		select {
		case now, more = <-p.scenes:
			wait = standstill
		case <-time.After(wait):
			now.pace, wait = 0, feed.StepWall
		}
		if now.pace == 0 {
			now.wall = time.Now()
		}
		now.wall = later(now.wall, before) // or receivers would take its PDUs for old ones
		for i, pdu := range s.encode(now.scene, now.shots) {
			p.write(pdu, &s.voice)
			if i%burst == burst-1 {
				time.Sleep(time.Millisecond)
			}
		}
		now.shots = nil
		if more { // a run that makes up for lost time must not flood the others
			time.Sleep(feed.StepWall / 4)
		}
	}
}
