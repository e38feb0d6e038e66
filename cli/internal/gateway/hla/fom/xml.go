package fom

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/formats/codepage"
	"github.com/simnode/simnode/textfile"
)

const namespace = "http://standards.ieee.org/IEEE1516-2025"

// Parse reads a module, for which name stands in errors. It expands no entities of a DTD, and
// opens nothing that the text refers to.
func Parse(name string, data []byte) (*Module, error) {
	c := complaint{module: name}
	if len(data) > maxSize {
		c.failf(0, "it has more than %d MiB: divide it into modules", maxSize>>20)
		return nil, c.err
	}
	data, err := codepage.DecodeXML(data)
	if err != nil {
		c.failf(0, "%v", err)
		return nil, c.err
	}
	r := &reader{from: xml.NewDecoder(bytes.NewReader(data))}
	// The text is UTF-8 by now, whatever it declares.
	r.from.CharsetReader = func(_ string, text io.Reader) (io.Reader, error) { return text, nil }
	m := &Module{Name: name}
	if err := xml.NewTokenDecoder(r).Decode(m); err != nil {
		c.failf(r.line(), "%.300s", explain(err))
		return nil, c.err
	}
	for err == nil {
		_, err = r.Token()
	}
	if err != io.EOF {
		c.failf(r.line(), "%.300s", explain(err))
		return nil, c.err
	}
	if err := m.check(); err != nil {
		return nil, err
	}
	return m, nil
}

func explain(err error) string {
	if syntax, ok := errors.AsType[*xml.SyntaxError](err); ok {
		return "it is not well-formed XML: " + syntax.Msg
	}
	if number, ok := errors.AsType[*strconv.NumError](err); ok {
		expected := map[string]string{"ParseBool": "true or false", "ParseUint": "a non-negative whole number",
			"ParseFloat": "a number"}
		return fmt.Sprintf("expected %s, not %.70q", expected[number.Func], number.Num)
	}
	if err == io.EOF {
		return "it has no <objectModel>: expected the XML of IEEE 1516.2-2010 or -2025"
	}
	return err.Error()
}

// reader passes on tokens within the limits, without namespaces and the space around texts. It
// gives each element its line as an attribute.
type reader struct {
	from            *xml.Decoder
	depth, elements int
}

func (r *reader) line() Line {
	line, _ := r.from.InputPos()
	return Line(line)
}

func (r *reader) Token() (xml.Token, error) {
	token, err := r.from.Token()
	switch t := token.(type) {
	case xml.StartElement:
		switch r.depth, r.elements = r.depth+1, r.elements+1; {
		case r.depth == 1 && r.elements > 1:
			return nil, fmt.Errorf("<%.70s> follows the end of the module: put each module in a separate file", t.Name.Local)
		case r.depth == 1 && t.Name.Local != "objectModel":
			return nil, fmt.Errorf("it starts with <%.70s>: expected the <objectModel> of IEEE 1516.2-2010 or -2025", t.Name.Local)
		case r.depth > maxDepth:
			return nil, fmt.Errorf("elements are nested more than %d deep: use fewer levels of classes", maxDepth)
		case r.elements > maxElements:
			return nil, fmt.Errorf("it has more than %d elements: divide it into modules", maxElements)
		}
		t.Name.Space = ""
		t.Attr = slices.DeleteFunc(t.Attr, func(a xml.Attr) bool { return a.Name.Space != "" || a.Name.Local == "xmlns" || a.Name.Local == "line" })
		t.Attr = append(t.Attr, xml.Attr{Name: xml.Name{Local: "line"}, Value: strconv.Itoa(int(r.line()))})
		return t, nil
	case xml.EndElement:
		r.depth, t.Name.Space = r.depth-1, ""
		return t, nil
	case xml.CharData:
		return xml.CharData(bytes.TrimFunc(t, textfile.IsSpace)), nil
	}
	return token, err
}

// XML returns the module in the format of 2025.
func (m *Module) XML() []byte {
	rooted := *m
	rooted.Objects = []ObjectClass{withClassDimensions(m.objectRoot())}
	rooted.Interactions = []InteractionClass{m.interactionRoot()}
	rooted.Dimensions = slices.Clone(m.Dimensions)
	for i := range rooted.Dimensions {
		rooted.Dimensions[i].complete()
	}
	out := bytes.NewBufferString(xml.Header)
	e := xml.NewEncoder(out)
	e.Indent("", "  ")
	// Neither these types nor a buffer can fail.
	_ = e.EncodeElement(&rooted, xml.StartElement{Name: xml.Name{Space: namespace, Local: "objectModel"}})
	// The schema refuses most elements when they are empty, and omitempty leaves their parents.
	empty := regexp.MustCompile(`\n *<\w+>\s*</\w+>`)
	text := out.Bytes()
	for empty.Match(text) {
		text = empty.ReplaceAll(text, nil)
	}
	return append(text, '\n')
}

// complete fills in what the schema of 2025 requires, and that of 2010 lacks.
func (d *Dimension) complete() {
	const none = "NA"
	if len(d.InputTypes) == 0 {
		d.InputTypes = []string{none}
	}
	for _, text := range []*string{&d.InputDescription, &d.Normalization, &d.OutputSemantics} {
		*text = cmp.Or(*text, none)
	}
}

// withClassDimensions returns a copy in which classes have the dimensions of their attributes.
func withClassDimensions(c ObjectClass) ObjectClass {
	c.Dimensions = slices.Clone(c.Dimensions)
	c.Attributes = slices.Clone(c.Attributes)
	c.Classes = slices.Clone(c.Classes)
	for i := range c.Attributes {
		c.Dimensions = append(c.Dimensions, c.Attributes[i].Dimensions...)
		c.Attributes[i].Dimensions = nil
	}
	slices.Sort(c.Dimensions)
	c.Dimensions = slices.Compact(c.Dimensions)
	for i := range c.Classes {
		c.Classes[i] = withClassDimensions(c.Classes[i])
	}
	return c
}
