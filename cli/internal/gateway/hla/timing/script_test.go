package timing

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// script plays the lines of testdata. Each is a federate's call, followed by "->" and all that it
// causes, if anything. A federate joins when it is first named, and a message goes to all others.
// A blank line starts a new federation, with floating-point time unless it says "integer".
type script struct {
	t       *testing.T
	f       *Federation
	handles map[string]Retraction
}

func TestScripts(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.txt")
	if len(files) == 0 {
		t.Fatal("there are no scripts")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s := script{t, New(Float), map[string]Retraction{}}
		for i, line := range strings.Split(string(text), "\n") {
			switch call, want, _ := strings.Cut(line, "-> "); {
			case line == "":
				s.f = New(Float)
			case line == "integer":
				s.f = New(Integer)
			case line[0] != '#':
				if got := s.play(strings.Fields(call)); got != want {
					t.Errorf("%s:%d: %s\ngives: %s", file, i+1, line, got)
				}
			}
		}
	}
}

func (s *script) play(words []string) string {
	i := slices.IndexFunc(s.f.federates, func(m *Federate) bool { return m.Name == words[0] })
	if i < 0 {
		i = len(s.f.federates)
		s.f.Join(words[0], nil)
	}
	if answer := s.query(s.f.federates[i], words[1]); answer != "" {
		return answer
	}
	var said []string
	if e, ok := errors.AsType[*Error](s.call(s.f.federates[i], words[1], words[2:])); ok {
		said = append(said, e.Name)
	}
	for _, n := range s.f.Notices() {
		said = append(said, n.To.Name+" "+s.describe(n))
	}
	return strings.Join(said, ", ")
}

func (s *script) query(m *Federate, verb string) string {
	show := func(t Time, ok bool) string { return map[bool]string{true: s.f.scale.Format(t), false: "none"}[ok] }
	switch verb {
	case "galt?":
		return show(m.GALT())
	case "lits?":
		return show(m.LITS())
	case "lookahead?":
		d, err := m.Lookahead()
		return show(d, err == nil)
	case "waits?":
		return fmt.Sprint(m.Pending(), " for ", m.WaitsFor())
	}
	return ""
}

func (s *script) call(m *Federate, verb string, args []string) (err error) {
	switch verb {
	case "joins":
	case "essential":
		m.Essential = true
	case "both": // regulating and constrained, without the notices
		err = errors.Join(m.EnableRegulation(s.time(args[0])), m.EnableConstrained())
		s.f.Notices()
	case "regulate":
		return m.EnableRegulation(s.time(args[0]))
	case "unregulate":
		return m.DisableRegulation()
	case "constrain":
		return m.EnableConstrained()
	case "unconstrain":
		return m.DisableConstrained()
	case "asynchronous":
		return m.SetAsynchronous(true)
	case "lookahead":
		return m.ModifyLookahead(s.time(args[0]))
	case "resign":
		m.Resign()
	case "retract":
		_, err = m.Retract(s.handles[args[0]])
	case "send": // NAME[@STAMP] [MiB]
		var msg Message
		if _, stamp, ok := strings.Cut(args[0], "@"); ok {
			msg.Ordered, msg.Stamp = true, s.time(stamp)
		}
		if len(args) > 1 {
			size, _ := strconv.Atoi(args[1])
			msg.Size = size << 20
		}
		for _, o := range s.f.federates {
			if o != m {
				msg.Copies = append(msg.Copies, Copy{o, args[0]})
			}
		}
		s.handles[args[0]], err = m.Send(msg)
	default:
		i := slices.Index([]string{"advance", "advance-available", "next", "next-available", "flush"}, verb)
		if i < 0 {
			s.t.Fatalf("unknown call %q", verb)
		}
		return m.Request(Request(i+1), s.time(args[0]))
	}
	return err
}

func (s *script) time(text string) Time {
	if text == "end" {
		return s.f.scale.Final()
	}
	x, err := strconv.ParseFloat(text, 64)
	if err != nil {
		s.t.Fatal(err)
	}
	return (&oracle{scale: s.f.scale}).time(x)
}

func (s *script) describe(n Notice) string {
	at := s.f.scale.Format(n.Time)
	if n.Time == s.f.scale.Final() {
		at = "end"
	}
	if n.Kind == Delivered && n.Retraction != 0 && !n.Ordered {
		return fmt.Sprint("gets ", n.Body, " unordered")
	}
	return map[Kind]string{
		Delivered: fmt.Sprint("gets ", n.Body), Granted: "at " + at, Flushed: "at " + at + " hoping for " + s.f.scale.Format(n.Optimistic),
		Regulating: "regulating at " + at, Constrained: "constrained at " + at, Retracted: "must undo", Overflowed: "overflows",
	}[n.Kind]
}

func TestDecodeTakesOnlyTimesOfTheScale(t *testing.T) {
	for x, want := range map[float64]Time{1.5: floatTime(1.5), math.Copysign(0, -1): 0, math.Inf(1): Float.Final()} {
		if got, err := Float.Decode(floatTime(x).Bytes()); got != want || err != nil {
			t.Errorf("%v gives %v, %v", x, got, err)
		}
	}
	for _, data := range [][]byte{nil, make([]byte, 9), floatTime(-1).Bytes(), floatTime(math.Inf(-1)).Bytes(), never.Bytes()} {
		for _, scale := range []Scale{Float, Integer} {
			if got, err := scale.Decode(data); err == nil {
				t.Errorf("%x as %v gives %v", data, scale, got)
			}
		}
	}
}

// Bytes returns the standard's encoding.
func (t Time) Bytes() []byte { return binary.BigEndian.AppendUint64(nil, uint64(t)) }
