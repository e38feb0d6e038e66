package team_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/protocol/team"
)

// This file plays a stream of repeated studies on a virtual clock, through the real schedule,
// history and predictions. Times are in seconds.

const (
	streamNodes    = "abcdefgh"
	streamExpected = 3
	streamTick     = 2.0
	setupTime      = 6.0
	// handoverTime is how long a job stands still when its nodes change, and waits for another's.
	handoverTime = 16.0
	growthPause  = 10 * handoverTime
)

// truth is how a model really behaves. None of this has the form of the predictor's curves.
type truth struct {
	name, owner string
	// alone is the time on one node at the small size.
	alone   float64
	speedup func(nodes float64) float64
	// The share of its simulated time that it has behind it is that of its work to this power.
	unevenness float64
	// misjudged is the factor by which plan's costs overrate its waiting.
	misjudged float64
	least     int
}

func drawTruth(r *rand.Rand, i int) *truth {
	m := &truth{name: fmt.Sprint("model ", i), owner: fmt.Sprint("owner ", i%4), least: 1}
	m.alone = 60 * math.Pow(40, r.Float64())
	m.unevenness, m.misjudged = 0.7+0.7*r.Float64(), math.Exp(r.NormFloat64())
	x := r.Float64()
	switch i % 3 {
	case 0: // ever smaller gains
		m.speedup = func(n float64) float64 { return math.Pow(n, 0.5+0.45*x) }
	case 1: // one busy place sets a ceiling
		m.speedup = func(n float64) float64 { return min(n, 1+3*x) }
	default: // more nodes are slower in the end
		m.speedup = func(n float64) float64 { return n / (1 + 0.1*(n-1) + (0.03+0.3*x)*n*(n-1)) }
	}
	if i%6 == 0 {
		m.least = 5
	}
	return m
}

// streamJob is a job with what becomes of it.
type streamJob struct {
	*truth
	id     string
	number uint64
	job    team.Job
	claim  team.Claim
	// work is its true time on one node, and worked the share of that behind it.
	work, worked float64
	// wrongTime and wrongNodes replace the predictions in a stream that is misled.
	wrongTime  float64
	wrongNodes int

	submitted, started, ended float64
	changed, stalled, steady  float64
	spent, nodeTime           float64

	// outlook and left are what was predicted at the submission.
	outlook team.Outlook
	left    func(nodes int) time.Duration
	// laterEnd is the end that was predicted after a quarter of the work, at the time later.
	later, laterEnd float64
}

// drawStream returns jobs of twelve models and four owners, in order of submission. They come in
// bursts, and would keep the nodes busy for two fifths of the time if each ran on one.
func drawStream(seed uint64, count int) (jobs []*streamJob) {
	r := rand.New(rand.NewPCG(seed, 85))
	var models []*truth
	for i := range 12 {
		models = append(models, drawTruth(r, i))
	}
	edited := slices.MinFunc(models, func(a, b *truth) int { return cmp.Compare(a.alone, b.alone) })
	now := 0.0
	for len(jobs) < count {
		m, burst := models[r.IntN(len(models))], 0.0
		width, length := float64(1+2*r.IntN(2)), float64(1+r.IntN(2))
		for range 1 + r.IntN(4) {
			j := &streamJob{truth: m, id: fmt.Sprint("job-", len(jobs)), number: uint64(len(jobs)), submitted: now}
			j.job.Study = team.Study{Model: m.name, Entities: int(1000 * width), Span: 3600 * length}
			j.work = m.alone * math.Pow(width, 1.15) * length * math.Exp(0.1*r.NormFloat64())
			if r.IntN(30) == 0 {
				j.work *= 4 // an outlier
			}
			if m == edited && len(jobs) > count/2 {
				j.work *= 10 // by an edit of its code, which the study does not show
			}
			j.wrongTime, j.wrongNodes = math.Pow(100, 2*r.Float64()-1), 1+r.IntN(len(streamNodes))
			jobs, burst = append(jobs, j), burst+j.work
		}
		now += r.ExpFloat64() * burst / (0.4 * float64(len(streamNodes)))
	}
	return jobs
}

// knowledge says what a cluster predicts from.
type knowledge string

const (
	learning knowledge = "learning"
	// costsOnly has the counts of a model's latest job, but the time of none that has finished.
	costsOnly knowledge = "plan's costs"
	nothing   knowledge = "nothing"
	// misled multiplies times by 1/100 to 100, and allows any number of nodes.
	misled knowledge = "wrong"
)

// stream is a cluster that works through jobs.
type stream struct {
	knowledge
	now       float64
	jobs      []*streamJob
	history   team.History
	predictor *team.Predictor
	use       team.Usage
	// planAt is when the next plan is due.
	planAt float64
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// playStream runs jobs, and reports whether all have ended in twice the time of their submissions.
func playStream(k knowledge, coming []*streamJob) bool {
	s := &stream{knowledge: k}
	s.remember(team.History{})
	for limit := 2 * coming[len(coming)-1].submitted; s.now < limit; s.now += streamTick {
		for ; len(coming) > 0 && coming[0].submitted <= s.now; coming = coming[1:] {
			s.submit(coming[0])
		}
		if s.now >= s.planAt {
			s.follow()
		}
		for _, j := range s.jobs {
			if len(j.claim.Holds) > 0 {
				s.run(j)
			}
		}
		s.jobs = slices.DeleteFunc(s.jobs, func(j *streamJob) bool { return j.ended > 0 })
		if len(s.jobs)+len(coming) == 0 {
			return true
		}
	}
	return false
}

func (s *stream) remember(h team.History) {
	s.history, s.predictor = h, h.Predictor(len(streamNodes), streamExpected)
}

func (s *stream) predict(j *streamJob) team.Prediction {
	if s.knowledge == nothing {
		return team.Prediction{}
	}
	p := s.predictor.Predict(&j.job, team.Situation{})
	if left := p.Left; s.knowledge == misled && left != nil {
		p.Left = func(nodes int) time.Duration { return seconds(j.wrongTime * left(nodes).Seconds()) }
		p.Pays.Nodes = j.wrongNodes
	}
	return p
}

// claims does what package control does.
func (s *stream) claims() (c team.Cluster) {
	for _, j := range s.jobs {
		p := s.predict(j)
		if j.claim.Standing == team.Queued {
			j.job.Pays = p.Pays
		}
		j.claim.Left = p.Left
		j.claim.Most = max(cmp.Or(j.job.Pays.Nodes, len(streamNodes)), j.least)
		c.Claims = append(c.Claims, &j.claim)
	}
	slices.SortStableFunc(c.Claims, func(a, b *team.Claim) int {
		return cmp.Compare(s.use.Owners[a.Owner], s.use.Owners[b.Owner])
	})
	return c
}

func (s *stream) foresee(of *streamJob) team.Outlook {
	ran := func(id string) time.Duration {
		j := s.jobs[slices.IndexFunc(s.jobs, func(j *streamJob) bool { return j.id == id })]
		return seconds(j.spent - float64(j.job.Account.Millis)/1000)
	}
	return team.Foresee(s.claims(), s.use, ran)[of.id]
}

func (s *stream) submit(j *streamJob) {
	j.submitted, j.started = s.now, -1
	j.claim = team.Claim{ID: j.id, Owner: j.owner, Least: j.least, Usable: strings.Split(streamNodes, "")}
	j.claim.Number = j.number
	s.jobs, s.planAt = append(s.jobs, j), s.now
	j.outlook = s.foresee(j)
	j.left = j.claim.Left
}

// suspend queues the jobs that yield, and reports whether there were any.
func (s *stream) suspend(plan team.Plan) (hasSuspended bool) {
	for _, j := range s.jobs {
		if other := plan.Of(j.id).YieldsTo; other != "" {
			s.charge(j)
			j.stalled = handoverTime
			j.claim.Standing = team.Queued
			j.claim.Holds = nil
			j.claim.Passed = slices.DeleteFunc(j.claim.Passed, func(id string) bool { return id != other })
			hasSuspended = true
		}
	}
	return hasSuspended
}

// follow carries out a plan. As in a cluster, a job starts only once the others have made way.
func (s *stream) follow() {
	idle := len(streamNodes)
	for _, j := range s.jobs {
		idle -= len(j.claim.Holds)
	}
	plan := team.Schedule(s.claims())
	for s.suspend(plan) {
		plan = team.Schedule(s.claims())
	}
	s.planAt = math.Inf(1)
	for _, j := range s.jobs {
		share, c := plan.Of(j.id), &j.claim
		nodes := sorted(share.Nodes)
		isLost := func(node string) bool { return !slices.Contains(nodes, node) }
		onlyGrows := len(c.Holds) > 0 && !slices.ContainsFunc(c.Holds, isLost)
		switch {
		case slices.Equal(nodes, c.Holds):
			continue
		case onlyGrows && s.now < j.changed+growthPause:
			s.planAt = min(s.planAt, j.changed+growthPause)
			continue
		case c.Standing == team.Queued:
			c.Standing, c.Passed = team.Running, share.Passes
			j.stalled += setupTime
			if idle -= len(nodes); idle < 0 {
				j.stalled += handoverTime
			}
			if j.started < 0 {
				j.started = s.now
			}
		}
		if len(c.Holds) > 0 {
			j.stalled = handoverTime
		}
		c.Holds, j.changed = nodes, s.now
	}
}

// run advances a job by one tick.
func (s *stream) run(j *streamJob) {
	nodes := float64(len(j.claim.Holds))
	j.spent += streamTick
	j.nodeTime += nodes * streamTick
	j.steady = max(j.steady, s.now+streamTick-j.changed)
	if j.stalled > 0 {
		j.stalled -= streamTick
	} else {
		j.worked = min(j.worked+streamTick*j.speedup(nodes)/j.work, 1)
	}
	if j.worked == 1 {
		j.ended, s.planAt = s.now+streamTick, s.now
	}
	if j.ended > 0 || j.spent-float64(j.job.Account.Millis)/1000 >= min(max(j.spent/10, 10), 300) {
		s.charge(j)
	}
	if j.later == 0 && j.worked >= 0.25 && j.ended == 0 {
		j.later = s.now
		if o := s.foresee(j); o.Ends {
			j.laterEnd = s.now + o.End.Seconds()
		}
	}
}

// charge logs the account of a job, as its conductor does.
func (s *stream) charge(j *streamJob) {
	a := team.Account{Millis: int64(1000 * j.spent), NodeMillis: int64(1000 * j.nodeTime)}
	a.SteadyMillis, a.Done = int64(1000*j.steady), math.Pow(j.worked, j.unevenness)
	const perWindow = 380e-6 // what plan's costs take for an exchange between eight nodes
	busy := 0.9 * j.work * j.worked
	waiting := j.misjudged * j.work * j.worked * (1/j.speedup(8) - 1.0/8)
	a.Counts = team.Counts{Seconds: a.Done * j.job.Study.Span, BusyMicros: int64(1e6 * busy), Workers: 1}
	a.Counts.Events, a.Counts.Windows = uint64(1e6*busy), uint64(waiting/perWindow)

	s.use = s.use.With(j.owner, a.NodeMillis-j.job.Account.NodeMillis, int64(1000*s.now))
	j.job.Account = a
	if pays := j.job.Pays.Revise(s.predict(j)); pays != j.job.Pays {
		j.job.Pays, s.planAt = pays, s.now
	}
	record := team.Record{Job: j.id, Study: j.job.Study, Account: a}
	record.Unfinished = j.ended == 0 || s.knowledge == costsOnly
	h := s.history.With(record)
	if n := len(h.Records); n > 0 && h.Records[n-1] == record {
		s.remember(h)
	}
}
