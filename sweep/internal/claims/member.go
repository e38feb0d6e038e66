package claims

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// beatsUntilLost is how many beats fit into Member.LostAfter.
	beatsUntilLost = 4
	// firstBeat spares a short sweep without claims all writes of a heartbeat.
	firstBeat = time.Second
	// leastBeatSize has room for a Member.
	leastBeatSize = 1024
)

// Member is what the heartbeat of a process says about it.
type Member struct {
	// Rule is that of its sweep.
	Rule string `json:"rule"`
	// Part names the part, and is "" for a whole sweep.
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

// NewHeartbeat returns a heartbeat that has not beaten.
func NewHeartbeat(store Store, name string, m Member) *Heartbeat {
	return &Heartbeat{store: store, name: name + BeatSuffix, member: m, count: rand.N(sizes)}
}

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

// Keep beats until end is called, which removes the file if asked to. It goes on after ctx is done,
// while runs store their checkpoints.
func (h *Heartbeat) Keep(
	ctx context.Context, runs func() int, notify func(string),
) (end func(_ context.Context, removes bool)) {
	period := beatPeriod(h.member.LostAfter)
	pause := period
	if h.member.At.IsZero() {
		pause = min(pause, firstBeat)
	}
	stop := wait.Beside(context.WithoutCancel(ctx), func(ctx context.Context) {
		var previous error
		for ; wait.Sleep(ctx, pause) == nil; pause = period {
			err := h.Beat(ctx, runs())
			if err != nil && previous == nil && ctx.Err() == nil {
				notify(fmt.Sprintf("%v; others may take this process for lost", err))
			}
			previous = err
		}
	})
	return func(ctx context.Context, removes bool) {
		if stop(); removes && !h.member.At.IsZero() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWrites)
			defer cancel()
			_ = h.store.Delete(ctx, h.name) // A silent file only costs the others a wait.
		}
	}
}

// Members returns what the heartbeats in a store say, the oldest process first. That includes lost
// ones, until another part notices them.
func Members(ctx context.Context, store Store) (all []Member, _ error) {
	listed, err := store.List(ctx)
	if err != nil {
		return nil, err
	}
	names := slices.DeleteFunc(slices.Collect(maps.Keys(listed)), func(name string) bool {
		return !strings.HasSuffix(name, BeatSuffix)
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
