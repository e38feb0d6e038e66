package record

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// Recorder computes statistics and writes files from the observations of one run. Except for
// Glance, its methods must not be called concurrently.
type Recorder struct {
	// mu guards the statistics against Glance.
	mu      sync.Mutex
	prog    *sim.Program
	options Options
	cursor  cursor
	now     sim.Time
	// warmUp is the time from which the statistics count.
	warmUp sim.Time
	series []*series
	events table
	// outputs are the files to be completed, in the order of Outputs.
	outputs []*output
	// lateEvents are the event files that Finish makes from the spool.
	lateEvents table
	// spool is nil unless the level is above off, and the recording is resumable or has tracks.
	spool *spool
	// tracks is nil unless Finish is to write tracks.
	tracks *sim.Tracks
	// index is nil unless the run writes its agents.
	index *output
	// snapshots is nil until the first agents of a swarm arrive.
	snapshots *snapshots
	// traced is true if there are event files, even if the level has since been lowered. late is
	// true if the recording was once at level off, so that the spool lacks the observations of that
	// time.
	traced, late bool
	// failed is the first error of Observe.
	failed   error
	finished bool
	complete []string
	warnings []string
	team     parallel.Team
	// queue is empty between calls.
	queue rowQueue
	// batches is the memory of takeSifted.
	batches []sifted
	// partial is the memory of takePartial.
	partial partialSum
	// delta is set for a Parquet recording that an earlier release started. It keeps that release's
	// encoding, so that the files match those of an uninterrupted run.
	delta bool
	// live is set if the run has participants.
	live bool
	// rolled is set once the journal has rolled over. The spool then takes only what files need, so
	// that it does not grow with every value, and late is set too.
	rolled bool
	// places is by series, and nil without Options.Places. It lacks what came before placedSince.
	places      []places.Sample
	placedSince sim.Time
	// forkedAt is the time of the checkpoint of a fork, or 0.
	forkedAt sim.Time
	// editions holds the model as it was before each edit, oldest first.
	editions []*edition
	// kindNames and eventNames list the program's names, and then those that only editions have.
	// They are nil unless the recording was resumed.
	kindNames, eventNames []string
}

var (
	_ sim.Sink     = (*Recorder)(nil)
	_ sim.Measured = (*Recorder)(nil)
)

// series is the state of one declared series.
type series struct {
	info   *sim.SeriesInfo
	meter  meter
	stats  sim.Stats
	fields []field
	size   int
	kept   rows
	// further is the temporary file with the rows of a full table that follow kept, or nil.
	further *appender
	// fileDir is the directory of the file of WriteTable, or "". Such a table keeps all its rows,
	// like a full one, since its file cannot be continued.
	fileDir string
	// past has the rows from before a fork, once PrependRows has supplied them.
	past *seriesMatch
	// curves is nil unless each label has bins.
	curves *curves
	// bare is set for a counter or sample without labels, whose values never go to the spool.
	bare bool
	// exact is set for a sample with exact sums.
	exact bool
	// throughout is set if the statistics include the warm-up.
	throughout bool
	// summed is set once a series whose values went to the spool has had a partial sum. The spool takes
	// no more of them.
	summed bool
	// texts are the fields that hold text.
	texts []field
	// name is nil unless the table's files have a column of names for each column of entities.
	name func(id sim.EntityID) string
	// unknowns is set for a table that a scenario declares, in which NaN is a missing value.
	unknowns bool
	// recent is empty unless the run has participants.
	recent Rows
	// grown, unless nil, is closed when recent gets its next row.
	grown chan struct{}
	table table
	// late are the files that Finish makes from the spool.
	late table
	// final are the files that Complete makes of a final table.
	final table
	// added is the time at which an edit of the model added the series, or 0.
	added sim.Time
}

// newSeries returns a series without a meter and files.
func newSeries(info *sim.SeriesInfo) *series {
	s := &series{info: info}
	s.fields = tableFields(info)
	for _, f := range s.fields {
		if f.typ == text {
			s.texts = append(s.texts, f)
		}
	}
	s.size = rowSize(s.fields)
	if s.hasLabels() {
		s.size = sim.LabeledSize
	}
	if isKeyed(info) {
		s.size += 8
	}
	return s
}

// New returns a recorder for the program's series. At level summary and above it creates the output
// directory, and returns a *DirError if that is not writable. It opens the level's files, so Finish
// must be called even if nothing was observed.
func New(p *sim.Program, o Options) (*Recorder, error) {
	r, err := prepare(p, o)
	if err != nil || o.Level == Off {
		return r, err
	}
	if err := checkModelFiles(p); err != nil {
		return nil, err
	}
	if err := makeDir(o.Dir); err != nil {
		return nil, err
	}
	r.plan()
	if err := r.begin(); err != nil {
		return nil, errors.Join(err, r.Discard())
	}
	if err := cmp.Or(r.spoolAdded(new(edition)), r.pruneAgents()); err != nil {
		return nil, errors.Join(err, r.Discard())
	}
	return r, nil
}

// prepare checks the options and returns a recorder without files.
func prepare(p *sim.Program, o Options) (*Recorder, error) {
	switch {
	case o.Level > Raw:
		return nil, fmt.Errorf("recording level %d: use Off, Summary, Statistical or Raw", o.Level)
	case o.Bins < 0 || o.Bins > maxBins:
		return nil, fmt.Errorf("%d bins: use 1 to %d, or 0 for %d", o.Bins, maxBins, defaultBins)
	case o.Rebin && !o.Resumable:
		return nil, errors.New("option Rebin without Resumable: set both or neither")
	}
	g := gridOf(p, o)
	r := &Recorder{prog: p, options: o, cursor: g.cursor(), warmUp: p.WarmUp,
		tracks: tracksOf(p, o), live: p.Journal.Live()}
	for _, info := range p.Series {
		if info.Kind == sim.GaugeSeries && !slices.IsSorted(info.At) {
			return nil, fmt.Errorf("gauge %s: sample times must be in ascending order", info.Name)
		}
		s := newSeries(info)
		s.exact = p.ExactSums && info.Kind == sim.SampleSeries
		s.throughout = countsThroughout(p, info.Name)
		s.meter = withSums(newMeter(info, g, p.WarmUp), s.exact)
		if r.wantsCurves(s) {
			s.curves = newCurves(info.Kind, g, s.exact)
		}
		s.bare = !s.takesRows() && info.Kind != sim.GaugeSeries && !o.Rebin
		if info.Kind == sim.TableSeries {
			s.name, s.unknowns = p.EntityName, p.ResultsInfo() != nil
		}
		r.series = append(r.series, s)
	}
	if o.Places {
		r.places = make([]places.Sample, len(r.series))
	}
	return r, nil
}

// plan sets up the outputs for the spool, the tables and the events, without opening them.
func (r *Recorder) plan() {
	if r.options.Resumable || r.tracks != nil {
		r.spool = newSpool(r.output(spoolName, nil))
		r.spool.saved = r.options.Resumable
		r.spool.timed = r.prog.Profile
	}
	r.planIndex()
	if r.options.Level < Statistical {
		return
	}
	var tables []*series
	var names []string
	for _, s := range r.series {
		if s.info.Kind == sim.TableSeries {
			tables, names = append(tables, s), append(names, s.info.Name)
		}
	}
	for i, name := range fileNames(names) {
		if s := tables[i]; s.isFinal() {
			s.final = r.planFiles(name, s.columns())
		} else {
			s.table, s.late = r.planTable(name, s.columns())
		}
	}
	if r.traced = r.traced || r.options.Level == Raw; r.traced {
		r.events, r.lateEvents = r.planTable("events", r.eventColumns())
	}
}

func (r *Recorder) output(name string, columns []column) *output {
	return &output{
		dir: r.options.Dir, name: name, columns: columns, durable: r.options.Resumable, delta: r.delta,
		isResult: true,
	}
}

// planFiles sets up a table's output in every format.
func (r *Recorder) planFiles(name string, columns []column) (files table) {
	for _, ext := range r.options.formats() {
		files = append(files, r.output(name+ext, columns))
	}
	r.outputs = append(r.outputs, files...)
	return files
}

// planTable is planFiles for rows that arrive during the run. now are written as rows arrive, and
// late are made by Finish. A resumable recording's Parquet files are late, because Parquet cannot be
// truncated to a saved length.
func (r *Recorder) planTable(name string, columns []column) (now, late table) {
	for _, o := range r.planFiles(name, columns) {
		if strings.HasSuffix(o.name, parquetExt) && r.options.Resumable {
			late = append(late, o)
		} else {
			o.saved = r.options.Resumable
			now = append(now, o)
		}
	}
	return now, late
}

// growing returns the files that are written during the run, the spool first.
func (r *Recorder) growing() (files []*output) {
	if r.spool != nil {
		files = append(files, r.spool.output)
	}
	if r.index != nil {
		files = append(files, r.index)
	}
	for _, s := range r.series {
		files = append(files, s.table...)
	}
	return append(files, r.events...)
}

// begin creates the planned files.
func (r *Recorder) begin() error {
	for _, o := range r.growing() {
		if err := o.begin(); err != nil {
			return err
		}
	}
	if !r.options.Resumable {
		return nil
	}
	return r.syncDir()
}

// syncDir makes the names in the output directory durable.
func (r *Recorder) syncDir() error {
	if err := stored.SyncDir(r.options.Dir); err != nil {
		return &DirError{r.options.Dir, err}
	}
	return nil
}

// create creates a table's file in every format.
func (r *Recorder) create(name string, columns []column) (t table, err error) {
	for _, ext := range r.options.formats() {
		o := r.output(name+ext, columns)
		if err := o.begin(); err != nil {
			return nil, err
		}
		t = append(t, o)
		r.outputs = append(r.outputs, o)
	}
	return t, nil
}

// Discard ends the recording of a run that never started, and removes its files.
func (r *Recorder) Discard() (err error) {
	r.finished = true
	if r.spool != nil {
		err = r.spool.discard()
	}
	for _, o := range r.outputs {
		err = errors.Join(err, o.discard())
	}
	for _, s := range r.series {
		if s.fileDir != "" && s.further != nil {
			err = errors.Join(err, s.further.file.Close())
		}
	}
	r.outputs, r.spool = nil, nil
	return err
}

// Close ends a recording without completing it, as a crash would, and leaves its files for Resume.
func (r *Recorder) Close() (err error) {
	if r.finished {
		return nil
	}
	r.finished = true
	for _, o := range r.growing() {
		err = errors.Join(err, o.close())
	}
	return err
}

// SetWorkers lets the recorder check, format and compress on up to n goroutines. The default is one.
// Files and statistics do not depend on the number. The context is not used.
func (r *Recorder) SetWorkers(_ context.Context, n int) { r.team.Workers = n }

// SetTeam gives the recorder workers that may be timed.
func (r *Recorder) SetTeam(team parallel.Team) { r.team = team }

// Observe records the next observations. It implements sim.Sink.
func (r *Recorder) Observe(obs []sim.Observation) error {
	if r.finished {
		return errors.New("observations after the end of the recording: call Finish last")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.live && r.prog.Journal.Forgotten().Before > 0 {
		r.rolled, r.late = true, true
	}
	var err error
	if r.team.Size() > 1 && len(obs) > 2*siftBatch {
		err = r.takeSifted(obs)
	} else {
		err = r.take(obs)
	}
	// The rows before a rejected observation are written too.
	err = cmp.Or(r.writeQueue(r.growingTable), err)
	r.failed = cmp.Or(r.failed, err)
	return err
}

func (r *Recorder) take(obs []sim.Observation) error {
	for i := range obs {
		o := &obs[i]
		if o.Time < r.now {
			return r.reject(o, fmt.Sprintf("it comes after one at %v: the engine must deliver observations in order", r.now))
		}
		r.now = o.Time
		if r.isBareValue(o) {
			r.series[o.Series].addValue(o.Value, r.cursor.at(o.Time), r.counts(o))
			continue
		}
		if o.Op == sums.Op {
			if err := r.takePartial(o); err != nil {
				return err
			}
			continue
		}
		if l := r.keyedMeter(o); l != nil {
			l.observe(o, r.cursor.at(o.Time), r.counts(o))
			continue
		}
		if reason := r.check(o); reason != "" {
			return r.reject(o, reason)
		}
		if err := r.observe(o); err != nil {
			return err
		}
	}
	return nil
}

// observe records an observation that has been checked.
func (r *Recorder) observe(o *sim.Observation) error {
	if o.Op == places.Op {
		if r.counts(o) {
			r.place(o)
		}
		return nil
	}
	if o.Series == sim.TraceSeries {
		return r.trace(o)
	}
	s := r.series[o.Series]
	if s.isFinal() { // the row is announced to participants
		if r.live {
			s.addRecent(o)
		}
		return nil
	}
	r.measure(s, o)
	if s.info.Kind == sim.TableSeries {
		return r.observeRow(s, o)
	}
	if r.spool != nil && r.spools(s) {
		return r.spoolUnlessSummed(s, o)
	}
	return nil
}

// spools reports whether the next observation of s goes into the spool.
func (r *Recorder) spools(s *series) bool {
	if !r.options.Resumable || r.options.Rebin {
		return r.options.Rebin && (!r.rolled || s.info.Kind == sim.TableSeries)
	}
	return s.info.Kind == sim.TableSeries && (s.late != nil || s.info.Full || len(s.kept.times) < keptRows)
}

func (r *Recorder) kindName(kind uint16) string {
	if int(kind) < len(r.prog.Kinds) {
		return r.prog.Kinds[kind].Name
	}
	if int(kind) < len(r.kindNames) {
		return r.kindNames[kind]
	}
	return fmt.Sprintf("kind-%d", kind)
}

func (r *Recorder) eventName(event uint16) string {
	if int(event) < len(r.eventNames) {
		return r.eventNames[event]
	}
	return r.prog.EventName(event)
}

// Stats returns the statistics of a series. They are zero before Finish, and for a series that does
// not exist.
func (r *Recorder) Stats(series int) sim.Stats {
	if series < 0 || series >= len(r.series) {
		return sim.Stats{}
	}
	return r.series[series].stats
}

// Finish ends the recording at simulated time end, and completes the statistics and files. It is
// for a failed run, with the time reached; other runs call Complete. A file that cannot be completed
// causes an error, and keeps its whole rows under its partial name. A resumable recording can still
// be resumed afterwards, until Release.
func (r *Recorder) Finish(end sim.Time) error {
	if r.finished {
		return nil
	}
	r.finished = true
	if rejected, ok := errors.AsType[*ObservationError](r.failed); ok && rejected.Time == r.now {
		end = r.now // how far the run has got beyond the rejected observation depends on timing
	}
	end = max(end, r.now)
	r.mu.Lock()
	for _, s := range r.series {
		s.stats = s.blankBefore(s.added, s.meter.stats(end), r.cursor.grid)
		r.cursor.grid.blank(s.stats.Bins, end)
		s.stats = r.untilEnd(s.stats)
		if s.curves != nil {
			r.finishCurves(s, end)
		}
	}
	r.mu.Unlock()
	err := errors.Join(r.convert(), r.writeStatistics(end), r.writeTracks(end), r.pruneAgents())
	for _, o := range r.outputs {
		if o.out == nil { // a final table, without Complete
			continue
		}
		if failed := o.finish(); failed != nil {
			err = errors.Join(err, failed)
			continue
		}
		r.complete = append(r.complete, o.name)
	}
	r.outputs = nil
	if r.spool == nil {
		return err
	}
	if !r.options.Resumable {
		return errors.Join(err, r.spool.discard())
	}
	return errors.Join(err, r.spool.close(), r.syncDir())
}

// lateOutputs returns the files that are made from the spool.
func (r *Recorder) lateOutputs() (late []*output) {
	for _, s := range r.series {
		late = append(late, s.late...)
	}
	return append(late, r.lateEvents...)
}

// convert writes the late files from the spool. If one fails, it discards them all.
func (r *Recorder) convert() error {
	late := r.lateOutputs()
	if len(late) == 0 {
		return nil
	}
	if err := r.fill(late); err != nil {
		return errors.Join(err, r.abandon(late))
	}
	return nil
}

// abandon removes files that cannot be completed.
func (r *Recorder) abandon(files []*output) (err error) {
	for _, o := range files {
		err = errors.Join(err, o.discard())
	}
	r.outputs = slices.DeleteFunc(r.outputs, func(o *output) bool { return slices.Contains(files, o) })
	return err
}

func (r *Recorder) fill(late []*output) error {
	if err := r.spool.flush(); err != nil {
		return err
	}
	for _, o := range late {
		if err := o.begin(); err != nil {
			return err
		}
	}
	return r.unspool(r.lateTable)
}

// measure adds an observation to the statistics of its series.
func (r *Recorder) measure(s *series, o *sim.Observation) {
	bin := r.cursor.at(o.Time)
	if s.isSummedGauge() {
		early := *o
		early.Time = s.resolved(o.Time)
		s.observe(&early, bin, r.counts(o))
		return
	}
	if step := sim.Time(r.prog.Steps.Every); step > 0 && s.info.Kind == sim.GaugeSeries {
		// The phases of a step follow its start by nanoseconds. Weighting the old level by those
		// would turn a whole number into 7999.999998.
		if late := o.Time % step; late < min(step/1000, sim.Time(sim.Microsecond)) {
			early := *o
			early.Time -= late
			s.observe(&early, bin, r.counts(o))
			return
		}
	}
	s.observe(o, bin, r.counts(o))
}

// Outputs returns the names of the files that Finish completed, relative to Dir: the index of
// agents, tables in the order of declaration, events, series, series.labels, timeline, tracks.
func (r *Recorder) Outputs() []string { return slices.Clone(r.complete) }
