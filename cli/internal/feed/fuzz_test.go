package feed

import (
	"bytes"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// FuzzLines shows that lines do not depend on how their bytes arrive, and that each gives an input
// or a reason.
func FuzzLines(f *testing.F) {
	for _, seed := range []string{
		"time,n,speed (kt),text\r\n1,2,3,\"a,\"\"b\"\r\n", "\ufeffsep=;\nT;N\n2020-06-30 1:00 pm;2,5\r", "\xff\xfen\x00\n\x001\x00",
		`{"time":1593475201500,"values":{"n":1e400,"a":{"b":[1]}}},` + "\n{\n", "n|time\n1|292y\n1|0001-01-01\n\"\n",
	} {
		f.Add([]byte(seed))
	}
	d := &participant.Description{Names: map[string]sim.EntityID{"log": 1}, Inputs: []*sim.InputInfo{{Name: "say", Fields: []sim.InputField{
		{Name: "n", Type: sim.WholeInput}, {Name: "speed", Type: sim.NumberInput, Unit: "m/s"}, {Name: "text", Type: sim.TextInput},
	}}}}
	m, err := newMapping(&Spec{}, d)
	must(f, err)
	all := func(r io.Reader) (lines []line) {
		_ = readLines(r, func(more []line) bool { lines = append(lines, more...); return true })
		return lines
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		lines := all(bytes.NewReader(data))
		bytewise := all(iotest.OneByteReader(bytes.NewReader(data)))
		if !slices.EqualFunc(lines, bytewise, func(a, b line) bool { return a.number == b.number && a.text == b.text }) {
			t.Fatalf("at once %v, but byte by byte %v", lines, bytewise)
		}
		p, c := parser{isUsed: m.isUsed}, clock{}
		for _, l := range lines {
			cells, err := p.parse(l)
			if err != nil {
				continue
			}
			r, err := m.read(cells, p.separator != ',')
			if err == nil && (r.input.Entity == "" || r.input.Name == "" || len(r.input.Values) > 3) {
				t.Fatalf("%q gives %+v", l.text, r.input)
			}
			if at, err := c.timeOf(r.time, r.timeUnit, 0); err == nil && at == sim.Never {
				t.Fatalf("%q is at the time that never comes", l.text)
			}
		}
		_, _ = ParseSpec(string(data))
		_, _ = ParseEmitSpec(string(data))
	})
}
