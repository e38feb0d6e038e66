// Command columns is simnode with two more models, whose table and swarm have every type of column
// and values over their whole ranges. .ci/parquet reads its files with other programs.
package main

import (
	"errors"
	"math"

	"github.com/simnode/simnode/cli/light"
	"github.com/simnode/simnode/internal/testing/agenttest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sim"
)

type params struct {
	Rows  int    `param:"rows" default:"70000" doc:"rows to write; the default fills two row groups"`
	Label string `param:"label" default:"fine" doc:"broken makes the results fail"`
}

type row struct {
	Signed   int64    `col:"signed"`
	Unsigned uint64   `col:"unsigned"`
	Small    int8     `col:"small"`
	Flag     bool     `col:"flag"`
	Single   float32  `col:"single"`
	Double   float64  `col:"double"`
	Text     [12]byte `col:"text"`
}

func main() {
	model := sim.Define(sim.Model{Name: "columns", Summary: "every type of column", Version: 1}, setup)
	light.Main(append(models.All(), model, agenttest.Model())...)
}

func setup(b *sim.Builder, p *params) error {
	b.SetEnd(sim.Time(1000 * sim.Hour))
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	writer := sim.DefineKind[struct{ Written int }](b, "writer", "writes the rows")
	next := sim.DefineEvent[sim.None](b, "next", sim.Planned)
	table := sim.DefineTable[row](b, "rows", "random and extreme values")
	sim.DefineTable[row](b, "empty", "no rows")
	sim.DefineSample(b, "unobserved", "s", "has missing statistics")
	sim.OnStart(writer, func(c *sim.Context, _ *struct{ Written int }) { next.Schedule(c, 1, sim.None{}) })
	sim.Handle(writer, next, func(c *sim.Context, s *struct{ Written int }, _ sim.None) {
		bits := c.Rand().Uint64()
		if extremes := []uint64{0, math.MaxUint64, math.MaxInt64, 1 << 63}; s.Written < len(extremes) {
			bits = extremes[s.Written]
		}
		x := c.Rand().Exp(1)
		r := row{int64(bits), bits, int8(bits), bits%3 == 0, float32(x), -1 / x, [12]byte{}}
		copy(r.Text[:], []string{"", "a,\"b\"", "Zürich", "NA"}[bits%4])
		table.Write(c, r)
		if s.Written++; s.Written < p.Rows {
			next.Schedule(c, c.Rand().ExpDuration(20*sim.Second), sim.None{})
		}
	})
	sim.Add(writer, sim.Vec{}, struct{ Written int }{})
	b.Results(func(f *sim.Final) (map[string]any, error) {
		if p.Label == "broken" {
			return nil, errors.New("broken")
		}
		return map[string]any{"third": float64(f.Events) / 3, "even": f.Events%2 == 0}, nil
	})
	return nil
}
