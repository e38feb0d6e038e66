package record

import (
	"encoding/binary"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// A saved state consists of stateMagic, the version (1 byte), and these sections, encoded as in
// wire.go:
//
//	files   their number, then each file's name, length and hash (8 bytes)
//	rolled  what the journal has forgotten: the time, the segment, and the number of participants,
//	        each with its name and next number; only in versions 9 and 12, otherwise 3 and 6;
//	        a journal with a block has this section too
//	inputs  those of participants; only in version 3
//	run     level and formats (1 byte each), number of bins, end, time reached
//	warm-up its end; only in versions 13 to 24, which are otherwise 1 to 12
//	series  their number, then each series' declaration, sample times and meter; for a
//	        table also the number of kept rows, and the rows if the spool lacks them;
//	        in version 3, its recent rows come first
//	tracks  the names of the tracked kinds; only with formatTracks
//	places  since when, then each series' least rank, and its number of places, ranks and
//	        positions (8 bytes); only in versions 4 to 6, which are otherwise 1 to 3;
//	        in versions above 24, which are otherwise 24 lower, a value (8 bytes) follows
//	        each position
//
// The XXH64 of all this follows (8 bytes, little endian). Version 2 has the same layout. It is used
// for recordings with Parquet files, and means that these have no delta encoding. So does
// version 3, which is used for runs with participants.
const (
	stateMagic   = "simrec\x00"
	stateVersion = 1
	plainVersion = 2
	liveVersion  = 3
	// placesStep is what the section of places adds to the version.
	placesStep = 3
	// rolledStep is what the section of a journal that has rolled over adds.
	rolledStep = 2 * placesStep
	// warmUpStep is what the section of a warm-up adds.
	warmUpStep = 2 * rolledStep
	// valuesStep is what the values of places add.
	valuesStep  = 2 * warmUpStep
	lastVersion = liveVersion + placesStep + rolledStep + warmUpStep + valuesStep
	stateHead   = len(stateMagic) + 1
	stateSum    = 8
)

// FileState describes an unfinished file of a saved recording.
type FileState struct {
	// Name is the file's name in the output directory.
	Name string
	// Length is the number of bytes that belong to the saved state. The file may be longer.
	Length int64
	// Sum is the XXH64 of those bytes.
	Sum uint64
}

// Files returns the unfinished files of a saved state; there are none at level off. A damaged state
// or an unsupported version is an error.
func Files(state []byte) ([]FileState, error) {
	r, err := openState(state)
	if err != nil {
		return nil, err
	}
	return readFiles(r)
}

// openState checks a state's magic, version and checksum, and returns a reader for its contents.
func openState(state []byte) (*reader, error) {
	if len(state) < stateHead+stateSum || string(state[:len(stateMagic)]) != stateMagic {
		return nil, &DamageError{"", reason(nil, "%d bytes without a valid recording header", len(state))}
	}
	if v := state[len(stateMagic)]; v < stateVersion || v > lastVersion {
		return nil, fmt.Errorf("saved recording of format version %d: this version of simnode reads up to version %d: resume with the version that saved it", v, lastVersion)
	}
	body := state[:len(state)-stateSum]
	if xxhash.Sum64(body) != binary.LittleEndian.Uint64(state[len(body):]) {
		return nil, &DamageError{"", reason(nil, "its checksum does not match")}
	}
	return newReader(body[stateHead:]), nil
}

// stateSteps says which steps the version of a state includes.
type stateSteps struct{ places, rolled, warmUp, values bool }

// versionOf returns the version of an opened state without the steps, and the steps.
func versionOf(state []byte) (version byte, has stateSteps) {
	version = state[len(stateMagic)]
	if has.values = version > valuesStep; has.values {
		version -= valuesStep
	}
	if has.warmUp = version > warmUpStep; has.warmUp {
		version -= warmUpStep
	}
	if has.rolled = version > rolledStep; has.rolled {
		version -= rolledStep
	}
	if has.places = version > placesStep; has.places {
		version -= placesStep
	}
	return version, has
}

func sealState(b []byte) []byte { return binary.LittleEndian.AppendUint64(b, xxhash.Sum64(b)) }

func appendFiles(b []byte, files []FileState) []byte {
	b = binary.AppendUvarint(b, uint64(len(files)))
	for _, f := range files {
		b = binary.AppendUvarint(appendString(b, f.Name), uint64(f.Length))
		b = binary.LittleEndian.AppendUint64(b, f.Sum)
	}
	return b
}

func readFiles(r *reader) (files []FileState, err error) {
	for range r.count() {
		f := FileState{Name: r.string(), Length: r.integer(math.MaxInt64)}
		if sum := r.Bytes(8); sum != nil {
			f.Sum = binary.LittleEndian.Uint64(sum)
		}
		if r.Err() != nil || !strings.HasSuffix(f.Name, partial) || filepath.Base(f.Name) != f.Name || !filepath.IsLocal(f.Name) {
			return nil, &DamageError{"", reason(nil, "its list of files is invalid")}
		}
		files = append(files, f)
	}
	if r.Err() != nil {
		return nil, &DamageError{"", reason(nil, "its list of files is truncated")}
	}
	return files, nil
}

// The bits of a saved state's formats byte.
const (
	formatCSV = 1 << iota
	formatParquet
	formatRebin
	// formatTraced and formatLate store Recorder.traced and Recorder.late.
	formatTraced
	formatLate
	// formatDetails is set if events have the columns of sim.Program.TraceDetails.
	formatDetails
	// formatTracks is set if the spool has the moves of tracks.
	formatTracks
	// formatLasting is set if the recording has gauges, unless those have gauge.everyLevel.
	formatLasting

	formatsAsked = formatCSV | formatParquet | formatRebin
)

func (o Options) formatBits() (b byte) {
	if o.CSV || !o.Parquet {
		b |= formatCSV
	}
	if o.Parquet {
		b |= formatParquet
	}
	if o.Rebin {
		b |= formatRebin
	}
	return b
}

// levelTimed is added to a saved state's level if events have the column of sim.Program.Profile. The
// formats byte has no bit left for it.
const levelTimed = 1 << 7

func (r *Recorder) levelByte() byte {
	if r.traced && r.prog.Profile {
		return byte(r.options.Level) | levelTimed
	}
	return byte(r.options.Level)
}

// formatBits returns the formats byte for the recorder's options and history.
func (r *Recorder) formatBits() byte {
	b := r.options.formatBits()
	if r.traced {
		b |= formatTraced
	}
	if r.traced && r.prog.TraceDetails {
		b |= formatDetails
	}
	if r.tracks != nil {
		b |= formatTracks
	}
	if r.late {
		b |= formatLate
	}
	for _, s := range r.series {
		if g, ok := total(s.meter).(*gauge); ok && !g.everyLevel {
			b |= formatLasting
		}
	}
	return b
}

// saved is a decoded state.
type saved struct {
	files   []FileState
	level   Level
	timed   bool
	formats byte
	delta   bool
	live    bool
	grid    grid
	now     sim.Time
	warmUp  sim.Time
	series  []savedSeries
	// tracked is Recorder.trackedKinds.
	tracked string
	// places is nil if the state has none.
	places      []places.Sample
	placedSince sim.Time
}

type savedSeries struct {
	// at are a gauge's sample times.
	at    []sim.Time
	meter meter
	// kept is the number of kept rows. rows holds them if the spool does not.
	kept   int
	rows   rows
	recent Rows
}

// encode returns the state of the recording with the given files.
func (r *Recorder) encode(files []FileState) []byte {
	b := append([]byte(stateMagic), stateVersion)
	if r.options.Parquet && !r.delta {
		b[len(stateMagic)] = plainVersion
	}
	if b = appendFiles(b, files); r.live {
		b[len(stateMagic)] = liveVersion
		b = appendJournal(b, r.prog.Journal)
	}
	b = append(b, r.levelByte(), r.formatBits())
	b = binary.AppendUvarint(b, uint64(r.cursor.grid.n))
	b = binary.AppendUvarint(b, uint64(r.cursor.grid.end))
	b = binary.AppendUvarint(b, uint64(r.now))
	if r.warmUp > 0 {
		b[len(stateMagic)] += warmUpStep
		b = binary.AppendUvarint(b, uint64(r.warmUp))
	}
	b = binary.AppendUvarint(b, uint64(len(r.series)))
	for _, s := range r.series {
		b = appendString(b, s.declaration())
		b = appendTimes(binary.AppendUvarint(b, uint64(len(s.info.At))), s.info.At)
		b = s.meter.save(b)
		if s.info.Kind != sim.TableSeries {
			continue
		}
		if r.live {
			b = s.recent.save(b)
		}
		b = binary.AppendUvarint(b, uint64(len(s.kept.times)))
		if r.spool == nil || r.late {
			b = s.kept.save(b)
		}
	}
	if r.tracks != nil {
		b = appendString(b, r.trackedKinds())
	}
	if r.places != nil {
		b[len(stateMagic)] += placesStep + valuesStep
		b = r.appendPlaces(b)
	}
	return sealState(b)
}

// withNames ends the declaration of a table whose files have columns of names.
const withNames = ", with names"

// declaration describes the properties of a series that must not change in a resume.
func (s *series) declaration() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %q of unit %q", s.info.Kind, s.info.Name, s.info.Unit)
	if s.info.Kind == sim.GaugeSeries {
		fmt.Fprintf(&b, " from %g", s.info.Start)
	}
	if isKeyed(s.info) {
		b.WriteString(" by key")
	} else if s.hasLabels() {
		fmt.Fprintf(&b, " by %d labels with hash %016x", len(s.info.Labels), xxhash.Sum64(fmt.Appendf(nil, "%q", s.info.Labels)))
	}
	for _, c := range s.info.Columns {
		fmt.Fprintf(&b, ", column %q of unit %q and type %s", c.Name, c.Unit, c.Type)
	}
	if s.name != nil {
		b.WriteString(withNames)
	}
	return b.String()
}

// decodeState reads the state of a recording of the given series.
func decodeState(state []byte, series []*series) (*saved, error) {
	r, err := openState(state)
	if err != nil {
		return nil, err
	}
	s := &saved{}
	if s.files, err = readFiles(r); err != nil {
		return nil, err
	}
	version, has := versionOf(state)
	if s.live = version == liveVersion; s.live {
		readJournal(r, state)
	}
	level := r.Uint8()
	s.level, s.timed = Level(level&^levelTimed), level&levelTimed != 0
	s.formats = r.Uint8()
	s.delta = version == stateVersion && s.formats&formatParquet != 0
	s.grid.n = int(r.integer(maxBins))
	s.grid.end = sim.Time(r.integer(math.MaxInt64))
	s.now = sim.Time(r.integer(math.MaxInt64))
	if has.warmUp {
		s.warmUp = sim.Time(r.integer(math.MaxInt64))
	}
	n := r.integer(math.MaxInt64)
	if r.Err() != nil || s.level > Raw || s.grid.n < 1 || sim.Time(s.grid.n) > s.grid.end {
		return nil, &DamageError{"", reason(nil, "it is truncated or contains invalid data")}
	}
	if n != int64(len(series)) {
		return nil, &ChangeError{What: "number of series", Saved: fmt.Sprint(n), Asked: fmt.Sprint(len(series))}
	}
	for _, declared := range series {
		next, err := s.readSeries(r, declared)
		if err != nil {
			return nil, err
		}
		s.series = append(s.series, next)
	}
	if s.formats&formatTracks != 0 {
		s.tracked = r.string()
	}
	if has.places {
		s.readPlaces(r, has.values)
	}
	if r.Err() != nil || r.Len() > 0 {
		return nil, &DamageError{"", reason(nil, "it has %d trailing bytes", r.Len())}
	}
	return s, nil
}

func (s *saved) readSeries(r *reader, declared *series) (out savedSeries, err error) {
	was := r.string()
	if !strings.HasSuffix(was, withNames) {
		declared.name = nil // Files that were begun without names go on without them.
	}
	if now := declared.declaration(); r.Err() == nil && was != now {
		return out, &ChangeError{What: "series", Saved: was, Asked: now}
	}
	info := *declared.info
	info.At = readTimes(r, r.count())
	if r.Err() == nil && r.Len() >= s.grid.n {
		out.at, out.meter = info.At, newMeter(&info, s.grid, s.warmUp)
		if out.meter.load(r, s.now); s.formats&formatLasting == 0 {
			countEveryLevel(out.meter)
		}
	} else {
		r.Fail(errInvalid)
	}
	if info.Kind == sim.TableSeries && r.Err() == nil {
		if s.live {
			out.recent.load(r, declared.size)
		}
		out.kept = int(r.integer(keptRows))
		if s.late() {
			out.rows.load(r, out.kept, declared.size)
		}
	}
	if r.Err() != nil {
		return out, &DamageError{"", reason(nil, "series %s is truncated or contains invalid data", info.Name)}
	}
	return out, nil
}

func countEveryLevel(m meter) {
	switch m := m.(type) {
	case *gauge:
		m.everyLevel = true
	case *labeled:
		for _, part := range append(slices.Clip(m.each), m.total) {
			countEveryLevel(part)
		}
	}
}

// appendTimes delta-encodes ascending times.
func appendTimes(b []byte, times []sim.Time) []byte {
	last := sim.Time(0)
	for _, t := range times {
		b = binary.AppendVarint(b, int64(t-last))
		last = t
	}
	return b
}

func readTimes(r *reader, n int) (times []sim.Time) {
	last := sim.Time(0)
	for range n {
		last += sim.Time(r.Varint())
		times = append(times, last)
	}
	if !slices.IsSorted(times) {
		r.Fail(errInvalid)
	}
	return times
}

func (k *rows) save(b []byte) []byte {
	b = appendTimes(b, k.times)
	for _, e := range k.entities {
		b = binary.AppendUvarint(b, uint64(e))
	}
	return append(b, k.data...)
}

// load reads n rows of size bytes each.
func (k *rows) load(r *reader, n, size int) {
	if n > r.Len() {
		r.Fail(errInvalid)
		return
	}
	k.times = readTimes(r, n)
	for range n {
		k.entities = append(k.entities, sim.EntityID(r.Uvarint()))
	}
	k.data = slices.Clone(r.Bytes(n * size))
}

func (s *sum) save(b []byte) []byte { return appendFloat(appendFloat(b, s.total), s.lost) }

func (s *sum) load(r *reader) { s.total, s.lost = r.float(), r.float() }

func (m *moments) save(b []byte) []byte {
	return appendFloats(b, []float64{m.weight, m.mean, m.squares})
}

func (m *moments) load(r *reader) {
	m.weight = r.float()
	m.mean = r.float()
	m.squares = r.float()
}

func (c *counter) save(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(c.count))
	return appendFloats(c.total.save(b), c.bins)
}

func (c *counter) load(r *reader, _ sim.Time) {
	c.count = r.integer(math.MaxInt64)
	c.total.load(r)
	r.floats(c.bins)
}

func (s *sample) save(b []byte) []byte {
	b = s.quantiles.save(s.total.save(s.moments.save(b)))
	b = appendFloats(appendFloat(b, s.last), s.sums)
	for _, n := range s.counts {
		b = binary.AppendUvarint(b, uint64(n))
	}
	return b
}

func (s *sample) load(r *reader, _ sim.Time) {
	s.moments.load(r)
	s.total.load(r)
	s.quantiles.load(r)
	s.last = r.float()
	r.floats(s.sums)
	for i := range s.counts {
		s.counts[i] = r.integer(math.MaxInt64)
	}
}

func (g *gauge) save(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(g.count))
	b = appendFloats(b, []float64{g.level, g.min, g.max})
	b = binary.AppendUvarint(b, uint64(g.since))
	b = g.moments.save(g.integral.save(b))
	b = appendFloats(binary.AppendUvarint(b, uint64(len(g.at))), g.at)
	return appendFloats(b, g.bins)
}

// load leaves the cursor at the first bin; it catches up on its next use.
func (g *gauge) load(r *reader, now sim.Time) {
	g.count = r.integer(math.MaxInt64)
	g.level = r.float()
	g.min = r.float()
	g.max = r.float()
	g.since = sim.Time(r.integer(int64(now)))
	g.integral.load(r)
	g.moments.load(r)
	if n := r.integer(int64(min(len(g.asked), r.Len()))); n > 0 {
		g.at = make([]float64, n)
	}
	r.floats(g.at)
	g.asked = g.asked[len(g.at):]
	r.floats(g.bins)
}

// save appends the exact values or, for a histogram, each non-empty bucket's distance from the
// previous one and its count.
func (q *quantiles) save(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(q.n))
	b = appendFloats(b, []float64{q.min, q.max})
	if q.counts == nil {
		return appendFloats(b, q.exact)
	}
	at := uint64(0)
	for i, page := range q.counts {
		if page == nil {
			continue
		}
		for j, n := range page {
			if n == 0 {
				continue
			}
			bucket := uint64(i<<pageBits + j)
			b = binary.AppendUvarint(binary.AppendUvarint(b, bucket-at), uint64(n))
			at = bucket
		}
	}
	return b
}

// load reads n exact values or, for a histogram, buckets until their counts add up to n.
func (q *quantiles) load(r *reader) {
	q.n = r.integer(math.MaxInt64)
	q.min, q.max = r.finite(), r.finite()
	if q.n <= exactValues {
		if q.n > int64(r.Len()) {
			r.Fail(errInvalid)
			return
		}
		for range q.n {
			q.exact = append(q.exact, r.finite())
		}
		return
	}
	q.counts = new([pages]*[1 << pageBits]int64)
	bucket := uint64(0)
	for left := q.n; left > 0; {
		bucket += uint64(r.integer(pages<<pageBits - 1))
		n := r.integer(left)
		if n == 0 || bucket >= pages<<pageBits {
			r.Fail(errInvalid)
			return
		}
		q.count(bucket, n)
		left -= n
	}
}
