package team_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/team"
)

// lab is a cluster of sixteen nodes that has run one study again and again.
type lab struct {
	team.History
	jobs int
}

func hourOfTraffic() team.Study { return team.Study{Model: "traffic", Entities: 1000, Span: 3600} }

// accountOf returns the account of a job whose counts promise 1,000 s of work that divides well.
func accountOf(nodes int, took, done float64) team.Account {
	a := team.Account{Millis: int64(1000 * took), Done: done}
	a.NodeMillis, a.SteadyMillis = a.Millis*int64(nodes), a.Millis
	a.Counts = team.Counts{Seconds: 3600 * done, Events: 1e6, Windows: 100, Workers: 1}
	a.Counts.BusyMicros = int64(1e9 * done)
	return a
}

func (l *lab) finish(nodes int, took float64) {
	l.jobs++
	l.History = l.With(team.Record{Job: fmt.Sprint(l.jobs), Study: hourOfTraffic(), Account: accountOf(nodes, took, 1)})
}

func (l *lab) predict(s team.Study, a team.Account, at team.Situation) team.Prediction {
	return l.Predictor(16, 3).Predict(&team.Job{Request: team.Request{Study: s}, Account: a}, at)
}

func (l *lab) next() team.Prediction {
	return l.predict(hourOfTraffic(), team.Account{}, team.Situation{})
}

func wantLeft(t *testing.T, p team.Prediction, nodes int, want float64, from string) {
	t.Helper()
	if p.Left == nil {
		t.Fatalf("nothing is predicted, want %v s", want)
	}
	if got := p.Left(nodes).Seconds(); math.Abs(got-want) > want/20 || p.From != from {
		t.Errorf("%.0f s by %q, want %v s by %q", got, p.From, want, from)
	}
}

func TestPredictionsIgnoreAnOutlierAndFollowAnEdit(t *testing.T) {
	var l lab
	if p := l.next(); p.Left != nil || p.Pays.Nodes != 0 {
		t.Errorf("without history: %+v", p)
	}
	for _, took := range []float64{300, 3000, 302, 298, 3000} {
		l.finish(4, took)
	}
	wantLeft(t, l.next(), 4, 300, "measured in 3 jobs")
	l.finish(4, 3010)
	wantLeft(t, l.next(), 4, 3000, "measured in 2 jobs")

	longer := hourOfTraffic()
	longer.Span *= 10
	wantLeft(t, l.predict(longer, team.Account{}, team.Situation{}), 4, 30000, "measured in 2 jobs of another size")
}

func TestAJobThatChangedItsNodesCountsLessThanASteadyOne(t *testing.T) {
	var l lab
	l.finish(4, 300)
	mixed := accountOf(4, 500, 1)
	mixed.SteadyMillis /= 2
	l.History = l.With(team.Record{Job: "mixed", Study: hourOfTraffic(), Account: mixed})
	wantLeft(t, l.next(), 4, 300, "measured in 2 jobs")
}

func TestTheClusterFindsTheNodesThatPayFromAnyStart(t *testing.T) {
	for want, took := range map[int]func(n float64) float64{
		1:  func(n float64) float64 { return 1000 * math.Sqrt(n) },
		4:  func(n float64) float64 { return 1200 / min(n, 4) },
		16: func(n float64) float64 { return 1200 / n },
	} {
		for _, nodes := range []int{1, 4, 16} {
			var l lab
			var had []int
			for range 16 {
				l.finish(nodes, took(float64(nodes)))
				had = append(had, nodes)
				if nodes = l.next().Pays.Nodes; nodes == 0 {
					nodes = 16
				}
			}
			if slices.ContainsFunc(had[10:], func(n int) bool { return max(n-want, want-n) > want/4 }) {
				t.Errorf("%d nodes pay, but the jobs had %v", want, had)
			}
		}
	}
}

func TestHistoryIsBoundedAndCountsAJobOnce(t *testing.T) {
	var l lab
	l.finish(2, 100)
	l.jobs--
	l.finish(2, 101)
	if len(l.Records) != 1 {
		t.Errorf("one job has %d records", len(l.Records))
	}
	for range 100 {
		l.finish(2, 100)
	}
	ofOneModel := len(l.Records)
	for i := range 1000 {
		l.History = l.With(team.Record{Job: "x", Study: team.Study{Model: fmt.Sprint(i)}, Account: accountOf(1, 1, 1)})
	}
	if ofOneModel != 32 || len(l.Records) != 512 {
		t.Errorf("%d records of one model, and %d of all", ofOneModel, len(l.Records))
	}
}

func TestPlansCostsServeUntilAJobHasFinished(t *testing.T) {
	var l lab
	waits := accountOf(3, 100, 0.1)
	waits.Counts.Events, waits.Counts.Windows = 1e7, 1e7
	l.History = l.With(team.Record{Job: "running", Study: hourOfTraffic(), Account: waits, Unfinished: true})
	wantLeft(t, l.next(), 1, 1300, "plan's costs")
	if got := l.next().Pays.Nodes; got != 3 {
		t.Errorf("a guess allows %d nodes, want the expected size", got)
	}
	wantLeft(t, l.predict(hourOfTraffic(), waits, team.Situation{}), 3, 900, "its progress")
}

func TestProgressPaceAndTimeLimitCorrectAPrediction(t *testing.T) {
	var l lab
	l.finish(4, 300)
	s, fresh := hourOfTraffic(), team.Account{}
	wantLeft(t, l.predict(s, accountOf(4, 150, 0.5), team.Situation{}), 4, 150, "measured in 1 job, and its progress")
	wantLeft(t, l.predict(s, accountOf(4, 300, 0.1), team.Situation{}), 4, 2700, "its progress")
	wantLeft(t, l.predict(s, fresh, team.Situation{TimeLimit: time.Minute}), 4, 60, "its time limit")
	paced := l.predict(s, fresh, team.Situation{Pace: 2})
	wantLeft(t, paced, 2, 1800, "its pace")
	if paced.Pays.Nodes != 2 {
		t.Errorf("%d nodes for a pace that two keep with reserve", paced.Pays.Nodes)
	}
	for _, at := range []team.Situation{{IsPaused: true}, {HasParticipants: true}} {
		if p := l.predict(s, fresh, at); p.Left != nil {
			t.Errorf("%+v is predicted by %s", at, p.From)
		}
	}
}

func TestASweepScalesWithItsRuns(t *testing.T) {
	var l lab
	s := team.Study{Model: "sweep", Runs: 100}
	l.History = l.With(team.Record{Job: "1", Study: s, Account: team.Account{Millis: 1e5, NodeMillis: 4e5}})
	s.Runs = 200
	wantLeft(t, l.predict(s, team.Account{}, team.Situation{}), 2, 400, "measured in 1 job")
	s.Runs = 32
	wantLeft(t, l.predict(s, team.Account{}, team.Situation{Workers: 16}), 8, 64, "measured in 1 job")
}

func TestAnAllowanceSeldomChanges(t *testing.T) {
	var l lab
	var held team.Allowance
	var history []int
	twin := team.Study{Model: "twin"}
	for age := 10.0; age < 30*24*3600; age += min(max(age/10, 10), 300) {
		a := accountOf(1, age, 0)
		a.Counts.Seconds, a.Counts.BusyMicros = age, int64(1e4*age)
		a.Delayed, a.Behind = true, held.Nodes == 1 // one node is never enough, though it seems so
		held = held.Revise(l.predict(twin, a, team.Situation{Pace: 1}))
		if len(history) == 0 || held.Nodes != history[len(history)-1] {
			history = append(history, held.Nodes)
		}
	}
	if history[0] != 0 || history[1] != 1 || len(history) > 17 {
		t.Errorf("in a month, a twin was allowed %v", history)
	}

	l.finish(1, 5)
	held = l.next().Pays
	if slow := l.predict(hourOfTraffic(), accountOf(1, 100, 0.1), team.Situation{}); held.Nodes != 1 || held.Revise(slow).Nodes != 0 {
		t.Errorf("a job that is far longer than the last keeps %+v", held.Revise(slow))
	}
}

func TestForeseePlaysTheQueue(t *testing.T) {
	takes := func(nodeMinutes time.Duration) func(int) time.Duration {
		return func(nodes int) time.Duration { return nodeMinutes * time.Minute / time.Duration(nodes) }
	}
	f := &floor{nodes: "abc"}
	f.add(team.Claim{ID: "twin", Standing: team.Running, Holds: []string{"a"}})
	f.add(team.Claim{ID: "run", Standing: team.Running, Holds: []string{"b"}, Left: takes(12)})
	f.add(team.Claim{ID: "large", Least: 2, Left: takes(10)})
	f.add(team.Claim{ID: "short", Left: takes(4)})
	f.add(team.Claim{ID: "new", Least: 2})
	f.add(team.Claim{ID: "last", Least: 2, Left: takes(2)})
	outlooks := team.Foresee(f.Cluster, team.Usage{}, func(string) time.Duration { return 2 * time.Minute })
	var got []string
	for _, c := range f.Claims {
		o := outlooks[c.ID]
		start, end := "?", "?"
		if o.Starts {
			start = fmt.Sprint(math.Round(o.Start.Minutes()))
		}
		if o.Ends {
			end = fmt.Sprint(math.Round(o.End.Minutes()))
		}
		got = append(got, c.ID+" "+start+"-"+end)
	}
	if want := "twin ?-?, run ?-10, large 10-15, short 0-4, new 15-?, last ?-?"; strings.Join(got, ", ") != want {
		t.Errorf("got  %s\nwant %s", strings.Join(got, ", "), want)
	}
}

func BenchmarkForeseeAFullQueue(b *testing.B) {
	var l lab
	for range 32 {
		l.finish(4, 300)
	}
	for b.Loop() {
		f, p := &floor{nodes: "abcdefghijklmnop"}, l.Predictor(16, 3)
		for i := range 1000 {
			job := team.Job{Request: team.Request{Study: hourOfTraffic()}}
			job.Study.Variant = fmt.Sprint(i)
			claim := &team.Claim{ID: job.Study.Variant, Least: 1, Most: 4, Usable: strings.Split(f.nodes, "")}
			claim.Left = p.Predict(&job, team.Situation{}).Left
			f.Claims = append(f.Claims, claim)
		}
		team.Foresee(f.Cluster, team.Usage{}, nil)
	}
}
