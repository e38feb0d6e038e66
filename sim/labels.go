package sim

import (
	"encoding/binary"
	"math"
	"slices"
	"unicode/utf8"
)

// LabeledCounter is one Counter for each of a list of labels.
type LabeledCounter struct{ labeled }

// LabeledGauge is one Gauge for each of a list of labels. Its total is the sum of their levels.
type LabeledGauge struct{ labeled }

// LabeledSample is one Sample for each of a list of labels.
type LabeledSample struct{ labeled }

// DefineLabeledCounter declares a counter by label. Labels are distinct; handlers name one by its
// index.
func DefineLabeledCounter(b *Builder, name, unit, doc string, labels []string) LabeledCounter {
	return LabeledCounter{b.labeled(SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: CounterSeries}, labels)}
}

// DefineLabeledGauge declares a gauge by label. Every level starts at 0.
func DefineLabeledGauge(b *Builder, name, unit, doc string, labels []string) LabeledGauge {
	return LabeledGauge{b.labeled(SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: GaugeSeries}, labels)}
}

// DefineLabeledSample declares a sample by label.
func DefineLabeledSample(b *Builder, name, unit, doc string, labels []string) LabeledSample {
	return LabeledSample{b.labeled(SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: SampleSeries}, labels)}
}

// Add counts n more for a label.
func (s LabeledCounter) Add(c *Context, label int, n int64) { s.observe(c, label, OpAdd, float64(n)) }

// Add changes the level of a label by d.
func (s LabeledGauge) Add(c *Context, label int, d float64) { s.observe(c, label, OpAdd, d) }

// Set sets the level of a label.
func (s LabeledGauge) Set(c *Context, label int, v float64) { s.observe(c, label, OpSet, v) }

// Observe adds one value to a label.
func (s LabeledSample) Observe(c *Context, label int, v float64) { s.observe(c, label, OpSet, v) }

type labeled struct {
	id   uint16
	info *SeriesInfo
}

func (b *Builder) labeled(s SeriesInfo, labels []string) labeled {
	if len(labels) == 0 {
		b.errorf("series %s has no labels: give it at least one", s.Name)
	}
	seen := make(map[string]bool, len(labels))
	for _, label := range labels {
		if seen[label] || !utf8.ValidString(label) {
			b.errorf("series %s: label %q: labels must be distinct and valid UTF-8", s.Name, label)
			break
		}
		seen[label] = true
	}
	s.Labels = slices.Clone(labels)
	return labeled{b.series(s), &s}
}

// Of returns the statistics of all labels together; Stats.ByLabel has those of each.
func (s labeled) Of(f *Final) Stats { return f.Measured.Stats(int(s.id)) }

func (s labeled) check(label int) {
	if n := len(s.info.Labels); label < 0 || label >= n {
		panic(breach("series %s has no label %d: use an index from 0 to %d", s.info.Name, label, n-1))
	}
}

// LabeledSize is the length of the row that carries an observation of a series by label: label (4
// bytes), operation (1) and value (8), little endian. Using a row keeps all other observations as
// small as they are.
const LabeledSize = 13

func (s labeled) observe(c *Context, label int, op Op, v float64) {
	s.check(label)
	row := c.eng.ObserveRow(s.id, LabeledSize)
	binary.LittleEndian.PutUint32(row, uint32(label))
	row[4] = byte(op)
	binary.LittleEndian.PutUint64(row[5:], math.Float64bits(v))
}

// Labeled decodes an observation of a series by label, whose Row has LabeledSize bytes.
func (o *Observation) Labeled() (label int, op Op, v float64) {
	return int(binary.LittleEndian.Uint32(o.Row)), Op(o.Row[4]), math.Float64frombits(binary.LittleEndian.Uint64(o.Row[5:]))
}

// KeyedSeries is a counter, gauge or sample whose labels are not known before the run. Handlers
// give a label by its key. A run fails if a series gets more than 1,000 different keys.
type KeyedSeries struct{ id uint16 }

// DefineKeyedSeries declares a series by key. The function label names a key, from any goroutine.
// The levels of a gauge start at 0, and its total is their sum.
func DefineKeyedSeries(b *Builder, kind SeriesKind, name, unit, doc string, label func(key uint64) string) KeyedSeries {
	if kind >= TableSeries || label == nil {
		b.faultf("series %s by key: it must be a counter, gauge or sample, and have a function that names its keys", name)
	}
	s := SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: kind, KeyName: label}
	return KeyedSeries{b.series(s)}
}

// Add adds to the count or level of a key.
func (s KeyedSeries) Add(c *Context, key uint64, d float64) { s.observe(c, key, OpAdd, d) }

// Set sets the level of a key, or adds a value to its sample.
func (s KeyedSeries) Set(c *Context, key uint64, v float64) { s.observe(c, key, OpSet, v) }

// Of returns the statistics of all keys together; Stats.ByLabel has those of each.
func (s KeyedSeries) Of(f *Final) Stats { return f.Measured.Stats(int(s.id)) }

// observe writes the row of a series by label, in which the label is 0, and then the key.
func (s KeyedSeries) observe(c *Context, key uint64, op Op, v float64) {
	row := c.eng.ObserveRow(s.id, LabeledSize+8)
	binary.LittleEndian.PutUint32(row, 0)
	row[4] = byte(op)
	binary.LittleEndian.PutUint64(row[5:], math.Float64bits(v))
	binary.LittleEndian.PutUint64(row[LabeledSize:], key)
}

// labelOf decodes a row of a series by label or by key.
func (s *SeriesInfo) labelOf(row []byte) (label string, op Op, v float64) {
	i, op, v := (&Observation{Row: row}).Labeled()
	if s.KeyName != nil {
		return s.KeyName(binary.LittleEndian.Uint64(row[LabeledSize:])), op, v
	}
	return s.Labels[i], op, v
}
