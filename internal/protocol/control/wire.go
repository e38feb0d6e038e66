package control

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Append appends the wire encoding of m to dst: one byte for its kind, then its fields. Numbers are
// base-128 varints, as in protocol buffers. Lists and strings are prefixed with their length.
func Append(dst []byte, m Message) []byte {
	dst = append(dst, m.kind())
	h := m.Head()
	dst = number(dst, h.Epoch)
	dst = number(dst, h.Term)
	switch m := m.(type) {
	case *Settle:
		dst = numbers(dst, m.Frames)
		return flag(dst, m.Shape)
	case *Grants:
		return flag(appendGrants(number(number(dst, m.Serial), m.Cut), m.Grants), m.OnPace)
	case *Window:
		return flag(appendNeeds(appendTime(number(dst, m.Cut), m.End), m.Needs), m.Speculative)
	case *Release:
		return appendSumming(appendTime(dst, m.Floor), m.Summing, m.Grid)
	case *Envelope:
		return appendEnvelope(dst, m)
	case *Cut:
		return appendAgenda(appendTime(number(dst, m.Number), m.At), m.Agenda)
	case *Survey:
		return appendTime(number(dst, m.Cut), m.At)
	case *Surveyed:
		return appendSamples(number(dst, m.Cut), m.Samples)
	case *Abandon:
		return number(dst, m.Number)
	case *Unfit:
		return text(number(number(dst, m.Number), uint64(m.Part)), m.Reason)
	case *Stored:
		return appendPart(text(number(dst, m.Number), m.Err), &m.Part)
	case *Restored:
		return blob(flag(dst, m.Last), m.Data)
	case *Floor:
		return numbers(appendTime(dst, m.At), m.Frames)
	case *Finish:
		return appendTiming(text(append(appendTime(dst, m.At), byte(m.How)), m.Reason), m.Timing)
	case *Frozen:
		return appendFrozen(dst, m)
	case *Full:
		return appendFull(dst, m)
	case *Report:
		return appendAsides(appendReports(dst, m.Regions), &m.Asides)
	case *CutDone:
		return appendCutDone(dst, m)
	case *rollCall:
		return appendRollCall(dst, m)
	case *Recorded:
		return blob(dst, m.Result)
	case *Broken:
		return flag(text(dst, m.Reason), m.Elsewhere)
	case *Pong:
		return text(dst, m.Busy)
	case *Batch:
		return blob(number(dst, m.Number), m.Data)
	case *Parcel:
		return blob(appendAgenda(appendTime(number(dst, m.Number), m.At), m.Agenda), m.Data)
	case *Observed:
		return blob(number(dst, m.Number), m.Data)
	case *Final:
		return blob(flag(dst, m.Last), m.Data)
	}
	return dst // Assume, Retrieve, Retrieved and Ping have only a header
}

// FrameRoom is the maximum number of bytes that Payload puts before the data of a Batch.
const FrameRoom = 2 + 4*binary.MaxVarintLen64

// Payload returns the argument first as a leading byte, followed by the encoding of m. The result
// may share memory with m, which must not be used afterwards.
func Payload(first byte, m Message) []byte {
	b, ok := m.(*Batch)
	if !ok || len(b.Room) < FrameRoom {
		return Append(append(make([]byte, 0, 64), first), m)
	}
	var room [FrameRoom]byte
	head := append(room[:0], first, kindBatch)
	head = number(number(number(number(head, b.Epoch), b.Term), b.Number), uint64(len(b.Data)))
	begin := len(b.Room) - len(head)
	copy(b.Room[begin:], head)
	return b.Room[begin : len(b.Room)+len(b.Data)]
}

// IsBatch reports whether an encoded message is a Batch.
func IsBatch(message []byte) bool { return len(message) > 0 && message[0] == kindBatch }

func appendPart(dst []byte, p *CheckpointPart) []byte {
	dst = text(text(text(dst, p.Member), p.Boot), p.Partner)
	dst = numbers(flag(dst, p.Archived), p.Regions)
	dst = number(number(text(dst, p.Root), p.Base), uint64(p.Chunks))
	for _, n := range [...]uint64{p.Bytes, p.Entities, p.Events, p.Digest} {
		dst = number(dst, n)
	}
	return dst
}

func number(dst []byte, n uint64) []byte               { return binary.AppendUvarint(dst, n) }
func appendTime(dst []byte, t sim.Time) []byte         { return binary.AppendUvarint(dst, uint64(t)) }
func appendDuration(dst []byte, d sim.Duration) []byte { return binary.AppendUvarint(dst, uint64(d)) }
func blob(dst, data []byte) []byte                     { return append(number(dst, uint64(len(data))), data...) }
func text(dst []byte, s string) []byte                 { return append(number(dst, uint64(len(s))), s...) }

func flag(dst []byte, on bool) []byte {
	if on {
		return append(dst, 1)
	}
	return append(dst, 0)
}

func numbers[T ~int | ~int64 | ~uint64](dst []byte, list []T) []byte {
	dst = number(dst, uint64(len(list)))
	for _, n := range list {
		dst = number(dst, uint64(n))
	}
	return dst
}

func appendGrants(dst []byte, grants []lbts.Grant) []byte {
	dst = number(dst, uint64(len(grants)))
	for i := range grants {
		g := &grants[i]
		dst = appendNeeds(appendTime(number(dst, uint64(g.Region)), g.Bound), g.Needs)
	}
	return dst
}

func appendNeeds(dst []byte, needs []lbts.Need) []byte {
	dst = number(dst, uint64(len(needs)))
	for _, n := range needs {
		dst = number(number(dst, uint64(n.From)), n.Batch)
	}
	return dst
}

func appendReports(dst []byte, reports []lbts.Report) []byte {
	dst = number(dst, uint64(len(reports)))
	for i := range reports {
		r := &reports[i]
		dst = appendTime(number(dst, uint64(r.Region)), r.Next)
		dst = number(dst, uint64(len(r.Sent)))
		for _, s := range r.Sent {
			dst = appendTime(number(number(dst, uint64(s.To)), s.Batch), s.Least)
		}
		dst = number(dst, uint64(len(r.Received)))
		for _, s := range r.Received {
			dst = number(number(dst, uint64(s.From)), s.Batch)
		}
	}
	return dst
}

// Flags in the first byte of an encoded Asides.
const (
	asideStop byte = 1 << iota
	asideBacklog
	asideFailure
	asideHop
	asideWindow
	asideSpeculated
	asideDeferred
	asideStopAt
)

func appendAsides(dst []byte, a *Asides) []byte {
	bits := byte(0)
	if a.StopAsked {
		bits |= asideStop
	}
	if a.Backlog {
		bits |= asideBacklog
	}
	if a.Failure != nil {
		bits |= asideFailure
	}
	if a.Hop != 0 {
		bits |= asideHop
	}
	if a.Window != 0 {
		bits |= asideWindow
	}
	if a.Speculated != (Speculated{}) {
		bits |= asideSpeculated
	}
	if a.Deferred != (Deferred{}) || len(a.Labels) > 0 {
		bits |= asideDeferred
	}
	if a.StopAt != 0 {
		bits |= asideStopAt
	}
	dst = appendCounters(number(number(append(dst, bits), a.Observed), a.Events), a.Counters)
	if f := a.Failure; f != nil {
		dst = number(appendTime(dst, f.Time), uint64(f.Depth))
		dst = text(number(number(dst, f.Key), f.Seq), f.Text)
	}
	if a.Hop != 0 {
		dst = text(float(dst, a.Hop), string(a.Rollback))
	}
	if a.Window != 0 {
		dst = appendDuration(dst, a.Window)
	}
	s := &a.Speculated
	if bits&asideSpeculated != 0 {
		dst = number(number(number(dst, s.Counts.Rounds), s.Counts.Kept), s.Counts.Undone)
		dst = flag(appendDuration(flag(appendTime(dst, s.Reached), s.Promising), s.Lookahead), s.Crowded)
	}
	if bits&asideDeferred != 0 {
		dst = appendDeferred(dst, a.Deferred, a.Labels)
	}
	if a.StopAt != 0 {
		dst = appendTime(dst, sim.Time(a.StopAt))
	}
	return dst
}

func appendFrozen(dst []byte, m *Frozen) []byte {
	dst = number(numbers(dst, m.Sent), m.Observed)
	dst = appendAgenda(flag(appendTime(number(dst, m.CutNumber), m.CutAt), m.CutDone), m.CutAgenda)
	dst = flag(flag(appendTime(number(dst, m.Save), m.SaveAt), m.SaveGivenUp), m.Restored)
	dst = appendTime(dst, m.Floor)
	dst = flag(dst, m.Finishing != nil)
	if f := m.Finishing; f != nil {
		dst = number(number(dst, f.Epoch), f.Term)
		dst = text(append(appendTime(dst, f.At), byte(f.How)), f.Reason)
		dst = appendTiming(dst, f.Timing)
	}
	return dst
}

func appendFull(dst []byte, m *Full) []byte {
	dst = number(dst, uint64(len(m.Regions)))
	for _, r := range m.Regions {
		dst = appendTime(appendTime(number(dst, uint64(r.Region)), r.Next), r.Held)
	}
	return appendAsides(appendShape(dst, &m.Shape), &m.Asides)
}

// Malformed is the error for bytes that are not a valid message.
type Malformed struct {
	// At is the offset at which the error was detected.
	At     int
	Reason string
}

func (e *Malformed) Error() string {
	return fmt.Sprintf("malformed message at byte %d: %s", e.At, e.Reason)
}

// Parse decodes a message that Append wrote, and returns a *Malformed for any other input. Its
// allocations are bounded by the length of data. Payloads (Data and Result) alias data, which must
// not be modified while they are in use.
func Parse(data []byte) (Message, error) {
	r := &reader{Reader: wire.NewReader(data)}
	m := r.message(r.byte("kind"))
	if r.Len() > 0 {
		r.fail("%d bytes are left over", r.Len())
	}
	if r.Err() == wire.ErrVarint {
		return nil, &Malformed{r.Offset(), r.badNumber + " is not a valid number"}
	}
	if err := r.Err(); err != nil {
		return nil, err
	}
	return m, nil
}

// reader decodes the fields of a message. Its methods take the name of the field for their errors.
type reader struct {
	wire.Reader
	// badNumber names the field that caused wire.ErrVarint. Any other error is a *Malformed.
	badNumber string
}

func (r *reader) message(kind byte) Message {
	if r.Err() != nil {
		return nil
	}
	h := Header{r.number("epoch"), r.number("term")}
	switch kind {
	case kindAssume:
		return &Assume{h}
	case kindPing:
		return &Ping{h}
	case kindSettle:
		return &Settle{h, r.numbers("frames"), r.flag("shape")}
	case kindGrants:
		return &Grants{h, r.number("serial"), r.number("cut"), r.grants(), r.flag("on pace")}
	case kindWindow:
		return &Window{h, r.number("cut"), r.time("end of the window"), r.needs(), r.flag("speculative")}
	case kindRelease:
		m := &Release{Header: h, Floor: r.time("floor")}
		m.Summing, m.Grid = r.summing()
		return m
	case kindEnvelope:
		return r.envelope(h)
	case kindCut:
		return &Cut{h, r.number("cut"), r.time("time of the cut"), r.agenda()}
	case kindRetrieve:
		return &Retrieve{h}
	case kindRetrieved:
		return &Retrieved{h}
	case kindSurvey:
		return &Survey{h, r.number("cut"), r.time("time of the survey")}
	case kindSurveyed:
		return &Surveyed{h, r.number("cut"), r.samples()}
	case kindAbandon:
		return &Abandon{h, r.number("checkpoint")}
	case kindUnfit:
		return &Unfit{h, r.number("checkpoint"), r.index("part", MaxMembers), r.text("reason")}
	case kindStored:
		m := &Stored{Header: h, Number: r.number("checkpoint"), Err: r.text("reason")}
		m.Part = r.part()
		return m
	case kindRestored:
		last := r.flag("last")
		return &Restored{h, r.blob("entities"), last}
	case kindFloor:
		return &Floor{h, r.time("floor"), r.numbers("frames")}
	case kindFinish:
		return r.finish(h)
	case kindFrozen:
		return r.frozen(h)
	case kindFull:
		return r.full(h)
	case kindReport:
		return &Report{h, r.reports(), r.asides()}
	case kindCutDone:
		return r.cutDone(h)
	case kindRollCall:
		return r.rollCall(h)
	case kindRecorded:
		return &Recorded{h, r.rest("result")}
	case kindBroken:
		return &Broken{h, r.text("reason"), r.flag("elsewhere")}
	case kindPong:
		return &Pong{h, r.text("doing")}
	case kindBatch:
		return &Batch{Header: h, Number: r.number("frame"), Data: r.rest("events")}
	case kindParcel:
		return &Parcel{h, r.number("cut"), r.time("time of the cut"), r.agenda(), r.blob("parcel")}
	case kindObserved:
		return &Observed{h, r.number("frame"), r.blob("observations")}
	case kindFinal:
		last := r.flag("last")
		return &Final{h, r.blob("result"), last}
	}
	r.Fail(&Malformed{0, fmt.Sprintf("unknown kind %d", kind)})
	return nil
}

func (r *reader) finish(h Header) *Finish {
	f := &Finish{Header: h, At: r.time("end"), How: Ending(r.byte("ending"))}
	if r.Err() == nil && (f.How < EndReached || f.How > EndFailed) {
		r.fail("unknown ending %d", f.How)
	}
	f.Reason = r.text("reason")
	f.Timing = r.timing()
	return f
}

func (r *reader) frozen(h Header) *Frozen {
	m := &Frozen{
		Header: h, Sent: r.numbers("frames"), Observed: r.number("observed"), CutNumber: r.number("cut"),
		CutAt: r.time("time of the cut"), CutDone: r.flag("cut done"), CutAgenda: r.agenda(),
		Save: r.number("checkpoint"), SaveAt: r.time("time of the checkpoint"), SaveGivenUp: r.flag("checkpoint given up"), Restored: r.flag("restored"),
		Floor: r.time("floor"),
	}
	if r.flag("finishing") {
		m.Finishing = r.finish(Header{r.number("epoch"), r.number("term")})
	}
	return m
}

func (r *reader) part() CheckpointPart {
	p := CheckpointPart{Member: r.text("node"), Boot: r.text("process"), Partner: r.text("partner"), Archived: r.flag("archived")}
	p.Regions = readList(r, "regions", MaxRegions, 1, func() int { return r.index("region", MaxRegions) })
	p.Root = r.text("root")
	p.Base = r.number("base")
	p.Chunks = r.index("chunks", math.MaxInt32)
	p.Bytes = r.number("bytes")
	p.Entities = r.number("entities")
	p.Events = r.number("events")
	p.Digest = r.number("digest")
	return p
}

func (r *reader) full(h Header) *Full {
	regions := readList(r, "regions", MaxRegions, 3, func() RegionState {
		return RegionState{r.index("region", MaxRegions), r.time("next event"), r.time("bound")}
	})
	return &Full{h, regions, r.shape(), r.asides()}
}

func (r *reader) grants() []lbts.Grant {
	return readList(r, "grants", MaxRegions, 3, func() lbts.Grant {
		return lbts.Grant{Region: r.index("region", MaxRegions), Bound: r.time("bound"), Needs: r.needs()}
	})
}

func (r *reader) needs() []lbts.Need {
	return readList(r, "needs", MaxRegions, 2, func() lbts.Need {
		return lbts.Need{From: r.index("region", MaxRegions), Batch: r.number("frame")}
	})
}

func (r *reader) reports() []lbts.Report {
	return readList(r, "reports", MaxRegions, 4, func() (x lbts.Report) {
		x.Region, x.Next = r.index("region", MaxRegions), r.time("next event")
		x.Sent = readList(r, "channels sent on", MaxRegions, 3, func() lbts.Sent {
			return lbts.Sent{To: r.index("region", MaxRegions), Batch: r.number("frame"), Least: r.time("least time")}
		})
		x.Received = readList(r, "channels received from", MaxRegions, 2, func() lbts.Received {
			return lbts.Received{From: r.index("region", MaxRegions), Batch: r.number("frame")}
		})
		return x
	})
}

func (r *reader) asides() Asides {
	bits := r.byte("asides")
	a := Asides{StopAsked: bits&asideStop != 0, Backlog: bits&asideBacklog != 0}
	a.Observed = r.number("observed")
	a.Events = r.number("events")
	a.Counters = r.counters()
	if bits&asideFailure != 0 {
		at, depth := r.time("failure"), uint32(r.index("depth", math.MaxInt32))
		a.Failure = &Failure{at, depth, r.number("key"), r.number("sequence"), r.text("failure")}
	}
	if bits&asideHop != 0 {
		if a.Hop = r.float("hop"); a.Hop <= 0 {
			r.fail("a hop of %g m", a.Hop)
		}
		a.Rollback = diagnosis.Rollback(r.text("rollback"))
	}
	if bits&asideWindow != 0 {
		if a.Window = r.duration("window"); a.Window == 0 {
			r.fail("a window of zero width")
		}
	}
	if bits&asideSpeculated != 0 {
		counts := lbts.Speculation{Rounds: r.number("rounds"), Kept: r.number("kept"), Undone: r.number("undone")}
		a.Speculated = Speculated{counts, r.time("reached"), r.flag("promising"), r.duration("lookahead"), r.flag("crowded")}
		if a.Speculated == (Speculated{}) {
			r.fail("speculation without content")
		}
	}
	if bits&asideDeferred != 0 {
		a.Deferred, a.Labels = r.deferred()
	}
	if bits&asideStopAt != 0 {
		if a.StopAt = lbts.FirstStop(r.time("stop")); a.StopAt == 0 {
			r.fail("a stop without a time")
		}
	}
	return a
}

func (r *reader) fail(format string, args ...any) {
	if r.Err() == nil {
		r.Fail(&Malformed{r.Offset(), fmt.Sprintf(format, args...)})
	}
}

func (r *reader) byte(what string) byte {
	if r.Len() == 0 {
		r.fail("ends before %s", what)
	}
	return r.Uint8()
}

func (r *reader) flag(what string) bool {
	b := r.byte(what)
	if b > 1 {
		r.fail("%s is %d, neither 0 nor 1", what, b)
	}
	return b == 1
}

// number reads a varint, which must be as short as possible: a message has only one encoding.
func (r *reader) number(what string) uint64 {
	at := r.Offset()
	n := r.Uvarint()
	switch size := r.Offset() - at; {
	case size == 0 && r.badNumber == "":
		r.badNumber = what
	case size > 1 && n>>uint(7*(size-1)) == 0:
		r.Fail(&Malformed{at, what + " is encoded with more bytes than necessary"})
		return 0
	}
	return n
}

func (r *reader) time(what string) sim.Time {
	n := r.number(what)
	if n > math.MaxInt64 {
		r.fail("%s at %d, beyond the maximum time", what, n)
		return 0
	}
	return sim.Time(n)
}

func (r *reader) duration(what string) sim.Duration { return sim.Duration(r.time(what)) }

func (r *reader) times(what string) []sim.Time {
	return readList(r, what, MaxRegions, 1, func() sim.Time { return r.time(what) })
}

func (r *reader) numbers(what string) []uint64 {
	return readList(r, what, MaxMembers, 1, func() uint64 { return r.number(what) })
}

// index reads a number, and fails the reader unless it is below most.
func (r *reader) index(what string, most int) int {
	n := r.number(what)
	if n >= uint64(most) {
		r.fail("%s %d: the last is %d", what, n, most-1)
		return 0
	}
	return int(n)
}

// count reads the length of a list. It fails the reader if the length exceeds most, or if the
// remaining bytes cannot hold that many elements of at least size bytes each.
func (r *reader) count(what string, most, size int) int {
	n := r.number(what)
	if n > uint64(most) || n*uint64(size) > uint64(r.Len()) {
		r.fail("%d %s: at most %d, in the %d bytes that follow", n, what, most, r.Len())
		return 0
	}
	return int(n)
}

// readList reads a list's length as count does, and then each element. An empty list is nil.
func readList[T any](r *reader, what string, most, size int, element func() T) (list []T) {
	if n := r.count(what, most, size); n > 0 {
		list = make([]T, n)
	}
	for i := range list {
		list[i] = element()
	}
	return list
}

func (r *reader) blob(what string) []byte {
	n := r.count(what, math.MaxInt, 1)
	if n == 0 {
		return nil
	}
	return r.Bytes(n)
}

// rest reads the length-prefixed bytes that end a message. Unlike the result of blob, its result
// keeps the buffer's spare capacity, for the receiver to use.
func (r *reader) rest(what string) []byte {
	n := r.count(what, math.MaxInt, 1)
	if n == 0 {
		return nil
	}
	b := r.Rest()[:n]
	r.Bytes(n)
	return b
}

func (r *reader) text(what string) string { return string(r.blob(what)) }
