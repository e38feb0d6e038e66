// Package opening holds the first screen of a report as data, which notebooks show. The data is the
// last line of report.html, so it goes wherever the report is copied. The reader is
// python/src/simnode/_notebook.py.
package opening

import "encoding/json"

// A notebook stores the drawings with each result, so they are few and small.
const (
	mostFigures = 2
	mostDrawn   = 300_000 // bytes of SVG
)

// Opening is what a report shows before its folds, apart from warnings. All texts are plain.
type Opening struct {
	Title string `json:"title"`
	// Lead has the lines that follow the title. The first one stands out.
	Lead     []string  `json:"lead,omitempty"`
	Sections []Section `json:"sections,omitempty"`
	// WarningsAtRows are the warnings of the summary that a table shows, and so need no repeating.
	WarningsAtRows []string `json:"warnings_at_rows,omitempty"`

	figures, drawn int
}

// Section has its parts in the order in which they are shown.
type Section struct {
	Title   string   `json:"title,omitempty"`
	Answers []Answer `json:"answers,omitempty"`
	Remark  string   `json:"remark,omitempty"`
	Columns []string `json:"columns,omitempty"`
	// Rows may have cells of several lines. A row of a single cell spans all columns.
	Rows    [][]string `json:"rows,omitempty"`
	Notes   []string   `json:"notes,omitempty"`
	Figures []Figure   `json:"figures,omitempty"`
}

// Answer is a rounded value with its unit, and lines that explain it.
type Answer struct {
	Title string   `json:"title"`
	Value string   `json:"value"`
	Lines []string `json:"lines,omitempty"`
}

// Figure is a drawing whose SVG is a document of its own.
type Figure struct {
	Title   string `json:"title"`
	Caption string `json:"caption"`
	SVG     []byte `json:"svg_base64"`
	Legend  []Key  `json:"legend,omitempty"`
}

// Key is an entry of a legend.
type Key struct {
	Colour string `json:"colour"`
	Name   string `json:"name"`
}

// WantsFigures reports whether Add may take another figure.
func (o *Opening) WantsFigures() bool { return o.figures < mostFigures }

// Add appends a section with those figures that fit. It drops a section with nothing but words.
func (o *Opening) Add(s Section, figures ...Figure) {
	for _, f := range figures {
		if o.WantsFigures() && o.drawn+len(f.SVG) <= mostDrawn {
			s.Figures = append(s.Figures, f)
			o.figures++
			o.drawn += len(f.SVG)
		}
	}
	if len(s.Answers)+len(s.Rows)+len(s.Figures) > 0 {
		o.Sections = append(o.Sections, s)
	}
}

// Line returns the opening as an HTML comment. No text can end the comment, since Marshal escapes >.
func (o *Opening) Line() string {
	data, _ := json.Marshal(o) // texts and bytes cannot fail
	return "<!--simnode opening " + string(data) + "-->\n"
}
