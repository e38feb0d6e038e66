package schema

import (
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// series is a series or a table. Package record converts what has been recorded of it.
type series struct {
	Name string `json:"name"`
	// Sort is a phrase such as "a counter by label".
	Sort    string   `json:"sort"`
	Unit    string   `json:"unit,omitempty"`
	Columns []column `json:"columns,omitempty"`
	// Labels counts the labels, which may be too many to store.
	Labels     int    `json:"labels,omitempty"`
	LabelsHash uint64 `json:"labels_hash,omitempty"`

	// labels is nil in a description that was decoded.
	labels []string
}

type column struct {
	Name string `json:"name"`
	Unit string `json:"unit,omitempty"`
	Type typeID `json:"type"`
}

func describeSeries(info *sim.SeriesInfo, types *typeLister) series {
	s := series{Name: info.Name, Sort: "a " + info.Kind.String(), Unit: info.Unit}
	switch {
	case info.Kind == sim.TableSeries:
		for _, c := range info.Columns {
			s.Columns = append(s.Columns, column{c.Name, c.Unit, types.add(c.Type)})
		}
	case info.KeyName != nil:
		s.Sort += " by key"
	case info.Labels != nil:
		s.Sort += " by label"
		s.labels = info.Labels
		s.Labels = len(info.Labels)
		s.LabelsHash = hashLabels(info.Labels)
	}
	return s
}

func hashLabels(labels []string) (hash uint64) {
	for _, label := range labels {
		hash = sim.DigestBytes(hash, []byte(label))
	}
	return hash
}

func (s series) title() string { return s.name().String() }

func (m *Mapping) matchSeries() {
	for i, was := range m.stored.Series[:len(m.series)] {
		if m.series[i] == missing {
			m.mustBeDropped(was.name(), ", with all that was recorded")
			continue
		}
		now := m.now.Series[m.series[i]]
		if mustKeep(m, was.title(), was.Sort, now.Sort) {
			m.checkUnit(was.title(), was.Unit, now.Unit)
			m.checkLabels(was, now)
			m.checkColumns(was, now)
		}
	}
	for _, i := range m.series.added(len(m.now.Series)) {
		m.change("%s is new, and starts at the checkpoint", m.now.Series[i].title())
	}
	m.noteOrder(m.series, "series")
}

func (m *Mapping) checkUnit(of, was, now string) {
	if was != now {
		m.refuse("the unit of %s was %q and is now %q: change it back", of, was, now)
	}
}

// checkLabels allows new labels only at the end, since states and payloads hold a label's index.
func (m *Mapping) checkLabels(was, now series) {
	if was.LabelsHash == now.LabelsHash {
		return
	}
	if len(now.labels) > was.Labels && hashLabels(now.labels[:was.Labels]) == was.LabelsHash {
		m.change("%s has new labels", was.title())
		return
	}
	m.refuse("the labels of %s do not start with the %d stored ones, to which states may refer by index: "+
		"keep those labels in their order, and add new ones last", was.title(), was.Labels)
}

func (m *Mapping) checkColumns(stored, table series) {
	nameOf := func(c column) declared.Name {
		return declared.Name{Sort: "column", Name: c.Name, Owner: table.title()}
	}
	numbers := matchRenamed(m, stored.Columns, table.Columns, nameOf)
	for i, was := range stored.Columns {
		if numbers[i] == missing {
			m.mustBeDropped(nameOf(was), "")
			continue
		}
		now := table.Columns[numbers[i]]
		at := place{owner: table.title(), whole: "column " + now.Name}
		m.converterOf(at, was.Type, now.Type)
		// Recorded rows are converted only at the end, which is too late to refuse a value.
		if mayRound(&m.stored.Types[was.Type], &m.now.Types[now.Type]) {
			m.refuseType(at, was.Type, now.Type)
		}
		m.checkUnit(at.String(), was.Unit, now.Unit)
	}
	for _, i := range numbers.added(len(table.Columns)) {
		m.change("%s has the new column %s, which is zero in earlier rows",
			table.title(), table.Columns[i].Name)
	}
	m.noteOrder(numbers, "columns of "+table.title())
}
