// Shop is a user's model that does what Python must not let reach another call: it reads a file
// before its command line, and can keep values in package variables.
package main

import (
	"fmt"
	"os"
	"strconv"
	"sync"

	"github.com/simnode/simnode/cli/light"
	"github.com/simnode/simnode/sim"
)

type params struct {
	Price float64 `default:"1" doc:"price of an item"`
	Leaky bool    `default:"false" doc:"whether the results come from package variables"`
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
		if p.Leaky {
			return map[string]any{"income": min(firstPrice, limit) + fee, "sales": sales}, nil
		}
		return map[string]any{"income": min(p.Price, limit) + fee, "sales": 1}, nil
	})
	return err
}

// noteStart appends the id of the process to started.txt, if there is such a file.
func noteStart() {
	if file, err := os.OpenFile("started.txt", os.O_WRONLY|os.O_APPEND, 0); err == nil {
		fmt.Fprintln(file, os.Getpid())
		file.Close()
	}
}

func main() {
	noteStart()
	text, _ := os.ReadFile("fee.txt")
	fee, _ = strconv.ParseFloat(string(text), 64)
	light.Main(sim.Define(sim.Model{Name: "shop", Summary: "a shop", Version: 1}, setup))
}
