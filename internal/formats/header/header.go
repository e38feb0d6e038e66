// Package header holds the top of a report as data. Runs and sweeps fill it, and the template
// "header" of internal/record/report shows it.
package header

import "strings"

// Header says what was run. All texts are plain.
type Header struct {
	Title, Model, Scenario string
	// Remarks follow the names of the model and the scenario.
	Remarks []Remark
	// Parameters are those whose values are not simply the values of the scenario's file.
	Parameters []Parameter
	// Others are the remaining parameters, with their values from the scenario or their defaults.
	Others []Parameter
}

// Remark is a few words, which may lead to a section of the page.
type Remark struct {
	Text string
	// Section is the id of that section, or empty.
	Section string
}

// Parameter is a row of the table of parameters.
type Parameter struct {
	Path string
	// Value is the value that was set, or describes the values of a varied parameter.
	Value    string
	IsVaried bool
	// Override is the text "path=value" that has set the parameter, or empty.
	Override string
}

// Set returns the parameters that some overrides set, which have the form "path=value".
func Set(overrides []string) (list []Parameter) {
	for _, override := range overrides {
		path, value, _ := strings.Cut(override, "=")
		value = strings.Join(strings.Fields(value), " ") // YAML may take several lines
		list = append(list, Parameter{Path: strings.TrimSpace(path), Value: value, Override: override})
	}
	return list
}
