package record

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"slices"

	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// edition is a model as it was before an edit. Recorded files only ever grow, because older
// checkpoints and archives share their beginnings. So each part of the spool stays in the terms of
// the edition that wrote it, and is converted when it is read.
type edition struct {
	description
	// until is the time at which the next edition took over.
	until sim.Time
	// spooled is the length of the spool at that time.
	spooled int64
	now     aliases

	// seriesNow, kindsNow and eventsNow hold the present number for each of the edition's numbers.
	// That of a dropped series is undeclared; for the others, see numberPast.
	seriesNow, kindsNow, eventsNow []int
	// matches is indexed by present series, and is nil for a series that the edition lacks.
	matches []*seriesMatch
	// publications is nil unless the edition has moves.
	publications schema.Publications
	// row is the memory of convert.
	row []byte
}

func appendEditions(b []byte, editions []*edition) []byte {
	for _, e := range editions {
		b = binary.AppendUvarint(b, uint64(e.until))
		b = binary.AppendUvarint(b, uint64(e.spooled))
		b = e.save(b)
	}
	return b
}

func readEditions(r *reader) (editions []*edition) {
	for r.Len() > 0 && r.Err() == nil {
		e := &edition{until: sim.Time(r.integer(math.MaxInt64)), spooled: r.integer(math.MaxInt64)}
		e.load(r)
		e.now = e.ownNames()
		editions = append(editions, e)
	}
	return editions
}

// matchSeries relates the edition's series to the present ones.
func (e *edition) matchSeries(present []*series) (err error) {
	e.seriesNow = matchNames(e.now.series, seriesNames(present))
	e.matches = make([]*seriesMatch, len(present))
	for i, number := range e.seriesNow {
		name := e.series[i].declaredName()
		if name.Name = e.now.series[i]; name.Name == "" {
			continue
		}
		if number == undeclared {
			return missing(name, "series", e.series[i].signature())
		}
		// These properties are not saved.
		e.series[i].unknowns = present[number].unknowns
		e.series[i].info.From = present[number].info.From
		if e.matches[number], err = matchSeries(e.series[i], present[number], e.now.columns[i]); err != nil {
			return err
		}
	}
	return nil
}

// matchEvents relates the numbers in the edition's events and moves to the recorder's.
func (e *edition) matchEvents(r *Recorder) {
	e.kindsNow = numberPast(e.kinds, e.now.kinds, &r.kindNames, len(r.prog.Kinds))
	e.eventsNow = numberPast(e.events, e.now.events, &r.eventNames, len(r.prog.Events))
}

func (e *edition) matchPublications(p *sim.Program) error {
	if e.entities == "" {
		return nil
	}
	stored, err := schema.Decode([]byte(e.entities))
	if err != nil {
		return &DamageError{Err: err}
	}
	if e.publications, err = schema.MatchPublications(stored, schema.OfEntities(p)); err != nil {
		return fmt.Errorf("the tracks that were recorded before %v: %w", e.until, err)
	}
	return nil
}

// isDropped reports whether a spooled observation is of a dropped series, or a move of a dropped
// kind.
func (e *edition) isDropped(o *sim.Observation) bool {
	if o.Series != sim.TraceSeries {
		return e.seriesNow[o.Series] == undeclared
	}
	return o.Op == sim.OpMove && int(o.Kind) < len(e.kinds) && e.now.kinds[o.Kind] == ""
}

// convert puts a spooled observation into the terms of the present program. The row is valid until
// the next call.
func (e *edition) convert(o *sim.Observation) error {
	if o.Series != sim.TraceSeries {
		o.Series = renumber(o.Series, e.seriesNow)
		if o.Op == sim.OpRow {
			e.row = e.matches[o.Series].appendRow(e.row[:0], o.Row)
			o.Row = e.row
		}
		return nil
	}
	o.Kind = renumber(o.Kind, e.kindsNow)
	if o.Op == sim.OpMove {
		return e.convertMove(o)
	}
	o.Seq = o.Seq&^math.MaxUint16 | uint64(renumber(uint16(o.Seq), e.eventsNow))
	return nil
}

func (e *edition) convertMove(o *sim.Observation) error {
	move, err := tracks.Decode(o)
	if err != nil || e.publications == nil {
		return err
	}
	publicType, public, ok := move.Published()
	if !ok {
		return nil
	}
	if publicType, public, err = e.publications(publicType, public); err != nil {
		return fmt.Errorf("the track of entity %d at %v: %w", o.Entity, o.Time, err)
	}
	move.Public = tracks.AppendPublic(nil, publicType, public)
	e.row = move.AppendRow(e.row[:0])
	o.Row = e.row
	return nil
}

// renumber leaves a number as it is if no model declares it, such as sim.StartEvent.
func renumber(number uint16, now []int) uint16 {
	if int(number) >= len(now) {
		return number
	}
	return uint16(now[number])
}

// adoptEditions takes over the editions of a state, and adds the model that saved the state if it
// has been edited since. The files must have been planned.
func (r *Recorder) adoptEditions(s *saved) error {
	r.editions = s.editions
	present := r.describe()
	if e := s.model; e != nil && (e.isRenamed() || !bytes.Equal(e.save(nil), present.save(nil))) {
		e.until = max(r.options.ResumeAt, s.now)
		if i := s.find(r.output(spoolName, nil)); i >= 0 {
			e.spooled = s.files[i].Length
		}
		r.editions = append(r.editions, e)
	}
	if r.spool == nil {
		return nil
	}
	r.spool.editions = r.editions
	r.kindNames, r.eventNames = kindNames(r.prog), eventNames(r.prog)
	for _, e := range r.editions {
		e.matchEvents(r)
		if err := e.matchPublications(r.prog); err != nil {
			return err
		}
	}
	s.retireDropped(r)
	return r.planRemakes(s)
}

// csvNames returns the name of each table's CSV file by series, and "" for the other series.
func csvNames(list []*series) []string {
	var tables []string
	var numbers []int
	for i, s := range list {
		if s.info.Kind == sim.TableSeries {
			tables = append(tables, s.info.Name)
			numbers = append(numbers, i)
		}
	}
	names := make([]string, len(list))
	for i, name := range fileNames(tables) {
		names[numbers[i]] = name + csvExt
	}
	return names
}

// canContinue reports whether the rows of a present table can be appended to the CSV file of the
// given name, as the edition has left that file.
func (e *edition) canContinue(table int, file string) bool {
	names := csvNames(e.series)
	m := e.matches[table]
	if m == nil {
		return !slices.Contains(names, file)
	}
	sameName := names[slices.Index(e.seriesNow, table)] == file
	return sameName && m.keepsPlaces() && slices.Equal(m.was.columns(), m.now.columns())
}

// planRemakes leaves the CSV files that cannot be continued to Finish, which makes them from the
// spool.
func (r *Recorder) planRemakes(s *saved) error {
	for i, t := range r.series {
		if len(t.table) == 0 {
			continue
		}
		file := t.table[0]
		differs := func(e *edition) bool { return e.spooled > 0 && !e.canContinue(i, file.name) }
		if !slices.ContainsFunc(r.editions, differs) {
			continue
		}
		if !r.options.Rebin {
			return &ChangeError{What: "file " + file.name, Saved: "started", Asked: "given other columns or another name",
				Remedy: "without the option Rebin, its rows were not kept: undo the change, or start a new run"}
		}
		file.saved = false
		file.remade = true
		t.late = append(t.late, file)
		t.table = nil
		if was := slices.Index(s.model.seriesNow, i); was >= 0 {
			s.retire(r.output(csvNames(s.model.series)[was], nil))
		}
	}
	return nil
}

// retireDropped retires the files of the tables that have been dropped since the state was saved.
func (s *saved) retireDropped(r *Recorder) {
	if s.model == nil {
		return
	}
	for i, name := range csvNames(s.model.series) {
		if name != "" && s.model.seriesNow[i] == undeclared {
			s.retire(r.output(name, nil))
		}
	}
}

// retire takes a file out of those that the recording continues.
func (s *saved) retire(o *output) {
	if i := s.find(o); i >= 0 {
		s.files = slices.Delete(s.files, i, i+1)
		s.retired = append(s.retired, o)
	}
}

// keepRetired gives the retired files their partial names again, if Finish has renamed them. The
// states that were saved so far need these files, and a remade file will take the final name.
func (s *saved) keepRetired() error {
	for _, o := range s.retired {
		if _, err := os.Stat(o.partial()); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := os.Rename(o.path(), o.partial()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &DirError{o.dir, err}
		}
	}
	return nil
}
