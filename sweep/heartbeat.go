package sweep

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	// aliveDir holds the heartbeats, apart from the rows so that listing them is cheap.
	aliveDir = ledgerDir + "/alive"
	// A beatSuffix file says that a share is being run or merged, a watchSuffix file that a finished
	// part waits for the others.
	beatSuffix  = ".beat"
	watchSuffix = ".watch"
	// beatsUntilLost is how many beats fit into Options.LostAfter.
	beatsUntilLost = 6
	// beatSizes is the number of sizes through which a heartbeat cycles.
	beatSizes = 1024
)

// A heartbeat is a file whose size changes with every beat. One listing thus shows the beats of all
// parts, and no clocks are compared: an observer measures by its own how long a size has lasted.

// beat keeps a heartbeat until end is called, which removes the file if asked to. Otherwise the
// file goes silent, like that of a lost machine.
func (c *crew) beat(ctx context.Context, name string) (end func(remove bool), err error) {
	key, size := aliveDir+"/"+name, rand.N(beatSizes)
	put := func() error {
		size = (size + 1) % beatSizes
		return c.store.Put(ctx, key, bytes.NewReader(make([]byte, size)), int64(size))
	}
	if err := put(); err != nil {
		return nil, err
	}
	loop := keepStoring(ctx, c.beatEvery(), c.Notify, "other parts may consider this part lost and repeat its runs", put)
	return func(remove bool) {
		if <-loop.Stop(); remove {
			ctx, cancel := finalContext(ctx)
			defer cancel()
			_ = c.store.Delete(ctx, key) // a silent file only costs the others a wait
		}
	}, nil
}

func (c *crew) beatEvery() time.Duration { return max(c.LostAfter/beatsUntilLost, time.Millisecond) }

func (c *crew) beatName(p Part) string {
	return fmt.Sprintf("%s-%dof%d%s", c.rule, p.Index, p.Of, beatSuffix)
}

func (c *crew) watchName() string {
	return fmt.Sprintf("%s-%dof%d-%s%s", c.rule, c.Part.Index, c.Part.Of, c.machine, watchSuffix)
}

// thisMachine returns an ID that the containers of a machine have in common.
func thisMachine() string {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		host, _ := os.Hostname()
		id = []byte(host)
	}
	return fingerprint(id)
}

// pulse is what an observer knows of a heartbeat.
type pulse struct {
	part Part
	// machine is that of a waiting part, and empty for a share.
	machine string
	size    int64
	// changed is set once the observer has seen a beat.
	changed bool
	// silent is for how long the observer has seen the same size.
	silent time.Duration
}

// parseHeartbeat returns the pulse for a file in aliveDir, if it belongs to this sweep.
func (c *crew) parseHeartbeat(name string) (p pulse, ok bool) {
	rest, ours := strings.CutPrefix(name, c.rule+"-")
	index, rest, found := strings.Cut(rest, fmt.Sprint("of", c.Part.Of))
	i, err := strconv.Atoi(index)
	if !ours || !found || err != nil || i < 0 || i >= c.Part.Of {
		return p, false
	}
	p.part = Part{i, c.Part.Of}
	if machine, watches := strings.CutSuffix(rest, watchSuffix); watches {
		p.machine, ok = strings.CutPrefix(machine, "-")
		return p, ok && p.machine != ""
	}
	return p, rest == beatSuffix
}

// observe updates the pulses from a listing. It adds at most one beat's time to a silence, so that
// neither an outage of the store nor a suspension of all parts makes one of them seem lost.
func (c *crew) observe(sizes map[string]int64) {
	now, pulses := time.Now(), map[string]pulse{}
	for name, size := range sizes {
		p, known := c.pulses[name]
		switch {
		case !known:
			if p, known = c.parseHeartbeat(name); !known {
				continue
			}
		case size != p.size:
			p.changed, p.silent = true, 0
		default:
			p.silent += min(now.Sub(c.observed), c.beatEvery())
		}
		p.size = size
		pulses[name] = p
	}
	c.pulses, c.observed = pulses, now
}

// beating reports whether a heartbeat has been seen to beat, and has missed no more than one beat.
func (c *crew) beating(p pulse) bool { return p.changed && p.silent < 2*c.beatEvery() }
