package queue

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

// Station is a row of the stations table.
type Station struct {
	Name     string       `col:"name" key:"yes" doc:"name of the station"`
	Service  sim.Duration `col:"service" above:"0 s" doc:"mean service time"`
	Servers  int          `col:"servers" default:"1" min:"1" doc:"number of servers"`
	Arrivals float64      `col:"arrival_rate" default:"0 1/s" unit:"1/s" min:"0 1/s" max:"1000000 1/s" doc:"rate of arrivals from outside"`
	Patience sim.Duration `col:"patience" default:"0 s" min:"0 s" doc:"mean time until a waiting customer gives up; 0 means never"`
}

// Route is a row of the routes table.
type Route struct {
	From        string  `col:"from" doc:"station that has served the customer"`
	To          string  `col:"to" doc:"next station"`
	Probability float64 `col:"probability" min:"0" max:"1" doc:"fraction of the served customers who take this route"`
}

type network struct {
	stations []Station
	// exits are the routes from each station.
	exits [][]exit
}

type exit struct {
	to int
	// cumulative is the probability of this exit and those before it.
	cumulative float64
}

func newNetwork(p *Params) (*network, error) {
	n := &network{stations: p.Stations}
	if len(n.stations) == 0 {
		n.stations = []Station{{Name: "station", Service: p.Service, Servers: p.Servers, Arrivals: p.Arrivals, Patience: p.Patience}}
	}
	index := make(map[string]int, len(n.stations))
	for i, s := range n.stations {
		index[s.Name] = i
	}
	n.exits = make([][]exit, len(n.stations))
	sums := make([]float64, len(n.stations))
	for i, r := range p.Routes {
		for _, name := range []string{r.From, r.To} {
			if _, ok := index[name]; !ok {
				return nil, badRoute(i, "unknown station %q: use a name from params.stations", name)
			}
		}
		from := index[r.From]
		if sums[from] += r.Probability; sums[from] > 1+1e-9 {
			return nil, badRoute(i, "the probabilities of the routes from %q add up to %.10g: lower them to a total of at most 1", r.From, sums[from])
		}
		n.exits[from] = append(n.exits[from], exit{index[r.To], sums[from]})
	}
	return n, nil
}

func badRoute(i int, format string, args ...any) error {
	return &sim.ParamError{Path: "params.routes", Row: i + 1, Reason: fmt.Sprintf(format, args...)}
}

// next draws the station that a customer visits next; ok is false if the customer leaves.
func (n *network) next(from int, r *sim.Rand) (to int, ok bool) {
	if len(n.exits[from]) == 0 {
		return 0, false
	}
	u := r.Float64()
	for _, e := range n.exits[from] {
		if u < e.cumulative {
			return e.to, true
		}
	}
	return 0, false
}
