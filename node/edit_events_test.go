package node_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// visit is an event of setup, at a time in seconds.
type visit struct {
	shop    sim.EntityID
	at      float64
	payload int
}

func secondsIn(s float64) sim.Time { return sim.Time(s * float64(sim.Second)) }

// street declares three shops, each with a visit from OnStart at 8 s, and those of setup.
func street(visits ...visit) func(*sim.Builder) []sim.Kind[diary] {
	return func(b *sim.Builder) []sim.Kind[diary] {
		shop := sim.DefineKind[diary](b, "shop", "")
		event := sim.DefineEvent[int](b, "visit", sim.Planned)
		sim.OnStart(shop, func(c *sim.Context, _ *diary) {
			if c.Self() == 3 {
				event.Schedule(c, 8*sim.Second, -1)
			}
		})
		sim.Handle(shop, event, func(c *sim.Context, d *diary, n int) { d.note(c, n) })
		pulse := sim.DefineEvent[sim.None](b, "pulse", sim.State)
		sim.Handle(shop, pulse, func(c *sim.Context, _ *diary, _ sim.None) { c.Again(sim.Second) })
		for range 3 {
			sim.Add(shop, sim.Vec{}, diary{})
		}
		pulse.Init(b, 1, 0, sim.None{})
		for _, v := range visits {
			event.Init(b, v.shop, secondsIn(v.at), v.payload)
		}
		return []sim.Kind[diary]{shop}
	}
}

func stoppedStreet(t *testing.T, visits ...visit) *memoryStore {
	return stoppedHalfway(t, func(b *sim.Builder) { street(visits...)(b) })
}

func streetProgram(t *testing.T, visits ...visit) *sim.Program {
	return editable(t, func(b *sim.Builder) { street(visits...)(b) })
}

func expectWarning(t *testing.T, out *node.Outcome, want string) {
	t.Helper()
	if got := strings.Join(out.Warnings, "\n"); !strings.Contains(got, want) || (want == "") != (got == "") {
		t.Errorf("warnings %q, want %q", got, want)
	}
}

func TestEditsOfSetupsEventsTakeEffectOrAreNamed(t *testing.T) {
	past, future := visit{1, 2, 1}, visit{1, 9, 2}
	store := stoppedStreet(t, past, future)
	const own = "3 at 8: -1"
	for name, c := range map[string]struct {
		visits  []visit
		want    []string
		warning string
	}{
		"unedited":         {[]visit{past, future}, []string{"1 at 9: 2", own}, ""},
		"moved":            {[]visit{past, {1, 5, 2}}, []string{"1 at 5: 2", own}, ""},
		"another payload":  {[]visit{past, {1, 9, 7}}, []string{"1 at 9: 7", own}, ""},
		"another receiver": {[]visit{past, {2, 9, 2}}, []string{"2 at 9: 2", own}, ""},
		"dropped":          {[]visit{past}, []string{own}, ""},
		"added before one": {[]visit{past, {1, 9, 3}, future}, []string{"1 at 9: 3", "1 at 9: 2", own}, ""},
		"before OnStart's": {[]visit{past, future, {3, 9, 4}, {3, 8, 3}},
			[]string{"1 at 9: 2", "3 at 8: 3", own, "3 at 9: 4"}, ""},
		"no room before OnStart's": {[]visit{past, future, {3, 8, 3}, {3, 8, 4}},
			[]string{"1 at 9: 2", "3 at 8: 3", own, "3 at 8: 4"}, "its event visit comes after a pending event"},
		"into the past": {[]visit{past, {1, 3, 2}}, []string{"1 at 9: 2", own},
			"event visit of kind shop (moved: was 1 at 9s, now 1 at 3s) does not take effect"},
		"out of the past": {[]visit{{1, 7, 1}, future}, []string{"1 at 9: 2", own},
			"(moved: was 1 at 2s, now 1 at 7s) does not take effect, because it reaches back before the checkpoint at 5s"},
		"both moved": {[]visit{{1, 1, 1}, {1, 8, 2}}, []string{"1 at 8: 2", own}, "(moved: was 1 at 2s, now 1 at 1s)"},
	} {
		t.Run(name, func(t *testing.T) {
			expectDiaries(t, store, street(c.visits...), append([]string{"1 at 2: 1"}, c.want...)...)
			o := node.Options{Regions: 2, Restore: store.restore(store.taken[0])}
			expectWarning(t, mustRun(t, streetProgram(t, c.visits...), o), c.warning)
		})
	}
}

// irregular returns more visits than a checkpoint lists, within a second from the given time.
func irregular(from float64) (visits []visit) {
	r := sim.NewRand(1, 1)
	for i := range 1500 {
		visits = append(visits, visit{sim.EntityID(1 + i%2), from + r.Float64(), i})
	}
	return visits
}

func diariesOf(t *testing.T, visits []visit, from *node.Restore) (lines []string, out *node.Outcome) {
	var kinds []sim.Kind[diary]
	out = mustRun(t, editable(t, func(b *sim.Builder) { kinds = street(visits...)(b) }), node.Options{Restore: from})
	sim.Each(out.Final(nil), kinds[0], func(_ sim.EntityID, d *diary) { lines = append(lines, d.Lines...) })
	return lines, out
}

func TestEventsThatAreTooManyToListCanStillMoveOrBeAddedTo(t *testing.T) {
	more := []visit{{2, 9, 0}}
	for name, c := range map[string]struct {
		was, now []visit
		warning  string
	}{
		"all moved":           {irregular(6), irregular(7), ""},
		"added last":          {irregular(4.5), append(irregular(4.5), more...), ""},
		"added to past ones":  {irregular(1), append(more, irregular(1)...), ""},
		"fewer":               {irregular(6), irregular(6)[1:], "another number: was 1500 from 6"},
		"some have come":      {irregular(4.5), irregular(6), "too many and too irregular"},
		"one like the others": {append(irregular(6), visit{3, 6, 0}), append(irregular(6), visit{3, 7, 0}), "have others like it"},
	} {
		t.Run(name, func(t *testing.T) {
			store := stoppedStreet(t, c.was...)
			got, out := diariesOf(t, c.now, store.restore(store.taken[0]))
			expectWarning(t, out, c.warning)
			like := c.now
			if c.warning != "" {
				like = c.was
			}
			if want, _ := diariesOf(t, like, nil); !slices.Equal(got, want) {
				t.Errorf("line %d of %d differs", firstDifference(got, want), len(want))
			}
		})
	}
}

func TestAnEditIsAppliedOnceAndItsWarningStays(t *testing.T) {
	store := stoppedStreet(t, visit{1, 2, 1}, visit{2, 9, 2})
	later := &memoryStore{}
	first := []visit{{1, 1, 1}, {2, 8, 2}, {2, 9, 3}}
	_, err := node.RunPatient(t.Context(), streetProgram(t, first...), node.Options{
		Regions: 2,
		Restore: store.restore(store.taken[0]),
		Checkpoints: &node.Checkpoints{
			Every:  7 * sim.Second,
			Number: later.next,
			Save:   func(k *node.Capture, _ []byte) error { return later.save(k, 0, false) },
		},
	})
	if err != nil || len(later.taken) == 0 {
		t.Fatal(err)
	}
	expectDiaries(t, later, street(first...), "1 at 2: 1", "2 at 8: 2", "2 at 9: 3", "3 at 8: -1")
	second := []visit{{1, 1, 1}, {2, 8, 2}, {2, 7.5, 3}}
	expectDiaries(t, later, street(second...), "1 at 2: 1", "2 at 7.5: 3", "2 at 8: 2", "3 at 8: -1")
	_, out := diariesOf(t, second, later.restore(later.taken[0]))
	expectWarning(t, out, "was 1 at 2s, now 1 at 1s")
}

func TestAForkAppliesTheEditButNotItsOwnParameters(t *testing.T) {
	store := stoppedStreet(t, visit{1, 9, 1}, visit{2, 9, 2})
	original := func() (any, error) { return streetProgram(t, visit{1, 7, 1}, visit{2, 9, 2}), nil }
	var kinds []sim.Kind[diary]
	fork := editable(t, func(b *sim.Builder) { kinds = street(visit{1, 7, 1}, visit{2, 6, 2})(b) })
	p, _ := original()
	*fork.Declared().Origin = declared.Origin{Timetables: p.(*sim.Program).Declared().Timetables, SetUp: original}
	out := mustRun(t, fork, node.Options{Restore: store.restore(store.taken[0])})
	var got []string
	sim.Each(out.Final(nil), kinds[0], func(_ sim.EntityID, d *diary) { got = append(got, d.Lines...) })
	if want := []string{"1 at 7: 1", "2 at 9: 2", "3 at 8: -1"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// withoutSchedule returns a checkpoint as release 74165cf wrote it.
func withoutSchedule(store *memoryStore) *node.Restore {
	const chunkSchedule = 7
	from := store.restore(store.taken[0])
	for i, chunks := range from.Regions {
		from.Regions[i] = func(yield func(uint64, byte, []byte) error) error {
			return chunks(func(number uint64, kind byte, data []byte) error {
				if kind == chunkSchedule {
					return nil
				}
				return yield(number, kind, data)
			})
		}
	}
	return from
}

func TestACheckpointWithoutAScheduleStillShowsAMissingEvent(t *testing.T) {
	was := []visit{{1, 2, 1}, {2, 9, 2}}
	store := stoppedStreet(t, was...)
	want, _ := diariesOf(t, was, nil)
	for warning, visits := range map[string][]visit{
		"":                             was,
		"event visit (moved or added)": {{1, 2, 1}, {2, 8, 2}},
		"event visit (dropped)":        nil,
	} {
		got, out := diariesOf(t, visits, withoutSchedule(store))
		if expectWarning(t, out, warning); !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
	got, _ := diariesOf(t, []visit{{2, 9, 2}}, withoutSchedule(stoppedStreet(t)))
	if want := []string{"2 at 9: 2", "3 at 8: -1"}; !slices.Equal(got, want) {
		t.Errorf("the first events of a type: %q, want %q", got, want)
	}
}
