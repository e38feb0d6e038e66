package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

const editedAt = sim.Time(5 * sim.Second)

// editable returns a program of 10 s with a lookahead of 1 s.
func editable(t *testing.T, setup func(b *sim.Builder)) *sim.Program {
	model := sim.Define(sim.Model{Name: "ward"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 100})
		withResults(b)
		setup(b)
		return nil
	})
	p, err := sim.NewProgram(model, new(struct{}), sim.Space{}, 1, 2*editedAt)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// stoppedHalfway returns a store whose only checkpoint is at editedAt, in two regions.
func stoppedHalfway(t *testing.T, setup func(b *sim.Builder)) *memoryStore {
	store := &memoryStore{}
	_, err := node.RunPatient(t.Context(), editable(t, setup), node.Options{Regions: 2, Checkpoints: &node.Checkpoints{
		Every:  sim.Duration(editedAt),
		Number: store.next,
		Save:   func(k *node.Capture, _ []byte) error { return store.save(k, 0, false) },
	}})
	if err != nil || len(store.taken) == 0 || store.taken[0].at != editedAt {
		t.Fatalf("%d checkpoints: %v", len(store.taken), err)
	}
	return store
}

// diary is a state in which an entity notes what happens to it.
type diary struct{ Lines []string }

func (d *diary) note(c *sim.Context, what any) {
	d.Lines = append(d.Lines, fmt.Sprintf("%d at %g: %+v", c.Self(), c.Now().Seconds(), what))
}

// expectDiaries resumes in one region, in three, and on three members.
func expectDiaries(t *testing.T, store *memoryStore, setup func(*sim.Builder) []sim.Kind[diary], want ...string) {
	t.Helper()
	var kinds []sim.Kind[diary]
	program := func() *sim.Program { return editable(t, func(b *sim.Builder) { kinds = setup(b) }) }
	from := store.taken[0]
	c := &checkpointed{}
	c.testCluster = newTestClusterWith(t, 1, 3, 1, program, &tape{}, func(_ int, o *node.PartOptions) {
		o.Restore = &node.RestoredFrom{At: from.at}
	})
	c.restore(store, from)
	outcomes := []*node.Outcome{c.tryRun()}
	for _, regions := range []int{1, 3} {
		outcomes = append(outcomes, mustRun(t, program(), node.Options{Regions: regions, Restore: store.restore(from)}))
	}
	for layout, out := range outcomes {
		var got []string
		for _, k := range kinds {
			sim.Each(out.Final(nil), k, func(_ sim.EntityID, d *diary) { got = append(got, d.Lines...) })
		}
		if !slices.Equal(got, want) || out.Digest != outcomes[0].Digest {
			t.Errorf("layout %d, digest %x of %x:\n%s\nwant\n%s",
				layout, out.Digest, outcomes[0].Digest, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

// carrying declares a model that has a value in a pending event at the checkpoint, another in a
// visible and a pending publication, and the same in a cell of a grid and in a pending move.
func carrying[P any, A comparable](b *sim.Builder, payload P, shown A) []sim.Kind[diary] {
	lattice := sim.Lattice{Width: 4, Height: 1, Size: 1}
	grid := sim.DefineGrid[A](b, "floor", lattice, sim.ManyPerCell)
	public := sim.DefinePublic[A](b)
	act := sim.DefineEvent[sim.None](b, "act", sim.Planned)
	mail := sim.DefineEvent[P](b, "mail", sim.Planned)
	reader := sim.DefineKind[diary](b, "reader", "")
	walker := sim.DefineKind[sim.None](b, "walker", "")
	publisher := sim.DefineKind[sim.None](b, "publisher", "")
	sim.Occupy(grid, walker, func(*sim.None) A { return shown })
	sim.Handle(walker, act, func(c *sim.Context, _ *sim.None, _ sim.None) { grid.Move(c, sim.Cell{X: 3}) })
	sim.Handle(publisher, act, func(c *sim.Context, _ *sim.None, _ sim.None) {
		public.Publish(c, sim.At(c.Position()), shown)
	})
	sim.OnStart(reader, func(c *sim.Context, _ *diary) { mail.Schedule(c, 7*sim.Second, payload) })
	sim.Handle(reader, mail, func(c *sim.Context, d *diary, p P) {
		d.note(c, p)
		var values []A
		for _, seen := range c.Near(100, sim.AnyKind) {
			values = append(values, public.Of(&seen))
		}
		for _, o := range grid.Near(c, sim.Cell{X: 2}, sim.Moore(1), sim.AnyKind) {
			values = append(values, o.Value)
		}
		d.note(c, fmt.Sprintf("%d times %+v", len(values), slices.Compact(values)))
	})
	sim.Add(reader, sim.Vec{}, diary{})
	for _, at := range []sim.Time{0, editedAt - 1, editedAt} {
		act.Init(b, sim.Add(walker, sim.Vec{}, sim.None{}), at, sim.None{})
		act.Init(b, sim.Add(publisher, sim.Vec{X: 3}, sim.None{}), at, sim.None{})
	}
	return []sim.Kind[diary]{reader}
}

type (
	smallValue struct {
		Cured int8
		Dead  int32
	}
	editedValue struct {
		Dead  float64
		Added bool `default:""`
		Cured int16
	}
)

func expectPayload[P any](t *testing.T, store *memoryStore, want string) {
	t.Helper()
	setup := func(b *sim.Builder) []sim.Kind[diary] { return carrying(b, *new(P), editedValue{Dead: 4, Cured: -3}) }
	expectDiaries(t, store, setup, "1 at 7: "+want, "1 at 7: 6 times [{Dead:4 Added:false Cured:-3}]")
}

func TestPayloadsPublicationsAndCellsAreMatchedByName(t *testing.T) {
	type large struct {
		Added       [4]int
		Dead, Cured int
	}
	type variable struct {
		Dead  int
		Added []int
		Cured int
	}
	small := stoppedHalfway(t, func(b *sim.Builder) { carrying(b, smallValue{20, 1}, smallValue{-3, 4}) })
	expectPayload[editedValue](t, small, "{Dead:1 Added:false Cured:20}")
	expectPayload[large](t, small, "{Added:[0 0 0 0] Dead:1 Cured:20}")
	expectPayload[variable](t, small, "{Dead:1 Added:[] Cured:20}")

	big := stoppedHalfway(t, func(b *sim.Builder) { carrying(b, large{[4]int{3: 9}, 1, 20}, smallValue{-3, 4}) })
	expectPayload[variable](t, big, "{Dead:1 Added:[0 0 0 9] Cured:20}")

	empty := stoppedHalfway(t, func(b *sim.Builder) { carrying(b, sim.None{}, smallValue{-3, 4}) })
	expectPayload[[]int](t, empty, "[]")
}

func TestWhatAnEditedSetupAddsStartsAtTheCheckpoint(t *testing.T) {
	var visits *sim.Total
	wards := func(b *sim.Builder) sim.Kind[diary] {
		total := sim.DefineTotal(b, "visits", "1", "")
		k := sim.DefineKind[diary](b, "ward", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *diary, _ sim.None) {
			total.Add(c, 1)
			c.Again(sim.Second)
		})
		for range 4 {
			tick.Init(b, sim.Add(k, sim.Vec{}, diary{}), 0, sim.None{})
		}
		visits = total
		return k
	}
	edited := func(b *sim.Builder) []sim.Kind[diary] {
		audits := sim.DefineTotal(b, "audits", "1", "")
		auditor := sim.DefineKind[diary](b, "auditor", "")
		audit := sim.DefineEvent[int](b, "audit", sim.Planned)
		kinds := []sim.Kind[diary]{wards(b), auditor}
		visits := visits
		for _, k := range kinds {
			sim.Handle(k, audit, func(c *sim.Context, d *diary, n int) {
				d.note(c, fmt.Sprint("audit ", n, " sees ", visits.Read(c).Count, " and ", audits.Read(c).Count))
				audits.Add(c, 1)
			})
		}
		sim.OnStart(auditor, func(c *sim.Context, d *diary) { d.note(c, "starts") })
		audit.Init(b, 1, 0, 1)
		audit.Init(b, 4, sim.Time(7*sim.Second), 2)
		audit.Init(b, sim.Add(auditor, sim.Vec{}, diary{[]string{"hired"}}), sim.Time(9*sim.Second), 3)
		return kinds
	}
	expectDiaries(t, stoppedHalfway(t, func(b *sim.Builder) { wards(b) }), edited,
		"1 at 5: audit 1 sees 20 and 0", "4 at 7: audit 2 sees 28 and 1",
		"hired", "5 at 5: starts", "5 at 9: audit 3 sees 36 and 2")
}

func wardsWith[S any](state S) func(*sim.Builder) {
	return func(b *sim.Builder) {
		k := sim.DefineKind[S](b, "ward", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *S, _ sim.None) { c.Again(sim.Second) })
		tick.Init(b, sim.Add(k, sim.Vec{}, state), 0, sim.None{})
		sim.Add(k, sim.Vec{}, state)
	}
}

func TestARestoreRefusesAValueThatWouldBeLost(t *testing.T) {
	store := stoppedHalfway(t, wardsWith(struct{ Cured int }{1<<53 + 1}))
	for want, setup := range map[string]func(*sim.Builder){
		"field Cured of kind ward was int64 and is now int32":   wardsWith(struct{ Cured int32 }{}),
		"field Cured of kind ward was int64 and is now float64": wardsWith(struct{ Cured float64 }{}),
	} {
		_, err := node.Run(t.Context(), editable(t, setup), node.Options{Restore: store.restore(store.taken[0])})
		if !usage.Is(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestAnEditedProgramReadsAndVerifiesACheckpoint(t *testing.T) {
	store := stoppedHalfway(t, wardsWith(smallValue{20, 1}))
	p := editable(t, wardsWith(editedValue{}))
	var states []string
	for _, region := range store.taken[0].regions {
		got, err := node.ReadSaved(t.Context(), p, editedAt, store.read(store.taken[0], region), func(e *node.SavedEntity) error {
			text, err := node.StateText(p, e)
			states = append(states, text)
			return err
		}, nil)
		if err != nil || got.Digest != region.Digest {
			t.Errorf("digest %x, want %x: %v", got.Digest, region.Digest, err)
		}
	}
	if want := slices.Repeat([]string{"{Dead:1 Added:false Cured:20}"}, 2); !slices.Equal(states, want) {
		t.Errorf("%q, want %q", states, want)
	}
}
