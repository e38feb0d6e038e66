package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/wait"
)

// lease extends a leader's lease for followers whose heartbeats have a long round-trip time.
//
// Raft's lease cannot be changed at run time. So while a response is outstanding but not overdue,
// Raft is given a synthetic successful response. This only delays stepping down: heartbeats commit
// nothing, and replica.verify counts only real responses.
type lease struct {
	base time.Duration // Raft's own lease

	mu       sync.Mutex
	contacts map[string]*contact // by name
}

// contact is the state of a leader's heartbeats to one follower. It is guarded by lease.mu.
type contact struct {
	trips latency
	term  uint64
	// renewed is when the follower last accepted a heartbeat, or else when the first heartbeat of
	// the term was sent.
	renewed time.Time
	// sent counts the heartbeats. accepted is the serial number, by that count, of the latest
	// heartbeat that the follower accepted in this term, or 0.
	sent, accepted uint64
	pending        *beat
}

// beat is a heartbeat in flight. Its result may be read once done is closed.
type beat struct {
	done chan struct{}
	resp raft.AppendEntriesResponse
	err  error
}

func newLease(base time.Duration) *lease { return &lease{base: base, contacts: map[string]*contact{}} }

// heartbeat sends a heartbeat to a follower, unless one is in flight, and fills in resp with the
// response. If the response is slow but the follower's extended lease is far from expiring, it
// fills in a synthetic success instead.
func (l *lease) heartbeat(name string, term uint64, resp *raft.AppendEntriesResponse, send func(*raft.AppendEntriesResponse) error) error {
	b, expires := l.begin(name, term, send)
	if !wait.Within(context.Background(), l.base/4, b.done) {
		if time.Until(expires) > l.base {
			*resp = raft.AppendEntriesResponse{Term: term, Success: true}
			return nil
		}
		<-b.done
	}
	*resp = b.resp
	return b.err
}

// begin sends a heartbeat to a follower unless one of this term is in flight. It returns the
// heartbeat now in flight, and the time until which the leader may count the follower as in contact
// without a new response.
func (l *lease) begin(name string, term uint64, send func(*raft.AppendEntriesResponse) error) (*beat, time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	k := l.contacts[name]
	if k == nil {
		k = &contact{}
		l.contacts[name] = k
	}
	if k.term != term {
		k.term = term
		k.renewed = time.Now()
		k.accepted = 0
		k.pending = nil
	}
	if k.pending == nil {
		k.sent++
		k.pending = &beat{done: make(chan struct{})}
		go l.exchange(k, k.pending, send)
	}
	return k.pending, k.renewed.Add(stretched(l.base, k.trips.high()))
}

func (l *lease) exchange(k *contact, b *beat, send func(*raft.AppendEntriesResponse) error) {
	defer close(b.done)
	start := time.Now()
	if b.err = send(&b.resp); b.err == nil {
		k.trips.since(start)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if k.pending != b {
		return // b belongs to an earlier term
	}
	k.pending = nil
	if b.err == nil && b.resp.Success {
		k.renewed, k.accepted = time.Now(), k.sent
	}
}

// watch returns a function that reports whether a follower has accepted a heartbeat that was sent
// in the given term and after the call to watch.
func (l *lease) watch(term uint64) func(name string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := make(map[*contact]uint64, len(l.contacts))
	for _, k := range l.contacts {
		before[k] = k.sent
	}
	return func(name string) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		k := l.contacts[name]
		return k != nil && k.term == term && k.accepted > before[k]
	}
}

func (l *lease) forget(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.contacts, name)
}

// verify waits until a majority of the voters has confirmed that this node still leads in the given
// term. VerifyLeader serves only to trigger heartbeats immediately. Its result is not enough,
// because it also counts non-voters, earlier heartbeats and the synthetic responses of lease.
func (rep *replica) verify(ctx context.Context, term uint64) error {
	confirmed := rep.trans.lease.watch(term)
	for pause := time.Millisecond; rep.CurrentTerm() == term; pause = min(2*pause, 50*time.Millisecond) {
		if err := rep.await(ctx, rep.VerifyLeader()); err != nil {
			return err
		}
		servers, err := configuration(rep)
		if err != nil {
			return err
		}
		voters := voterNames(servers)
		silent := slices.DeleteFunc(slices.Clone(voters), func(name string) bool { return name == rep.streams.name || confirmed(name) })
		if 2*len(silent) < len(voters) {
			return nil
		}
		time.Sleep(pause)
	}
	return errNotLeader
}
