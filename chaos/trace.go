package chaos

import (
	"fmt"
	"hash/crc32"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// lastKept is the number of events that are shown with a failure.
const lastKept = 200

// trace holds a hash of a run's whole history, and the run's last events.
type trace struct {
	hash uint64
	ring [lastKept]record
	n    int
}

// record is one event of the trace. It is formatted only when it is read.
type record struct {
	at      time.Duration
	format  string
	args    []any
	boot    string
	to      int
	message control.Message
}

func (t *trace) fold(a, b uint64) { t.hash = sim.Digest(t.hash, a, b) }

func (t *trace) add(r record) {
	t.ring[t.n%lastKept] = r
	t.n++
}

// lines returns the last events, the oldest first.
func (t *trace) lines() (list []string) {
	for i := max(0, t.n-lastKept); i < t.n; i++ {
		list = append(list, t.ring[i%lastKept].String())
	}
	return list
}

// maxLineBytes is the length, in bytes, at which a line of the trace is truncated.
const maxLineBytes = 300

func (r *record) String() string {
	s := fmt.Sprintf("%12.6f s  ", r.at.Seconds())
	if r.message == nil {
		s += fmt.Sprintf(r.format, r.args...)
	} else {
		s += fmt.Sprintf("%s to %s: %s", r.boot, nodeName(r.to), describe(r.message))
	}
	if s = strings.ReplaceAll(s, "\n", " "); len(s) > maxLineBytes {
		s = s[:maxLineBytes] + " ..."
	}
	return s
}

// describe formats a message without its payload.
func describe(m control.Message) string {
	name := strings.TrimPrefix(fmt.Sprintf("%T", m), "*control.")
	switch m := m.(type) {
	case *control.Batch:
		return fmt.Sprintf("%s %d of epoch %d, %d bytes", name, m.Number, m.Epoch, len(m.Data))
	case *control.Observed:
		return fmt.Sprintf("%s %d of epoch %d, %d bytes", name, m.Number, m.Epoch, len(m.Data))
	case *control.Parcel:
		return fmt.Sprintf("%s %d at %v of epoch %d, %d bytes", name, m.Number, m.At, m.Epoch, len(m.Data))
	case *control.Restored:
		return fmt.Sprintf("%s of epoch %d, %d bytes, last %t", name, m.Epoch, len(m.Data), m.Last)
	case *control.Final:
		return fmt.Sprintf("%s of epoch %d, %d bytes, last %t", name, m.Epoch, len(m.Data), m.Last)
	}
	return name + strings.TrimPrefix(fmt.Sprintf(" %+v", m), " &")
}

// note adds an event to the trace's last events, but not to its hash.
func (w *world) note(format string, args ...any) {
	w.trace.add(record{at: w.now, format: format, args: args})
}

// traceMessage adds a message to the trace and its hash. Of a result, only the length is hashed,
// because results contain wall times.
func (w *world) traceMessage(p *process, to int, m control.Message) {
	w.trace.add(record{at: w.now, boot: p.boot, to: to, message: m})
	if f, ok := m.(*control.Final); ok {
		w.trace.fold(uint64(p.i)<<32|uint64(to), uint64(len(f.Data)))
		return
	}
	w.buffer = control.Append(w.buffer[:0], m)
	w.trace.fold(uint64(p.i)<<32|uint64(to), checksum(w.buffer))
}

// checksum returns the CRC-32 of data.
func checksum(data []byte) uint64 { return uint64(crc32.ChecksumIEEE(data)) }
