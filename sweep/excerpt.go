package sweep

import (
	"cmp"
	"slices"
)

// excerpt chooses the points that keep their outputs under Options.Brief: the points that Print and
// Page read. Their number does not grow with the size of the sweep.
type excerpt struct {
	// shown has the indexes of the points that are read whatever their outputs are.
	shown  map[int]bool
	points int
	// warned counts the points so far whose runs have warned.
	warned int
	// extremes has, by output, the first points with the lowest mean, the highest mean and the
	// highest value.
	extremes map[string]*[3]extreme
	// ranked has, by output, the points at both ends of its range, from the lowest mean to the highest.
	ranked map[string][]extreme
}

type extreme struct {
	index int
	point *Point
	score Number
}

// newExcerpt returns the excerpt for a summary, whose points need to have only their Values set.
// baseline may be nil.
func newExcerpt(s *Summary, baseline *int) *excerpt {
	e := &excerpt{shown: map[int]bool{}, points: len(s.Points), extremes: map[string]*[3]extreme{}}
	e.ranked = map[string][]extreme{}
	shown := s.sample()
	for _, f := range s.varied() {
		shown = append(shown, slices.Concat(f.curves...)...)
	}
	if baseline != nil {
		index, _ := s.indexOf(*baseline)
		shown = append(shown, index)
	}
	for _, i := range shown {
		e.shown[i] = true
	}
	for _, name := range s.Outputs {
		e.extremes[name] = new([3]extreme)
	}
	return e
}

// keep adds the points with some numbers to those that are shown. It must precede trim.
func (e *excerpt) keep(s *Summary, numbers ...int) {
	for _, number := range numbers {
		if index, found := s.indexOf(number); found {
			e.shown[index] = true
		}
	}
}

// trim returns what the summary keeps of a point. Points must come in order.
func (e *excerpt) trim(index int, p Point) Point {
	whole := p
	for name, extremes := range e.extremes {
		o := p.Outputs[name]
		e.rank(name, extreme{index, &whole, o.Mean})
		for i, score := range [3]Number{-o.Mean, o.Mean, o.Max} {
			if x := &extremes[i]; finite(float64(score)) && (x.point == nil || score > x.score) {
				*x = extreme{index, &whole, score}
			}
		}
	}
	if p.Warned > 0 {
		if e.warned++; e.warned <= maxWarnedPoints {
			return p
		}
	}
	if index >= maxLines && !e.shown[index] && !isDetailed(index, e.points) {
		p.Params, p.Outputs = nil, nil
		p.Warnings = nil
		p.Builds = nil
	}
	return p
}

// rank adds a point to the ranking by an output, and keeps only the mostAtEnd highest and lowest.
func (e *excerpt) rank(name string, x extreme) {
	if !finite(float64(x.score)) {
		return
	}
	list := append(e.ranked[name], x)
	slices.SortStableFunc(list, func(a, b extreme) int { return cmp.Compare(a.score, b.score) })
	if len(list) > 2*mostAtEnd {
		list = slices.Delete(list, mostAtEnd, mostAtEnd+1)
	}
	e.ranked[name] = list
}

// restore gives the extreme and the ranked points their outputs back. It is called after the last
// trim, since only then is it known which points those are.
func (e *excerpt) restore(s *Summary) {
	for _, list := range e.ranked {
		for _, x := range list {
			s.Points[x.index] = *x.point
		}
	}
	for _, extremes := range e.extremes {
		for _, x := range extremes {
			if x.point != nil {
				s.Points[x.index] = *x.point
			}
		}
	}
}
