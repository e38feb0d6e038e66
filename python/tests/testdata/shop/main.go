// Shop is a user's model that does what Python must not let reach another run: it keeps values in
// package variables, and reads a file before its command line.
package main

import (
	"os"
	"strconv"
	"sync"

	"github.com/simnode/simnode/cli/light"
	"github.com/simnode/simnode/sim"
)

type params struct {
	Price float64 `default:"1" doc:"price of an item"`
}

type shop struct{ Sold int }

var (
	// highest limits the price. The tests edit the model by setting it with the linker.
	highest = "30"
	// fee is read from fee.txt, and is 0 without that file.
	fee float64

	once       sync.Once
	firstPrice float64
	sales      int
)

func setup(b *sim.Builder, p *params) error {
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	shops := sim.DefineKind[shop](b, "shop", "sells")
	sell := sim.DefineEvent[sim.None](b, "sell", sim.Planned)
	sim.Handle(shops, sell, func(_ *sim.Context, s *shop, _ sim.None) {
		once.Do(func() { firstPrice = p.Price })
		sales++
		s.Sold++
	})
	sell.Init(b, sim.Add(shops, sim.Vec{}, shop{}), 0, sim.None{})
	limit, err := strconv.ParseFloat(highest, 64)
	b.Results(func(*sim.Final) (map[string]any, error) {
		return map[string]any{"income": min(firstPrice, limit) + fee, "sales": sales}, nil
	})
	return err
}

func main() {
	text, _ := os.ReadFile("fee.txt")
	fee, _ = strconv.ParseFloat(string(text), 64)
	light.Main(sim.Define(sim.Model{Name: "shop", Summary: "a shop", Version: 1}, setup))
}
