package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// How much of one list or map is shown, so that it leaves room for the others.
const (
	shownRows    = 100
	shownColumns = 100
	shownKeys    = 500
)

// tree is a value of the results as the template shows it: a text, or named parts, or a table.
type tree struct {
	Text  string
	Parts []part
	Head  []string
	Rows  [][]*tree
	// More says how many elements are not shown.
	More string
}

type part struct {
	Name  string
	Value *tree
}

// newTree makes the tree of anything that JSON can hold, or nil for nothing.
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
	if m, ok := value.(map[string]any); value == nil || ok && len(m) == 0 {
		return nil, nil
	}
	room := resultBudget
	return room.grow(value), nil
}

// grow makes the tree of a value, as far as the budget lasts.
func (b *budget) grow(v any) *tree {
	const cellMarkup, tableMarkup = 40, 150
	b.spend(cellMarkup)
	switch v := v.(type) {
	case map[string]any:
		b.spend(tableMarkup)
		t := &tree{}
		for _, name := range keys(v) {
			if len(t.Parts) == shownKeys || *b < 0 {
				break
			}
			b.spend(0, clip(name))
			t.Parts = append(t.Parts, part{clip(name), b.grow(v[name])})
		}
		t.More = more(len(v) - len(t.Parts))
		return t.orText("–")
	case []any:
		b.spend(tableMarkup)
		return b.growList(v)
	}
	return b.text(flat(v))
}

// text makes a leaf.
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
	return fmt.Sprintf("and %s more in summary.json", group(fmt.Sprint(n)))
}

func (t *tree) orText(text string) *tree {
	if len(t.Parts) == 0 {
		t.Text = text
	}
	return t
}

func jsonNumber(n json.Number) string {
	if !strings.ContainsAny(n.String(), ".eE") {
		return group(n.String())
	}
	f, err := n.Float64()
	if err != nil {
		return n.String()
	}
	return Number(f)
}

func keys(m map[string]any) []string {
	names := make([]string, 0, len(m))
	for name := range m {
		names = append(names, name)
	}
	slices.SortFunc(names, compareKeys)
	return names
}

// compareKeys orders whole numbers by value before names by text.
func compareKeys(a, b string) int {
	m, errM := strconv.ParseInt(a, 10, 64)
	n, errN := strconv.ParseInt(b, 10, 64)
	switch {
	case errM == nil && errN == nil && m != n:
		return cmp.Compare(m, n)
	case (errM == nil) != (errN == nil):
		if errM == nil {
			return -1
		}
		return 1
	}
	return strings.Compare(a, b)
}

// growList makes a table of a list of objects and a line of a list of anything else.
func (b *budget) growList(list []any) *tree {
	shown := list[:min(len(list), shownRows)]
	names := commonKeys(shown)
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
			row = append(row, b.grow(v.(map[string]any)[name]))
		}
		t.Rows = append(t.Rows, row)
	}
	t.More = more(len(list) - len(t.Rows))
	return t
}

// commonKeys returns all keys of a list of objects, or nil if it is another list.
func commonKeys(list []any) []string {
	all := make(map[string]any)
	for _, v := range list {
		m, ok := v.(map[string]any)
		if !ok {
			return nil
		}
		for name := range m {
			all[name] = nil
		}
	}
	if len(all) == 0 {
		return nil
	}
	return keys(all)
}

// flat prints a value in one line.
func flat(v any) string {
	switch v := v.(type) {
	case nil:
		return "–"
	case json.Number:
		return jsonNumber(v)
	case map[string]any, []any:
		data, err := json.Marshal(v)
		if err != nil {
			return "–"
		}
		return string(data)
	}
	return fmt.Sprint(v)
}
