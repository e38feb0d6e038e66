package queue

import (
	"fmt"
	"testing"
)

func TestRoundedSharesLetNobodyLeave(t *testing.T) {
	for _, c := range []struct {
		shares             []float64
		isOpen, isOnlyExit bool
		isScaled           bool
	}{
		{shares: []float64{0.33, 0.33, 0.33}, isOpen: true, isScaled: true},
		{shares: []float64{0.666, 0.333}, isOpen: true, isScaled: true},
		{shares: []float64{0.16, 0.16, 0.16, 0.16, 0.16, 0.16}, isOpen: true, isScaled: true},
		{shares: []float64{0.14, 0.14, 0.14, 0.14, 0.14, 0.14, 0.14}, isOpen: true, isScaled: true},
		{shares: []float64{0.41, 0.27, 0.31}, isScaled: true},
		{shares: []float64{0.5, 0.3, 0.19}, isOpen: true},
		{shares: []float64{0.5, 0.49}, isOpen: true},
		{shares: []float64{0.3, 0.3, 0.3}, isOpen: true},
		{shares: []float64{0.99}, isOpen: true},
		{shares: []float64{0.33, 0.33, 0.33}, isOpen: true, isOnlyExit: true},
	} {
		p := &Params{Stations: []Station{{Name: "desk"}}}
		if c.isOpen {
			p.Stations[0].Arrivals = 1
		}
		for i, share := range c.shares {
			name := fmt.Sprint("s", i)
			p.Stations = append(p.Stations, Station{Name: name})
			p.Routes = append(p.Routes, Route{From: "desk", To: name, Probability: share})
			if c.isOnlyExit || !c.isOpen {
				p.Routes = append(p.Routes, Route{From: name, To: "desk", Probability: 1})
			}
		}
		if got := p.sumRoutes()["desk"].isRoundedDown; got != c.isScaled {
			t.Errorf("%+v: scaled is %t", c, got)
		}
	}
}
