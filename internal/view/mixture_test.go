package view

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// randomCommand returns a random command that is valid for the program.
func randomCommand(r *rand.Rand, p *sim.Program) Command {
	part := func(of float64) string { return max(1, sim.Duration(r.Float64()*of*float64(p.End))).String() }
	count := []int{1, 1, 3, 50, -1, -2, -40}[r.IntN(7)]
	switch r.IntN(13) {
	case 0:
		return Command{Action: "pause"}
	case 1, 2:
		return Command{Action: "continue"}
	case 3, 4:
		return Command{Action: "goto", To: part(0.7)}
	case 5:
		return Command{Action: "step", Count: count}
	case 6:
		return Command{Action: "step", By: part(0.005), Count: count}
	case 7:
		if p.Limits.Lookahead > 0 {
			return Command{Action: "step", By: "lookahead", Count: min(count, 2)}
		}
	case 8:
		return Command{Action: "pace", Pace: p.End.Seconds() * (0.5 + r.Float64())}
	case 9:
		return Command{Action: "break", Breakpoint: &Breakpoint{Time: part(1)}}
	case 10:
		k := p.Kinds[r.IntN(len(p.Kinds))]
		if event := r.IntN(len(p.Events)); event < len(k.Handlers) && k.Handlers[event] != nil {
			return Command{Action: "break", Breakpoint: &Breakpoint{Event: p.Events[event].Name}}
		}
		return Command{Action: "break", Breakpoint: &Breakpoint{Kind: k.Name}}
	case 11:
		if len(p.Series) > 0 {
			return Command{Action: "break", Breakpoint: &Breakpoint{When: fmt.Sprintf("%s > %d", p.Series[r.IntN(len(p.Series))].Name, r.IntN(30))}}
		}
	}
	return Command{Action: "unbreak"}
}

// Any mixture of commands and looks, awaited or not, ends with the digest of an unwatched run.
//
//simnode:race
func TestAnyMixtureKeepsTheDigest(t *testing.T) {
	for name, o := range mixed() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := example(name, o)
			want := undisturbed(t, s, sim.Never).Digest
			rounds := 2
			if tier.IsReduced() {
				rounds = 1
			}
			for range rounds {
				seed := rand.Uint64()
				r := rand.New(rand.NewPCG(seed, 0))
				b := watch(t, s, 1+r.IntN(5))
				t.Logf("seed %d", seed)
				b.give(Command{Action: "pace", Pace: b.prog.End.Seconds()})
				for range 25 {
					b.give(randomCommand(r, b.prog))
					must(b.Serve(t.Context(), Call{Name: FrameCall, Query: "links=1&colour=style"}))(t)
					if r.IntN(3) > 0 {
						b.await(func(s *State) bool { return s.Phase != Moving })
						ask[Entity](b, "entity", "id=1")
						ask[Series](b, "series", "")
					}
				}
				b.give(Command{Action: "unbreak"})
				b.give(Command{Action: "pace"})
				b.do(Command{Action: "continue"})
				if <-b.run.done; b.run.err != nil || b.run.out.Digest != want {
					t.Fatalf("digest %x (%v), undisturbed %x", b.run.out.Digest, b.run.err, want)
				}
			}
		})
	}
}

// The view of a time is the same whether the run is paused there or a replay has gone back to it,
// from the start or from an image. It shows the state of a run that ends at that time.
func TestGoingBackIsExact(t *testing.T) {
	for name, o := range mixed() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := example(name, o)
			b := watch(t, s, 4)
			type sight struct {
				frame    []byte
				entities []*Entity
			}
			see := func() (s sight) {
				s.frame = must(b.Serve(t.Context(), Call{Name: FrameCall, Query: "colour=style&size=style"}))(t)
				for _, k := range b.prog.Kinds {
					found := ask[Found](b, "search", "text="+k.Name)
					// A truncated search result would depend on the regions.
					if n := len(found.Entities); n > 0 && found.Count == n {
						s.entities = append(s.entities, ask[Entity](b, "entity", fmt.Sprint("id=", found.Entities[n/2].ID)))
					}
				}
				for _, d := range decodeFrame(t, s.frame).sample(20) {
					s.entities = append(s.entities, ask[Entity](b, "entity", fmt.Sprint("id=", d)))
				}
				for _, e := range s.entities {
					e.Region = nil
				}
				return s
			}
			times := []sim.Time{b.prog.End / 7, b.prog.End/3 + 1, b.prog.End / 2, b.prog.End/4*3 - 1}
			live := map[sim.Time]sight{}
			for _, at := range times {
				if s := b.goTo(at); s.Replay || s.Now != moment(at) {
					t.Fatalf("goto %v: %+v", at, s)
				}
				live[at] = see()
			}
			b.goTo(b.prog.End - 1)
			for i, at := range []sim.Time{times[0], times[1], times[2], times[3], times[1], times[3], times[2], times[0]} {
				if s := b.goTo(at); !s.Replay || s.Now != moment(at) {
					t.Fatalf("back to %v: %+v", at, s)
				}
				if i < 3 {
					b.library.keep(b.replay)
				} else if i > 3 && b.replay.from == 0 {
					t.Errorf("back to %v from the start, though there are images", at)
				}
				if got, want := must(b.replay.Digest())(t), undisturbed(t, s, at).Digest; got != want {
					t.Errorf("at %v: digest %x, of a run that ends there %x", at, got, want)
				}
				got := see()
				if !bytes.Equal(got.frame, live[at].frame) {
					t.Errorf("at %v: the frames differ", at)
				}
				for i, e := range got.entities {
					if !reflect.DeepEqual(e, live[at].entities[i]) {
						t.Fatalf("at %v:\nreplay %+v\nrun    %+v", at, e, live[at].entities[i])
					}
				}
			}
		})
	}
}

// mixed returns the shipped scenarios that are steered. The usual tier takes one that moves and one
// with a grid.
func mixed() map[string]scenario.Options {
	all := shipped()
	if !tier.IsFull() {
		maps.DeleteFunc(all, func(name string, _ scenario.Options) bool {
			return name != "crowd" && name != "life-r-pentomino"
		})
	}
	return all
}
