package picture

import (
	"encoding/xml"
	"math"
	"testing"
)

func TestColours(t *testing.T) {
	for want, got := range map[string][]Colour{
		"#440154": {Quantity(0), Quantity(-1), Quantity(math.Inf(-1))},
		"#461768": {Quantity(1.0 / 16)},
		"#21918c": {Quantity(0.5)},
		"#fde725": {Quantity(1), Quantity(math.Inf(1))},
		"#b8bec6": {Quantity(math.NaN())},
		"#0072b2": {Category(0), Category(Categories)},
	} {
		for i, c := range got {
			if c.String() != want {
				t.Errorf("case %d: got %v, want %s", i, c, want)
			}
		}
	}
}

func TestStartIsADocument(t *testing.T) {
	var svg struct {
		XMLName xml.Name `xml:"http://www.w3.org/2000/svg svg"`
		ViewBox string   `xml:"viewBox,attr"`
		Family  string   `xml:"font-family,attr"`
	}
	if err := xml.Unmarshal([]byte(Start(30, 20)+"</svg>"), &svg); err != nil || svg.ViewBox != "0 0 30 20" || svg.Family != Typeface {
		t.Errorf("%+v, %v", svg, err)
	}
}
