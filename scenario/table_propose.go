package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// maxProposedValues bounds the values of one column in a proposal. A column with more unknown
// values is probably not a column of choices at all.
const maxProposedValues = 40

// proposer writes the mapping with which a table could be read. A draft of the reader shares it,
// but lists no problem and so proposes nothing.
type proposer struct {
	header *tableHeader
	body   *tableBody
	// proposed is set once a message has proposed a mapping.
	proposed bool
}

// withProposal adds a mapping to the help of a fault, unless an earlier message has one or there is
// nothing to propose. The mapping is the table's whole entry, on one line that can be pasted. It
// has a blank for the heading of each missing column that is required or wanted.
func (p *proposer) withProposal(f *fault, wanted ...*column) *fault {
	if p.proposed || p.header.mapping.key == "" {
		return f
	}
	p.proposed = true
	helped := &fault{Text: f.Text, Help: strings.TrimPrefix(f.Help+"; ", "; ")}
	if e := p.fittingEntry(); e != nil {
		helped.Help += fmt.Sprintf("the mapping of %s fits this table: rename it to %s, or repeat it under that name",
			quote(e.Key), yamltree.Quote(p.header.mapping.key))
		return helped
	}
	if proposal := p.proposal(wanted); proposal != "" {
		return helped.Advise(diagnosis.MapColumns.As(proposal))
	}
	return f
}

// blankHeading stands in a proposal for the heading of a column, which the user has to fill in.
func blankHeading(column string) string { return "<heading of " + column + ">" }

func (p *proposer) proposal(wanted []*column) string {
	proposed := p.header.mapping.copyOfEntry()
	before := proposed.Flow()
	columns := slices.Clone(p.header.columns)
	meant := p.header.meantColumns()
	for i, c := range meant {
		if c != nil {
			putText(proposed, c.name, headingsKey, singleSpaced(p.header.cells[i].Text))
			columns = append(columns, &column{field: c.field, at: i})
		}
	}
	var blanks, optional []string
	for _, c := range p.header.missingColumns() {
		switch {
		case slices.Contains(meant, c):
		case (c.isRequired() && p.header.purpose != ofPoints) || slices.Contains(wanted, c):
			putText(proposed, c.name, headingsKey, blankHeading(c.name))
			blanks = []string{"each " + blankHeading("...")}
		case c.tag.Get("rare") == "yes":
		case c.numeric() && c.tag.Get("declared") != "yes" && !c.impliesUnit():
			optional = append(optional, c.name+" ("+units.Blank+")")
		default:
			optional = append(optional, c.name)
		}
	}
	if p.proposeValues(proposed, columns) {
		blanks = append(blanks, "each "+quote(toFillIn))
	}
	if proposed.Flow() == before {
		return ""
	}
	help := "to read the table as it is, check this mapping"
	if blanks != nil {
		help = "to read the table as it is, fill in " + strings.Join(blanks, " and ") + " of this mapping"
	}
	if optional != nil && slices.ContainsFunc(p.header.unusedColumns(), func(i int) bool { return meant[i] == nil }) {
		help += ", add any of the optional columns (" + strings.Join(wording.Abridge(optional, maxNamedColumns), ", ") + "),"
	}
	return help + " and put it " + p.header.mapping.pasteable(proposed)
}

func singleSpaced(heading string) string { return strings.Join(strings.Fields(heading), " ") }

// proposeValues adds the unknown values of some columns to a mapping, and reports whether the user
// has to fill in any of them.
func (p *proposer) proposeValues(proposed *node, columns []*column) (hasBlank bool) {
	for i, values := range p.unknownValues(columns) {
		for _, text := range values {
			meant := ""
			if columns[i].choices() != nil {
				meant = columns[i].meantValue(text)
			}
			hasBlank = hasBlank || meant == toFillIn
			putText(proposed, meant, valuesKey, p.valuesKeyOf(columns[i]), text)
		}
	}
	return hasBlank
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
			r.add(w.place(), w.Field, &fault{Text: "note that " + w.Text, Help: w.Help, Remedy: w.remedy})
		}
	}
}

// fittingEntry returns an unused mapping whose headings the table has, if the table has no mapping.
// That is what remains when another file takes the place of a mapped one.
func (p *proposer) fittingEntry() *mappingEntry {
	for _, e := range p.header.mapping.others {
		m := tableMapping{written: e.Value}
		found := m.renamings(p.header.cells)
		misfit := func(h *entry) bool {
			return !slices.Contains(found, renaming{entry: h}) || p.header.columnNamed(h.Value.Text) == nil
		}
		if headings := m.entries(headingsKey); len(headings) > 0 && !slices.ContainsFunc(headings, misfit) {
			return e
		}
	}
	return nil
}

// valuesKeyOf returns the key under values that a column has, or else its name.
func (p *proposer) valuesKeyOf(c *column) string {
	for _, e := range p.header.mapping.entries(valuesKey) {
		if other := p.header.translatedColumn(e.Key); other != nil && other.at == c.at {
			return e.Key
		}
	}
	return c.name
}

func putText(n *node, text string, keys ...string) {
	putNode(n, &node{Kind: yamltree.Scalar, Text: text}, keys...)
}

// putNode sets the value below n at a path of keys, and creates the mappings on the way.
func putNode(n, value *node, keys ...string) {
	for _, key := range keys {
		if n.Present(key) == nil {
			n.Remove(key)
			n.Entries = append(n.Entries, &entry{Key: key, Value: &node{Kind: yamltree.Mapping}})
		}
		n = n.Present(key)
	}
	*n = *value
}

// unknownValues returns, for each column, the texts that it would refuse and a mapping can replace.
func (p *proposer) unknownValues(columns []*column) [][]string {
	values := make([][]string, len(columns))
	for row := range p.body.rows {
		if namesTotal(label(row).Text) {
			continue
		}
		for i, c := range columns {
			text := strings.TrimSpace(c.in(row).Text)
			if len(values[i]) <= maxProposedValues && p.isUnknownValue(c, text) && !slices.Contains(values[i], text) {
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
func (p *proposer) isUnknownValue(c *column, text string) bool {
	switch {
	case c.isMissing(text):
		return false
	case c.numeric():
		return c.optional && p.header.purpose != ofRecording && meansNothing(text)
	case c.kind == boolField:
		_, f := c.parseBool(text)
		return f != nil
	}
	choices := c.choices()
	isChoice := func(choice string) bool { return strings.EqualFold(choice, text) }
	return choices != nil && !slices.ContainsFunc(choices, isChoice)
}

// withValuesProposal is withProposal for the fault of a cell, if a mapping can mend it.
func (p *proposer) withValuesProposal(c *column, row []cell, f *fault) *fault {
	if p.isUnknownValue(c, strings.TrimSpace(c.in(row).Text)) {
		return p.withProposal(f)
	}
	return f
}
