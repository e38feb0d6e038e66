package claims

import (
	"context"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// beatsUntilLost is how many beats fit into Member.LostAfter.
	beatsUntilLost = 4
	// leastBeatSize has room for a Member.
	leastBeatSize = 1024
)

// Member is what the heartbeat of a process says about it.
type Member struct {
	// Rule is that of its sweep.
	Rule string `json:"rule"`
	// Part is "I/N", or "" for a whole sweep.
	Part    string `json:"part"`
	Host    string `json:"host"`
	Workers int    `json:"workers"`
	// Runs counts the runs that the process has computed.
	Runs    int       `json:"runs"`
	Started time.Time `json:"started"`
	// At is the time of the last beat, by the clock of Host.
	At        time.Time     `json:"at"`
	LostAfter time.Duration `json:"lost_after"`
}

// IsAlive reports whether the last beat is recent. It compares two clocks, and so is only for display.
func (m Member) IsAlive(now time.Time) bool { return now.Sub(m.At) < m.LostAfter }

// Heartbeat is a file whose size changes with every beat. One listing thus shows the beats of all
// parts, and no clocks are compared: an observer measures by its own how long a size has lasted.
type Heartbeat struct {
	store  Store
	name   string
	member Member
	count  int
}

// NewHeartbeat returns a heartbeat that has not beaten. Its methods are for one goroutine at a time.
func NewHeartbeat(store Store, name string, m Member) *Heartbeat {
	return &Heartbeat{store: store, name: name + beatSuffix, member: m, count: rand.N(sizes)}
}

// Period returns the time from one beat to the next.
func (h *Heartbeat) Period() time.Duration { return beatPeriod(h.member.LostAfter) }

func beatPeriod(lostAfter time.Duration) time.Duration {
	return max(lostAfter/beatsUntilLost, time.Millisecond)
}

// Beat writes the file, with the number of runs that the process has computed.
func (h *Heartbeat) Beat(ctx context.Context, runs int) error {
	h.member.Runs = runs
	h.member.At = time.Now().UTC()
	h.count = (h.count + 1) % sizes
	text, err := json.Marshal(h.member)
	if err != nil {
		return err
	}
	return h.store.Put(ctx, h.name, padded(text, leastBeatSize+h.count))
}

// Remove removes the file, if there has been a beat.
func (h *Heartbeat) Remove(ctx context.Context) error {
	if h.member.At.IsZero() {
		return nil
	}
	return h.store.Delete(ctx, h.name)
}

// Members returns what the heartbeats in a store say, the oldest process first. That includes lost
// ones, until another part notices them.
func Members(ctx context.Context, store Store) (all []Member, _ error) {
	listed, err := store.List(ctx)
	if err != nil {
		return nil, err
	}
	names := slices.DeleteFunc(slices.Collect(maps.Keys(listed)), func(name string) bool {
		return !strings.HasSuffix(name, beatSuffix)
	})
	var mu sync.Mutex
	err = forEach(ctx, names, func(ctx context.Context, name string) error {
		text, err := store.Get(ctx, name)
		var m Member
		if err == nil && json.Unmarshal(text, &m) == nil { // It may just have been removed.
			mu.Lock()
			defer mu.Unlock()
			all = append(all, m)
		}
		return err
	})
	slices.SortFunc(all, func(a, b Member) int { return a.Started.Compare(b.Started) })
	return all, err
}
