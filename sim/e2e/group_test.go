package e2e

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestBroadcastReachesExactlyTheVisibleMembers(t *testing.T) {
	type set = map[sim.EntityID]bool
	activations(t, func(t *testing.T, how sim.Activation) {
		var groups [2]*sim.Group
		actual, pending := [2]set{{}, {}}, map[[2]sim.EntityID]int{}
		f := runSteps(t, 3, 30, func(b *sim.Builder) {
			k, call := bodies(b, how, 20), sim.DefineEvent[sim.EntityID](b, "call", sim.Planned)
			groups = [2]*sim.Group{sim.DefineGroup(b, "club", 0), sim.DefineGroup(b, "all", k.Set())}
			groups[0].Add(7)
			actual[0][7] = true
			for id := range sim.EntityID(20) {
				actual[1][id+1] = true
			}
			sim.OnPhase(k, sim.DefinePhase(b, "change"), func(c *sim.Context, _ *body) {
				switch r, i := c.Rand(), c.Rand().IntN(2); r.IntN(8) {
				case 0, 1, 2:
					groups[i].Join(c)
					actual[i][c.Self()] = true
				case 3:
					groups[i].Leave(c)
					delete(actual[i], c.Self())
				case 4:
					actual[1][sim.Spawn(c, k, sim.Vec{}, body{})] = true
				case 5:
					c.Remove()
					groups[i].Join(c)
					delete(actual[0], c.Self())
					delete(actual[1], c.Self())
				}
			})
			sim.OnPhase(k, sim.DefinePhase(b, "speak"), func(c *sim.Context, _ *body) {
				i := c.Rand().IntN(2)
				if has := groups[i].Has(c, c.Self()); has != actual[i][c.Self()] {
					t.Errorf("entity %d in group %d: %t", c.Self(), i, has)
				}
				call.Broadcast(c, groups[i], sim.Millisecond, c.Self())
				for id := range actual[i] {
					if id != c.Self() {
						pending[[2]sim.EntityID{c.Self(), id}]++
					}
				}
			})
			sim.Handle(k, call, func(c *sim.Context, _ *body, from sim.EntityID) { pending[[2]sim.EntityID{from, c.Self()}]-- })
		})
		for pair, n := range pending {
			if n != 0 {
				t.Errorf("entity %d has missed %d calls of %d", pair[1], n, pair[0])
			}
		}
		for i, g := range groups {
			if got := slices.Sorted(slices.Values(g.Of(f))); len(got) == 0 || !slices.Equal(got, slices.Sorted(maps.Keys(actual[i]))) {
				t.Errorf("group %d ends with %v, want %v", i, got, actual[i])
			}
		}
	})
}

// removalCounter is an engine that counts the writes of removals.
type removalCounter struct {
	sim.Engine
	kind   uint16
	writes int
}

func (*removalCounter) Remove()              {}
func (e *removalCounter) Kind() uint16       { return e.kind }
func (e *removalCounter) Change(*sim.Change) { e.writes++ }

func TestOnlyPossibleMembersTellTheGroupsOfTheirRemoval(t *testing.T) {
	for closed, want := range [][]int{{1, 1, 1}, {1, 1, 1}, {1, 1, 0}} {
		m := sim.Define(sim.Model{Name: "clubs"}, func(b *sim.Builder, _ *struct{}) error {
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			born, added := sim.DefineKind[int](b, "born", ""), sim.DefineKind[int](b, "added", "")
			sim.DefineKind[int](b, "outsider", "")
			groups := []*sim.Group{sim.DefineGroup(b, "kin", born.Set()), sim.DefineGroup(b, "club", 0)}
			groups[1].Add(sim.Add(added, sim.Vec{}, 0))
			for _, g := range groups[:closed] {
				g.Close()
			}
			return nil
		})
		p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		for kind := range want {
			e := &removalCounter{kind: uint16(kind)}
			c := sim.NewContext(e)
			c.Bind(p)
			c.Begin(0, 1, nil, new(sim.Message))
			if c.Remove(); e.writes != want[kind] {
				t.Errorf("with %d closed groups, %s writes %d times", closed, p.Kinds[kind].Name, e.writes)
			}
		}
	}
}

func TestPayloadWithSlicesIsCopiedWhenItIsSent(t *testing.T) {
	type plan struct {
		Name  string
		Stops []int32
	}
	var got []plan
	runSteps(t, 1, 1, func(b *sim.Builder) {
		k, e := bodies(b, sim.AllAtOnce, 1), sim.DefineEvent[plan](b, "plan", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *body) {
			p := plan{"tour", []int32{1, 2, 3}}
			e.Schedule(c, 1, p)
			p.Stops[0] = 9
			e.Schedule(c, 2, plan{})
		})
		sim.Handle(k, e, func(_ *sim.Context, _ *body, p plan) { got = append(got, p) })
	})
	if len(got) != 2 || got[0].Name != "tour" || !slices.Equal(got[0].Stops, []int32{1, 2, 3}) || got[1].Stops != nil {
		t.Errorf("received %v", got)
	}
}

func TestBadUseOfGroupsPayloadsAndLimitsIsNamed(t *testing.T) {
	for want, setup := range map[string]func(*sim.Builder, sim.Kind[body]){
		"group a is declared twice":       func(b *sim.Builder, _ sim.Kind[body]) { sim.DefineGroup(b, "a", 0); sim.DefineGroup(b, "a", 0) },
		"entity 2 is assigned to group a": func(b *sim.Builder, _ sim.Kind[body]) { sim.DefineGroup(b, "a", 0).Add(2) },
		"in a handler, call Join": func(b *sim.Builder, k sim.Kind[body]) {
			g := sim.DefineGroup(b, "a", 0)
			sim.OnStart(k, func(*sim.Context, *body) { g.Add(1) })
		},
		"group a is closed": func(b *sim.Builder, k sim.Kind[body]) {
			g := sim.DefineGroup(b, "a", 0)
			g.Close()
			sim.OnStart(k, func(c *sim.Context, _ *body) { g.Join(c) })
		},
		"seen within -1 m": func(_ *sim.Builder, k sim.Kind[body]) { k.ExpectSeenWithin(-1) },
		"event text has a payload of 1048584 bytes": func(b *sim.Builder, k sim.Kind[body]) {
			e := sim.DefineEvent[[]byte](b, "text", sim.Planned)
			sim.OnStart(k, func(c *sim.Context, _ *body) { e.Schedule(c, 0, make([]byte, sim.MaxPayload)) })
		},
		"without strings and slices":    func(b *sim.Builder, _ sim.Kind[body]) { sim.DefineEvent[string](b, "e", 0).Init(b, 1, 0, "") },
		"range -1 m of kind body":       func(_ *sim.Builder, k sim.Kind[body]) { k.SetRange(-1) },
		"spawn radius 2 m needs a":      func(b *sim.Builder, _ sim.Kind[body]) { b.SetLimits(sim.Limits{SpawnRadius: 2}) },
		"distant sends needs LocalSend": func(b *sim.Builder, _ sim.Kind[body]) { b.SetLimits(sim.Limits{Distant: 2}) },
		"delay -1ns must be at least":   func(b *sim.Builder, _ sim.Kind[body]) { b.SetLimits(sim.Limits{Visibility: -1}) },
		"delay 2ns must be at least":    func(b *sim.Builder, _ sim.Kind[body]) { b.SetLimits(sim.Limits{Lookahead: 3, Visibility: 2}) },
		"cannot be used with steps":     func(b *sim.Builder, _ sim.Kind[body]) { b.SetLimits(sim.Limits{Visibility: 2}) },
		"eat cannot have a delay":       func(b *sim.Builder, _ sim.Kind[body]) { sim.DefineClaim(b, "eat").SetDelay(2) },
		"at least the lookahead of 3": func(b *sim.Builder, _ sim.Kind[body]) {
			b.SetLimits(sim.Limits{Lookahead: 3, Distant: 2, LocalSends: true})
		},
	} {
		_, err := trySteps(t, 1, 1, func(b *sim.Builder) { setup(b, bodies(b, sim.AllAtOnce, 1)) })
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}
