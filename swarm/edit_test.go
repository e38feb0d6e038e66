package swarm_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// seaOf returns a program with a swarm that has all places for agents, or else only the plain ones.
func seaOf[S any](t *testing.T, isRich bool, edit func(*sim.Builder)) *sim.Program {
	t.Helper()
	spec := swarm.Spec[S]{Name: "sea", Sight: 1, Kinds: []swarm.Kind[S]{{Name: "fish", Count: 9}}}
	if isRich {
		spec.Blocks = swarm.Dividing
		spec.Kinds = append(spec.Kinds, swarm.Kind[S]{Name: "shark", Sight: 20,
			Answer: func(*swarm.Turn[S], *swarm.Agent[S], swarm.Answer[S]) {}})
	}
	_, p, err := program(torus(), 1, spec, func(b *sim.Builder, _ *swarm.Swarm[S]) { edit(b) })
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAnEditOfTheAgentsStateIsOneItem(t *testing.T) {
	type stored struct{ Shape, Sum float64 }
	type shorter struct{ Sum float64 }
	type retyped struct {
		Shape int8
		Sum   float64
	}
	type replaced struct {
		Form int8 `default:"2"`
		Sum  float64
	}
	type renamed struct {
		Form     float64 `was:"Shape"`
		Sum, Age float64
	}
	nothing := func(*sim.Builder) {}
	drop := func(b *sim.Builder) { b.Dropped("field Shape of swarm sea") }
	convert := func(b *sim.Builder) { sim.Convert(b, "kind sea", "sum", func(stored, *shorter) {}) }
	const dropped = "field Shape of swarm sea is dropped"
	for _, isRich := range []bool{false, true} {
		was := schema.Of(seaOf[stored](t, isRich, nothing))
		check := func(p *sim.Program, want ...string) {
			t.Helper()
			got, err := schema.Compare(was, schema.Of(p))
			if err != nil {
				got = []string{"refused: " + err.Error()}
			}
			if !slices.Equal(got, want) {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		}
		check(seaOf[stored](t, isRich, nothing))
		check(seaOf[shorter](t, isRich, nothing), "refused: field Shape of swarm sea was float64 and is now "+
			"missing: if it has a new name or place, tag it `was:\"Shape\"`, and otherwise call "+
			`b.Dropped("field Shape of swarm sea")`)
		check(seaOf[shorter](t, isRich, drop), dropped)
		check(seaOf[renamed](t, isRich, nothing), "field Shape of swarm sea is now named Form",
			"swarm sea has the new field Age, which starts as setup gives it")
		check(seaOf[retyped](t, isRich, nothing), "refused: field Shape of swarm sea was float64 and is now "+
			"int8, which cannot take the stored values without loss: keep its type, or, to lose the stored "+
			`values, give it another name and call b.Dropped("field Shape of swarm sea")`)
		check(seaOf[replaced](t, isRich, drop), dropped, "swarm sea has the new field Form, which starts from 2")
		check(seaOf[stored](t, isRich, convert), "refused: sim.Convert cannot convert the agents of swarm sea: "+
			"remove that call, and use the tags was and default, or b.Dropped")
		if !isRich {
			check(seaOf[shorter](t, false, func(b *sim.Builder) {
				b.Dropped("field Agents[].State.Shape of kind sea")
				b.Dropped("field Parcels[][].State.Shape of kind sea")
				b.Dropped("field [].State.Shape of event sea.parcel")
			}), dropped)
		}
	}
}

// Dropping the fields that the blocks have lost would drop all agents.
func TestBlocksOfAnotherFormAreRefused(t *testing.T) {
	nothing := func(*sim.Builder) {}
	_, err := schema.Compare(schema.Of(seaOf[int](t, false, nothing)), schema.Of(seaOf[int](t, true, nothing)))
	if err == nil || strings.Contains(err.Error(), "Dropped") ||
		strings.Count(err.Error(), "swarm sea was stored with other sights, claims or Spec.Blocks") != 1 {
		t.Errorf("got %v", err)
	}
}

func TestTheSpotCheckNamesAFieldOfTheAgentsOnce(t *testing.T) {
	type state struct{ Sum float64 }
	tally := func(sum float64) *schema.Tally {
		type agents = []swarm.Agent[state]
		p := seaOf[state](t, false, func(*sim.Builder) {})
		block := reflect.New(p.Declared().States[0])
		held := agents{{State: state{sum}}}
		block.Elem().FieldByName("Agents").Set(reflect.ValueOf(held))
		block.Elem().FieldByName("Parcels").Set(reflect.ValueOf([]agents{held}))
		tally := schema.NewTally(schema.Of(p))
		tally.AddState(0, 1, block.UnsafePointer())
		return tally
	}
	got, inSwarm := tally(1).Differences(tally(2).Hashes())
	if !slices.Equal(got, []string{"field Sum of swarm sea"}) || !inSwarm {
		t.Errorf("got %q", got)
	}
}
