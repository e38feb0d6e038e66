// Package agentwriter writes the agents and fields of one region to Parquet; see package agentfiles.
package agentwriter

import (
	"cmp"
	"fmt"
	"iter"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/callsite"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/sim"
)

// Place is where a process puts its files.
type Place struct {
	// Dir is the output directory or, with Send, holds each file while it is written.
	Dir string
	// Durable is set if checkpoints rely on the files in Dir.
	Durable bool
	// Send, unless nil, stores a complete file elsewhere.
	Send func(key string, file *agentfiles.Draft) error
}

type writer struct {
	Place
	// step is 0 in a model without steps.
	step sim.Duration
	// share is the probability with which the sample holds an agent.
	share float64
	// tables is by kind, and dirs names the directory of each table.
	tables []*agents.Table
	dirs   map[string]string
}

// New returns an export of a share of the agents of a program, and of its fields. every is 0 to
// write only at the end.
func New(p *sim.Program, every sim.Duration, share float64, to Place) *agents.Export {
	w := &writer{Place: to, step: p.Steps.Every, share: share, tables: p.Declared().Exported()}
	w.dirs = agentfiles.Dirs(w.tables)
	return &agents.Export{Every: int64(every), Sample: agents.Share(share), Write: w.export}
}

// export implements agents.Export.Write.
func (w *writer) export(at int64, kind int, batches iter.Seq[*agents.Batch]) (receipt agents.Receipt) {
	table := w.tables[kind]
	failed := func(err error) agents.Receipt {
		what := "the agents of"
		if table.Form == agents.FieldCells {
			what = "field"
		}
		return agents.Failed(fmt.Errorf("writing %s %s at %v: %w", what, table.Name, sim.Time(at), err))
	}
	defer func() {
		if v := recover(); v != nil {
			receipt = failed(fmt.Errorf("an attribute panicked: %v (at %s): correct its function",
				v, callsite.Find()))
		}
	}()
	file, err := w.write(at, table, batches)
	switch {
	case err != nil:
		return failed(fmt.Errorf("%w: check that there is room for the files, or write fewer "+
			"with record.agents and record.agent_sample", err))
	case file.Rows == 0:
		return nil
	}
	return file.Row()
}

// write writes a file, unless there are no agents.
func (w *writer) write(
	at int64, table *agents.Table, batches iter.Seq[*agents.Batch],
) (file agentfiles.File, err error) {
	dir := w.dirs[table.Name]
	var draft *agentfiles.Draft
	var rows *encoder
	for b := range batches {
		if draft == nil {
			if draft, err = agentfiles.NewDraft(w.draftDir(dir)); err != nil {
				return file, err
			}
			defer draft.Discard()
			rows = newEncoder(draft, table, at)
		}
		if err := rows.add(b); err != nil {
			return file, err
		}
		file.Rows += int64(b.Len())
	}
	if draft == nil {
		return file, nil
	}
	if err := rows.close(); err != nil {
		return file, err
	}
	file.Key = agentfiles.Key(dir, w.stepsBegun(at), draft.Hash())
	file.Time, file.Bytes = at, draft.Size()
	file.Sample = w.share
	if table.Form == agents.FieldCells {
		file.Sample = 1
	}
	if w.Send != nil {
		return file, w.Send(file.Key, draft)
	}
	return file, draft.Commit(w.Dir, file.Key, w.Durable)
}

// stepsBegun returns the number of steps that have begun before a time in nanoseconds.
func (w *writer) stepsBegun(at int64) int64 {
	if w.step == 0 {
		return 0
	}
	return at/int64(w.step) + int64(cmp.Compare(at%int64(w.step), 0))
}

func (w *writer) draftDir(dir string) string {
	if w.Send != nil {
		return w.Dir
	}
	return filepath.Join(w.Dir, agentfiles.Root, dir)
}
