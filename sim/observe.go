package sim

import (
	"reflect"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim/internal/codec"
)

// SeriesKind is the kind of an observed series.
type SeriesKind uint8

// The kinds of series.
const (
	CounterSeries SeriesKind = iota
	GaugeSeries
	SampleSeries
	TableSeries
)

// String returns the name of the kind.
func (k SeriesKind) String() string {
	switch k {
	case CounterSeries:
		return "counter"
	case GaugeSeries:
		return "gauge"
	case SampleSeries:
		return "sample"
	case TableSeries:
		return "table"
	}
	return "unknown"
}

// SeriesInfo describes an observed series.
type SeriesInfo struct {
	Name, Unit, Doc string
	Kind            SeriesKind
	// Start is a gauge's value at time 0.
	Start float64
	// From is the time that Builder.PostponeGauge has set, or 0.
	From Time `json:"-"`
	// Resolution is that of a SummedGauge, and 0 for any other series.
	Resolution declared.Resolution `json:"-"`
	// At lists the times at which a gauge's value is recorded, in ascending order.
	At []Time
	// Columns describes the columns of a table.
	Columns []Column
	// Full is set for a FullTable.
	Full bool `json:"-"`
	// FinalRows is nil unless the series is a FinalTable.
	FinalRows declared.FinalRows[*Final, Observation] `json:"-"`
	// Labels holds the labels of a labeled series, whose observations are rows: see
	// Observation.Labeled.
	Labels []string
	// KeyName returns the label of a key of a KeyedSeries. It is nil for any other series.
	KeyName func(key uint64) string `json:"-"`

	codec *codec.Codec
}

// Column is a column of a table.
type Column struct {
	// Name and Unit come from the field's tags, such as col:"distance" unit:"m".
	Name, Unit string
	// Type is the Go type of the field: bool, integers, floats, Time, Duration, EntityID, or a byte
	// array that holds text padded with zero bytes.
	Type reflect.Type
	// Offset is the column's offset in bytes in a row's encoding: the fields in order, little
	// endian, without padding.
	Offset int
}

// Counter counts things over the whole run.
type Counter struct{ id uint16 }

// Gauge is one level of the whole run, such as the number of aircraft airborne: entities add to it
// or set it, and its average is weighted by time. If several entities Set it, the last in the order
// of events wins.
type Gauge struct{ id uint16 }

// SummedGauge is a Gauge of a number of things, from 0 on, that changes in very many events. Each
// change counts from the last multiple of a resolution. The changes within that time then need no
// order, so the workers sum them, as they do for a Counter.
type SummedGauge struct{ id uint16 }

// Sample collects single values, such as waiting times.
type Sample struct{ id uint16 }

// DefineCounter declares a counter.
func DefineCounter(b *Builder, name, unit, doc string) Counter {
	return Counter{b.series(SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: CounterSeries})}
}

// DefineGauge declares a gauge with its value at time 0 and the times at which its value is asked
// for (the value just before the first event at that time).
func DefineGauge(b *Builder, name, unit, doc string, start float64, at ...Time) Gauge {
	return Gauge{b.series(SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: GaugeSeries, Start: start, At: at})}
}

// DefineSummedGauge declares a summed gauge.
func DefineSummedGauge(b *Builder, name, unit, doc string, resolution Duration) SummedGauge {
	if resolution <= 0 {
		b.faultf("gauge %s has the resolution %v: it must be above 0", name, resolution)
	}
	info := SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: GaugeSeries}
	info.Resolution = declared.Resolution(resolution)
	return SummedGauge{b.series(info)}
}

// PostponeGauge leaves the time before from out of the statistics of a gauge, as a warm-up does.
// It is for a level that is not known at once, since events have to bring it.
func (b *Builder) PostponeGauge(name string, from Time) {
	b.mustBeInSetup("PostponeGauge")
	for _, s := range b.prog.Series {
		if s.Name == name && s.Kind == GaugeSeries {
			s.From = from
			return
		}
	}
	b.faultf("PostponeGauge: there is no gauge %q: declare it first", name)
}

// DefineSample declares a sample.
func DefineSample(b *Builder, name, unit, doc string) Sample {
	return Sample{b.series(SeriesInfo{Name: name, Unit: unit, Doc: doc, Kind: SampleSeries})}
}

func (b *Builder) series(s SeriesInfo) uint16 {
	b.shouldBeInSetup("a function that defines a series")
	for _, o := range b.prog.Series {
		if o.Name == s.Name {
			b.faultf("series %s is declared twice", s.Name)
		}
	}
	if len(b.prog.Series) == TraceSeries {
		b.faultf("series %s: a model has at most %d series", s.Name, TraceSeries)
	}
	b.prog.Series = append(b.prog.Series, &s)
	return uint16(len(b.prog.Series) - 1)
}

// Add counts n more.
func (s Counter) Add(c *Context, n int64) { c.eng.Observe(s.id, OpAdd, float64(n)) }

// Add changes the level by d.
func (s Gauge) Add(c *Context, d float64) { c.eng.Observe(s.id, OpAdd, d) }

// Add changes the level by n.
func (s SummedGauge) Add(c *Context, n int64) { c.eng.Observe(s.id, OpAdd, float64(n)) }

// Set sets the level.
func (s Gauge) Set(c *Context, v float64) { c.eng.Observe(s.id, OpSet, v) }

// Observe adds one value.
func (s Sample) Observe(c *Context, v float64) { c.eng.Observe(s.id, OpSet, v) }

// Stats are the statistics of one series after the warm-up, which only At, Bins and BinCounts
// include. A sample without values has NaN for Mean, Variance, SD, Min, Max, Last and Quantiles.
type Stats struct {
	// Count is the number of observations, or of a table's rows.
	Count int64
	// Sum is the sum of a counter or sample, or the time integral of a gauge in value x seconds.
	Sum float64
	// Mean is the mean of a sample, or that of a gauge weighted by time up to the end of the run.
	Mean float64
	// Variance is the variance of a sample, with divisor n-1, or that of a gauge weighted by time.
	Variance float64
	// SD is the standard deviation: the root of Variance, or NaN for a sample of a single value.
	SD float64 `json:"-"`
	// Min and Max are the extreme values. A gauge's level counts only if it has lasted some time.
	Min, Max float64
	// Last is the last value of a gauge or sample, or the total of a counter.
	Last float64
	// At are a gauge's values at the times asked for, in that order.
	At []float64
	// Quantiles holds the quantiles 0.05, 0.25, 0.5, 0.75, 0.95 and 0.99 of a sample.
	Quantiles [6]float64
	// Bins holds one value for each of a number of equal intervals of the run, for plots: the count
	// of a counter, the time average of a gauge, or the mean of a sample (NaN without values).
	// The last interval may reach beyond the end of the run.
	Bins []float64
	// BinCounts are the numbers of values behind the Bins of a sample.
	BinCounts []int64 `json:"-"`
	// ByLabel has the statistics of each label in the order declared, without Quantiles. They have
	// Bins only if the scenario names the series in record.by_label.
	// A KeyedSeries has those of the keys that have occurred, in the order in which they first did.
	ByLabel []Stats `json:",omitempty"`
	// Key is that of a label of a KeyedSeries.
	Key uint64 `json:",omitempty"`
}

// Picture is a drawing for the report.
type Picture struct {
	// Name is a file name without extension: lower case, digits, dashes.
	Name string
	// Title and Caption are shown with the drawing.
	Title, Caption string
	SVG            []byte
}

// Final is the end of a run as a model's results and pictures see it.
type Final struct {
	// End is the simulated time that was reached.
	End Time
	// Events is the number of events handled.
	Events  uint64
	Program *Program
	// Regions are the boxes of the regions, clipped to the space's bounds; empty without a space.
	Regions []Box
	// States gives the entities that exist at the end, in the order of ids. After a run on nodes, it
	// lacks the kinds that have a Projection, so results read those with Projection.Each.
	States func(yield func(id EntityID, kind uint16, state unsafe.Pointer) bool)
	// Sent is for the engine. It is like States, but gives the projected values of those kinds, in
	// every layout. If it is nil, States stands for it.
	Sent declared.FinalStates[EntityID]
	// Findings is for the engine. It holds the engine's warnings about the run.
	Findings []string
	// Positions is Position, but returns false for an entity that does not exist at the end. It is
	// nil without a space.
	Positions func(id EntityID) (Vec, bool)
	// Measured holds what was observed.
	Measured Measured
	// Team has the run's workers, among which results and files may divide their work.
	Team Team

	remarks remarks
	// hasReadSums is set once the model has read what may have been added up since time 0: its own
	// states, or a total over the whole run.
	hasReadSums atomic.Bool
	// warning guards remarks.warnings, since the tasks of a team may read tables.
	warning sync.Mutex
}

// Measured is what was observed in a run.
type Measured interface {
	// Stats returns the statistics of a series.
	Stats(series int) Stats
	// Rows calls yield for the kept rows of a table in order; the data is valid during the call. At
	// least the first 100,000 rows of each table are kept, and all rows of a FullTable.
	Rows(series int, yield func(t Time, entity EntityID, data []byte) bool)
}

// Each calls yield for every entity of kind k at the end of the run, in the order of ids.
func Each[S any](f *Final, k Kind[S], yield func(id EntityID, s *S)) {
	if p := f.Program; p != nil && p.isProjected(k.id) {
		panic(breach("the final states of kind %s are read, but Project replaces them: "+
			"call Each of its Projection", p.Kinds[k.id].Name))
	}
	eachFinal(f, k.id, yield)
}

func (f *Final) sent() declared.FinalStates[EntityID] {
	if f.Sent == nil {
		return f.States
	}
	return f.Sent
}

// eachFinal yields what f holds of each entity of a kind, which must be an S.
func eachFinal[S any](f *Final, of uint16, yield func(id EntityID, s *S)) {
	if p := f.Program; p != nil && !p.IsFinalKind(of) {
		panic(breach("the final states of kind %s are read, but SetFinalKinds leaves it out: "+
			"add it there", p.Kinds[of].Name))
	}
	f.hasReadSums.Store(true)
	f.sent()(func(id EntityID, kind uint16, state unsafe.Pointer) bool {
		if kind == of {
			yield(id, (*S)(state))
		}
		return true
	})
}

// Position returns where an entity is at f.End, as Context.Position would: by its last publication,
// even if that is hidden or not visible yet, by its cell, or else where it was added or spawned.
// The run fails if it has no space, or the entity does not exist at the end.
func (f *Final) Position(id EntityID) Vec {
	if f.Positions == nil {
		panic(breach("Position needs a space: the scenario or the model must set one"))
	}
	p, ok := f.Positions(id)
	if !ok && f.Program != nil && f.Program.unread != 0 {
		panic(breach("entity %d has no position, since it does not exist at the end of the run, or "+
			"SetFinalKinds leaves out its kind: take IDs from sim.Each", id))
	}
	if !ok {
		panic(breach("entity %d has no position, since it does not exist at the end of the run: "+
			"take IDs from sim.Each, or call Final.Positions, which reports whether it exists", id))
	}
	return p
}

// Of returns the statistics of the counter.
func (s Counter) Of(f *Final) Stats { return f.Measured.Stats(int(s.id)) }

// Of returns the statistics of the gauge.
func (s Gauge) Of(f *Final) Stats { return f.Measured.Stats(int(s.id)) }

// Of returns the statistics of the gauge.
func (s SummedGauge) Of(f *Final) Stats { return f.Measured.Stats(int(s.id)) }

// Of returns the statistics of the sample.
func (s Sample) Of(f *Final) Stats { return f.Measured.Stats(int(s.id)) }

func (b *Builder) mustBePlain(what string, v any) {
	if v == nil {
		b.faultf("%s: an interface is not plain data: use a struct", what)
		return
	}
	c, err := codec.New(reflect.TypeOf(v))
	switch {
	case err != nil:
		b.faultf("%s: %w", what, err)
	case !c.Plain():
		b.faultf("%s: %T must have a fixed size: no strings, slices or hooks", what, v)
	}
}
