package record

import (
	"context"
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// This file holds what a run with participants records besides: the recent rows of each table, for
// them to read, and their inputs, so that a checkpoint is complete without the journal's file.

// RecentRows is the least number of a table's last rows that participants can read.
const RecentRows = 100_000

// Rows holds consecutive rows of a table.
type Rows struct {
	// First is the number of the first row. Those of a run count from 0.
	First    int64          `json:"first"`
	Times    []sim.Time     `json:"times_ns"`
	Entities []sim.EntityID `json:"entities"`
	// Data holds the rows one after another, in the encoding that sim.Column describes.
	Data []byte `json:"data"`
}

func (t *Rows) add(o *sim.Observation) {
	if len(t.Times) == RecentRows+RecentRows/4 {
		t.drop(RecentRows / 4)
	}
	t.Times = append(t.Times, o.Time)
	t.Entities = append(t.Entities, o.Entity)
	t.Data = append(t.Data, o.Row...)
}

// drop removes the first n rows.
func (t *Rows) drop(n int) {
	if n > 0 {
		t.Data = t.Data[n*(len(t.Data)/len(t.Times)):]
		t.First += int64(n)
		t.Times = t.Times[n:]
		t.Entities = t.Entities[n:]
	}
}

// Recent returns the rows of a table from a number on, or from the oldest that is left. It may be
// called from any goroutine. The program's journal must be live.
func (r *Recorder) Recent(series int, from int64) *Rows {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.series[series].recent.From(from)
}

// AwaitRecent is like Recent, but first waits until there is such a row or ctx is done.
func (r *Recorder) AwaitRecent(ctx context.Context, series int, from int64) *Rows {
	for {
		r.mu.Lock()
		s := r.series[series]
		if s.grown == nil {
			s.grown = make(chan struct{})
		}
		rows, grown := s.recent.From(from), s.grown
		r.mu.Unlock()
		if len(rows.Times) > 0 {
			return rows
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return rows
		}
	}
}

func (s *series) addRecent(o *sim.Observation) {
	s.recent.add(o)
	if s.grown != nil {
		close(s.grown)
		s.grown = nil
	}
}

// From returns the rows from a number on. They share memory with t.
func (t *Rows) From(number int64) *Rows {
	if number > t.First+int64(len(t.Times)) { // the run is repeating what the reader has seen
		return &Rows{First: number}
	}
	// Rows are only ever added behind these, so they need no copy.
	rest := &Rows{t.First, slices.Clip(t.Times), slices.Clip(t.Entities), slices.Clip(t.Data)}
	rest.drop(int(max(number, t.First) - t.First))
	return rest
}

func (t *Rows) save(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(t.First)), uint64(len(t.Times)))
	return (&rows{times: t.Times, entities: t.Entities, data: t.Data}).save(b)
}

func (t *Rows) load(r *reader, size int) {
	var k rows
	t.First = r.integer(math.MaxInt64 / 2)
	k.load(r, r.count(), size)
	t.Times = k.times
	t.Entities = k.entities
	t.Data = k.data
}

// Journal returns the inputs that participants had sent when a state was saved. gone describes
// those that had left the journal, but for their count.
func Journal(state []byte) (inputs []sim.Input, gone sim.ForgottenInputs, err error) {
	all, err := openState(state)
	if err == nil {
		_, err = readFiles(all[tagFiles])
	}
	if err != nil {
		return nil, gone, err
	}
	return readJournal(all)
}

// appendJournal appends the sections of a journal to a state.
func appendJournal(b []byte, j *sim.Journal) []byte {
	sent := j.Sent()
	gone := j.Forgotten() // second, since the journal may roll over in between
	if gone.Before > 0 {
		b = appendSection(b, tagForgotten, appendForgotten(nil, gone))
	}
	sent = slices.DeleteFunc(sent, func(in sim.Input) bool { return in.Time < gone.Before && !journal.IsStretch(&in) })
	return appendSection(b, tagInputs, appendInputs(nil, sent))
}

func appendForgotten(b []byte, gone sim.ForgottenInputs) []byte {
	b = appendString(binary.AppendUvarint(b, uint64(gone.Before)), gone.Segment)
	b = binary.AppendUvarint(b, uint64(len(gone.Next)))
	for _, name := range slices.Sorted(maps.Keys(gone.Next)) {
		b = binary.AppendUvarint(appendString(b, name), gone.Next[name])
	}
	return b
}

func readJournal(all *sections) (inputs []sim.Input, gone sim.ForgottenInputs, err error) {
	if all[tagInputs] == nil {
		return nil, gone, nil
	}
	if r := all[tagForgotten]; r != nil {
		gone.Before = sim.Time(r.integer(math.MaxInt64 - 1))
		gone.Segment = r.string()
		gone.Next = map[string]uint64{}
		for n := r.count(); n > 0 && r.Err() == nil; n-- {
			name := r.string()
			gone.Next[name] = r.Uvarint()
		}
		err = r.Err()
	}
	inputs = readInputs(all[tagInputs])
	if err != nil || all[tagInputs].Err() != nil {
		return nil, gone, damagedState("its inputs are truncated or invalid")
	}
	return inputs, gone, nil
}

func appendInputs(b []byte, inputs []sim.Input) []byte {
	b = binary.AppendUvarint(b, uint64(len(inputs)))
	for i := range inputs {
		in := &inputs[i]
		b = appendString(binary.AppendUvarint(b, uint64(in.Time)), in.Participant)
		b = appendString(binary.AppendUvarint(binary.AppendUvarint(b, in.Sequence), uint64(in.Entity)), in.Name)
		b = binary.AppendUvarint(b, uint64(len(in.Values)))
		for _, v := range in.Values {
			b = appendString(binary.AppendVarint(appendFloat(b, v.Number), v.Whole), v.Text)
		}
	}
	return b
}

func readInputs(r *reader) (inputs []sim.Input) {
	for n := r.count(); n > 0 && r.Err() == nil; n-- {
		in := sim.Input{Time: sim.Time(r.integer(math.MaxInt64 - 1)), Participant: r.string(), Sequence: r.Uvarint(),
			Entity: sim.EntityID(r.Uvarint()), Name: r.string()}
		for values := r.count(); values > 0 && r.Err() == nil; values-- {
			in.Values = append(in.Values, sim.InputValue{Number: r.finite(), Whole: r.Varint(), Text: r.string()})
		}
		inputs = append(inputs, in)
	}
	return inputs
}
