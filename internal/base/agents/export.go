package agents

import "iter"

// OpExported is the sim.Op of an observation of sim.TraceSeries whose Row holds a Receipt.
const OpExported = 0x7e

// Receipt is all that the recorder learns of an export by some regions: the rows for the index of
// files or, after a zero byte, the text of an error.
type Receipt []byte

// Failed returns the receipt of an export that has failed.
func Failed(err error) Receipt { return append(Receipt{0}, err.Error()...) }

// Failure returns the text of the error, or "" if the export has succeeded.
func (r Receipt) Failure() string {
	if len(r) > 0 && r[0] == 0 {
		return string(r[1:])
	}
	return ""
}

// Export asks the engine to hand the agents of each region to a writer. It affects no result.
type Export struct {
	// Every is the interval in nanoseconds, and a multiple of the step. The agents are exported
	// before the first phase of the steps that begin at its multiples. If it is 0, they are exported
	// only at the end.
	Every  int64
	Sample Sample
	// Write writes the rows that the entities of a kind have in one region, at a time in nanoseconds.
	// It returns nil if there are none. Several regions may call it at once.
	Write func(at int64, kind int, batches iter.Seq[*Batch]) Receipt
	// Final exports the agents of a job's member once its regions have stopped at the end of the run.
	// The member's part of the engine sets it.
	Final func(end int64) Receipt
}

// Part returns a batch with the agents from index from up to index to. It shares the memory of b.
func (b *Batch) Part(from, to int) Batch {
	part := *b
	part.IDs, part.Kinds = b.IDs[from:to], b.Kinds[from:to]
	part.rows = b.rows[from:to]
	return part
}
