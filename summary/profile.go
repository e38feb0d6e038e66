package summary

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/internal/record/report"
)

// Profile holds the wall time of a model's handlers, summed over all workers and nodes, since the
// run started or last resumed. Each list starts with its longest time.
type Profile struct {
	// Wall is the time of all handlers in seconds. Kinds and Events each add up to it.
	Wall float64 `json:"wall_s"`
	// Kinds has an entry for each kind of entities or, for platforms, each template.
	Kinds  []ProfileEntry `json:"kinds"`
	Events []ProfileEntry `json:"events"`
	// Parts and Rules are those of platforms. Their times are within those of Events, and do not
	// overlap each other.
	Parts []ProfileEntry `json:"parts,omitempty"`
	Rules []ProfileEntry `json:"rules,omitempty"`
}

// ProfileEntry holds the time of one kind, event, part or rule.
type ProfileEntry struct {
	Kind string `json:"kind"`
	// Name is empty for a kind.
	Name string `json:"name,omitempty"`
	// Place is FILE:LINE:COLUMN for a part or a rule.
	Place string `json:"place,omitempty"`
	// Calls includes those that were undone and repeated.
	Calls uint64 `json:"calls"`
	// Wall is in seconds.
	Wall float64 `json:"wall_s"`
}

// The numbers of entries that the text and the report show of each list.
const printedEntries, reportedEntries = 10, 3

func newProfile(entries []profile.Entry) *Profile {
	var kinds []profile.Entry
	for _, e := range entries {
		if e.Class == profile.Event {
			e.Name = ""
			kinds = append(kinds, e)
		}
	}
	p := &Profile{
		Kinds:  longestFirst(kinds, profile.Event),
		Events: longestFirst(entries, profile.Event),
		Parts:  longestFirst(entries, profile.Part),
		Rules:  longestFirst(entries, profile.Rule),
	}
	for _, k := range p.Kinds {
		p.Wall += k.Wall
	}
	return p
}

// longestFirst merges and sorts the entries of one class.
func longestFirst(entries []profile.Entry, class profile.Class) []ProfileEntry {
	list := []ProfileEntry{}
	for _, e := range profile.Merge(entries) {
		if e.Class == class {
			list = append(list, ProfileEntry{e.Kind, e.Name, e.Place, e.Calls, e.Time.Seconds()})
		}
	}
	slices.SortFunc(list, func(a, b ProfileEntry) int {
		return cmp.Or(cmp.Compare(b.Wall, a.Wall), cmp.Compare(a.String(), b.String()))
	})
	return list
}

// String names the entry, as in "drone rule-2 (patrol.yaml:14:9)".
func (e ProfileEntry) String() string {
	name := strings.TrimSpace(e.Kind + " " + e.Name)
	if e.Place != "" {
		name += " (" + e.Place + ")"
	}
	return name
}

type profileList struct {
	title   string
	entries []ProfileEntry
}

// lists returns the lists that have entries.
func (p *Profile) lists() []profileList {
	all := []profileList{
		{"time by kind", p.Kinds},
		{"time by event", p.Events},
		{"time by part", p.Parts},
		{"time by rule", p.Rules},
	}
	return slices.DeleteFunc(all, func(l profileList) bool { return len(l.entries) == 0 })
}

func (p *Profile) percent(e ProfileEntry) float64 {
	if p.Wall == 0 {
		return 0
	}
	return 100 * e.Wall / p.Wall
}

func (p *Profile) print(b *bytes.Buffer) {
	for _, l := range p.lists() {
		fmt.Fprintf(b, "%s\n  %7s %10s %14s %10s\n", l.title, "share", "seconds", "calls", "ns/call")
		for _, e := range l.entries[:min(len(l.entries), printedEntries)] {
			perCall := 1e9 * e.Wall / float64(max(e.Calls, 1))
			fmt.Fprintf(b, "  %5.1f %% %10.3f %14s %10s  %s\n",
				p.percent(e), e.Wall, Group(e.Calls), Group(uint64(perCall)), oneLine(e.String()))
		}
		if rest := len(l.entries) - printedEntries; rest > 0 {
			fmt.Fprintf(b, "  ... %d more in the JSON summary\n", rest)
		}
	}
}

// facts returns the longest entries for the report. p may be nil.
func (p *Profile) facts() (facts []report.Fact) {
	if p == nil {
		return nil
	}
	for _, l := range p.lists() {
		var longest []string
		for _, e := range l.entries[:min(len(l.entries), reportedEntries)] {
			longest = append(longest, fmt.Sprintf("%v %.0f %%", e, p.percent(e)))
		}
		facts = append(facts, report.Fact{Name: l.title, Value: strings.Join(longest, ", ")})
	}
	return facts
}
