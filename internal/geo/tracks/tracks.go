package tracks

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/geo/tracks/internal/disksort"
	"github.com/simnode/simnode/sim"
)

// Formats returns the names of the formats, which are also the extensions of their files.
func Formats() []string { return []string{"geojson", "czml", "kml", Play} }

// Play is the format that the live view plays. Package playback writes it, and a Set the others.
const Play = "play"

// FileName returns the name of the file in a format.
func FileName(format string) string { return "tracks." + format }

// batchBytes bounds the moves that a Set holds in memory.
const batchBytes = 32 << 20

// Set collects the moves of a run and writes their tracks. Close must be called.
type Set struct {
	// Coverage must be given all moves before the Set, if it has swarms.
	Coverage *Coverage

	prog *sim.Program
	// snapshots holds, by kind, the last snapshot of a swarm.
	snapshots []crowd.Snapshot
	// sorter orders the moves by kind, entity and sequence. A record is a time and a row.
	sorter disksort.Sorter
	record []byte
	// limit is maxPoints, except in tests.
	limit int
	// published tells, by kind, whether any entity has published.
	published []bool
	// last is the latest time of a move, or of a motion's stop.
	last sim.Time
}

// NewSet returns a Set for p.Tracks. It may create a file at the path scratch.
func NewSet(p *sim.Program, scratch string) *Set {
	sorter := disksort.Sorter{Limit: batchBytes, Create: func() (*os.File, error) { return os.Create(scratch) }}
	return &Set{Coverage: newCoverage(p), prog: p, sorter: sorter, limit: maxPoints,
		snapshots: make([]crowd.Snapshot, len(p.Kinds)), published: make([]bool, len(p.Kinds))}
}

// Add takes an observation with sim.OpMove. Only those of swarms must come in the order of time.
func (s *Set) Add(o *sim.Observation) error {
	switch data, isSnapshot := AgentsOf(o); {
	case isSnapshot != s.Coverage.isSwarm(o.Kind):
		return nil // the move of a block, or the agents of a kind that no longer holds any
	case isSnapshot:
		return s.addAgents(o, data)
	}
	return s.add(o)
}

func (s *Set) add(o *sim.Observation) error {
	m, err := Decode(o)
	if err != nil || int(m.Kind) >= len(s.published) {
		return errInvalid
	}
	s.published[m.Kind] = s.published[m.Kind] || m.Action == Publish
	s.last = max(s.last, m.Time)
	if m.Motion.Stop != sim.Never {
		s.last = max(s.last, m.Motion.Stop)
	}
	s.record = append(binary.AppendUvarint(s.record[:0], uint64(m.Time)), o.Row...)
	return s.sorter.Add(disksort.Key{uint64(m.Kind), uint64(m.Entity), m.Seq}, s.record)
}

// Close removes the scratch file.
func (s *Set) Close() error { return s.sorter.Close() }

// Write writes the tracks up to the time end, to one file for each of the program's formats, and
// leaves that of Play alone. It returns warnings about the tracks that are missing.
func (s *Set) Write(end sim.Time, files []io.Writer) (warnings []string, err error) {
	settings := s.prog.Tracks
	g, err := newGlobe(s.prog.Space, settings.Origin)
	if err != nil {
		return nil, err
	}
	if end == sim.Never {
		end = s.last
	}
	docs, err := s.begin(end, files)
	if err != nil {
		return nil, err
	}
	found := make([]bool, len(s.prog.Kinds))
	var failed error
	t := &tracer{globe: g, tolerance: settings.Tolerance, end: end, limit: s.limit, emit: func(p *part) {
		found[p.kind] = true
		for _, d := range docs {
			err := d.add(p)
			if failed == nil {
				failed = err
			}
		}
	}}
	var m Move
	for key, record := range s.sorter.All() {
		at, n := binary.Uvarint(record)
		if m, err = Decode(&sim.Observation{Kind: uint16(key[0]), Entity: sim.EntityID(key[1]), Time: sim.Time(at), Row: record[n:]}); err != nil {
			return nil, err
		}
		if s.Coverage.isSwarm(m.Kind) {
			t.move(&m, kindOfAgent(&m))
		} else if m.Action != Add || !s.published[m.Kind] {
			t.move(&m, sideOf(s.prog, &m))
		}
		if failed != nil {
			return nil, failed
		}
	}
	if err := s.sorter.Err(); err != nil {
		return nil, err
	}
	t.finish()
	for _, d := range docs {
		d.format.end()
		if err = d.Flush(); err != nil {
			return nil, err
		}
	}
	return s.warnings(found, t.cutShort), nil
}

// sideOf returns the side that a move publishes. Without one, it has no name and is grey.
func sideOf(p *sim.Program, m *Move) sim.Category {
	if sides := categories(p, "side"); sides != nil {
		value := Number(m.PublicFields(p), "side")
		if i := slices.IndexFunc(sides, func(side sim.Category) bool { return side.Value == value }); i >= 0 {
			return sides[i]
		}
	}
	return sim.Category{Colour: "grey"}
}

func (s *Set) begin(end sim.Time, files []io.Writer) (docs []*document, err error) {
	for i, name := range s.prog.Tracks.Formats {
		d := &document{Writer: bufio.NewWriterSize(files[i], 1<<16), prog: s.prog, sided: categories(s.prog, "side") != nil, endMs: int64(end / millisecond)}
		d.agents = s.Coverage.declared.Agents
		switch name {
		case "geojson":
			d.format = geoJSON{d}
		case "czml":
			d.format = czml{d}
		case "kml":
			d.format = kml{d}
		case Play:
			continue
		default:
			return nil, errors.New("unknown track format " + name + ": use " + strings.Join(Formats(), ", "))
		}
		d.format.begin()
		docs = append(docs, d)
	}
	return docs, nil
}

func (s *Set) warnings(found []bool, cutShort int) (list []string) {
	var missing []string
	some := false
	for kind, tracked := range s.prog.Tracks.Kinds {
		some = some || found[kind]
		if tracked && !found[kind] && !s.Coverage.isSwarm(uint16(kind)) {
			missing = append(missing, s.prog.Kinds[kind].Name)
		}
	}
	if len(missing) > 0 && (s.prog.Tracks.Named || !some) {
		list = append(list, fmt.Sprintf("record.tracks: there are no tracks of kind %s, because no such entity published a position and stayed visible",
			strings.Join(missing, ", ")))
	}
	if cutShort > 0 {
		list = append(list, fmt.Sprintf("record.tracks: %d of the tracks end early, at %d points or at an altitude of %g m: "+
			"raise record.track_tolerance, or shorten the run", cutShort, s.limit, maxAltitude))
	}
	return list
}
