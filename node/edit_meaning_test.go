package node_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// storedStates returns the states that an edited program finds in a checkpoint.
func storedStates(t *testing.T, store *memoryStore, setup part) (states []string) {
	t.Helper()
	p := editable(t, setup)
	for _, region := range store.taken[0].regions {
		got, err := node.ReadSaved(t.Context(), p, editedAt, store.read(store.taken[0], region), func(e *node.SavedEntity) error {
			text, err := node.StateText(p, e)
			states = append(states, text)
			return err
		}, nil)
		if err != nil || got.Digest != region.Digest || got.Entities != region.Entities {
			t.Errorf("%+v, want %+v: %v", got, region, err)
		}
	}
	slices.Sort(states)
	return states
}

func TestStatesFollowWhatTheirAuthorSays(t *testing.T) {
	type (
		bed  struct{ Hours, Scrap int32 }
		ward struct {
			Cured int32
			Stats struct{ Dead int8 }
			Beds  []bed
			Slots [1]int8
		}
		newBed struct {
			Hours int32
			Clean bool `default:"true"`
		}
		moved struct {
			Stats struct {
				Healed int `was:"Fixed,Cured"`
			}
			Dead  int8 `was:"Stats.Dead"`
			Beds  []newBed
			Slots [3]int8
			Yield float64
			Rest  sim.Duration `default:"90 min"`
			Speed float64      `default:"80 km/h" unit:"m/s"`
		}
		hours  struct{ Beds []bed }
		inDays struct {
			Cured int32
			Days  []float64 `default:""`
		}
		doubling struct{ Days []float64 }
	)
	first := ward{Cured: 20, Beds: []bed{{36, 1}}, Slots: [1]int8{4}}
	first.Stats.Dead = 2
	store := stoppedHalfway(t, kindWith("ward", first, ward{}))
	toDays := func(b *sim.Builder) {
		b.Dropped("field Stats of kind ward")
		b.Dropped("field Slots of kind ward")
		sim.Convert(b, "kind ward", "days", func(old hours, s *inDays) {
			for _, bed := range old.Beds {
				s.Days = append(s.Days, float64(bed.Hours)/24)
			}
		})
	}
	twice := converted(func(old doubling, s *inDays) { s.Days = slices.Repeat(old.Days, 2) })
	inUnits := parts(kindWith("unit", inDays{}, inDays{}), toDays, twice, renamed("kind ward", "unit"))
	for _, c := range []struct {
		from  *memoryStore
		setup part
		want  []string
	}{
		{store, parts(dropped("field Beds[].Scrap of kind ward"),
			kindWith("ward", moved{Slots: [3]int8{9, 5, 6}, Yield: 1, Speed: 22}, moved{Yield: 3})), []string{
			"{Stats:{Healed:0} Dead:0 Beds:[] Slots:[0 0 0] Yield:3 Rest:1h30m Speed:0}",
			"{Stats:{Healed:20} Dead:2 Beds:[{Hours:36 Clean:true}] Slots:[4 5 6] Yield:1 Rest:1h30m Speed:22}",
		}},
		{store, inUnits, []string{"{Cured:0 Days:[]}", "{Cured:20 Days:[1.5 1.5]}"}},
		// A run applies only the conversions that its program lacked.
		{stoppedHalfway(t, parts(kindWith("ward", inDays{1, []float64{7}}, inDays{}), toDays)), inUnits,
			[]string{"{Cured:0 Days:[]}", "{Cured:1 Days:[7 7]}"}},
		{stoppedHalfway(t, parts(kindWith("ward", inDays{1, []float64{7}}, inDays{}), toDays, twice)), inUnits,
			[]string{"{Cured:0 Days:[]}", "{Cured:1 Days:[7]}"}},
	} {
		if got := storedStates(t, c.from, c.setup); !slices.Equal(got, c.want) {
			t.Errorf("%q\nwant %q", got, c.want)
		}
	}
}

func TestANewFieldStartsAsSetupGivesItInAnyLayout(t *testing.T) {
	store := stoppedHalfway(t, kindWith("ward", sim.None{}, sim.None{}))
	expectDiaries(t, store, func(b *sim.Builder) []sim.Kind[diary] {
		k := sim.DefineKind[diary](b, "ward", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *diary, _ sim.None) { c.Again(sim.Second) })
		for _, line := range []string{"east", "west"} {
			tick.Init(b, sim.Add(k, sim.Vec{}, diary{[]string{line}}), 0, sim.None{})
		}
		return []sim.Kind[diary]{k}
	}, "east", "west")
}

func TestPayloadsPublicationsAndCellsFollowWhatTheirAuthorSays(t *testing.T) {
	type net struct {
		Net   int16
		Yield int8 `default:"7"`
	}
	store := stoppedHalfway(t, func(b *sim.Builder) { carrying(b, smallValue{20, 1}, smallValue{-3, 4}) })
	expectDiaries(t, store, func(b *sim.Builder) []sim.Kind[diary] {
		b.Renamed("publication smallValue", "net")
		for _, what := range []string{"event mail", "publication net", "grid floor"} {
			sim.Convert(b, what, what, func(old smallValue, now *net) { now.Net = int16(old.Cured) - int16(old.Dead) })
		}
		return carrying(b, net{19, 7}, net{-7, 7})
	}, "1 at 7: {Net:19 Yield:7}", "1 at 7: 6 times [{Net:-7 Yield:7}]")
}

func TestDroppedEntitiesAndEventsAreCountedAndForgotten(t *testing.T) {
	type keeper struct {
		Alarm sim.Ref
		Pet   sim.EntityID
	}
	const keepers, pets = 3, 5
	var kind sim.Kind[keeper]
	edition := func(isFirst bool) part {
		return func(b *sim.Builder) {
			kind = sim.DefineKind[keeper](b, "keeper", "")
			call := sim.DefineEvent[sim.None](b, "call", sim.Planned)
			sim.Handle(kind, call, func(c *sim.Context, s *keeper, _ sim.None) {
				call.Send(c, s.Pet, sim.Second, sim.None{})
				c.Again(sim.Second)
			})
			for range keepers {
				call.Init(b, sim.Add(kind, sim.Vec{}, keeper{Pet: keepers + 1}), 0, sim.None{})
			}
			if !isFirst { // the robots get the IDs of the pets, and have no handler for their calls
				parts(idleKind("robot", 2), dropped("kind pet"), dropped("event flee"))(b)
				return
			}
			flee := sim.DefineEvent[sim.None](b, "flee", sim.Planned)
			sim.OnStart(kind, func(c *sim.Context, s *keeper) {
				s.Alarm = flee.Schedule(c, 8*sim.Second, sim.None{})
				c.Cancel(flee.Schedule(c, 9*sim.Second, sim.None{}))
			})
			sim.Handle(kind, flee, func(*sim.Context, *keeper, sim.None) {})
			pet := sim.DefineKind[sim.None](b, "pet", "")
			sim.Handle(pet, call, func(*sim.Context, *sim.None, sim.None) {})
			for range pets {
				sim.Add(pet, sim.Vec{}, sim.None{})
			}
		}
	}
	store := stoppedHalfway(t, edition(true))
	if states := storedStates(t, store, edition(false)); len(states) != keepers {
		t.Errorf("the stored states are %q", states)
	}
	want := []string{
		"the edited model has dropped the entities of kind pet at 5s, 5 in all [edited-model]",
		"the edited model has dropped the pending events flee at 5s, 3 in all [edited-model]",
	}
	for _, regions := range []int{1, 3} {
		out := mustRun(t, editable(t, edition(false)), node.Options{Regions: regions, Restore: store.restore(store.taken[0])})
		if !slices.Equal(out.Warnings, want) || out.Entities != keepers+2 {
			t.Errorf("%d entities, and the warnings %q", out.Entities, out.Warnings)
		}
		sim.Each(out.Final(nil), kind, func(_ sim.EntityID, s *keeper) {
			if s.Alarm != (sim.Ref{}) {
				t.Errorf("the alarm is still %+v", s.Alarm)
			}
		})
	}
}

func TestAnEventOfWhichNoneIsPendingMayJustGo(t *testing.T) {
	store := stoppedHalfway(t, parts(cured(1), mailed("flee", sim.Planned, 0)))
	p := editable(t, parts(cured(1), mailed("", 0, 0)))
	mustRun(t, p, node.Options{Restore: store.restore(store.taken[0])})
}

func TestMistypedEditsAreFaultsOfTheModel(t *testing.T) {
	nothing := converted(func(sim.None, *sim.None) {})
	for want, edit := range map[string]part{
		`Renamed cannot take "ward"`:                        renamed("ward", "unit"),
		`Dropped cannot take "evnt flee"`:                   dropped("evnt flee"),
		`as in "field Cured of kind ward"`:                  dropped("field Cured"),
		"turns kind ward into kind unit, which the model":   renamed("kind ward", "unit"),
		"Dropped names kind wart, which the model does not": dropped("field Dead of kind wart"),
		"field Cured of kind ward, which the model still":   dropped("field Cured of kind ward"),
		"event tick, which the model still declares":        dropped("event tick"),
		`conversion "recount" is declared twice`:            parts(nothing, nothing),
		"has no function":                                   converted[int, int](nil),
		`conversion "recount" of kind ward: `:               converted(func(map[int]int, *int) {}),
	} {
		if _, err := loadEdition(parts(cured(1), edit)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestEntitiesThatWereLeavingSightLeaveItAfterTheFirstKindIsDropped(t *testing.T) {
	watchers := func(b *sim.Builder) []sim.Kind[diary] {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 10, Y: 10}}})
		k := sim.DefineKind[diary](b, "watcher", "")
		leave := sim.DefineEvent[bool](b, "leave", sim.Planned)
		look := sim.DefineEvent[sim.None](b, "look", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *diary) { c.Publish(sim.At(c.Position())) })
		sim.Handle(k, leave, func(c *sim.Context, _ *diary, forGood bool) {
			if forGood {
				c.Remove()
			} else {
				c.Hide()
			}
		})
		sim.Handle(k, look, func(c *sim.Context, d *diary, _ sim.None) {
			d.note(c, len(c.Near(20, sim.AnyKind)))
		})
		watcher := sim.Add(k, sim.Vec{X: 1, Y: 1}, diary{})
		look.Init(b, watcher, editedAt, sim.None{})
		look.Init(b, watcher, editedAt.Add(2*sim.Second), sim.None{})
		for _, forGood := range []bool{false, true} {
			other := sim.Add(k, sim.Vec{X: 9, Y: 9}, diary{})
			leave.Init(b, other, editedAt.Add(-500*sim.Millisecond), forGood)
		}
		return []sim.Kind[diary]{k}
	}
	store := stoppedHalfway(t, func(b *sim.Builder) {
		sim.DefineKind[sim.None](b, "first", "")
		watchers(b)
	})
	expectDiaries(t, store, func(b *sim.Builder) []sim.Kind[diary] {
		b.Dropped("kind first")
		return watchers(b)
	}, "1 at 5: 2", "1 at 7: 0")
}

func TestPendingMovesOnAGridSurviveTheDroppingOfManyKinds(t *testing.T) {
	idle := []string{"a", "b", "c", "d", "e"}
	payload, shown := smallValue{20, 1}, smallValue{-3, 4}
	store := stoppedHalfway(t, func(b *sim.Builder) {
		for _, name := range idle {
			sim.DefineKind[sim.None](b, name, "")
		}
		carrying(b, payload, shown)
	})
	expectDiaries(t, store, func(b *sim.Builder) []sim.Kind[diary] {
		for _, name := range idle {
			b.Dropped("kind " + name)
		}
		return carrying(b, payload, shown)
	}, "1 at 7: {Cured:20 Dead:1}", "1 at 7: 6 times [{Cured:-3 Dead:4}]")
}
