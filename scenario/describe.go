package scenario

import (
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// ParamDoc is the user documentation of a parameter or a table column.
type ParamDoc struct {
	Name string
	// Type is the type in words, such as "length", "whole number" or "table (CSV file)".
	Type string
	// Unit is the unit of the model's value and of a bare number in a cell. It is empty for plain
	// numbers.
	Unit string
	// Units lists the units in which a value may be written.
	Units []string
	// Default is the default as a scenario would write it.
	Default string
	// Required is set if the value has no default and is not optional.
	Required bool
	// Allowed describes the allowed range or words. It is empty if any value is allowed.
	Allowed string
	// Unique is set for a column whose values must be distinct.
	Unique bool
	Doc    string
	// Columns describes the columns, if the parameter is a table.
	Columns []ParamDoc
	// Used describes when the model uses the value. It is empty if the model always does.
	Used string
}

// Describe lists the parameters of a model in declaration order. An error indicates a bug in the
// model.
func Describe(m sim.Model) ([]ParamDoc, error) {
	fields, err := paramFields(m)
	if err != nil {
		return nil, err
	}
	docs := make([]ParamDoc, len(fields))
	for i, f := range fields {
		docs[i] = f.describe()
	}
	return docs, nil
}

func (f *field) describe() ParamDoc {
	d := ParamDoc{Name: f.name, Type: f.typeText(), Unit: f.measure.Name, Default: f.defaultText,
		Required: !f.hasDefault && !f.optional, Allowed: f.allowedText(), Unique: f.key, Doc: f.doc, Used: f.usedText()}
	if f.measure.Dimension != quantity.Plain {
		d.Units = quantity.UnitNames(f.measure.Dimension)
	}
	for _, c := range f.columns {
		d.Columns = append(d.Columns, c.describe())
	}
	return d
}

// allowedText describes the allowed words or range, or returns "" if there is no restriction.
func (f *field) allowedText() string {
	f = f.innermost()
	if len(f.enum) > 0 {
		return spelling.List(f.enum)
	}
	return f.rangeText()
}
