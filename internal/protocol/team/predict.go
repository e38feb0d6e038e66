package team

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
)

// A prediction starts from plan's cost model, fed with the counts of the job itself or of another
// of its model. The times of finished jobs correct that curve where they have measured it, and the
// job's own progress corrects its height.

// What a prediction can rest on, besides finished jobs.
const (
	fromCosts    = "plan's costs"
	fromProgress = "its progress"
	fromPace     = "its pace"
	fromLimit    = "its time limit"
)

// Prediction says how long the rest of a job takes. The zero value knows nothing.
type Prediction struct {
	// Left returns the wall time on a number of nodes, counted from the job's last account. It is
	// nil if that is unknown.
	Left func(nodes int) time.Duration
	// From says what Left rests on, for people.
	From string
	// Pays is what the job should be allowed if that were decided now.
	Pays Allowance
	// isSurprised is set if the job's progress contradicts the finished jobs.
	isSurprised bool
}

// Situation is what a prediction needs to know of a job, besides its Job.
type Situation struct {
	// Pace is in simulated seconds per second, or 0.
	Pace float64
	// TimeLimit is 0 if there is none.
	TimeLimit time.Duration
	// Workers is the number on a node, or 0 if that is not known.
	Workers int
	// IsPaused and HasParticipants say that somebody else decides how fast the job runs.
	IsPaused, HasParticipants bool
}

// Predictor predicts the jobs of one state. It is not safe for concurrent use, but its results are.
type Predictor struct {
	history History
	// nodes is the size of the cluster, and expected the least that a guess allows a job.
	nodes, expected int
	// lessons is looked up, never iterated.
	lessons map[Study]*lesson
}

// Predictor returns a predictor for a cluster with so many nodes, and an expected size.
func (h History) Predictor(nodes, expected int) *Predictor {
	return &Predictor{history: h, nodes: max(nodes, 1), expected: expected, lessons: map[Study]*lesson{}}
}

// lesson is what is known of the time of a whole job.
type lesson struct {
	// curve is nil if nothing is known.
	curve curve
	from  string
	// measures is empty for a guess.
	measures []measure
	// handlers is the time on one node in seconds that nothing can save, or 0.
	handlers float64
}

// Predict returns the prediction for a job.
func (p *Predictor) Predict(j *Job, at Situation) Prediction {
	a, l := j.Account, p.learn(j.Study)
	isSurprised := l.isContradictedBy(a)
	isPacedForEver := at.Pace > 0 && j.Study.Span == 0
	if isSurprised || isPacedForEver || len(l.measures) == 0 {
		l = p.guess(j, l)
	}
	result := Prediction{From: l.from, isSurprised: isSurprised}
	result.Pays = p.allowance(j, l, at.Pace)
	left := l.left(a)
	if l.from != fromProgress && left != nil && a.showsProgress() {
		result.From += ", and " + fromProgress
	}
	// An unknown time does not keep a pace from being a good estimate.
	paced := (1 - a.Done) * j.Study.Span / cmp.Or(at.Pace, math.Inf(1))
	isEndless := j.Study.Span == 0 && j.Study.Runs == 0 && len(l.measures) == 0
	waitsForOthers := at.HasParticipants && paced == 0
	switch {
	case at.IsPaused || isEndless || waitsForOthers:
		left = nil
	case paced > 0 && (left == nil || left(float64(p.nodes)) <= paced || left(1) <= paced):
		result.From = fromPace
		if left == nil {
			left = func(float64) float64 { return 0 }
		}
	}
	limit := math.Inf(1)
	if at.TimeLimit > 0 {
		limit = at.TimeLimit.Seconds() - a.seconds()
		if left == nil || max(left(float64(cmp.Or(result.Pays.Nodes, p.nodes))), paced) > limit {
			left, result.From = func(float64) float64 { return limit }, fromLimit
		}
	}
	if left == nil {
		result.From = ""
		return result
	}
	most := math.Inf(1)
	if j.Study.Runs > 0 {
		most = math.Ceil(float64(j.Study.Runs) / float64(max(at.Workers, 1)))
	}
	result.Left = func(nodes int) time.Duration {
		return duration(min(max(left(min(float64(max(nodes, 1)), most)), paced), limit))
	}
	return result
}

// learn returns what the history says of a study.
func (p *Predictor) learn(s Study) *lesson {
	isOfVariant := func(r Record) bool { return r.Study.Variant == s.Variant }
	if p.lessons[s] == nil && !slices.ContainsFunc(p.history.Records, isOfVariant) {
		s.Variant = "" // all new variants share a lesson
	}
	if l := p.lessons[s]; l != nil {
		return l
	}
	var all, same []Record
	for _, r := range p.history.Records {
		if r.Study.Model != s.Model {
			continue
		}
		all = append(all, r)
		if isOfVariant(r) {
			same = append(same, r)
		}
	}
	l := &lesson{}
	if len(all) > 0 {
		l = p.learnFrom(s, nearest(all, s), nearest(same, s))
	}
	p.lessons[s] = l
	return l
}

// nearest returns the records whose size is about as near to that of a study as any.
func nearest(records []Record, s Study) []Record {
	// Time is less nearly proportional to the entities than to the length.
	distance := func(r Record) float64 {
		wider := spread(r.Study.width(), s.width())
		return wider * wider * wider * spread(r.Study.length(), s.length())
	}
	least := math.Inf(1)
	for _, r := range records {
		least = min(least, distance(r))
	}
	return slices.DeleteFunc(slices.Clone(records), func(r Record) bool { return distance(r) > 4*least })
}

// learnFrom corrects plan's costs by similar jobs, and then by those of the same variant.
func (p *Predictor) learnFrom(s Study, similar, same []Record) *lesson {
	l := &lesson{curve: p.perfect(), from: fromCosts}
	for _, r := range slices.Backward(slices.Concat(similar, same)) {
		if c := r.Account.Counts; c.areKnown() {
			length, width := cmp.Or(s.Span, c.Seconds), s.width()/r.Study.width()
			l.curve = plannedCurve(c, length, width, p.nodes)
			l.handlers = float64(c.BusyMicros) / 1e6 * width * length / c.Seconds / float64(c.Workers)
			break
		}
	}
	if similar[0].Unfinished {
		return l
	}
	var latest Study
	for _, records := range [][]Record{similar, same} {
		if len(records) > 0 {
			l.measures, latest = measuresOf(records, s, l.curve), records[len(records)-1].Study
			l.curve = l.curve.times(correction(l.measures))
		}
	}
	l.from = "measured in 1 job"
	if n := len(l.measures); n > 1 {
		l.from = fmt.Sprintf("measured in %d jobs", n)
	}
	if spread(latest.width(), s.width()) > 2 || spread(latest.length(), s.length()) > 4 {
		l.from, l.measures = l.from+" of another size", nil
	}
	return l
}

// perfect returns the curve of one second of work that divides perfectly.
func (p *Predictor) perfect() curve {
	return newCurve(p.nodes, func(nodes int) float64 { return 1 / float64(nodes) })
}

// guess returns what a job's own account says of it, or else l.
func (p *Predictor) guess(j *Job, l *lesson) *lesson {
	a := j.Account
	own := &lesson{curve: p.perfect(), from: fromCosts}
	if a.Counts.areKnown() {
		own.curve = plannedCurve(a.Counts, cmp.Or(j.Study.Span, a.Counts.Seconds), 1, p.nodes)
	}
	switch {
	case a.showsProgress():
		factor := a.seconds() / a.Done / own.curve.seconds(a.meanNodes())
		own.curve, own.from = own.curve.times(line{{1, factor}}), fromProgress
	case a.Counts.areKnown():
	case l.isContradictedBy(a):
		return &lesson{}
	default:
		return l
	}
	return own
}

// isContradictedBy reports whether a job is far slower or faster than the lesson says.
func (l *lesson) isContradictedBy(a Account) bool {
	if l.curve == nil || a.Delayed || a.Millis == 0 {
		return false
	}
	whole := l.curve.seconds(a.meanNodes())
	took, expected := a.seconds(), whole*a.Done
	margin := whole/20 + slackSeconds // setup takes time, and progress is seldom even
	if a.Done == 0 {
		expected = whole
	} else if expected > float64(surpriseFactor*took)+margin {
		return true
	}
	return took > float64(surpriseFactor*expected)+margin
}

// left returns the seconds that a job needs after an account, by its number of nodes, or nil. The
// further the job is, the more its own speed counts.
func (l *lesson) left(a Account) func(nodes float64) float64 {
	if l.curve == nil {
		return nil
	}
	rest := 1 - a.Done
	if a.showsProgress() {
		used := a.seconds() / l.curve.seconds(a.meanNodes())
		// Without its own speed, the job would end on time, or be no faster than expected.
		expected := max(1-used, rest/2)
		rest = float64(rest*used) + float64(rest*expected)
	}
	return func(nodes float64) float64 { return rest * l.curve.seconds(nodes) }
}

func (a Account) seconds() float64 { return float64(a.Millis) / 1000 }

func (a Account) meanNodes() float64 {
	return max(float64(a.NodeMillis)/float64(max(a.Millis, 1)), 1)
}

// showsProgress reports whether the account says how fast the job can run.
func (a Account) showsProgress() bool { return a.Done > 0 && a.Millis > 0 && !a.Delayed }
