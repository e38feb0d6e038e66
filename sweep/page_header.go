package sweep

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/header"
)

// overrides returns what the spec changes in every run, as "path=value". It leaves out the design
// and the seed, which the report describes anyway.
func (s *Spec) overrides() []string {
	list := slices.DeleteFunc(slices.Clone(s.Set), func(override string) bool {
		path, _, _ := strings.Cut(override, "=")
		section, _, _ := strings.Cut(strings.TrimSpace(path), ".")
		return section == "sweep" || section == "seed"
	})
	if s.End != "" {
		list = append(list, "end="+s.End)
	}
	return list
}

// Header returns the top of the page.
func (p *page) Header() header.Header {
	h := header.Header{
		Title: p.Heading + p.headingSuffix(), Model: p.Model, Scenario: asrun.ShownName(p.Scenario),
		Remarks: p.remarks(), Parameters: header.Set(p.overrides),
	}
	for i, f := range p.Varied {
		varied := header.Parameter{Path: p.Factors[i].Path, Value: f.describeValues(), IsVaried: true}
		h.Parameters = append(h.Parameters, varied)
	}
	return h
}

func (p *page) remarks() (list []header.Remark) {
	if p.Runs > 0 {
		list = append(list, header.Remark{Text: p.Count(p.Runs) + " runs"})
	}
	if len(p.Notices) > 0 {
		list = append(list, header.Remark{Text: "Notices", Section: "notices"})
	}
	if len(p.Failures) > 0 {
		list = append(list, header.Remark{Text: "Failed runs", Section: "failures"})
	}
	if p.opener != nil {
		list = append(list, header.Remark{Text: "Open a run", Section: "open"})
	}
	return list
}

// describeValues lists the values of a factor, or gives their range or number if they are many.
func (f *factor) describeValues() string {
	const mostListed = 6
	if len(f.axis.Names) > mostListed {
		return fmt.Sprint(len(f.axis.Names), " values")
	}
	var seen []float64
	var texts []string
	lowest, highest := 0, 0
	for point, x := range f.values {
		if len(seen) <= mostListed && !slices.Contains(seen, x) {
			seen = append(seen, x)
			texts = append(texts, f.text(point))
		}
		if x < f.values[lowest] {
			lowest = point
		}
		if x > f.values[highest] {
			highest = point
		}
	}
	if len(seen) > mostListed {
		return f.text(lowest) + " to " + f.text(highest)
	}
	return strings.Join(texts, "; ")
}
