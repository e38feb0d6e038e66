package record

import (
	"encoding/binary"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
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
	all, err := openState(state)
	if err != nil {
		return nil, err
	}
	return readFiles(all[tagFiles])
}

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
	exact   bool
	grid    grid
	now     sim.Time
	warmUp  sim.Time
	// series and places are in the order of the present program.
	series []savedSeries
	// model is the model that saved the state, or nil if the state does not describe it.
	model *edition
	// editions are the editions before that model, oldest first.
	editions []*edition
	// retired are the saved files that have been taken out of files, because Finish remakes them.
	retired []*output
	// tracked is Recorder.trackedKinds.
	tracked string
	// places is nil if the state has none.
	places      []places.Sample
	placedSince sim.Time
	// curves and further hold the sections tagCurves and tagFurtherRows, by series.
	curves, further map[string][]byte
	// summed holds the section tagSummed, by series.
	summed map[string][]byte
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

// encode returns the state of the recording with the given files and the result of encodeFurther.
func (r *Recorder) encode(files []FileState, further []byte) []byte {
	b := append([]byte(stateMagic), stateVersion)
	b = appendSection(b, tagFiles, appendFiles(nil, files))
	if r.live {
		b = appendJournal(b, r.prog.Journal)
	}
	b = appendSection(b, tagRun, r.appendRun(nil))
	if r.warmUp > 0 {
		b = appendSection(b, tagWarmUp, binary.AppendUvarint(nil, uint64(r.warmUp)))
	}
	b = appendSection(b, tagSeries, r.appendSeries(nil))
	if r.tracks != nil {
		b = appendSection(b, tagTracks, appendString(nil, r.trackedKinds(nil, "")))
	}
	if r.places != nil {
		b = appendSection(b, tagPlaces, r.appendPlaces(nil))
		b = appendSection(b, tagPlaceValues, nil)
	}
	if r.delta {
		b = appendSection(b, tagDelta, nil)
	}
	b = appendSection(b, tagModel, r.describe().save(nil))
	if len(r.editions) > 0 {
		b = appendSection(b, tagEditions, appendEditions(nil, r.editions))
	}
	if renames := r.encodeRenames(); renames != nil {
		b = appendSection(b, tagRenames, renames)
	}
	if curves := r.encodeCurves(); curves != nil {
		b = appendSection(b, tagCurves, curves)
	}
	if further != nil {
		b = appendSection(b, tagFurtherRows, further)
	}
	if summed := r.encodeSummed(); summed != nil {
		b = appendSection(b, tagSummed, summed)
	}
	if slices.ContainsFunc(r.series, func(s *series) bool { return s.exact }) {
		b = appendSection(b, tagExactSums, nil)
	}
	return sealState(b)
}

func (r *Recorder) appendRun(b []byte) []byte {
	b = append(b, r.levelByte(), r.formatBits())
	b = binary.AppendUvarint(b, uint64(r.cursor.grid.n))
	b = binary.AppendUvarint(b, uint64(r.cursor.grid.end))
	return binary.AppendUvarint(b, uint64(r.now))
}

func (r *Recorder) appendSeries(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(r.series)))
	for _, s := range r.series {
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
	return b
}

// decodeState reads a state, and converts it for a recording of a program with the given series.
func decodeState(state []byte, p *sim.Program, series []*series) (*saved, error) {
	all, err := openState(state)
	if err != nil {
		return nil, err
	}
	s := &saved{live: all[tagInputs] != nil, exact: all[tagExactSums] != nil}
	if s.files, err = readFiles(all[tagFiles]); err != nil {
		return nil, err
	}
	if _, _, err := readJournal(all); err != nil {
		return nil, err
	}
	if err := s.readRun(all); err != nil {
		return nil, err
	}
	if all[tagModel] == nil {
		err = s.readSeriesInOrder(all[tagSeries], series)
	} else {
		err = s.readSeriesByName(all, p, series)
	}
	if err != nil {
		return nil, err
	}
	if r := all[tagTracks]; r != nil && s.formats&formatTracks != 0 {
		s.tracked = r.string()
	}
	if r := all[tagPlaces]; r != nil {
		s.readPlaces(r, all[tagPlaceValues] != nil)
	}
	s.curves = s.model.underPresentNames(readNamed(all[tagCurves]))
	s.further = s.model.underPresentNames(readNamed(all[tagFurtherRows]))
	s.summed = s.model.underPresentNames(readNamed(all[tagSummed]))
	readNamed(all[tagEstimated])
	return s, all.checkRead()
}

func (s *saved) readRun(all *sections) error {
	r := all[tagRun]
	level := r.Uint8()
	s.level = Level(level &^ levelTimed)
	s.timed = level&levelTimed != 0
	s.formats = r.Uint8()
	s.delta = all[tagDelta] != nil && s.formats&formatParquet != 0
	s.grid.n = int(r.integer(maxBins))
	s.grid.end = sim.Time(r.integer(math.MaxInt64))
	s.now = sim.Time(r.integer(math.MaxInt64))
	if warmUp := all[tagWarmUp]; warmUp != nil {
		s.warmUp = sim.Time(warmUp.integer(math.MaxInt64))
	}
	if r.Err() != nil || s.level > Raw || s.grid.n < 1 || sim.Time(s.grid.n) > s.grid.end {
		return damagedState("it is truncated or contains invalid data")
	}
	return nil
}

// readModels reads the descriptions in a state, and matches their series with the present ones.
func (s *saved) readModels(all *sections, p *sim.Program, present []*series) error {
	s.model = &edition{}
	s.model.load(all[tagModel])
	if all[tagModel].Err() != nil || all[tagSeries].count() != len(s.model.series) {
		return damagedState("its description of the model is invalid")
	}
	if r := all[tagEditions]; r != nil {
		s.editions = readEditions(r)
		if r.Err() != nil {
			return damagedState("its description of the model before an edit is invalid")
		}
	}
	s.model.now = s.model.ownNames()
	edits := p.Declared().Edits.Since(readRenames(all[tagRenames], s.editions))
	for _, e := range append([]*edition{s.model}, s.editions...) {
		e.follow(edits, p)
		if err := e.matchSeries(present); err != nil {
			return err
		}
	}
	return nil
}

func (s *saved) readSeriesByName(all *sections, p *sim.Program, present []*series) error {
	if err := s.readModels(all, p, present); err != nil {
		return err
	}
	s.series = make([]savedSeries, len(present))
	for was, i := range s.model.seriesNow {
		stored, err := s.readSeries(all[tagSeries], s.model.series[was])
		if err != nil {
			return err
		}
		if i != undeclared {
			s.series[i] = stored
			s.model.matches[i].convert(&s.series[i], s.grid, s.warmUp)
		}
	}
	for i, added := range present {
		if s.lacks(i) {
			m := withSums(newMeter(added.info, s.grid, s.warmUp), added.exact)
			s.series[i] = savedSeries{at: added.info.At, meter: m}
		}
	}
	return nil
}

// lacks reports whether a series was added after the state was saved.
func (s *saved) lacks(series int) bool { return s.model != nil && s.model.matches[series] == nil }

func (s *saved) readSeries(r *reader, declared *series) (out savedSeries, err error) {
	info := *declared.info
	info.At = readTimes(r, r.count())
	if r.Err() == nil && r.Len() >= s.grid.n {
		out.at, out.meter = info.At, withSums(newMeter(&info, s.grid, s.warmUp), s.exact)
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

// save writes rounded sums in any case, as zeros if the sample has exact ones.
func (s *sample) save(b []byte) []byte {
	rounded := s.roundedOrZero()
	b = s.quantiles.save(rounded.total.save(rounded.moments.save(b)))
	b = appendFloats(appendFloat(b, s.last), rounded.bins)
	for _, n := range s.counts {
		b = binary.AppendUvarint(b, uint64(n))
	}
	if s.rounded != nil {
		return b
	}
	return s.sums.save(b, s.counts)
}

func (s *sample) load(r *reader, _ sim.Time) {
	rounded := s.roundedOrZero()
	rounded.moments.load(r)
	rounded.total.load(r)
	s.quantiles.load(r)
	s.last = r.float()
	r.floats(rounded.bins)
	for i := range s.counts {
		s.counts[i] = r.integer(math.MaxInt64)
	}
	if s.rounded == nil {
		s.sums.load(r, s.counts)
	}
}

func (s *sample) roundedOrZero() *roundedSums {
	if s.rounded != nil {
		return s.rounded
	}
	return &roundedSums{bins: make([]float64, len(s.counts))}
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
