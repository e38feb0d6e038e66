package command

import (
	"fmt"
	"runtime"
	"slices"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
)

// shownUnpaged limits the kinds that cannot be paged in the text of a plan.
const shownUnpaged = 3

// pagingJSON says how much of a model could be paged.
type pagingJSON struct {
	// Bytes is the size of the scenario's states that can be paged.
	Bytes   uint64              `json:"bytes"`
	Unpaged []footprint.Unpaged `json:"unpaged_kinds"`
	// Growing is the kind whose spawned entities could be paged too, if there is one.
	Growing footprint.Growing `json:"spawned,omitzero"`
}

// noteLiveHeap sets live. The peak of a sample includes garbage in proportion to the states, which a
// run that pages does not make.
func (r *sampledRun) noteLiveHeap() {
	if r.outline.saves {
		runtime.GC()
		heap := garbage.HeapBytes()
		r.live = heap - min(r.sample.ImageBytes, heap)
	}
}

// withPaging returns what would have been measured if the run had paged.
func (r *sampledRun) withPaging(m forecast.Memory) forecast.Memory {
	if r.live > 0 {
		m.Peak = min(m.Peak, r.resident+max(r.live, r.outline.bytes))
	}
	m.Peak = max(m.Peak-min(r.outline.paging.Bytes, m.Peak), m.Empty+m.Undivided)
	return m
}

// pagingFacts returns the lines of the text about paging.
func (p *planJSON) pagingFacts() [][2]string {
	text, growing := "no states could be paged", p.Paging.Growing
	if p.Paging.Bytes > 0 {
		text = bytesize.Format(p.Paging.Bytes) + " of states could be paged"
	} else if growing.Kind != "" {
		text = "setup adds no states that could be paged"
	}
	if one := p.Layouts[0]; p.run.outline.saves && one.PagedMemory > 0 {
		text += fmt.Sprintf("; with --paging, one process needs %s, and room for the states in use",
			bytesize.Format(one.PagedMemory))
	} else if p.Paging.Bytes > 0 && paging.Supported && growing.Kind == "" {
		text += ", which would save little"
	}
	facts := [][2]string{{"paging", text}}
	if growing.Kind != "" {
		facts = append(facts, [2]string{"", fmt.Sprintf("each spawned entity of kind %s adds %s that could be paged",
			growing.Kind, bytesize.Format(growing.Bytes))})
	}
	for i, u := range p.Paging.Unpaged {
		if i == shownUnpaged {
			return append(facts, [2]string{"", "nor " + wording.Counted(len(p.Paging.Unpaged)-i, "more kind") + "; see -o json"})
		}
		facts = append(facts, [2]string{"", fmt.Sprintf("not kind %s: %s", u.Kind, u.Why)})
	}
	return facts
}

// pagingAdvice returns a sentence if paging would make do with fewer nodes than are recommended,
// each with the given bytes.
func (p *planJSON) pagingAdvice(room uint64) string {
	fewest := slices.IndexFunc(p.Layouts, func(l layoutJSON) bool { return l.PagedMemory <= room })
	recommended := p.Layouts[p.Recommended]
	switch {
	case !p.run.outline.saves || fewest < 0 || p.run.sweep != "":
		return ""
	case p.Layouts[fewest].Nodes == 1:
		return " With --paging, it fits into one process on this machine."
	case p.Layouts[fewest].Nodes < recommended.Nodes || recommended.Memory > room:
		return fmt.Sprintf(" With --paging, it fits into %d nodes like this machine.", p.Layouts[fewest].Nodes)
	}
	return ""
}
