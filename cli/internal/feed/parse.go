package feed

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
)

// cell is a value of a line: a string, or from JSON also a json.Number, a bool or a list.
type cell struct {
	column string
	value  any
}

// parser finds the cells in the lines of one source. A line that starts with a brace is JSON, and
// any other is CSV.
type parser struct {
	// isUsed reports whether a column means something, by which a header is recognised.
	isUsed func(column string) bool
	// header is the last header as it was written, and columns what it names.
	header    string
	columns   []string
	separator byte
	// inBody is set once the current file or connection has had a header or a line of JSON. Until
	// then, one without a header of its own has that of the one before.
	inBody bool
}

// errNoData is returned for a header or a comment.
var errNoData = errors.New("no data")

// parse returns the cells of a line that are not empty.
func (p *parser) parse(l line) ([]cell, error) {
	if l.first {
		p.inBody = false
	}
	switch text := strings.TrimLeft(l.text, " \t"); {
	case l.problem != nil:
		return nil, l.problem
	case strings.HasPrefix(text, "{"):
		p.inBody = true
		return parseJSON(text)
	case l.text == p.header, !p.inBody && p.takeHeader(l.text):
		p.inBody = true
		return nil, errNoData
	case strings.HasPrefix(text, "#"), len(text) == len("sep=;") && strings.HasPrefix(text, "sep="):
		return nil, errNoData
	case p.columns == nil:
		return nil, fmt.Errorf("%.40q is neither a JSON object nor a CSV header that names a field, time, entity or input", text)
	}
	p.inBody = true
	return p.parseCSV(l.text)
}

// takeHeader takes a line as the header if it names a column that is used.
func (p *parser) takeHeader(text string) bool {
	var columns []string
	var separator byte
	most := 0
	for _, candidate := range []byte(csvtext.Separators) {
		cells := csvtext.Split(text, candidate, csvtext.Inches)
		used := 0
		for _, name := range cells {
			if p.isUsed(strings.TrimSpace(name)) {
				used++
			}
		}
		if used > most {
			columns = cells
			separator = candidate
			most = used
		}
	}
	if most == 0 {
		return false
	}
	for i := range columns {
		columns[i] = strings.TrimSpace(columns[i])
	}
	p.header = text
	p.columns = columns
	p.separator = separator
	return true
}

func (p *parser) parseCSV(text string) (cells []cell, err error) {
	texts := csvtext.Split(text, p.separator, csvtext.Inches)
	if texts == nil {
		return nil, errors.New("its quotes do not match: a cell must end on the line where it starts")
	}
	for i, text := range texts {
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		if i >= len(p.columns) {
			return nil, fmt.Errorf("it has %d cells, but the header has %d", len(texts), len(p.columns))
		}
		cells = append(cells, cell{p.columns[i], text})
	}
	switch {
	case len(cells) == 0: // an empty row of a spreadsheet
		return nil, errNoData
	case len(texts) < len(p.columns) && p.columns[len(texts)] != "":
		return nil, fmt.Errorf("it has %d cells, but the header has %d", len(texts), len(p.columns))
	}
	return cells, nil
}

func parseJSON(text string) ([]cell, error) {
	var object map[string]any
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&object); err != nil {
		return nil, fmt.Errorf("it is not valid JSON: %w", err)
	}
	if rest := strings.Trim(text[d.InputOffset():], " \t"); rest != "" && rest != "," {
		return nil, fmt.Errorf("%.40q follows the object: write one object on each line", rest)
	}
	return flatten(nil, "", object, 0)
}

// maxDepth bounds the nesting of objects, and with it the length of the columns' names.
const maxDepth = 8

// flatten names a value in an inner object by the keys that lead to it, joined with dots. The key
// values, under which participants write fields, is left out.
func flatten(cells []cell, prefix string, object map[string]any, depth int) (_ []cell, err error) {
	if depth > maxDepth || len(prefix) > 256 {
		return nil, fmt.Errorf("its objects are nested too deeply at %.40q", prefix)
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		switch v := object[key].(type) {
		case nil:
		case map[string]any:
			inner := prefix + key + "."
			if inner == "values." {
				inner = ""
			}
			if cells, err = flatten(cells, inner, v, depth+1); err != nil {
				return nil, err
			}
		default:
			cells = append(cells, cell{prefix + key, v})
		}
	}
	return cells, nil
}
