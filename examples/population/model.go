package main

import "github.com/simnode/simnode/sim"

// resident is a row of the table of people.
type resident struct {
	X         float64 `col:"x" unit:"m"`
	Y         float64 `col:"y" unit:"m"`
	Age       int     `col:"age" min:"0"`
	Household int     `col:"household"`
	Work      int     `col:"work" default:"-1" fork:"yes" doc:"workplace or school; -1 for none"`
	Town      int     `col:"town"`
}

type params struct {
	People   sim.Rows[resident] `doc:"a row for each person"`
	Seeded   float64            `default:"0.0005" min:"0" max:"1" doc:"share infected at the start"`
	Contacts contacts           `doc:"infectious contacts that a person makes"`
	Latent   sim.Duration       `default:"3 d" above:"0 s" doc:"mean time until a person is ill"`
	Illness  sim.Duration       `default:"5 d" above:"0 s" doc:"mean time for which they infect"`
	Policy   string             `default:"none" enum:"none,close_work,shield_old" fork:"yes"`
	Leak     float64            `default:"0.3" min:"0" max:"1" fork:"yes" doc:"share of banned contacts that happen"`
}

type contacts struct {
	Home float64 `default:"0.3" above:"0" fork:"yes" doc:"per day, with any member of the household"`
	Work float64 `default:"0.2" min:"0" doc:"per day, at work or school"`
	// A row for each age group that makes the contact, and a column for each that receives it.
	Town [3][3]float64 `default:"[[0.1, 0.06, 0.02], [0.03, 0.12, 0.03], [0.02, 0.08, 0.08]]" min:"0" fork:"yes" doc:"per day, by age groups"`
}

// The age groups.
const (
	young = iota
	adult
	old
)

func ageGroups() []string { return []string{"young", "adult", "old"} }

func (r resident) ageGroup() int {
	switch {
	case r.Age < 20:
		return young
	case r.Age < 65:
		return adult
	}
	return old
}

func (r resident) position() sim.Vec { return sim.Vec{X: r.X, Y: r.Y} }

// The settings of contacts. A contact in town with age group g has the setting inTown + g.
const (
	imported = iota
	atHome
	atWork
	inTown
)

// The stages of the disease.
const (
	susceptible = iota
	exposed
	ill
	recovered
)

const (
	day = 24 * sim.Hour
	// hop is the time that a contact takes to reach a place, and then one of its members.
	hop = 30 * sim.Minute
)

type person struct {
	Stage, AgeGroup uint8
	Town            int32
	Home, Work      sim.EntityID
}

// place is a household, a workplace, or one age group of a town.
type place struct{ Members []sim.EntityID }

// cohort is the key of an age group of a town.
type cohort struct{ town, ageGroup int }

type contact struct {
	From    sim.EntityID
	Setting int
}

type infection struct {
	From     sim.EntityID `col:"infector"`
	Setting  string       `col:"setting" size:"8"`
	AgeGroup string       `col:"age_group" size:"5"`
}

// study holds what setup has declared. Handlers only read it.
type study struct {
	*params
	people            sim.Kind[person]
	places            sim.Kind[place]
	visit, expose     sim.Event[contact]
	onset, meet, heal sim.Event[sim.None]
	cases             sim.LabeledCounter
	prevalence        sim.LabeledGauge
	infections        sim.FullTable[infection]
	cohorts           *sim.RowGroups[resident, cohort]
	// sizes holds the number of people in each age group.
	sizes [3]int
}

func model() sim.Model {
	about := sim.Model{Name: "population", Summary: "an epidemic among people from a table", Version: 1}
	return sim.Define(about, setup)
}

func setup(b *sim.Builder, p *params) error {
	b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 300e3, Y: 300e3}}})
	b.SetLimits(sim.Limits{Lookahead: hop})
	m := &study{
		params:     p,
		people:     sim.DefineKind[person](b, "person", "a row of the table"),
		places:     sim.DefineKind[place](b, "place", "passes a contact to one of its members"),
		visit:      sim.DefineEvent[contact](b, "visit", sim.Planned),
		expose:     sim.DefineEvent[contact](b, "expose", sim.Planned),
		onset:      sim.DefineEvent[sim.None](b, "onset", sim.Planned),
		meet:       sim.DefineEvent[sim.None](b, "meet", sim.Planned),
		heal:       sim.DefineEvent[sim.None](b, "heal", sim.Planned),
		cases:      sim.DefineLabeledCounter(b, "cases", "people", "new infections", ageGroups()),
		prevalence: sim.DefineLabeledGauge(b, "ill", "people", "infectious people", ageGroups()),
		infections: sim.DefineFullTable[infection](b, "infections", "who infected whom"),
	}
	sim.Handle(m.places, m.visit, m.onVisit)
	sim.Handle(m.people, m.expose, m.onExpose)
	sim.Handle(m.people, m.onset, m.onOnset)
	sim.Handle(m.people, m.meet, m.onMeet)
	sim.Handle(m.people, m.heal, m.onHeal)
	sim.OnFork(m.people, func(c *sim.Context, s *person) {
		for range m.meet.Withdraw(c) {
			m.planContact(c, s)
		}
	})
	m.addEntities(b)
	b.SetFinalKinds(m.people.Set()) // for the map in the report; nodes need not send the places
	b.Results(m.results)
	return nil
}

func (m *study) addEntities(b *sim.Builder) {
	residents := sim.NewRoster(b, "params.people", m.People)
	homes := sim.GroupRows(residents, func(r resident) int { return r.Household })
	jobs := sim.GroupRows(residents, func(r resident) int { return r.Work }, -1)
	m.cohorts = sim.GroupRows(residents, func(r resident) cohort { return cohort{r.Town, r.ageGroup()} })

	sim.AddRows(m.people, residents, func(r resident) (sim.Vec, person) {
		m.sizes[r.ageGroup()]++
		return r.position(), person{AgeGroup: uint8(r.ageGroup()), Town: int32(r.Town),
			Home: homes.ID(r.Household), Work: jobs.ID(r.Work)}
	})
	newPlace := func(first resident, members []sim.EntityID) (sim.Vec, place) {
		return first.position(), place{members}
	}
	sim.AddRowGroups(m.places, homes, newPlace)
	sim.AddRowGroups(m.places, jobs, newPlace)
	sim.AddRowGroups(m.places, m.cohorts, newPlace)

	seeds := b.Stream("seeds")
	for row := range residents.Len() {
		if seeds.Bernoulli(m.Seeded) {
			m.expose.Init(b, residents.ID(row), 0, contact{Setting: imported})
		}
	}
}

func (m *study) onVisit(c *sim.Context, s *place, visitor contact) {
	m.expose.Send(c, s.Members[c.Rand().IntN(int64(len(s.Members)))], hop, visitor)
}

func (m *study) onExpose(c *sim.Context, s *person, by contact) {
	if s.Stage != susceptible {
		return
	}
	s.Stage = exposed
	m.cases.Add(c, int(s.AgeGroup), 1)
	setting := [...]string{"imported", "home", "work", "town"}[min(by.Setting, inTown)]
	m.infections.Write(c, infection{by.From, setting, ageGroups()[s.AgeGroup]})
	m.onset.Schedule(c, drawStage(c, m.Latent), sim.None{})
}

// drawStage draws the length of a stage from a gamma distribution of shape 4.
func drawStage(c *sim.Context, mean sim.Duration) sim.Duration {
	return sim.FromSeconds(c.Rand().Gamma(4, mean.Seconds()/4))
}

func (m *study) onOnset(c *sim.Context, s *person, _ sim.None) {
	s.Stage = ill
	m.prevalence.Add(c, int(s.AgeGroup), 1)
	m.heal.Schedule(c, drawStage(c, m.Illness), sim.None{})
	m.planContact(c, s)
}

func (m *study) onHeal(c *sim.Context, s *person, _ sim.None) {
	s.Stage = recovered
	m.prevalence.Add(c, int(s.AgeGroup), -1)
}

// rates returns a person's contacts per day, by setting.
func (m *study) rates(s *person) (rates [inTown + 3]float64) {
	rates[atHome] = m.Contacts.Home
	if s.Work != 0 {
		rates[atWork] = m.Contacts.Work
	}
	copy(rates[inTown:], m.Contacts.Town[s.AgeGroup][:])
	return rates
}

func (m *study) planContact(c *sim.Context, s *person) {
	perDay := 0.0
	for _, rate := range m.rates(s) {
		perDay += rate
	}
	m.meet.Schedule(c, c.Rand().ExpDuration(sim.FromSeconds(day.Seconds()/perDay)), sim.None{})
}

// onMeet applies the policy to each contact, so that a fork with another policy changes at once.
func (m *study) onMeet(c *sim.Context, s *person, _ sim.None) {
	if s.Stage != ill {
		return
	}
	m.planContact(c, s)
	rates := m.rates(s)
	setting := c.Rand().Pick(rates[:])
	isBanned := (m.Policy == "close_work" && setting == atWork) ||
		(m.Policy == "shield_old" && setting == inTown+old)
	if isBanned && !c.Rand().Bernoulli(m.Leak) {
		return
	}
	if to, exists := m.placeOf(s, setting); exists {
		m.visit.Send(c, to, hop, contact{c.Self(), setting})
	}
}

func (m *study) placeOf(s *person, setting int) (_ sim.EntityID, exists bool) {
	switch setting {
	case atHome:
		return s.Home, true
	case atWork:
		return s.Work, true
	}
	return m.cohorts.Find(cohort{int(s.Town), setting - inTown})
}

func (m *study) results(f *sim.Final) (map[string]any, error) {
	infectedAtHome := 0
	for row := range m.infections.All(f) {
		if row.Row.Setting == "home" {
			infectedAtHome++
		}
	}
	results := map[string]any{"peak": m.prevalence.Of(f).Max, "at_home": infectedAtHome}
	for group, name := range ageGroups() {
		results["attack_"+name] = m.cases.Of(f).ByLabel[group].Sum / float64(m.sizes[group])
	}
	return results, nil
}
