// Package queue simulates networks of queueing stations, for which theory has exact answers.
package queue

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	Arrivals float64      `param:"arrival_rate" default:"0.8 1/s" unit:"1/s" min:"0 1/s" max:"1000000 1/s" unless:"stations" fork:"yes" doc:"without a stations table: rate of arrivals"`
	Service  sim.Duration `param:"service" default:"1 s" above:"0 s" unless:"stations" fork:"yes" doc:"without a stations table: mean service time, or the value of service in service_time"`
	Servers  int          `param:"servers" default:"1" min:"1" unless:"stations" fork:"yes" doc:"without a stations table: number of servers"`
	Patience sim.Duration `param:"patience" default:"0 s" min:"0 s" unless:"stations" fork:"yes" doc:"without a stations table: mean time until a waiting customer gives up; 0 means never"`
	Stations []Station    `param:"stations" table:"yes" default:"" doc:"the stations of a network"`
	Routes   []Route      `param:"routes" table:"yes" default:"" doc:"where customers go after service; the rest leave"`
	Traffic  float64      `param:"traffic" default:"1" min:"0" max:"100" fork:"yes" doc:"scale factor of every arrival rate"`
	Urgent   float64      `param:"urgent" default:"0" min:"0" max:"1" fork:"yes" doc:"fraction of customers who are served first, without preemption"`
	Transit  sim.Duration `param:"transit" default:"1 s" min:"0 s" doc:"travel time to a station; also the lookahead. A closed network must state it"`
	Warmup   sim.Duration `param:"warmup" time:"point" default:"10 min" min:"0 s" doc:"initial period excluded from the results"`

	ServiceTime string `param:"service_time" default:"" added:"yes" fork:"yes" doc:"distribution of the service time, such as lognormal(1 s, 0.5) or uniform(0 s, 2 * service); by default exponential(service)"`
	Capacity    int    `param:"capacity" default:"0" min:"0" unless:"stations" added:"yes" fork:"yes" doc:"without a stations table: maximum number of customers waiting or in service, beyond which arrivals are lost; 0 means no limit"`
	Customers   int    `param:"customers" default:"0" min:"0" max:"1000000" added:"yes" doc:"customers at the first station at the start, such as the population of a closed network"`
}

// RequiredParams asks a closed network for transit, which lengthens each customer's cycle.
func (p *Params) RequiredParams() []sim.ParamError {
	if p.Customers == 0 || len(p.Routes) == 0 {
		return nil
	}
	return []sim.ParamError{{Path: "params.transit", Reason: "missing: the travel time between " +
		`stations lowers the throughput of a closed network; write "transit: 0 s" if there is none`}}
}

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "queue",
		Summary: "open and closed queueing networks, with priorities and impatient customers",
		Doc: "Customers arrive at stations as Poisson processes, wait for a server, and then move on to another station " +
			"or leave. Service times have any distribution, patience is exponential, and capacity may be limited. " +
			"Without a stations table there is one station.",
		Source:  "J. Jackson, Networks of waiting lines, Operations Research 5, 1957",
		Check:   "Agrees with the formulas for M/M/1, M/M/1/K, M/G/1, Erlang A, B and C, Cobham's priorities, Jackson networks and mean value analysis.",
		Titles:  resultTitles(),
		Version: 1,

		Corrections: compat.Counted("queue"),
	}, setup)
}

// A customer's class is both its priority and its label in the series wait.
const (
	urgent = iota
	ordinary
)

type customer struct{ Class int }

type station struct {
	Line sim.Queue[customer]
	// _undigested_list notes when each service with a memory began. Digests leave out a field of
	// this name.
	_undigested_list script.Notes `default:""`
}

// A source is an entity of its own so that it has its own random stream: arrivals then stay the
// same when service changes, which common and antithetic random numbers rely on.
type source struct{ Station int }

// model is what the handlers share. It does not change after setup.
type model struct {
	*Params
	*network
	emit             sim.Event[sim.None]
	arrive, finish   sim.Event[customer]
	servers          *sim.Resource[station, customer]
	inSystem         sim.Gauge
	wait             sim.LabeledSample
	delayed, reneged sim.Counter
	services         []*service
	// limited is set if a station has a capacity.
	limited bool
	// blocked is defined only if limited is set.
	blocked sim.LabeledCounter
	// served is defined only if there are customers at the start.
	served sim.LabeledCounter
}

func setup(b *sim.Builder, p *Params) error {
	if b.Space().Kind != sim.NoSpace {
		return sim.BadParam("space", "stations have no positions: omit space")
	}
	n, err := newNetwork(b, p)
	if err != nil {
		return err
	}
	services, err := newServices(p)
	if err != nil {
		return err
	}
	if err := p.checkStations(); err != nil {
		return err
	}
	if slices.ContainsFunc(services, (*service).hasMemory) {
		b.Uses(feature.RandomWait)
	}
	b.AllowSpeculation()
	b.SetReusable()
	b.SetLimits(sim.Limits{Lookahead: p.Transit, LocalSends: true})
	b.SetEnd(sim.Time(2 * sim.Hour))
	m := &model{
		Params: p, network: n, services: services,
		limited:  slices.ContainsFunc(n.stations, func(s Station) bool { return s.Capacity > 0 }),
		emit:     sim.DefineEvent[sim.None](b, "emit", sim.Planned),
		arrive:   sim.DefineEvent[customer](b, "arrive", sim.Planned),
		finish:   sim.DefineEvent[customer](b, "finish", sim.Planned),
		inSystem: sim.DefineGauge(b, "in_system", "", "customers waiting or in service", 0),
		wait:     sim.DefineLabeledSample(b, "wait", "s", "time waited for a server, after the warm-up", []string{"urgent", "ordinary"}),
		delayed:  sim.DefineCounter(b, "delayed", "", "services that followed a wait, after the warm-up"),
		reneged:  sim.DefineCounter(b, "reneged", "", "customers who gave up, after the warm-up"),
	}
	stations := sim.DefineKind[station](b, "station", "servers with a queue")
	spec := sim.ResourceSpec[station, customer]{
		Name: "station", Queue: func(s *station) *sim.Queue[customer] { return &s.Line }, Start: m.onService, Renege: m.onRenege,
	}
	sources := sim.DefineKind[source](b, "source", "sends new customers to a station")
	for i, s := range n.stations {
		spec.Labels, spec.Servers = append(spec.Labels, s.Name), append(spec.Servers, s.Servers)
		n.Place(sim.Add(stations, sim.Vec{}, station{Line: sim.Queue[customer]{Label: i}}), i)
		n.Place(sim.Add(sources, sim.Vec{}, source{i}), i)
	}
	m.servers = sim.DefineResource(b, stations, spec)
	if m.limited {
		m.blocked = sim.DefineLabeledCounter(b, "blocked", "", "customers who found a station full, after the warm-up", spec.Labels)
	}
	if p.Customers > 0 {
		m.served = sim.DefineLabeledCounter(b, "served", "", "services completed, after the warm-up", spec.Labels)
	}
	sim.OnStart(sources, m.scheduleEmit)
	sim.OnFork(sources, m.redrawEmit)
	sim.OnFork(stations, m.redrawStation)
	sim.Handle(sources, m.emit, m.onEmit)
	sim.Handle(stations, m.arrive, m.onArrive)
	sim.Handle(stations, m.finish, m.onFinish)
	m.addCustomers(b)
	m.draw(b, stations, sources)
	b.Results(m.results)
	return nil
}

// addCustomers adds those who are there at the start. Their classes are not drawn, because in a
// closed network that draw would never average out.
func (m *model) addCustomers(b *sim.Builder) {
	for i := range m.Customers {
		j := customer{ordinary}
		if float64(i) < math.Round(m.Urgent*float64(m.Customers)) {
			j.Class = urgent
		}
		m.arrive.Init(b, m.Entity(0), 0, j)
	}
}

// draw declares how the live view shows the model.
func (m *model) draw(b *sim.Builder, stations sim.Kind[station], sources sim.Kind[source]) {
	sim.Draw(stations, sim.Style[station]{
		Label: func(_ sim.EntityID, s *station) string { return m.stations[s.Line.Label].Name },
		Derived: map[string]func(*station) float64{
			"queue_length": func(s *station) float64 { return float64(s.Line.Waiting()) },
			"share_busy":   func(s *station) float64 { return float64(s.Line.Busy()) / float64(m.stations[s.Line.Label].Servers) },
		},
		Colour: "share_busy", Size: "queue_length",
	})
	b.DescribeAttribute("queue_length", "customers", "customers who wait for a server")
	b.DescribeAttribute("share_busy", "1", "share of the station's servers that are busy")
	sim.Draw(sources, sim.Style[source]{
		Label:  func(_ sim.EntityID, s *source) string { return "arrivals at " + m.stations[s.Station].Name },
		Hidden: true,
	})
	sim.DrawEdges(m.Network, stations, sim.EdgeStyle[station]{
		Name: "expected flow", Unit: "1/h", Doc: "customers that the busy servers send this way",
		Value: m.flow,
	})
	b.Plot("Customers", "in_system", "station_waiting", "station_busy")
	b.Plot("Time waited for a server", "station_wait")
}

// flow returns the customers per hour that the busy servers of a station send along a route.
func (m *model) flow(route sim.Arc, s *station) float64 {
	services := float64(sim.Hour) / float64(m.services[route.From].mean)
	return float64(s.Line.Busy()) * services * m.Routes[route.Edge].Probability
}

func (m *model) scheduleEmit(c *sim.Context, s *source) {
	if rate := m.stations[s.Station].Arrivals * m.Traffic; rate > 0 {
		m.emit.Schedule(c, sim.FromSeconds(c.Rand().Exp(1/rate)), sim.None{})
	}
}

func (m *model) onEmit(c *sim.Context, s *source, _ sim.None) {
	j := customer{ordinary}
	if c.Rand().Bernoulli(m.Urgent) {
		j.Class = urgent
	}
	m.arrive.Send(c, m.Entity(s.Station), m.Transit, j)
	m.scheduleEmit(c, s)
}

func (m *model) onArrive(c *sim.Context, s *station, j customer) {
	if room := m.stations[s.Line.Label].Capacity; room > 0 && s.Line.Busy()+s.Line.Waiting() >= room {
		if c.Now() >= sim.Time(m.Warmup) {
			m.blocked.Add(c, s.Line.Label, 1)
		}
		return
	}
	m.inSystem.Add(c, 1)
	m.servers.Request(c, s, j, j.Class, m.drawPatience(c, s))
}

func (m *model) drawPatience(c *sim.Context, s *station) sim.Duration {
	if mean := m.stations[s.Line.Label].Patience; mean > 0 {
		return c.Rand().ExpDuration(mean)
	}
	return sim.Forever
}

func (m *model) redrawEmit(c *sim.Context, s *source) {
	m.emit.Withdraw(c)
	m.scheduleEmit(c, s)
}

// redrawStation draws the patience and the rest of each service anew.
func (m *model) redrawStation(c *sim.Context, s *station) {
	m.servers.RenewPatience(c, s, func(customer) sim.Duration { return m.drawPatience(c, s) })
	service := m.services[s.Line.Label]
	noteOf := s._undigested_list.ByDue(0, c.Now())
	for _, was := range m.finish.Withdraw(c) {
		m.finish.ScheduleAt(c, service.redraw(c, noteOf(was.At), was.At), was.Payload)
	}
}

func (m *model) onService(c *sim.Context, s *station, j customer, waited sim.Duration) {
	service := m.services[s.Line.Label]
	end := m.finish.Schedule(c, service.draw(c.Rand()), j)
	if service.hasMemory() {
		s._undigested_list.Add(c.Now(), 0, end.At, 1)[noteBegan] = uint64(c.Now())
	}
	if c.Now() < sim.Time(m.Warmup) {
		return
	}
	m.wait.Observe(c, j.Class, waited.Seconds())
	if waited > 0 {
		m.delayed.Add(c, 1)
	}
}

func (m *model) onRenege(c *sim.Context, _ *station, _ customer) {
	m.inSystem.Add(c, -1)
	if c.Now() >= sim.Time(m.Warmup) {
		m.reneged.Add(c, 1)
	}
}

func (m *model) onFinish(c *sim.Context, s *station, j customer) {
	m.inSystem.Add(c, -1)
	if m.Customers > 0 && c.Now() >= sim.Time(m.Warmup) {
		m.served.Add(c, s.Line.Label, 1)
	}
	if route := m.next(s.Line.Label, c.Rand()); route != nil {
		m.arrive.Send(c, m.Entity(route.To), route.Delay, j)
	}
	m.servers.Release(c, s)
}
