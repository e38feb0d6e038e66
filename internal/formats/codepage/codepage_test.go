package codepage

import (
	"strings"
	"testing"
)

func TestXMLIsReadInTheCodePageThatItStates(t *testing.T) {
	for _, c := range []struct{ stated, name, want string }{
		{"windows-1250", "Gy\xf5r", "Győr"},
		{"ISO-8859-2", "Gy\xf5r", "Győr"},
		{"ISO-8859-1", "5 \x80", "5 €"},
		{"ISO-8859-1", "Győr", "Győr"},
		{"UTF-8", "Gy\xf5r", "line 2: byte 0xf5"},
		{"Shift_JIS", "\x93\xfa", "line 2: byte 0x93"},
	} {
		text, err := DecodeXML([]byte(`<?xml version="1.0" encoding="` + c.stated + "\"?>\r\n<a>" + c.name + "</a>"))
		if err != nil {
			text = []byte(err.Error())
		}
		if !strings.Contains(string(text), c.want) {
			t.Errorf("%+v: got %s", c, text)
		}
	}
}
