package claims

import (
	"encoding/json"
	"slices"
	"time"
)

const (
	// A round has about sectionsPerPart sections for each part, within fewestSections and mostSections,
	// if it has that many points. More sections tell costs apart better, but each needs a claim.
	sectionsPerPart = 4
	fewestSections  = 32
	mostSections    = 512
	// With fewer points than parts, or than fewestPieces, each point is cut into several sections.
	fewestPieces = 16
)

// Span is the replications in [From, To) of a point.
type Span struct {
	Point int `json:"p"`
	From  int `json:"f"`
	To    int `json:"t"`
}

// Round is the runs that the leader needs before it can go on.
type Round struct {
	// Runs is sorted, and has no empty span.
	Runs []Span `json:"runs"`
	// Before is the number of runs that the sweep had before the round.
	Before int `json:"before"`
	// IsLast is set if no further round is expected, so that parts without work may leave.
	IsLast bool `json:"last"`
	// Orders is what a Worker must know besides.
	Orders json.RawMessage `json:"orders"`
	// Parts is the number of parts for which the round is cut into sections. Lead sets it.
	Parts int `json:"parts"`
}

// line is a round with its runs numbered by position, and what a part has learnt about it.
//
// The line is cut into sections. A batch lies within one section, and begins where the first gap of
// that section does. So two parts that want the same runs try to create the same file, whatever the
// sizes of their batches, and parts that choose different sections do not compete.
type line struct {
	id string
	Round
	// seen is when the part has learnt of the round.
	seen time.Time
	// starts has the position of each span, and then the end of the line.
	starts   []int
	sections []section
	// ran only grows, since a listing can miss a mark that is being joined with another.
	ran stretches
}

// group is one point, or several in a row, and has one or more sections.
type group struct {
	whole stretch
	// cost is the wall time of one of its runs, or 0 if none has ended.
	cost time.Duration
}

type section struct {
	stretch
	*group
	// isPreferred is set if this part has freed runs of it, which may have checkpoints.
	isPreferred bool
}

func newLine(id string, r Round) *line {
	l := &line{id: id, Round: r, seen: time.Now(), starts: []int{0}}
	var points []int // the position at which each begins
	for i, s := range r.Runs {
		if i == 0 || s.Point != r.Runs[i-1].Point {
			points = append(points, l.length())
		}
		l.starts = append(l.starts, l.length()+s.To-s.From)
	}
	n := len(points)
	points = append(points, l.length())
	groups := min(n, max(fewestSections, sectionsPerPart*r.Parts), mostSections)
	for g := range groups {
		whole := stretch{points[g*n/groups], points[(g+1)*n/groups]}
		shared := &group{whole: whole}
		pieces := min(whole.size(), (min(max(r.Parts, fewestPieces), mostSections)+groups-1)/groups)
		cut := func(i int) int { return whole.from + i*whole.size()/pieces }
		for i := range pieces {
			l.sections = append(l.sections, section{stretch: stretch{cut(i), cut(i + 1)}, group: shared})
		}
	}
	return l
}

func (l *line) length() int { return l.starts[len(l.starts)-1] }

func (l *line) isFinished() bool { return l.ran.covers(stretch{0, l.length()}) }

// spanAt returns the runs from a position to the end of its span.
func (l *line) spanAt(position int) Span {
	i, isStart := slices.BinarySearch(l.starts, position)
	if !isStart {
		i--
	}
	s := l.Runs[i]
	s.From += position - l.starts[i]
	return s
}

// sectionAt returns the section that has a position.
func (l *line) sectionAt(position int) *section {
	i, _ := slices.BinarySearchFunc(l.sections, position, func(s section, at int) int { return s.to - 1 - at })
	return &l.sections[i]
}

// has reports whether a stretch from a file's name lies within one section.
func (l *line) has(s stretch) bool {
	return 0 <= s.from && s.from < s.to && s.to <= l.length() && s.to <= l.sectionAt(s.from).to
}
