package platformtest

import (
	"math"
	"math/rand/v2"

	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// Resolve returns an input for a named platform, or why it is refused.
func (c *Case) Resolve(at sim.Duration, entity, name string, values map[string]any) (sim.Input, error) {
	c.t.Helper()
	input := participant.Input{Entity: entity, Name: name, Values: values}
	return input.Resolve(c.Load().Program, sim.Time(at))
}

// Send adds an input, which must be accepted, to those of the case.
func (c *Case) Send(at sim.Duration, entity, name string, values map[string]any) {
	c.t.Helper()
	in, err := c.Resolve(at, entity, name, values)
	if err != nil {
		c.t.Fatal(err)
	}
	c.Inputs = append(c.Inputs, in)
}

// RandomInputs draws n inputs that a program accepts, before a time. Many have values at the ends
// of their ranges, and many are simultaneous.
func RandomInputs(p *sim.Program, r *rand.Rand, n int, before sim.Time) (inputs []sim.Input) {
	takers := make([][]sim.EntityID, len(p.Inputs))
	for i, info := range p.Inputs {
		for k, kind := range p.EntityKind {
			if p.Takes(uint16(kind), info) {
				takers[i] = append(takers[i], sim.EntityID(k+1))
			}
		}
	}
	for tries := 0; len(inputs) < n && len(takers) > 0 && tries < 100*n; tries++ {
		i := r.IntN(len(takers))
		if takers[i] == nil {
			continue
		}
		in := sim.Input{
			Time:   sim.Time(r.Int64N(int64(before))),
			Entity: takers[i][r.IntN(len(takers[i]))],
			Name:   p.Inputs[i].Name,
		}
		if r.IntN(2) == 0 {
			in.Time -= in.Time % sim.Time(5*sim.Second)
		}
		for _, f := range p.Inputs[i].Fields {
			in.Values = append(in.Values, randomValue(r, f, len(p.EntityKind)))
		}
		if p.Inputs[i].Check(in.Values) == nil {
			inputs = append(inputs, in)
		}
	}
	return inputs
}

func randomValue(r *rand.Rand, f sim.InputField, entities int) sim.InputValue {
	switch {
	case f.Default != nil && r.IntN(3) == 0:
		return *f.Default
	case f.Type == sim.TextInput:
		return sim.InputValue{Text: f.Enum[r.IntN(len(f.Enum))]}
	case f.Type == sim.BoolInput:
		return sim.InputValue{Whole: r.Int64N(2)}
	case f.Type == sim.EntityInput && r.IntN(8) == 0:
		return sim.InputValue{Whole: r.Int64() >> r.IntN(5)}
	case f.Type == sim.EntityInput:
		return sim.InputValue{Whole: r.Int64N(int64(entities) + 3)}
	}
	low, high := -math.MaxFloat64, math.MaxFloat64
	if f.Min != nil {
		low = *f.Min
	}
	if f.Max != nil {
		high = *f.Max
	}
	share := r.Float64()
	between, usual := low*(1-share)+high*share, math.Pow(10, 8*share-4)
	all := []float64{low, high, 0, math.SmallestNonzeroFloat64, between, between, between, usual,
		usual, usual, -usual}
	return sim.InputValue{Number: all[r.IntN(len(all))]}
}
