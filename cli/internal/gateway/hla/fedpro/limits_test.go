package fedpro

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

func TestABadCallGetsAnExceptionAndTheSessionGoesOn(t *testing.T) {
	if testing.Short() {
		t.Skip("moves many megabytes")
	}
	many := &fedpb.HandleSet{Handles: slices.Repeat([]*fedpb.Handle{{}}, maxFields)}
	withRig(t, func(r *rig) {
		p, seq := r.session(), uint32(0)
		for want, body := range map[string][]byte{
			"limit is 16 MiB":   make([]byte, maxFrame),
			"not a CallRequest": {0xff},
			"262144 fields": encoded(&fedpb.CallRequest{
				Call: &fedpb.CallRequest_CreateRegion{CreateRegion: &fedpb.Subjects{Subjects: many}},
			}),
		} {
			seq++
			p.send(call, seq, body)
			got, err := fedpb.ParseResponse(p.expect(callReply, seq).body[4:])
			if !strings.Contains(got.GetException().GetDetails(), want) {
				r.Errorf("got %v, %v; want %q", got, err, want)
			}
		}
		r.has(&r.ends)
	})
}

func TestHandshakesAreRefusedWithAReason(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.peer(0)
		p.send(newSession, 0, appendWords(nil, 2))
		p.expect(newSessionStatus, otherVersion)
		r.has(&r.notices, "version 2")
		io.WriteString(r.peer(0), "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
		r.has(&r.notices, "version 2", "must speak")
		c := r.client()
		for range maxSessions - 1 {
			r.session()
		}
		if _, err := dial(r.Context(), r.connect); err == nil || !strings.Contains(err.Error(), "cannot accept another session") {
			r.Fatal(err)
		}
		c.Close()
		r.has(&r.notices, "version 2", "must speak", "256 sessions")
		r.session()
	})
}

func TestIdleConnectionsLockNobodyOutAndFillNoLog(t *testing.T) {
	withRig(t, func(r *rig) {
		start := time.Now()
		var idle []*peer
		for range maxHandshakes {
			idle = append(idle, r.peer(0))
		}
		r.session()
		for i, want := range []time.Duration{0, handshakeTime} {
			io.ReadAll(idle[i])
			if time.Since(start) != want {
				r.Fatalf("connection %d was closed after %v", i, time.Since(start))
			}
		}
		r.has(&r.notices, slices.Repeat([]string{"timeout"}, 10)...)
	})
}

func TestAPeerThatDoesNotReadIsLostAndNotWaitedFor(t *testing.T) {
	if testing.Short() {
		t.Skip("moves many megabytes")
	}
	withRig(t, func(r *rig) {
		r.session()
		start := time.Now()
		r.repeat(r.client(), 40, message(0, 1<<20))
		r.has(&r.ends)
		local := Local(r)
		defer local.Close()
		r.repeat(local, maxBacklog>>20-38, message(0, 1<<20))
		r.has(&r.ends, "320 MiB unread")
		if time.Since(start) > stallTime+maxToll {
			r.Fatalf("the sender took %v", time.Since(start))
		}
	})
}

//simnode:race
func TestAFullServerLosesOnlyThoseWhoLag(t *testing.T) {
	withRig(t, func(r *rig) {
		r.session()
		c, all := r.client(), r.outlets[0].(*session).allWaiting
		all.Add(maxBacklogs)
		for range 6 {
			r.repeat(c, 1, message(0, 1<<20))
			r.repeat(c, 1, message(1, 1<<20))
		}
		r.has(&r.ends, "4 MiB unread")
		if left := all.Load() - maxBacklogs; left != 0 {
			r.Fatalf("%d bytes are still counted", left)
		}
	})
}

// The subscriber never acknowledges either, which costs it nothing but the oldest history.
func TestAFloodSlowsDownToItsSubscriberAndHoldsUpNobodyElse(t *testing.T) {
	if testing.Short() {
		t.Skip("moves many megabytes")
	}
	withRig(t, func(r *rig) {
		const size, count = 256 << 10, 160
		subscriber := r.session()
		bystander := r.client()
		flooder := r.client()
		go r.repeat(flooder, count, message(0, size))
		for range count {
			time.Sleep(200 * time.Millisecond)
			subscriber.expect(callback)
			r.has(&r.ends)
			if waiting := r.outlets[0].(*session).allWaiting.Load(); waiting > 6*tollStep {
				r.Fatalf("the backlog has grown to %d bytes", waiting)
			}
			start := time.Now()
			r.repeat(bystander, 2, message(1, 0))
			if time.Since(start) > 0 {
				r.Fatalf("the bystander waited %v", time.Since(start))
			}
		}
		subscriber.resume(1, none).expect(resumeStatus, historyMissing)
	})
}

func TestALocalClientThatDoesNotReadIsLost(t *testing.T) {
	withRig(t, func(r *rig) {
		c := Local(r)
		r.repeat(c, maxInbox>>20+1, message(0, 1<<20))
		if _, err := c.Call(r.Context(), message(0, 0)); err == nil {
			r.Fatal("the session goes on")
		}
		c.Close()
		r.has(&r.ends, "512 MiB")
	})
}
