package platforms_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestACapacityFollowsItsRota(t *testing.T) {
	for rule, hours := range map[string]float64{
		"{at: 1 h, do: pass}":                  14*6 + 10*3,
		"{at: 10 h, do: doctors.resize(1)}":    2*6 + 12*1 + 10*3, // until the next step
		"{at: 8 h, do: doctors.resize(1)}":     14*1 + 10*3,       // after the step of that instant
		"{at: 12 h, do: doctors.switch_off()}": 4*6 + 8*3,
		"{at: 12 h, do: doctors.fail()}":       4*6 + 8*3,
	} {
		t.Run(rule, func(t *testing.T) {
			platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 1 d
tables:
  rota: {repeat: 1 d, rows: {"8:00": 6, "22:00": 3}}
templates:
  ward:
    parts: {doctors: {is: resource, capacity: rota(now)}, doctor: {is: ticket, for: doctors}}
    rules: [%s]
platforms: [{template: ward}]
`, rule)).Run().Expect("ward.doctors.capacity.mean", hours/24, 1e-12)
		})
	}
}

// stay is a request in whole seconds, with what becomes of it.
type stay struct {
	at, priority, amount, hold, patience int
	// order is the place among the arrivals, and left what remains of the hold.
	order, left         int
	begun               bool
	ends, interruptions int
}

func (s *stay) compare(o *stay) int {
	return cmp.Or(cmp.Compare(s.priority, o.priority), cmp.Compare(s.order, o.order))
}

// ward is a resource as the manual describes it, which looks at every second.
type ward struct {
	preemption, shiftEnd string
	capacity             int
	line, holders        []*stay
}

func amountOf(stays []*stay) (sum int) {
	for _, s := range stays {
		sum += s.amount
	}
	return sum
}

// interruptUntil interrupts the last holders until at most the given amount is in use.
func (w *ward) interruptUntil(most int, manner string) {
	for amountOf(w.holders) > most {
		last := slices.MaxFunc(w.holders, (*stay).compare)
		w.holders = slices.DeleteFunc(w.holders, func(s *stay) bool { return s == last })
		w.line = append(w.line, last)
		last.interruptions++
		if manner == "restart" {
			last.left = last.hold
		}
	}
}

func (w *ward) serve() {
	if w.shiftEnd != "finish" {
		w.interruptUntil(w.capacity, w.shiftEnd)
	}
	for len(w.line) > 0 {
		first := slices.MinFunc(w.line, (*stay).compare)
		safe := slices.DeleteFunc(slices.Clone(w.holders), func(s *stay) bool {
			return w.preemption != "none" && s.priority > first.priority
		})
		if amountOf(safe)+first.amount > w.capacity {
			return
		}
		w.interruptUntil(w.capacity-first.amount, w.preemption)
		w.line = slices.DeleteFunc(w.line, func(s *stay) bool { return s == first })
		w.holders = append(w.holders, first)
		first.begun = true
	}
}

// refuse ends the stay that pick chooses among those that have not begun, if it chooses one.
func (w *ward) refuse(now int, pick func([]*stay) *stay) bool {
	waiting := slices.DeleteFunc(slices.Clone(w.line), func(s *stay) bool { return s.begun })
	slices.SortFunc(waiting, func(a, b *stay) int { return a.order - b.order })
	chosen := pick(waiting)
	if chosen == nil {
		return false
	}
	chosen.ends = now
	w.line = slices.DeleteFunc(w.line, func(s *stay) bool { return s == chosen })
	return true
}

// run finds when each stay ends, with shifts of 10 seconds. The stays are ordered by arrival.
func (w *ward) run(stays []*stay, shifts []int, room, end int) {
	for now := range end {
		w.capacity = shifts[now/10%len(shifts)]
		w.holders = slices.DeleteFunc(w.holders, func(s *stay) bool {
			s.left--
			s.ends = now
			return s.left == 0
		})
		for _, s := range stays {
			if s.at == now {
				w.line = append(w.line, s)
			}
		}
		surplus := func(waiting []*stay) *stay {
			if len(waiting) <= room {
				return nil
			}
			return waiting[len(waiting)-1]
		}
		impatient := func(waiting []*stay) *stay {
			if at := slices.IndexFunc(waiting, func(s *stay) bool { return s.at+s.patience == now }); at >= 0 {
				return waiting[at]
			}
			return nil
		}
		for again := true; again; again = w.refuse(now, impatient) {
			w.serve()
			for w.refuse(now, surplus) {
			}
		}
	}
}

func TestShiftsAndPreemptionInterruptAsBruteForceDoes(t *testing.T) {
	for seed := uint64(0); seed < 18; seed += tier.Pick[uint64](4, 1) {
		r := rand.New(rand.NewPCG(seed, 2))
		w := ward{
			preemption: []string{"none", "resume", "restart"}[seed%3],
			shiftEnd:   []string{"finish", "resume", "restart"}[seed/3%3],
		}
		shifts := []int{4, r.IntN(4), 1 + r.IntN(5)}
		room := 3 + r.IntN(12)
		stays := make([]*stay, 40)
		at := 0
		for i := range stays {
			at += r.IntN(4)
			hold := 1 + r.IntN(8)
			stays[i] = &stay{at: at, priority: r.IntN(3), amount: 1 + r.IntN(2), hold: hold,
				patience: r.IntN(40), order: i, left: hold}
		}
		w.run(stays, shifts, room, 600)
		table := "x (m),y (m),comes (s),rank,size,work (s),bears (s),ends (s),hits\n"
		interruptions := 0
		for i, s := range stays {
			table += fmt.Sprintf("%d,0,%d,%d,%d,%d,%d,%d,%d\n",
				100*i, s.at, s.priority, s.amount, s.hold, s.patience, s.ends, s.interruptions)
			interruptions += s.interruptions
		}
		// A request and its answer take a second each, so the resource's clock is a second behind.
		result := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 600 s
lookahead: 1 s
tables:
  rota: {repeat: 30 s, rows: {1 s: %d, 11 s: %d, 21 s: %d}}
templates:
  ward:
    parts: {beds: {is: resource, capacity: rota(now), queue: %d, preemption: %s, shift_end: %s}}
  guest:
    vars: {comes: 0 s, rank: 0, size: 1, work: 0 s, bears: 0 s, ends: 0 s, hits: 0}
    parts: {bed: {is: ticket, for: beds}}
    rules:
      - {on: start, after: comes, do: "bed.request(priority=rank, amount=size, hold=work, patience=bears)"}
      - {on: bed.interrupted, if: bed.waits and not bed.holds, do: hits -= 1}
      - {on: bed.resumed, if: bed.holds, do: count(resumptions)}
      - {on: [bed.released, bed.refused], do: "observe(error, abs(now - 2 s - ends) / (1 s) + abs(hits))"}
platforms: [{template: ward}, {template: guest, table: guests.csv}]
results: {came: ward.beds.wait.count + ward.beds.refused + ward.beds.waiting.last}
`, shifts[0], shifts[1], shifts[2], room, w.preemption, w.shiftEnd), "guests.csv", table).Run(3)
		result.Expect("error.count", 40, 0)
		result.Expect("error.max", 0, 0)
		result.Expect("came", 40, 0)
		result.Expect("resumptions", float64(interruptions), 0)
		if w.preemption != "none" || w.shiftEnd != "finish" {
			result.Expect("ward.beds.interrupted", float64(interruptions), 0)
			result.Expect("ward.beds.paused.last", 0, 0)
		}
	}
}

// With one server and pre-emptive resumption, class k stays for
// E[S]/(1 - σₖ₋₁) + Σᵢ≤ₖ λᵢE[S²]/2 / ((1 - σₖ₋₁)(1 - σₖ)), where σₖ is the load of the first k classes.
func TestPreemptivePrioritiesGiveTheirFormula(t *testing.T) {
	tier.Full(t)
	for service, square := range map[string]float64{"exponential(1 h)": 2, "1 h": 1} {
		r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 40000 h
templates:
  shop:
    parts: {lathe: {is: resource, preemption: resume}}
    rules: [{rate: 0.2/h, do: "spawn(job, grade=1)"}, {rate: 0.3/h, do: "spawn(job, grade=2)"}]
  job:
    vars: {grade: 0, came: now}
    parts: {turn: {is: ticket, for: lathe}}
    rules:
      - {on: start, do: "turn.request(priority=grade, hold=%s)"}
      - {on: turn.released, do: "observe(stay, (now - came) / (1 h), label=grade); remove()"}
platforms: [{template: shop}]
results: {first: stay.of(1).mean, second: stay.of(2).mean}
`, service)).Run()
		r.Expect("first", 1+0.2*square/2/0.8, 0.025*square)
		r.Expect("second", 1/0.8+0.5*square/2/(0.8*0.5), 0.08*square)
	}
}

func TestAnInterruptedRequestCanEnd(t *testing.T) {
	for name, c := range map[string]struct{ owner, user string }{
		"the user releases":    {"pass", "berth.release()"},
		"the owner is removed": {"remove()", "pass"},
		"the owner reopens":    {"berths.switch_on()", "pass"},
	} {
		t.Run(name, func(t *testing.T) {
			r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 30 s
lookahead: 100 ms
templates:
  dock:
    parts: {berths: {is: resource, shift_end: resume}}
    rules: [{at: 5 s, do: berths.switch_off()}, {at: 10 s, do: %s}]
  ship:
    parts: {berth: {is: ticket, for: berths}}
    rules:
      - {on: start, do: "berth.request(hold=20 s, patience=1 s)"}
      - {on: berth.interrupted, if: it.reason == "capacity", after: 1 s, do: %s}
      - {on: berth.released, if: not berth.waits, do: count(releases)}
platforms: [{template: dock}, {template: ship}]
`, c.owner, c.user)).Run(2)
			r.Expect("releases", 1, 0)
			r.Expect("dock.berths.interrupted", 1, 0)
			r.Expect("dock.berths.refused", 0, 0)
			r.Expect("dock.berths.paused.last", 0, 0)
			r.Expect("dock.berths.waiting.max", 0, 0)
		})
	}
}

// Each case has three calls at 1 h that take 4 h each, and tables that step at 3 h.
func TestRespondersAndDispatchersFollowTables(t *testing.T) {
	for _, c := range []struct {
		desk, crew, off string
		want            numbers
	}{
		{"", "", "crew.switch_off()", numbers{"done.sum": 5 + 5 + 9, "centre.desk.capacity.last": 1}},
		{"", "", "crew.switch_off(); crew.give_back()", numbers{"done.sum": 5 + 9 + 13}},
		{"cost: inf if rota(now) > 1 else 0", "", "pass", numbers{"done.sum": 7 + 7 + 11}},
		{"cost: inf if it.rating > 1 else 0", "rating: rota(now)", "pass", numbers{"done.sum": 7 + 7 + 11}},
		{"cost: inf if it.task.n < rota(now) else 0", "", "pass", numbers{"done.sum": 7 + 7 + 11}},
		{"queue: rota(now) - 1", "", "pass", numbers{"done.sum": 5 + 5, "centre.desk.refused": 1}},
	} {
		t.Run(c.desk+c.off, func(t *testing.T) {
			r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 20 h
lookahead: 100 ms
messages: {call: {n: number}}
tables:
  rota: {rows: {0 h: 2, 3 h: 1}}
templates:
  centre:
    parts: {desk: {is: dispatcher, task: call, %s}}
    rules: [{at: 1 h, do: "desk.add(call(1)); desk.add(call(1)); desk.add(call(1))"}]
  van:
    vars: {rank: 1}
    parts: {crew: {is: responder, task: call, %s}}
    rules:
      - {when: rota(now) < rank, do: "%s"}
      - {on: crew.assigned, after: 4 h, do: "if crew.busy: observe(done, now / (1 h)); crew.finish()"}
platforms: [{template: centre}, {template: van}, {template: van, vars: {rank: 2}}]
`, c.desk, c.crew, c.off)).Run(2)
			for name, want := range c.want {
				r.Expect(name, want, 0.001)
			}
		})
	}
}

func TestAPauseLastsUntilTheNextShift(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 20 h
tables:
  rota: {rows: {0 h: 1, 3 h: 0, 10 h: 1}}
templates:
  ward: {parts: {beds: {is: resource, capacity: rota(now), preemption: resume}}}
  guest:
    vars: {comes: 1 h, rank: 2}
    parts: {bed: {is: ticket, for: beds}}
    rules: [{on: start, after: comes, do: "bed.request(priority=rank, hold=2 h)"}]
platforms: [{template: ward}, {template: guest}, {template: guest, vars: {comes: 2 h, rank: 1}}]
`).Run()
	r.Expect("ward.beds.wait.max", 0, 0)
	r.Expect("ward.beds.pause.count", 1, 0)
	r.Expect("ward.beds.pause.max", 8*3600, 1e-6)
}

func TestAWeeklyRotaWithoutDaysIsRefused(t *testing.T) {
	for rota, want := range map[string]int{
		`{repeat: 1 week, rows: {"8:00": 3, "20:00": 1}}`:         1,
		`{repeat: 1 d, rows: {"8:00": 3, "20:00": 1}}`:            0,
		`{repeat: 1 week, rows: {"Mon 8:00": 3, "Mon 20:00": 1}}`: 0,
	} {
		c := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
start: 2025-03-03 00:00Z
end: 14 d
tables:
  rota: %s
templates:
  ward: {parts: {beds: {is: resource, capacity: rota(now)}, bed: {is: ticket, for: beds}}}
platforms: [{template: ward}]
`, rota))
		if want > 0 {
			c.Refused("for the rest of the week")
		} else if got := c.Load().Warnings; len(got) > 0 {
			t.Errorf("%s: got the warnings %q", rota, got)
		}
	}
}

// A piece takes 2 h, and the lathe is broken from 1 h to 1.5 h.
func TestAFailureHasItsOwnSetting(t *testing.T) {
	for _, c := range []struct {
		settings string
		hours    float64
	}{
		{"on_failure: resume", 2.5},
		{"on_failure: restart, shift_end: resume", 3.5},
		{"on_failure: finish, shift_end: restart", 2},
		{"capacity: 1", 2.5},
		{"shift_end: restart", 2.5},
	} {
		shop := caseOf(t, `
end: 1 d
lookahead: 0
templates:
  shop:
    parts:
      lathe: {is: resource, %s}
      turn: {is: ticket, for: lathe}
      wear: {is: failure, after: 1 h if now == 0 s else inf, repair: 30 min}
    rules: [{on: start, do: turn.request(hold=2 h)}, {on: turn.released, do: "observe(done, now)"}]
platforms: [{template: shop}]
`, c.settings)
		expectWarningOn(t, shop.Load().Warnings, "on_failure", "")
		shop.Run().Expect("done.sum", 3600*c.hours, 0)
	}
}

// No job ends, so each member of each crew starts exactly one.
func TestANewCrewStartsWhileTheOldOneFinishes(t *testing.T) {
	for settings, started := range map[string]float64{
		"capacity: rota(now)":                                     2,
		"capacity: rota(now), shift_end: overlap":                 1 + 2 + 2 + 1,
		"capacity: rota(now) * days(weekday), shift_end: overlap": 1 + 2 + 2 + 1,
		"capacity: 2 if now < 3 h else 1, shift_end: overlap":     2 + 1,
	} {
		caseOf(t, `
start: 2025-03-03 00:00Z
end: 27 h
tables:
  rota: {repeat: 1 d, rows: {"6:00": 2, "14:00": 2, "22:00": 1}}
  days: {rows: {Sun: 0}, otherwise: 1}
templates:
  works: {parts: {fitters: {is: resource, %s}}}
  job: {parts: {fitter: {is: ticket, for: fitters}}, rules: [{on: start, do: fitter.request(hold=2 d)}]}
platforms: [{template: works}, {template: job, count: 20}]
`, settings).Run().Expect("works.fitters.busy.last", started, 0)
	}
}
