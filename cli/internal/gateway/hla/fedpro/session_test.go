package fedpro

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/internal/base/tier"
)

//simnode:race
func TestLocalAndRemoteClientsBehaveAlike(t *testing.T) {
	for _, open := range []func(*rig) *Client{(*rig).client, func(r *rig) *Client { return Local(r) }} {
		withRig(t, func(r *rig) {
			c := open(r)
			r.repeat(c, 1, message(0, 3))
			time.Sleep(2 * defaultSilence)
			unknown := new(fedpb.CallRequest)
			unknown.ProtoReflect().SetUnknown([]byte("\xba\x01\x00"))
			_, err := c.Call(r.Context(), unknown)
			if e, ok := err.(*Exception); !ok || *e != (Exception{"Unserved", "requestFederationSave"}) {
				r.Fatal(err)
			}
			c.Close()
			c.Close()
			r.has(&r.ends, "")
			if got, err := c.Next(r.Context()); len(got.GetReceiveInteraction().GetTag()) != 3 {
				r.Fatal(got, err)
			}
			_, errNext := c.Next(r.Context())
			if _, err := c.Call(r.Context(), unknown); err != ErrClosed || errNext != ErrClosed {
				r.Fatal(err, errNext)
			}
			open(r).Abort()
			time.Sleep(defaultSilence)
			r.has(&r.ends, "", "broke")
		})
	}
}

func TestAResponseAndItsCallbackAreOneWriteOfTheStandardsBytes(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.session()
		p.send(call, 7, encoded(message(0, 0)))
		b := make([]byte, 1000)
		n, _ := p.Read(b)
		want := fmt.Sprintf("00000029 00000001 %016x 00000007 00000015 00000007 92040a0a0812060a0400000001"+
			"00000023 00000002 %016[1]x 00000007 00000016 8a02080a060a0400000001", p.id)
		if got := fmt.Sprintf("%x", b[:n]); got != strings.ReplaceAll(want, " ", "") {
			r.Fatalf("got %s\nwant %s", got, want)
		}
	})
}

// A brittle connection breaks after a number of bytes either way. The last write seems to succeed.
type brittle struct {
	net.Conn
	reads, writes int
}

func (b *brittle) Read(p []byte) (int, error) {
	n, err := b.Conn.Read(p)
	n = min(n, b.reads)
	if b.reads -= n; b.reads == 0 {
		b.Close()
	}
	return n, err
}

func (b *brittle) Write(p []byte) (int, error) {
	n, err := b.Conn.Write(p[:min(len(p), b.writes)])
	if b.writes -= n; b.writes == 0 {
		b.Close()
	}
	return len(p), err
}

//simnode:race
func TestEverythingArrivesOnceAcrossCutsAndTheWrapOfNumbers(t *testing.T) {
	seeds := uint64(60)
	if tier.IsReduced() {
		seeds = 8
	}
	for seed := range seeds {
		withRig(t, func(r *rig) {
			random, connections := rand.New(rand.NewPCG(seed, 0)), 0
			c, err := dial(r.Context(), func(ctx context.Context) (net.Conn, error) {
				pipe, err := r.connect(ctx)
				least := 1
				if connections++; connections == 1 {
					least = 29 // there is no session to resume before its status
				}
				return &brittle{pipe, least + random.IntN(500), least + random.IntN(500)}, err
			})
			r.must(err)
			defer c.Abort()
			for _, l := range []*link{&c.transport.(*remote).link, &r.outlets[0].(*session).link} {
				l.mu.Lock()
				if seed%2 == 1 {
					l.sent = none - uint32(seed)
					l.forgotten, l.received = l.sent, l.sent
				}
				l.mu.Unlock()
			}
			for i := uint32(1); i <= 60; i++ {
				response, err := c.Call(r.Context(), message(0, int(i)))
				if response.GetRetraction().GetValue().ID() != i {
					r.Fatalf("seed %d, call %d: %v, %v", seed, i, response, err)
				}
				if got, err := c.Next(r.Context()); got.GetReceiveInteraction().GetSubject().ID() != i {
					r.Fatalf("seed %d, callback %d: %v, %v", seed, i, got, err)
				}
				time.Sleep(heartbeatInterval / 3)
			}
			c.Close()
			r.has(&r.ends, "")
			if connections < 10 {
				r.Fatalf("only %d connections", connections)
			}
		})
	}
}

// Clients look the number up among the frames that they keep, and they keep no heartbeats.
func TestResumingNamesTheLastCallAndIgnoresItsRepetition(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.session().resume(none, none)
		p.expect(resumeStatus, accepted, none)
		p.send(call, 1, encoded(message(0, 0)))
		reply := p.expect(callReply, 1)
		p.expect(callback)
		p.send(heartbeat, 2, nil)
		p.expect(heartbeatReply, 2)
		p = p.resume(reply.seq, 1)
		p.expect(resumeStatus, accepted, 1)
		p.expect(callback)
		p.send(call, 1, encoded(message(0, 0)))
		p.send(terminate, 4, nil)
		p.expect(terminated)
		r.has(&r.ends, "")
		p.resume(reply.seq, 1).expect(resumeStatus, unknownSession)
	})
}

func TestResumingWithAGapLosesTheSession(t *testing.T) {
	for _, ask := range [][2]uint32{{1, 3}, {9, 1}} {
		withRig(t, func(r *rig) {
			p := r.session()
			p.send(call, 1, nil)
			p.expect(callReply)
			p.resume(ask[0], ask[1]).expect(resumeStatus, historyMissing)
			r.has(&r.ends, "kept for resuming")
		})
	}
}

//simnode:race
func TestSilenceLosesASessionEvenInTheMiddleOfAFrame(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.session()
		time.Sleep(defaultSilence - 1)
		p.Write([]byte{0})
		r.has(&r.ends)
		time.Sleep(time.Nanosecond)
		r.has(&r.ends, "sent nothing for 1m30s")
		if f := p.expect(callback); !strings.Contains(string(f.body), "sent nothing") {
			r.Fatalf("%q", f.body)
		}
	})
}

func TestABreachOfTheProtocolLosesTheSession(t *testing.T) {
	for want, breach := range map[string]func(*peer){
		"unknown type 99":    func(p *peer) { p.send(99, 1, nil) },
		"is not allowed":     func(p *peer) { p.send(callback, 1, nil) },
		"24 bytes instead":   func(p *peer) { p.send(callbackReply, 1, nil) },
		"without a sequence": func(p *peer) { p.send(call, none, nil) },
		"another session":    func(p *peer) { p.id++; p.send(call, 1, nil) },
	} {
		withRig(t, func(r *rig) {
			breach(r.session())
			r.has(&r.ends, want)
		})
	}
}

func TestAFailedCallbackIsReportedOnceAsText(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.session()
		failed := encoded(&fedpb.CallbackResponse{Failed: &fedpb.Exception{Name: "E", Details: "\x1b[2J"}})
		p.send(callbackReply, 1, append(appendWords(nil, 1), failed...))
		p.send(callbackReply, 2, append(appendWords(nil, 2), failed...))
		r.has(&r.notices, `"E: \x1b[2J"`)
	})
}

//simnode:race
func TestStoppingSendsWhatIsQueuedAndOutwaitsNobody(t *testing.T) {
	withRig(t, func(r *rig) {
		late := r.session()
		_ = r.session()
		_ = r.peer(0)
		c := r.client()
		r.repeat(c, 10, message(0, 100_000))
		r.repeat(c, 10, message(1, 100_000))
		start := time.Now()
		r.cancel()
		time.Sleep(time.Second)
		for range 11 {
			late.expect(callback)
		}
		if got, err := c.Next(r.Context()); got.GetConnectionLost() == nil {
			r.Fatal(got, err)
		}
		if _, err := c.Call(r.Context(), message(0, 0)); err == nil || errors.Is(err, ErrClosed) {
			r.Fatal(err)
		}
		r.stop()
		if time.Since(start) > farewellTime {
			r.Fatalf("stopping took %v", time.Since(start))
		}
		r.has(&r.ends, Stopped, Stopped, Stopped)
	})
}

func TestADismissedPeerIsAnsweredUntilItKnowsAndThenKeptFromResuming(t *testing.T) {
	withRig(t, func(r *rig) {
		p, start := r.session(), time.Now()
		r.cancel()
		lost := p.expect(callback)
		p.send(call, 1, encoded(message(0, 0)))
		if f := p.expect(callReply, 1); !strings.Contains(string(f.body), "NotConnected") {
			r.Fatalf("%q", f.body)
		}
		p.send(callbackReply, 2, appendWords(nil, lost.seq))
		if f := p.expect(terminated); f.seq != none || time.Since(start) > 0 {
			r.Fatalf("%+v after %v", f, time.Since(start))
		}
	})
}

// FuzzSession sends any bytes in a session, and as the start of another connection. The session's
// ID, which the fuzzer cannot guess, stands wherever the input has "SESSION!".
func FuzzSession(f *testing.F) {
	frame := func(b []byte, kind, seq uint32, body []byte) []byte {
		return appendFrame(b, header{seq: seq, session: 0x53455353494f4e21, received: seq - 1, kind: kind}, body)
	}
	calls := frame(frame(nil, call, 1, encoded(message(0, 2))), heartbeat, 2, nil)
	f.Add(calls, frame(frame(nil, resume, none, appendWords(nil, 1, 1)), terminate, 3, nil))
	f.Add(frame(nil, callbackReply, 1, []byte("1234\x12\x03\x0a\x01E")), frame(nil, newSession, 0, appendWords(nil, 1)))
	f.Fuzz(func(t *testing.T, first, second []byte) {
		fedpb.ParseResponse(first)
		fields(first, new(fedpb.CallRequest).ProtoReflect().Descriptor())
		withRig(t, func(r *rig) {
			p, bystander := r.session(), r.client()
			id := string(appendWords(nil, uint32(p.id>>32), uint32(p.id)))
			for i, p := range []*peer{p, r.peer(0)} {
				go io.Copy(io.Discard, p)
				io.WriteString(p, strings.ReplaceAll(string([][]byte{first, second}[i]), "SESSION!", id))
			}
			r.repeat(bystander, 1, message(0, 0))
		})
	})
}
