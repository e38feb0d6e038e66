package report

import (
	"bytes"
	"html"
	"regexp"

	"github.com/simnode/simnode/internal/formats/header"
)

const (
	// openParameters is the most parameters that the header shows without being unfolded.
	openParameters = 8
	// maxValue is the maximum number of characters shown of a parameter's path or value.
	maxValue = 200
	// maxOverride is the size in bytes of the largest override that Overrides can read back.
	maxOverride = 4 << 10
)

// parameterTable is the table of a header, ready for the template.
type parameterTable struct {
	Rows    []header.Parameter
	IsOpen  bool
	Omitted string
}

func newParameterTable(parameters []header.Parameter) parameterTable {
	const markup = 100
	t := parameterTable{IsOpen: len(parameters) <= openParameters}
	remaining := parameterBudget
	for _, p := range parameters {
		p.Path = Shorten(p.Path, maxValue)
		p.Value = Shorten(p.Value, maxValue)
		if len(p.Override) > maxOverride {
			p.Override = ""
		}
		if !remaining.spend(markup, p.Path, p.Value, p.Override) {
			break
		}
		t.Rows = append(t.Rows, p)
	}
	t.Omitted = omitted(len(t.Rows), len(parameters), "parameters", "All are in as-run.yaml.")
	return t
}

// Header returns the top of the page.
func (v *view) Header() header.Header {
	return header.Header{
		Title: v.Title, Model: v.Model, Scenario: v.Scenario,
		Parameters: header.Set(v.Overrides), Others: v.Params,
	}
}

// overrideMark finds an override in a row of the table, or in the element of a release before 1.2.
var overrideMark = regexp.MustCompile(`<tr data-override="([^"]*)">|<code class="override">([^<]*)</code>`)

// Overrides extracts Report.Overrides from a page that Write wrote.
func Overrides(page []byte) (list []string) {
	top, _, _ := bytes.Cut(page, []byte("</header>"))
	for _, match := range overrideMark.FindAllSubmatch(top, -1) {
		list = append(list, html.UnescapeString(string(match[1])+string(match[2])))
	}
	return list
}
