package node

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// topic is a kind of action that a handler takes by mistake. Most fail a new run at its end.
type topic int

// These values are stored in checkpoints, which may also have a warning on the unnamed topic.
const (
	_ topic = iota
	missingStop
	missingStart
	invertedBox
	// stopAtZero is a motion of time 0 that lacks its Stop, or else is meant to take no time.
	stopAtZero
	topics
)

// warnings holds the first warning on each topic in event order, and the longest jump. Merging
// those of all regions therefore gives the same result for any partition.
type warnings struct {
	first [topics]remark
	// hop is the longest jump and lead the largest lead, in metres. Each is 0 unless it exceeded
	// Limits.Hop + freeHop. See checkJump.
	hop, lead float64
	// noted holds the sim.Program.RunWarnings of all processes, sorted, with a line for each. It is
	// stored as one more topic, unless it is empty.
	noted string
	// overdraft is the first warning that a field has fallen below 0. It is stored after noted,
	// unless it is unset.
	overdraft remark
}

// remark is a warning with the event that caused it. The zero value means no warning.
type remark struct {
	time     sim.Time
	key, seq uint64
	text     string
}

// follows reports whether w is unset, or was caused by an event after m.
func (w *remark) follows(m *sim.Message) bool {
	return w.text == "" || m.Before(&sim.Message{Time: w.time, Key: w.key, Seq: w.seq})
}

// wantsWarning reports whether a warning from the event being handled would be the first on its
// topic.
func (r *region) wantsWarning(t topic) bool { return r.warnings.first[t].follows(r.msg) }

func (r *region) warn(t topic, format string, args ...any) {
	if r.speculating != nil {
		r.speculating.postpone()
		return
	}
	f := r.currentFailure()
	f.Reason = fmt.Sprintf(format, args...)
	code := warning.Refused
	if t == stopAtZero {
		code = warning.DoubtfulValue
	}
	r.warnings.first[t] = remark{f.Time, f.key, f.seq, warning.Mark(code, "", f.Error())}
}

// warnOfOverdraft notes the warning that a field has fallen below 0. Every holder of the tile calls
// it with the same text.
func (r *region) warnOfOverdraft(o declared.Overdraft) {
	r.warnings.overdraft.keepFirst(remark{time: sim.Time(o.Time), key: o.Rank, text: o.Text})
}

// keepFirst replaces w by x if that is set and earlier.
func (w *remark) keepFirst(x remark) {
	if x.text != "" && w.follows(&sim.Message{Time: x.time, Key: x.key, Seq: x.seq}) {
		*w = x
	}
}

func (w *warnings) add(o *warnings) {
	for t, x := range o.first {
		w.first[t].keepFirst(x)
	}
	w.overdraft.keepFirst(o.overdraft)
	w.hop, w.lead = max(w.hop, o.hop), max(w.lead, o.lead)
	w.note(o.notedLines())
}

func (w *warnings) notedLines() []string {
	if w.noted == "" {
		return nil
	}
	return strings.Split(w.noted, "\n")
}

func (w *warnings) note(lines []string) {
	all := append(w.notedLines(), lines...)
	slices.Sort(all)
	w.noted = strings.Join(slices.Compact(all), "\n")
}

// lines returns the program's warnings and those in w as text, for Outcome.Warnings.
func (w *warnings) lines(p *sim.Program) []string {
	list := append(slices.Clone(p.Warnings), sumDropped(w.notedLines())...)
	for _, x := range append(w.first[:], w.overdraft) {
		if x.text != "" {
			list = append(list, x.text)
		}
	}
	if w.hop > 0 {
		list = append(list, warning.Markf(warning.Speed, "Limits.Hop",
			"entities jump up to %.4g m, but the model declares a Limits.Hop of %g m: "+
				"the results are correct, but a run in several regions has to roll back and repeat work; "+
				"to avoid this, declare Hop: %g", w.hop, p.Limits.Hop, roundUp(w.hop)))
	}
	return list
}

// roundUp rounds x up to two significant digits, ignoring an excess that is only a rounding error.
func roundUp(x float64) float64 {
	round := func(x float64) float64 {
		y, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'e', 1, 64), 64)
		return y
	}
	for y := x; ; y *= 1.004 {
		if round(y) >= x*(1-1e-9) {
			return round(y)
		}
	}
}

func (w *warnings) append(dst []byte) []byte {
	dst = le.AppendUint64(le.AppendUint64(dst, math.Float64bits(w.hop)), math.Float64bits(w.lead))
	stored := w.first[:]
	if w.overdraft.text != "" {
		stored = append(stored, remark{text: w.noted}, w.overdraft)
	} else if w.noted != "" {
		stored = append(stored, remark{text: w.noted})
	}
	dst = append(dst, byte(len(stored)))
	for _, x := range stored {
		dst = le.AppendUint64(le.AppendUint64(le.AppendUint64(dst, uint64(x.time)), x.key), x.seq)
		dst = appendBytes(dst, []byte(x.text))
	}
	return dst
}

func (d *reader) warnings() (w warnings) {
	w.hop, w.lead = d.float(), d.float()
	n := topic(d.Uint8())
	if n > topics+2 || !(w.hop >= 0 && w.lead >= 0) {
		d.fail("warnings on %d topics, with a hop of %g m and a lead of %g m", n, w.hop, w.lead)
		return warnings{}
	}
	for t := range n {
		x := remark{d.time(), d.Uint64(), d.Uint64(), string(d.blob())}
		switch {
		case t < topics:
			w.first[t] = x
		case t == topics:
			w.noted = x.text
		default:
			w.overdraft = x
		}
	}
	return w
}
