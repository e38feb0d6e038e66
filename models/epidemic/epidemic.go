// Package epidemic simulates a stochastic SIR or SEIR epidemic in towns that are linked by travel.
package epidemic

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	Beta       float64      `param:"beta" default:"2" min:"0" max:"1000" fork:"yes" doc:"contacts per day of an infectious person; each contact with a susceptible person infects them"`
	Gamma      float64      `param:"gamma" default:"1" min:"0.0001" max:"1000" fork:"yes" doc:"rate of recovery per day"`
	Latent     sim.Duration `param:"latent" default:"0 d" min:"0 d" added:"yes" fork:"yes" doc:"mean time from infection to being infectious; 0 means immediately"`
	Infected   int64        `param:"infected" default:"1" min:"1" doc:"people who are infectious at the start"`
	Population int64        `param:"population" default:"50" min:"1" max:"10000000000" unless:"towns" doc:"without a towns table: people in the only town"`
	Towns      []Town       `param:"towns" table:"yes" default:"" doc:"the towns"`
	Origin     string       `param:"origin" default:"" doc:"name of the town of the first cases; by default the first town"`
	Travel     float64      `param:"travel" default:"0.001" min:"0" max:"1" needs:"towns>1" fork:"yes" doc:"journeys per person per day, before the effect of distance"`
	Reach      float64      `param:"reach" default:"500 km" unit:"m" min:"1 m" needs:"towns>1,travel,decay" fork:"yes" doc:"distance from which travel falls off"`
	Decay      float64      `param:"decay" default:"2" min:"0" max:"10" needs:"towns>1,travel" fork:"yes" doc:"exponent with which travel falls off"`
	Transit    sim.Duration `param:"transit" default:"12 h" min:"0 s" needs:"towns>1,travel" doc:"duration of a journey; also how far one region may run ahead of another"`
	Exact      int64        `param:"exact" default:"1000" min:"50" fork:"yes" doc:"a town with more infectious people than this advances in leaps, not case by case"`
}

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "epidemic",
		Summary: "a stochastic SIR or SEIR epidemic in towns that are linked by travel",
		Doc: "People are susceptible, infectious or recovered, and mix evenly within a town. Infectious people carry the " +
			"disease to other towns, more often to large and near ones. Without a towns table there is one town. " +
			"With a latent period, an infected person is first exposed, and not yet infectious.",
		Source:  "N. Bailey, The total size of a general stochastic epidemic, Biometrika 40, 1953",
		Check:   "Agrees with the exact distribution of the final size; with beta 2 and gamma 1, a single case infects nobody in 1/3 of the runs.",
		Titles:  resultTitles(),
		Version: 1,

		Corrections: compat.Counted("epidemic"),
	}, setup)
}

// model is what the handlers share. It does not change after setup.
type model struct {
	*Params
	*world
	eachTown               func(*sim.Final, func(sim.EntityID, residents))
	step, arrive           sim.Event[sim.None]
	leap                   sim.Event[float64] // its length in days
	infectious, travelling sim.Gauge
	reached, exposed       sim.Gauge
	infections, journeys   sim.Counter
}

func setup(b *sim.Builder, p *Params) error {
	if b.Space().Kind != sim.NoSpace {
		return sim.BadParam("space", "distances are computed from params.towns: omit space")
	}
	w, err := newWorld(p)
	if err != nil {
		return err
	}
	b.AllowSpeculation()
	b.SetReusable()
	b.SetLimits(sim.Limits{Lookahead: p.Transit})
	b.SetEnd(sim.Time(365 * sim.Day))
	m := &model{
		Params: p, world: w,
		step:       sim.DefineEvent[sim.None](b, "step", sim.Planned),
		leap:       sim.DefineEvent[float64](b, "leap", sim.Planned),
		arrive:     sim.DefineEvent[sim.None](b, "arrive", sim.Planned),
		infectious: sim.DefineGauge(b, "infectious", "", "infectious people, including travellers", float64(p.Infected)),
		infections: sim.DefineCounter(b, "infections", "", "new cases"),
	}
	if w.hasTravel() {
		m.reached = sim.DefineGauge(b, "towns_reached", "", "towns that have had a case", 1)
		m.travelling = sim.DefineGauge(b, "travelling", "", "infectious people between towns", 0)
		m.journeys = sim.DefineCounter(b, "journeys", "", "journeys of infectious people")
		b.Pictures(m.pictures)
	}
	if p.Latent > 0 {
		m.exposed = sim.DefineGauge(b, "exposed", "", "infected people who are not yet infectious", 0)
		defineTowns(b, m, func(s *latentTown) residents { return residents{&s.Town, &s.Exposed} })
	} else {
		defineTowns(b, m, func(s *town) residents { return residents{town: s} })
	}
	m.draw(b)
	b.Results(m.results)
	return nil
}

// draw declares how the live view shows the model.
func (m *model) draw(b *sim.Builder) {
	if m.Latent > 0 {
		b.Plot("Infectious and exposed people", "infectious", "exposed")
	} else {
		b.Plot("Infectious people", "infectious")
	}
	b.Plot("New cases", "infections")
	if m.hasTravel() {
		b.DrawIn(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: m.bounds()}, func(id sim.EntityID) sim.Vec { return m.place(int(id) - 1) })
		b.Plot("Towns that have had a case", "towns_reached")
	}
}

// rates returns a town's infections, recoveries and proposed journeys per day.
func (m *model) rates(s residents) (infection, recovery, journey float64) {
	infectious, others := float64(s.Infectious), max(1, s.population()-1)
	if m.hasTravel() {
		journey = fp.Unfused(m.Travel * infectious)
	}
	return m.Beta * float64(s.Susceptible) * infectious / float64(others), fp.Unfused(m.Gamma * infectious), journey
}

// onsets returns how many of the exposed people become infectious per day.
func (m *model) onsets(exposed int64) float64 {
	if m.Latent == 0 {
		return 0
	}
	return float64(exposed) * float64(sim.Day) / float64(m.Latent)
}

// eventsPerLeap bounds the expected events of one infectious person in a leap.
const eventsPerLeap = 0.1

func (m *model) schedule(c *sim.Context, s residents) {
	s.Next, s.Leaping = sim.Ref{}, s.Infectious > m.Exact
	switch {
	case s.Leaping:
		// A latent period that is too short to matter must not make the leaps tiny.
		rate := m.Beta + m.Gamma + m.Travel
		days := eventsPerLeap / (rate + min(m.onsets(1), 10*rate))
		m.leap.Schedule(c, fromDays(days), days)
	case s.Infectious > 0 || s.exposed() > 0:
		infection, recovery, journey := m.rates(s)
		s.Next = m.step.Schedule(c, fromDays(c.Rand().Exp(1/(infection+recovery+journey+m.onsets(s.exposed())))), sim.None{})
	}
}

func fromDays(days float64) sim.Duration { return sim.FromSeconds(days * sim.Day.Seconds()) }

// onStep is a step of Gillespie's direct method. The kind of event is drawn now, not when the step
// is scheduled, so that forks differ from their first event.
func (m *model) onStep(c *sim.Context, s residents) {
	infection, recovery, journey := m.rates(s)
	switch c.Rand().Pick([]float64{infection, recovery, journey, m.onsets(s.exposed())}) {
	case 0:
		m.apply(c, s, 1, 0)
	case 1:
		m.apply(c, s, 0, 1)
	case 2:
		m.proposeJourney(c, s)
	default:
		m.becomeInfectious(c, s, 1)
	}
	m.schedule(c, s)
}

// onLeap draws all the events of a short period at once (tau-leaping).
func (m *model) onLeap(c *sim.Context, s residents, days float64) {
	infection, recovery, journey := m.rates(s)
	// Counting each susceptible person at most once keeps the final size free of the leap's bias.
	susceptible := float64(s.Susceptible)
	risk := 1 - fp.Exp(-infection*days/max(1, susceptible))
	infected := min(s.Susceptible, c.Rand().Poisson(susceptible*risk))
	exposed := s.exposed()
	m.apply(c, s, infected, min(s.Infectious, c.Rand().Poisson(recovery*days)))
	if exposed > 0 {
		m.becomeInfectious(c, s, min(exposed, c.Rand().Poisson(min(m.onsets(exposed)*days, float64(exposed)))))
	}
	for range min(s.Infectious, c.Rand().Poisson(journey*days)) {
		m.proposeJourney(c, s)
	}
	m.schedule(c, s)
}

func (m *model) apply(c *sim.Context, s residents, infected, recovered int64) {
	s.Susceptible -= infected
	s.Recovered += recovered
	change := -recovered
	if s.latent == nil {
		change += infected
	} else if infected > 0 {
		*s.latent += infected
		m.exposed.Add(c, float64(infected))
	}
	s.Infectious += change
	m.infectious.Add(c, float64(change))
	if infected > 0 {
		m.infections.Add(c, infected)
	}
}

func (m *model) becomeInfectious(c *sim.Context, s residents, n int64) {
	*s.latent -= n
	s.Infectious += n
	m.exposed.Add(c, float64(-n))
	m.infectious.Add(c, float64(n))
}

// proposeJourney draws a destination by population and accepts it by distance. That gives the
// gravity law without a table of all pairs of towns.
func (m *model) proposeJourney(c *sim.Context, s residents) {
	from, to := int(c.Self())-1, m.pickTown(c.Rand())
	if to == from || !c.Rand().Bernoulli(fp.Pow(1+m.distance(from, to)/m.Reach, -m.Decay)) {
		return
	}
	s.Infectious--
	m.journeys.Add(c, 1)
	m.travelling.Add(c, 1)
	m.arrive.Send(c, sim.EntityID(to+1), m.Transit, sim.None{})
}

func (m *model) onArrive(c *sim.Context, s residents) {
	s.Infectious++
	m.travelling.Add(c, -1)
	if s.Reached == sim.Never {
		s.Reached = c.Now()
		m.reached.Add(c, 1)
		c.Logf("first case, a traveller from %s", m.towns[c.Source()-1].Name)
	}
	m.redraw(c, s)
}

// redraw draws the time of the next step anew.
func (m *model) redraw(c *sim.Context, s residents) {
	if s.Leaping {
		return
	}
	if s.Next != (sim.Ref{}) {
		// Waiting times are memoryless, so the next step can be drawn again at the new rates.
		c.Cancel(s.Next)
	}
	m.schedule(c, s)
}
