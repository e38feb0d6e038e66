package plan

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/outdir/agentfiles"
	"github.com/simnode/simnode/internal/outdir/asrun"
	"github.com/simnode/simnode/internal/outdir/inputs"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/summary"
)

// CheckDownload returns a usage error if downloading the run's results to dir, which may be "",
// would replace or remove the scenario or one of its input files.
func (p *Plan) CheckDownload(dir string) error {
	if dir != "" && p.Level < record.Summary { // no new scenario takes the place of the old one
		if err := (inputs.Set{Paths: []string{p.Name}}).Check(dir, asrun.Names(dir)); err != nil {
			return err
		}
	}
	return p.checkFiles(dir, false, false)
}

// CheckOutput returns a usage error if recording into dir would replace or remove the scenario or
// one of its input files. Those of a stored run are also recognized by their content.
func (p *Plan) CheckOutput(dir string, stored bool) error { return p.checkFiles(dir, stored, true) }

// checkFiles returns a usage error if results in dir would replace a user's file. If keeps is set,
// a table of inputs that the run replays will stay in dir.
func (p *Plan) checkFiles(dir string, stored, keeps bool) error {
	entries, _ := os.ReadDir(dir) // locking the directory reports errors
	if archive.IsURL(dir) || len(entries) == 0 {
		return nil
	}
	asRun, err := p.scenarioAsRun()
	if err != nil {
		return err
	}
	set := asRun.Inputs()
	set.Paths = append(set.Paths, p.Name)
	if !stored {
		set.Contents = nil
	}
	names := slices.AppendSeq(saved.EarlierResults(dir), maps.Keys(agentfiles.In(dir)))
	if keeps && p.replaysTableIn(dir, asRun) {
		names = slices.DeleteFunc(names, func(name string) bool { return name == p.tableName() })
	}
	if p.writesTable() && !stored { // that of a stored run may still equal the scenario's
		names = append(names, p.tableName())
	}
	names = append(names, record.Names(p.Program, p.RecordOptions(dir, false))...)
	if p.Level >= record.Summary {
		names = append(names, summary.File)
	}
	if p.Level >= record.Summary && p.Record.Report {
		names = append(names, summary.Page)
		draws := p.Program.HasPictures() || p.Program.HasEdgeHistories()
		for _, e := range entries { // the names of pictures are known only at the end
			if draws && filepath.Ext(e.Name()) == ".svg" {
				names = append(names, e.Name())
			}
		}
	}
	return cmp.Or(set.Check(dir, names), p.checkTable(dir))
}
