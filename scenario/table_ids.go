package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
)

// idReview refuses a table in which two headings could both be the ID that groups its rows.
type idReview struct {
	header *tableHeader
	body   *tableBody
	log    *tableLog
}

// refuseRivalIDs checks each column with the tag id_before whose heading neither the user nor a
// known export has chosen.
func (r *idReview) refuseRivalIDs() {
	for _, c := range r.header.columns {
		labels, isID := c.tag.Lookup("id_before")
		if !isID || c.at < 0 || c.heading != "" || r.header.renamings[c.at].isSet() || r.header.isExported(c.at) {
			continue
		}
		if rivals := r.rivalIDs(c, strings.Split(labels, ",")); rivals != nil {
			r.refuseID(c, rivals)
		}
	}
}

// rivalIDs returns the other headings that could be the ID, and would group the rows otherwise. A
// label, such as a name, is a rival only of what looks like the number of the row.
func (r *idReview) rivalIDs(c *column, labels []string) (rivals []int) {
	like, _ := c.namedBy(r.header.cells[c.at].Text)
	numbersRows := like != unlike && !r.body.hasRepeats(c)
	var unnamed []int
	for i, h := range r.header.cells {
		isHeading := func(name string) bool { return fold(name) == fold(h.Text) }
		isListed := slices.ContainsFunc(c.also, isHeading)
		other := &column{field: c.field, at: i}
		switch {
		case i == c.at || r.header.renamings[i].isSet() || h.Text == "" || strings.HasPrefix(h.Text, notesPrefix):
		case isListed && !slices.ContainsFunc(labels, isHeading):
			if r.body.groupsOtherwise(c, other) {
				rivals = append(rivals, i)
			}
		case !numbersRows || (!isListed && !r.header.isSpare(i)) || !r.body.hasRepeats(other):
		case isListed || slices.Contains(termsOf(h.Text), "id"):
			rivals = append(rivals, i)
		default:
			unnamed = append(unnamed, i)
		}
	}
	if rivals == nil {
		return unnamed
	}
	return rivals
}

func (r *idReview) refuseID(c *column, rivals []int) {
	names := []string{quote(r.header.cells[c.at].Text)}
	for _, i := range rivals[:min(len(rivals), maxNamedColumns)] {
		names = append(names, quote(r.header.cells[i].Text))
	}
	heading := blankHeading(c.name)
	if len(rivals) == 1 {
		heading = singleSpaced(r.header.cells[rivals[0]].Text)
	}
	entry := r.header.mapping.copyOfEntry()
	putText(entry, c.name, headingsKey, heading)
	help := fmt.Sprintf("choose one by putting a line like this %s", r.header.mapping.pasteable(entry))
	r.log.warn(warning.Refused, r.header.cells[c.at], c.name,
		faultf(help, "the headings %s could each be the ID, and group the rows differently", strings.Join(names, " and ")))
}
