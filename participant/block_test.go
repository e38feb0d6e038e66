package participant

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

type columns = map[string]node.Packed[float64]

func TestBlockMeansItsSingleInputsAlsoAfterJSON(t *testing.T) {
	p := carts(t)
	block := Input{Name: "steer", IDs: []sim.EntityID{9, 1 << 60, 4},
		Columns: columns{"speed": {0.1, 7, 100}, "brake": {1, 0, 1}, "for": {0.25, 3, 1e-9}, "after": {0, 2, 3}},
		Values:  values{"count": []any{int64(math.MaxInt64), nil, "-5"}, "note": "for all"}}
	var sent Input
	if text, err := json.Marshal(block.portable()); err != nil || json.Unmarshal(text, &sent) != nil {
		t.Fatalf("got %s and error %v, want JSON that decodes", text, err)
	}
	resolved, err := sent.Resolve(p, second)
	i := 0
	for row := range journal.Rows(&resolved) {
		single := Input{Name: "steer", ID: block.IDs[i], Values: values{"count": block.Values["count"].([]any)[i], "note": "for all"}}
		for name, numbers := range block.Columns {
			single.Values[name] = numbers[i]
		}
		if want, err := single.Resolve(p, second); err != nil || !reflect.DeepEqual(*row, want) {
			t.Errorf("row %d is %+v, want %+v, %v", i, *row, want, err)
		}
		i++
	}
	if err != nil || i != 3 {
		t.Errorf("got %d rows and error %v, want 3 rows", i, err)
	}
}

func TestBadBlockIsRefusedWithItsRow(t *testing.T) {
	p := carts(t)
	two := []sim.EntityID{1, 5}
	kindOf := func(id sim.EntityID) (uint16, bool) { return uint16(id%2 ^ 1), id < 9 }
	for want, in := range map[string]Input{
		"row 1, entity 5: speed: NaN is not":        {IDs: two, Columns: columns{"speed": {1, math.NaN()}}},
		"row 0, entity 1: speed: 101 m/s is too":    {IDs: two, Columns: columns{"speed": {101, 1}}},
		"row 1, entity 5: speed: ":                  {IDs: two, Values: values{"speed": []any{"1 kt", "1 kg"}}},
		"row 1, entity 5: count: ":                  {IDs: two, Columns: columns{"count": {1, 1.5}}},
		"row 0, entity 1: count: wrong type":        {IDs: two, Columns: columns{"count": {math.NaN(), 1}}},
		"row 1, entity 5: after: 1e+18 is too":      {IDs: two, Columns: columns{"after": {1, 1e18}}},
		"row 1, entity 5: brake: wrong type":        {IDs: two, Columns: columns{"brake": {1, 2}}},
		"row 0, entity 1: note: wrong type":         {IDs: two, Columns: columns{"note": {1, 2}}},
		"speed has 1 values for 2 entities":         {IDs: two, Columns: columns{"speed": {1}}},
		"speed has 1 values for 0 entities":         {Columns: columns{"speed": {1}}},
		"note has 3 values for 2 entities":          {IDs: two, Values: values{"note": []any{"a", "b", "c"}}},
		"speed is specified twice":                  {IDs: two, Columns: columns{"speed": {1, 2}}, Values: values{"speed": 1}},
		`unknown field "sped"`:                      {IDs: two, Columns: columns{"sped": {1, 2}}},
		"it has both a receiver and a list":         {IDs: two, Entity: "cart"},
		"row 0, entity 5: a later row has the same": {IDs: []sim.EntityID{5, 1, 5}},
		"row 1, entity 9: unknown entity":           {IDs: []sim.EntityID{1, 9}},
		"row 1, entity 2: entities of kind wall do": {IDs: []sim.EntityID{1, 2}},
	} {
		in.Name = "steer"
		resolved, err := in.Resolve(p, second)
		if err == nil {
			err = in.CheckReceivers(p, &resolved, kindOf)
		}
		if err == nil || !strings.HasPrefix(err.Error(), "input steer: "+want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestBlockTravelsAloneAndAsItWasSent(t *testing.T) {
	var counts []int
	c := joined(t, func(q Request) (*Reply, error) {
		text, _ := json.Marshal(q)
		counts = append(counts, len(q.Inputs))
		if len(text) > gate.MaxBlock || len(counts) == 2 && q.Inputs[0].Columns["speed"][0] != 0 {
			t.Errorf("request %d has %d bytes, or a later value; "+
				"want at most %d bytes and the original value",
				len(counts), len(text), gate.MaxBlock)
		}
		return arrived(q), nil
	})
	block := func(n int) Input {
		return Input{Name: "steer", IDs: make([]sim.EntityID, n), Columns: columns{"speed": make([]float64, n)}}
	}
	single := Input{Name: "steer", Entity: "cart"}
	large := block(280_000)
	for _, in := range []Input{single, large, block(290_000), single, single} {
		c.Send(in)
	}
	large.Columns["speed"][0] = 1
	step := advance(t, c, 2*second)
	if !reflect.DeepEqual(counts, []int{1, 1, 2}) || len(step.Refused) != 1 || !strings.Contains(step.Refused[0].Reason, "split the entities") {
		t.Errorf("requests with %v inputs, and %d refusals; "+
			"want [1 1 2] and 1 refusal that suggests a split",
			counts, len(step.Refused))
	}
}
