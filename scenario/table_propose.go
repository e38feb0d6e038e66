package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// maxProposedValues bounds the values of one column in a proposal. A column with more unknown
// values is probably not a column of choices at all.
const maxProposedValues = 40

// withProposal adds a mapping to the help of a fault, unless an earlier message has one or there is
// nothing to propose. The mapping is the table's whole entry, on one line that can be pasted.
func (t *tableReader) withProposal(f *fault) *fault {
	if t.proposed || t.mapping.key == "" {
		return f
	}
	t.proposed = true
	helped := &fault{Text: f.Text, Help: strings.TrimPrefix(f.Help+"; ", "; ")}
	if e := t.fittingEntry(); e != nil {
		helped.Help += fmt.Sprintf("the mapping of %s fits this table: rename it to %s, or repeat it under that name",
			quote(e.Key), yamltree.Quote(t.mapping.key))
		return helped
	}
	if proposal := t.proposal(); proposal != "" {
		return helped.Advise(diagnosis.MapColumns.As(proposal))
	}
	return f
}

func (t *tableReader) proposal() string {
	proposed := &node{Kind: yamltree.Mapping}
	if t.mapping.written != nil {
		proposed = t.mapping.written.Clone()
	}
	before := proposed.Flow()
	columns := slices.Clone(t.columns)
	for _, g := range t.guessHeadings() {
		heading := strings.Join(strings.Fields(t.header[g.at].Text), " ")
		putText(proposed, g.column.name, headingsKey, heading)
		columns = append(columns, &column{field: g.column.field, at: g.at})
	}
	verb := "check this guess"
	for i, values := range t.unknownValues(columns) {
		for _, text := range values {
			meant := ""
			if t.choicesOf(columns[i].field) != nil {
				meant = t.guessValue(columns[i].field, text)
			}
			if meant == noGuess {
				verb = fmt.Sprintf("check this guess, replace each %q,", noGuess)
			}
			putText(proposed, meant, valuesKey, t.valuesKeyOf(columns[i]), text)
		}
	}
	if proposed.Flow() == before {
		return ""
	}
	return fmt.Sprintf("to read the table as it is, %s and put it into the scenario's section %q: %s: %s",
		verb, mappingsKey, yamltree.Quote(t.mapping.key), proposed.Flow())
}

// showProposals adds the warnings that propose a mapping to the problems of a refused scenario,
// which shows no warnings. A column that was not read is a likely cause of the refusal.
func (r *problemList) showProposals() {
	if r.count == 0 {
		return
	}
	for _, w := range r.warnings {
		shown := func(p Problem) bool { return p.File == w.File && p.remedy.Action == diagnosis.MapColumns }
		if w.remedy.Action == diagnosis.MapColumns && !slices.ContainsFunc(r.list, shown) {
			r.add(w.place(), w.Field, &fault{Text: "note that " + w.Text, Help: warning.Read(w.Help).Text, Remedy: w.remedy})
		}
	}
}

// fittingEntry returns an unused mapping whose headings the table has, if the table has no mapping.
// That is what remains when another file takes the place of a mapped one.
func (t *tableReader) fittingEntry() *mappingEntry {
	for _, e := range t.mapping.others {
		m := tableMapping{written: e.Value}
		found := m.renamings(t.header)
		misfit := func(h *entry) bool {
			return !slices.Contains(found, renaming{entry: h}) || t.columnNamed(h.Value.Text) == nil
		}
		if headings := m.entries(headingsKey); len(headings) > 0 && !slices.ContainsFunc(headings, misfit) {
			return e
		}
	}
	return nil
}

// valuesKeyOf returns the key under values that a column has, or else its name.
func (t *tableReader) valuesKeyOf(c *column) string {
	for _, e := range t.mapping.entries(valuesKey) {
		if other := t.translatedColumn(e.Key); other != nil && other.at == c.at {
			return e.Key
		}
	}
	return c.name
}

// putText sets the value below n at a path of keys, and creates the mappings on the way.
func putText(n *node, text string, keys ...string) {
	for _, key := range keys {
		if n.Present(key) == nil {
			n.Remove(key)
			n.Entries = append(n.Entries, &entry{Key: key, Value: &node{Kind: yamltree.Mapping}})
		}
		n = n.Present(key)
	}
	*n = node{Kind: yamltree.Scalar, Text: text}
}

// unknownValues returns, for each column, the texts that it would refuse and a mapping can replace.
func (t *tableReader) unknownValues(columns []*column) [][]string {
	values := make([][]string, len(columns))
	for row := range t.rows {
		if namesTotal(label(row).Text) {
			continue
		}
		for i, c := range columns {
			text := strings.TrimSpace(c.in(row).Text)
			if len(values[i]) <= maxProposedValues && t.isUnknownValue(c, text) && !slices.Contains(values[i], text) {
				values[i] = append(values[i], strings.Clone(text))
			}
		}
	}
	for i := range values {
		if len(values[i]) > maxProposedValues {
			values[i] = nil
		}
	}
	return values
}

// isUnknownValue reports whether a cell is none of the column's choices, or a dash for no number.
func (t *tableReader) isUnknownValue(c *column, text string) bool {
	switch {
	case c.isMissing(text):
		return false
	case c.numeric():
		return c.optional && !t.recorded && meansNothing(text)
	case c.kind == boolField:
		_, f := c.parseBool(text)
		return f != nil
	}
	choices := t.choicesOf(c.field)
	isChoice := func(choice string) bool { return strings.EqualFold(choice, text) }
	return choices != nil && !slices.ContainsFunc(choices, isChoice)
}

// withValuesProposal is withProposal for the fault of a cell, if a mapping can mend it.
func (t *tableReader) withValuesProposal(c *column, row []cell, f *fault) *fault {
	if t.problemCount < maxTableProblems && t.isUnknownValue(c, strings.TrimSpace(c.in(row).Text)) {
		return t.withProposal(f)
	}
	return f
}
