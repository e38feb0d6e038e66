package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/resultpath"
)

// These limits on a single list or map leave room for the other results.
const (
	shownRows    = 100
	shownColumns = 100
	shownKeys    = 500
)

// tree is a result value in the form that the template shows: text, named parts or a table.
type tree struct {
	Text  string
	Parts []part
	Head  []string
	Rows  [][]*tree
	// More is a note about the content that is not shown.
	More string
}

type part struct {
	Name  string
	Value *tree
}

// Folded returns the caption of a part that is shown closed, since it would push the other results
// off the screen. It is empty for a short part.
func (p part) Folded() string {
	const mostOpen = 12
	if n := len(p.Value.Parts) + len(p.Value.Rows); n > mostOpen {
		return fmt.Sprint(n, " rows")
	}
	return ""
}

// newTree converts a JSON-encodable value to a tree. It returns nil for null or an empty object.
func newTree(v any) (*tree, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	var value any
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&value); err != nil {
		return nil, err
	}
	if m, ok := value.(map[string]any); value == nil || (ok && len(m) == 0) {
		return nil, nil
	}
	remaining := resultBudget
	return remaining.buildTree(value), nil
}

// buildTree converts a decoded JSON value to a tree, until the budget runs out.
func (b *budget) buildTree(v any) *tree {
	const cellMarkup, tableMarkup = 40, 150
	b.spend(cellMarkup)
	switch v := v.(type) {
	case map[string]any:
		b.spend(tableMarkup)
		t := &tree{}
		for _, name := range numeral.SortedKeys(v) {
			if len(t.Parts) == shownKeys || *b < 0 {
				break
			}
			b.spend(0, clip(name))
			if labels, ok := v[name].(map[string]any); ok && name == resultpath.ByLabel {
				v[name] = labelRows(labels)
			}
			t.Parts = append(t.Parts, part{clip(name), b.buildTree(v[name])})
		}
		t.More = more(len(v) - len(t.Parts))
		if len(t.Parts) == 0 {
			t.Text = "–"
		}
		return t
	case []any:
		b.spend(tableMarkup)
		return b.buildList(v)
	}
	return b.text(flat(v))
}

// labelRows turns the results by label into the rows of a table, whose first column has the label.
func labelRows(labels map[string]any) (rows []any) {
	for _, label := range numeral.SortedKeys(labels) {
		row, ok := labels[label].(map[string]any)
		if !ok {
			row = map[string]any{"total": labels[label]}
		}
		row[""], rows = label, append(rows, row)
	}
	return rows
}

// text returns a leaf, whose text is clipped or dropped to fit the budget.
func (b *budget) text(text string) *tree {
	t := &tree{Text: clip(text)}
	if !b.spend(0, t.Text) {
		t.Text = ""
	}
	if t.Text != text {
		t.More = "see summary.json"
	}
	return t
}

func more(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("and %s more in summary.json", numeral.Group(fmt.Sprint(n)))
}

// RoundedJSON is like Rounded, but keeps all digits of an integer, however large.
func RoundedJSON(n json.Number) string {
	if n != "-0" && !strings.ContainsAny(n.String(), ".eE") {
		return numeral.Group(n.String())
	}
	f, err := n.Float64()
	if err != nil {
		return n.String()
	}
	return Rounded(f)
}

// buildList converts a list of objects to a table, and any other list to one line of text.
func (b *budget) buildList(list []any) *tree {
	shown := list[:min(len(list), shownRows)]
	names := allKeys(shown)
	if names == nil || len(names) > shownColumns || !b.spend(len(names)*len("<th></th>"), names...) {
		var texts []string
		for _, v := range shown {
			texts = append(texts, flat(v))
		}
		t := b.text(cmp.Or(strings.Join(texts, ", "), "–"))
		t.More = cmp.Or(t.More, more(len(list)-len(shown)))
		return t
	}
	t := &tree{Head: names}
	for _, v := range shown {
		if *b < 0 {
			break
		}
		var row []*tree
		for _, name := range names {
			row = append(row, b.buildTree(v.(map[string]any)[name]))
		}
		t.Rows = append(t.Rows, row)
	}
	t.More = more(len(list) - len(t.Rows))
	return t
}

// allKeys returns the union of the keys in a list of objects, or nil if an element is not an
// object.
func allKeys(list []any) []string {
	all := make(map[string]any)
	for _, v := range list {
		m, ok := v.(map[string]any)
		if !ok {
			return nil
		}
		maps.Copy(all, m)
	}
	return numeral.SortedKeys(all)
}

// flat formats a value on one line.
func flat(v any) string {
	switch v := v.(type) {
	case nil:
		return "–"
	case json.Number:
		return RoundedJSON(v)
	case map[string]any, []any:
		data, _ := json.Marshal(v) // it was decoded from JSON
		return string(data)
	}
	return fmt.Sprint(v)
}
