package replicate

import (
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// Tables asks for tables of a replication as files. Those of a fork begin at its checkpoint.
type Tables struct {
	// Paths has the file to write, by the name of the table. A table that the model does not
	// declare gets no file.
	Paths map[string]string
}

// begin makes the recorder write the files. t may be nil.
func (t *Tables) begin(p *sim.Program, recorder *record.Recorder) error {
	if t == nil {
		return nil
	}
	for i, info := range p.Series {
		path, wanted := t.Paths[info.Name]
		if !wanted || info.Kind != sim.TableSeries {
			continue
		}
		if err := recorder.WriteTable(i, path, dataset.Partitions()); err != nil {
			return err
		}
	}
	return nil
}
