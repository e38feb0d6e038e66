package plan

import (
	"cmp"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// CheckDownload returns a usage error if downloading the run's results to dir, which may be "",
// would replace a user's file, or remove the scenario or one of its input files.
func (p *Plan) CheckDownload(dir string) error { return p.checkFiles(dir, false, false) }

// CheckOutput is CheckDownload for a recording into dir. The input files of a stored run are also
// recognized by their content.
func (p *Plan) CheckOutput(dir string, stored bool) error { return p.checkFiles(dir, stored, true) }

// checkFiles returns a usage error if results in dir would replace a user's file. If keeps is set,
// a table of inputs that the run replays will stay in dir.
func (p *Plan) checkFiles(dir string, stored, keeps bool) error {
	entries, _ := os.ReadDir(dir) // locking the directory reports errors
	if archive.IsURL(dir) || len(entries) == 0 || p.Level < record.Summary {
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
	names := slices.AppendSeq(written.Earlier(dir), maps.Keys(agentfiles.In(dir)))
	if keeps && p.replaysTableIn(dir, asRun) {
		names = slices.DeleteFunc(names, func(name string) bool { return name == p.tableName() })
	}
	if p.writesTable() && !stored { // that of a stored run may still equal the scenario's
		names = append(names, p.tableName())
	}
	names = append(names, p.resultNames()...)
	draws := p.Record.Report && (p.Program.HasPictures() || p.Program.HasEdgeHistories())
	for _, e := range entries { // the names of pictures are known only at the end
		if draws && filepath.Ext(e.Name()) == ".svg" {
			names = append(names, e.Name())
		}
	}
	if err := cmp.Or(set.Check(dir, names), p.adoptUnfinished(dir)); err != nil {
		return err
	}
	names = append(p.resultNames(), asrun.Scenario, asrun.Inputs)
	if p.writesTable() {
		names = append(names, p.tableName())
	}
	for _, name := range written.ResultsIn(dir).Names { // It will probably draw those again.
		if draws && filepath.Ext(name) == ".svg" {
			names = append(names, name)
		}
	}
	return written.Check(dir, names)
}

// resultNames lists the results that the run may write, apart from pictures and its table of inputs.
func (p *Plan) resultNames() []string {
	names := append(record.Names(p.Program, p.RecordOptions("", false)), summary.File)
	if p.Record.Report {
		names = append(names, summary.Page)
	}
	return names
}

// adoptUnfinished gives a record to a directory in which a release that kept none has left an
// unfinished run. No summary lists its files: the table of inputs and, if the run has failed or was
// killed at its end, its tables. The timeline shows that it has got that far.
func (p *Plan) adoptUnfinished(dir string) error {
	has := func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	}
	if has(written.Record) || has(summary.File) || !asrun.IsSealed(filepath.Join(dir, asrun.Scenario)) {
		return nil
	}
	var adopted []string
	if timelines, _ := fs.Glob(os.DirFS(dir), "timeline.*"); len(timelines) > 0 {
		adopted = record.Names(p.Program, p.RecordOptions("", false))
	}
	if p.writesTable() && isTableOfInputs(filepath.Join(dir, p.tableName())) {
		adopted = append(adopted, p.tableName())
	}
	if len(adopted) == 0 {
		return nil
	}
	return written.Guard(dir, adopted...)
}

func isTableOfInputs(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	header := "\n" + strings.Join(sim.InputColumns(), ",") // after a roll-over, it is the second line
	start, _ := io.ReadAll(io.LimitReader(f, 128))
	return strings.Contains("\n"+string(start), header)
}
