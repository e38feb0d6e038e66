package platforms_test

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/sim"
)

func numberIn(t *testing.T, row map[string]string, column string) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(row[column], 64)
	if err != nil {
		t.Fatalf("got the row %v, want a number under %s", row, column)
	}
	return x
}

// durationIn reads a column of seconds.
func durationIn(t *testing.T, row map[string]string, column string) sim.Duration {
	t.Helper()
	return sim.Duration(math.Round(numberIn(t, row, column) * 1e9))
}

// ledgerEntry is a row of the tables of testdata/relations.txt, at the time at which the queue
// learns of it.
type ledgerEntry struct {
	at        sim.Time
	who, what string
	amount    float64
}

func ledgerEntries(t *testing.T, rows []map[string]string, lookahead sim.Duration) []ledgerEntry {
	var entries []ledgerEntry
	for _, row := range rows {
		e := ledgerEntry{who: row["who"], what: row["what"], amount: numberIn(t, row, "amount")}
		e.at = sim.Time(numberIn(t, row, "time_ns"))
		if e.what == "asks" || e.what == "quits" {
			e.at = e.at.Add(lookahead)
		}
		entries = append(entries, e)
	}
	// What a customer has sent is recorded a lookahead early, so it stays before the answers.
	slices.SortStableFunc(entries, func(a, b ledgerEntry) int { return cmp.Compare(a.at, b.at) })
	return entries
}

// ledgerAccount is where a customer or a task is.
type ledgerAccount struct {
	// gauge is the one that counts the customer, or "" once the customer has left.
	gauge  string
	weight float64
	since  sim.Time
	served bool
}

// ledger follows each customer of a queue, and adds up what the statistics should say.
type ledger struct {
	warmUp   sim.Time
	accounts map[string]*ledgerAccount
	// areas holds, by gauge, the seconds that all customers have spent there after the warm-up.
	areas map[string]float64
	// came includes those who wait when the warm-up ends.
	came int
	// twice is the number of tasks that were given back and not assigned again.
	twice int
	// waited is the sum of the waits for a first service, in seconds.
	waited float64
}

func newLedger(entries []ledgerEntry, warmUp, end sim.Time) *ledger {
	l := &ledger{warmUp: warmUp, accounts: map[string]*ledgerAccount{}, areas: map[string]float64{}}
	for _, e := range entries {
		if e.at < end {
			l.enter(e)
		}
	}
	for _, a := range l.accounts {
		if a.gauge == "waiting" {
			l.endWait(a, end)
		}
		l.move(a, end, "", 0)
	}
	return l
}

func (l *ledger) enter(e ledgerEntry) {
	a := l.accounts[e.who]
	switch e.what {
	case "asks", "comes":
		l.accounts[e.who] = &ledgerAccount{gauge: "waiting", weight: 1, since: e.at}
	case "served":
		if !a.served && e.at >= l.warmUp {
			l.came++
			l.waited += e.at.Sub(a.since).Seconds()
		}
		a.served = true
		l.move(a, e.at, "busy", e.amount)
	case "paused":
		if a.gauge != "" { // the customer may have quit at this instant
			l.move(a, e.at, "paused", 1)
		}
	case "returned":
		l.move(a, e.at, "waiting", 1)
	case "quits", "refused", "done":
		if a.gauge == "waiting" {
			l.endWait(a, e.at)
		}
		l.move(a, e.at, "", 0)
	}
}

// endWait counts a customer whose wait ends without a service.
func (l *ledger) endWait(a *ledgerAccount, at sim.Time) {
	switch {
	case at < l.warmUp:
	case a.served:
		l.twice++
	default:
		l.came++
	}
}

func (l *ledger) move(a *ledgerAccount, at sim.Time, gauge string, weight float64) {
	l.areas[a.gauge] += a.weight * max(at, l.warmUp).Sub(max(a.since, l.warmUp)).Seconds()
	a.gauge, a.weight = gauge, weight
	a.since = at
}

func TestAllWhoCameAreAccountedForAndLittlesLawHolds(t *testing.T) {
	queues := []struct{ part, table, refused string }{
		{"shop.tills", "requests", "refused.total"},
		{"centre.desk", "tasks", "refused"},
	}
	eachStudy(t, queuePattern(t), 45, func(t *testing.T, _ *rand.Rand, study randomStudy) {
		c := study.open(t)
		r, tables := c.Run(), tablesOf(t, c)
		lookahead := c.Load().Program.Limits.Lookahead
		for _, q := range queues {
			entries := ledgerEntries(t, tables(q.table), lookahead)
			l := newLedger(entries, r.Final.WarmUp(), r.Final.End)
			if l.came < 20 {
				t.Errorf("%s: got %d who came, want at least 20", q.part, l.came)
			}
			served := r.Number(q.part + ".wait.count")
			gone := r.Number(q.part + "." + q.refused)
			there := r.Number(q.part + ".waiting.last")
			if served+gone+there != float64(l.came+l.twice) {
				t.Errorf("%s: got %g served, %g gone and %g still there, want %d and %d given back",
					q.part, served, gone, there, l.came, l.twice)
			}
			expectLittlesLaw(r, q.part, l)
		}
	})
}

// expectLittlesLaw checks the law as an identity: the area under the length of a queue is the sum
// of the times spent in the queue.
func expectLittlesLaw(r *platformtest.Result, part string, l *ledger) {
	period := r.Final.Period().Seconds()
	r.Expect(part+".waiting.mean", l.areas["waiting"]/period, 1e-10)
	r.Expect(part+".busy.mean", l.areas["busy"]/period, 1e-10)
	if l.areas["paused"] > 0 { // only a resource that can interrupt has the gauge
		r.Expect(part+".paused.mean", l.areas["paused"]/period, 1e-10)
	}
	r.Expect(part+".wait.sum", l.waited, 1e-6)
}
