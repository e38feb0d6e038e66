package node_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// In a bubble, a writer that sleeps lets the workers run for as long as they may.

// bulkyProgram has 24 MiB of states, all of which change in each second.
func bulkyProgram(t *testing.T) *sim.Program {
	setup := tickers(6000, always, func(c *sim.Context, s *[512]uint64) { s[c.Rand().IntN(512)] += c.Rand().Uint64() })
	return loadProgram(t, 4*sim.Second, func(b *sim.Builder) {
		b.AllowSpeculation()
		setup(b)
	})
}

func TestWorkersWaitForASlowWriter(t *testing.T) {
	want := mustRun(t, bulkyProgram(t), node.Options{})
	for _, o := range []node.Options{{}, {Regions: 4, Workers: 2}, {Regions: 2, Workers: 2, Sync: lbts.Speculative}} {
		synctest.Test(t, func(t *testing.T) {
			name := fmt.Sprintf("%d regions, %v", o.Regions, o.Sync)
			s, most := &memoryStore{}, 0
			o.Checkpoints = &node.Checkpoints{Every: 2 * sim.Second, Number: s.next, Save: func(k *node.Capture, _ []byte) error {
				c := &memoryCheckpoint{number: k.Number(), at: k.At(), chunks: map[int][]chunkOf{}}
				var err error
				c.regions, err = k.Write(func(region int, kind byte, data []byte) error {
					time.Sleep(time.Second) // in all, far longer than the workers' patience
					most = max(most, k.Held())
					c.chunks[region] = append(c.chunks[region], chunkOf{kind, data})
					return nil
				})
				s.taken = append(s.taken, c)
				if err != nil {
					t.Errorf("%s: %v", name, err)
				}
				return err
			}}
			got, err := node.RunWithFreeMemory(t.Context(), bulkyProgram(t), o, 0)
			if err != nil {
				t.Fatal(err)
			}
			compareOutcomes(t, name, got, want)
			if most < node.BacklogStep || most > node.BacklogStep+node.BacklogStep/8 {
				t.Errorf("%s: the regions held up to %d bytes, want about %d", name, most, node.BacklogStep)
			}
			compareOutcomes(t, name+", resumed", mustRun(t, bulkyProgram(t), node.Options{Restore: s.restore(s.taken[0])}), want)
		})
	}
}

// The first checkpoint's disk takes nothing for two seconds, in which all 24 MiB of states change.
func TestASlowDiskDelaysOnlyARunWithoutAPace(t *testing.T) {
	want := mustRun(t, bulkyProgram(t), node.Options{})
	for name, c := range map[string]struct {
		pace            float64
		free            uint64
		waits, isPutOff bool
	}{
		"free memory":              {free: 1 << 30, waits: true},
		"free memory and a pace":   {free: 1 << 30, pace: 1},
		"little memory":            {free: 72 << 20, waits: true},
		"little memory and a pace": {free: 72 << 20, pace: 1, isPutOff: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, o := &memoryStore{}, node.Options{Regions: 2, Workers: 2, Pace: c.pace, Lens: new(node.Lens)}
			o.Checkpoints = &node.Checkpoints{Every: sim.Second, Number: s.next, Save: func(k *node.Capture, _ []byte) error {
				if k.Number() > 1 {
					return s.save(k, 0, false)
				}
				time.Sleep(2 * time.Second)
				p, _ := o.Lens.Progress()
				if waits := p.Now < k.At().Add(sim.Second); waits != c.waits || uint64(k.Held()) > c.free/4+1<<20 {
					t.Errorf("%s: the run is at %v, and holds %d bytes", name, p.Now, k.Held())
				}
				err := s.save(k, 0, false)
				if isPutOff := err != nil && strings.Contains(err.Error(), "put off"); isPutOff != c.isPutOff {
					t.Errorf("%s: the checkpoint ends with %v", name, err)
				}
				return err
			}}
			got, err := node.RunWithFreeMemory(t.Context(), bulkyProgram(t), o, c.free)
			if err != nil || len(s.taken) == 0 {
				t.Fatalf("%s: %v, with %d checkpoints", name, err, len(s.taken))
			}
			compareOutcomes(t, name, got, want)
			compareOutcomes(t, name+", resumed", mustRun(t, bulkyProgram(t), node.Options{Restore: s.restore(s.taken[0])}), want)
		})
	}
}

// A final checkpoint would take memory that the run does not have.
//
//simnode:race
func TestARunThatIsOutOfMemoryEndsWithoutAFinalCheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancelCause(t.Context())
		full := diagnosis.OutOfMemory.Wrap(errors.New("full"))
		time.AfterFunc(1500*time.Millisecond, func() { stop(full) })
		s, o := &memoryStore{}, node.Options{Pace: 1}
		o.Checkpoints = &node.Checkpoints{Every: sim.Second, Final: true, Number: s.next}
		o.Checkpoints.Save = func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) }
		if _, err := node.Run(ctx, bulkyProgram(t), o); !errors.Is(err, full) || len(s.taken) != 1 {
			t.Errorf("got %v and %d checkpoints, want the cause and the periodic one", err, len(s.taken))
		}
	})
}

// A checkpoint whose writer fails or stalls while the workers wait costs only itself.
func TestARunOutlivesTheWriterThatItWaitsFor(t *testing.T) {
	want := mustRun(t, bulkyProgram(t), node.Options{})
	for _, stalls := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s, steer := &memoryStore{}, make(chan node.Speed, 1)
			o := node.Options{Regions: 2, Workers: 2, Lens: new(node.Lens), Steer: steer, Paused: true}
			held := sim.Time(2500 * sim.Millisecond)
			steer <- node.Speed{Paused: true, Until: held}
			o.Checkpoints = &node.Checkpoints{Every: sim.Second, Number: s.next, Save: func(k *node.Capture, _ []byte) error {
				if k.Number() > 1 {
					return s.save(k, 0, false)
				}
				defer func() { steer <- node.Speed{} }()
				time.Sleep(time.Second)
				if _, err := o.Lens.Look(node.Question{Regions: true}); err != nil {
					t.Errorf("a look at the waiting run: %v", err)
				}
				if p, _ := o.Lens.Progress(); p.Now != k.At() {
					t.Errorf("the run is at %v, and does not wait at %v", p.Now, k.At())
				}
				if !stalls {
					return errors.New("no room")
				}
				time.Sleep(time.Minute)
				if p, _ := o.Lens.Progress(); p.Now != held || k.Held() > 2*node.BacklogStep {
					t.Errorf("after a minute, the run is at %v and holds %d bytes", p.Now, k.Held())
				}
				err := s.save(k, 0, false)
				if err == nil || !strings.Contains(err.Error(), "took no data for 30s") {
					t.Errorf("the stalled checkpoint ends with %v", err)
				}
				return err
			}}
			got, err := node.RunWithFreeMemory(t.Context(), bulkyProgram(t), o, 0)
			if err != nil {
				t.Fatal(err)
			}
			compareOutcomes(t, "the run", got, want)
			for _, c := range s.taken {
				compareOutcomes(t, "resumed", mustRun(t, bulkyProgram(t), node.Options{Restore: s.restore(c)}), want)
			}
			if stalls && len(s.taken) == 0 {
				t.Error("no checkpoint has followed the stalled one")
			}
		})
	}
}

//simnode:race
func TestARunThatWaitsForItsWriterCanBeStopped(t *testing.T) {
	want := mustRun(t, bulkyProgram(t), node.Options{})
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		s, o := &memoryStore{}, node.Options{Regions: 2, Workers: 2}
		o.Checkpoints = &node.Checkpoints{Every: sim.Second, Final: true, Number: s.next}
		o.Checkpoints.Save = func(k *node.Capture, _ []byte) error {
			time.Sleep(time.Second)
			stop()
			time.Sleep(time.Second)
			return s.save(k, 0, false)
		}
		got, err := node.RunWithFreeMemory(ctx, bulkyProgram(t), o, 0)
		if err != nil || !got.Interrupted || len(s.taken) == 0 {
			t.Fatalf("%+v, %v, with %d checkpoints", got, err, len(s.taken))
		}
		last := s.taken[len(s.taken)-1]
		if last.at <= sim.Time(sim.Second) || last.digest() != got.Digest {
			t.Errorf("the last checkpoint at %v is not that of the stop at %v", last.at, got.End)
		}
		compareOutcomes(t, "resumed", mustRun(t, bulkyProgram(t), node.Options{Restore: s.restore(last)}), want)
	})
}
