// Package journal holds the engine's operations on a sim.Journal that are not exported methods of
// that type. It reads and builds blocks of inputs, and checks that a journal reaches back far
// enough.
package journal

import (
	"fmt"
	"iter"

	"github.com/simnode/simnode/internal/base/block"
	"github.com/simnode/simnode/sim"
)

// IsBlock reports whether an input is a block, which stands for one input to each of many entities.
// These inputs share the block's time, participant, sequence and name, and take effect in order.
func IsBlock(in *sim.Input) bool { return in.Entity == 0 && len(in.Values) == 1 && !IsStretch(in) }

// SetRows turns an input into a block. Each row has an entity and a value for each field.
func SetRows(in *sim.Input, fields int, rows iter.Seq2[sim.EntityID, []sim.InputValue]) {
	w := block.NewWriter(fields)
	for id, values := range rows {
		w.Row(uint64(id))
		for i := range fields {
			w.Value(block.Value(values[i]))
		}
	}
	in.Entity = 0
	in.Values = []sim.InputValue{{Text: w.Text()}}
}

// Rows yields the inputs that a block stands for, or else the input itself. A row must not be
// changed, and is valid only until the next row is yielded.
func Rows(in *sim.Input) iter.Seq[*sim.Input] {
	return func(yield func(*sim.Input) bool) {
		if !IsBlock(in) {
			yield(in)
			return
		}
		row := *in
		row.Values = nil
		block.Rows(in.Values[0].Text, func(id uint64, values []block.Value) bool {
			row.Entity = sim.EntityID(id)
			row.Values = row.Values[:0]
			for _, v := range values {
				row.Values = append(row.Values, sim.InputValue(v))
			}
			return yield(&row)
		})
	}
}

// CheckFrom returns an error if a journal lacks inputs that a run from t on needs.
func CheckFrom(j *sim.Journal, t sim.Time) error {
	if before := j.Forgotten().Before; t < before {
		return fmt.Errorf("the run's journal has rolled over and lacks the inputs before %v, so the run cannot be "+
			"repeated from %v: start from a checkpoint, with resume --at or sweep --from", before, t)
	}
	return nil
}
