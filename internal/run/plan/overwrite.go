package plan

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// CheckDownload returns a usage error if downloading the run's results to dir, which may be "",
// would replace a user's file, or remove the scenario, one of its input files or a file that a
// stopped run needs.
func (p *Plan) CheckDownload(dir string) error {
	if err := p.checkFiles(dir, Reading{}, false); err != nil || p.Level < record.Summary {
		return err
	}
	return saved.CheckClaim(dir, saved.Claimant{})
}

// Reading says what a command reads, and its output must therefore spare.
type Reading struct {
	// IsStored is set for a stored run, whose input files are also recognized by their content.
	IsStored bool
	// Files lists what the command reads besides the scenario and its input files.
	Files []string
}

// CheckOutput is CheckDownload for a recording into dir, apart from the files of a stopped run.
func (p *Plan) CheckOutput(dir string, r Reading) error { return p.checkFiles(dir, r, true) }

// Reads reports whether the file at path is the scenario or one of its input files.
func (p *Plan) Reads(path string) (bool, error) {
	asRun, err := p.scenarioAsRun()
	return err == nil && asRun.Inputs().HasPath(path), err
}

// checkFiles returns a usage error if results in dir would replace a user's file. If keeps is set,
// a table of inputs that the run replays will stay in dir.
func (p *Plan) checkFiles(dir string, r Reading, keeps bool) error {
	if archive.IsURL(dir) || p.Level < record.Summary {
		return nil
	}
	entries, err := os.ReadDir(dir)
	if err != nil && !oserror.IsAbsent(err) {
		return usage.Wrap(&record.DirError{Dir: dir, Err: err})
	}
	if len(entries) == 0 {
		return nil
	}
	asRun, err := p.scenarioAsRun()
	if err != nil {
		return err
	}
	set := asRun.Inputs()
	set.Paths = slices.Concat(set.Paths, []string{p.Name}, r.Files)
	if !r.IsStored {
		set.Contents = nil
	}
	names, err := p.displacedNames(dir, r.IsStored)
	if err != nil {
		return usage.Wrap(err)
	}
	if keeps && p.replaysTableIn(dir, asRun) {
		names = slices.DeleteFunc(names, func(name string) bool { return name == p.tableName() })
	}
	draws := p.Record.Report && (p.Program.HasPictures() || p.Program.HasEdgeHistories())
	for _, e := range entries { // the names of pictures are known only at the end
		if draws && filepath.Ext(e.Name()) == ".svg" {
			names = append(names, e.Name())
		}
	}
	if err := set.Check(dir, names); err != nil {
		return err
	}
	if err := p.adoptUnfinished(dir); err != nil {
		return err
	}
	names = append(p.resultNames(), asrun.Scenario, asrun.Inputs)
	if p.writesTable() {
		names = append(names, p.tableName())
	}
	earlier, err := written.ResultsIn(dir)
	if err != nil {
		return usage.Wrap(err)
	}
	for _, name := range earlier.Names { // It will probably draw those again.
		if draws && filepath.Ext(name) == ".svg" {
			names = append(names, name)
		}
	}
	return written.Check(dir, names)
}

// displacedNames lists the files in dir that the results may replace or remove, apart from pictures
// that are not known to be simnode's.
func (p *Plan) displacedNames(dir string, isStored bool) ([]string, error) {
	names, err := written.Earlier(dir)
	if err != nil {
		return nil, err
	}
	names = slices.AppendSeq(append(names, p.resultNames()...), maps.Keys(agentfiles.In(dir)))
	if isStored { // Its own files may be aside, and its table of inputs may equal the scenario's.
		return names, nil
	}
	if p.writesTable() {
		names = append(names, p.tableName())
	}
	aside, err := written.EarlierAside(dir)
	return append(names, aside...), err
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
		return !oserror.IsAbsent(err)
	}
	if has(written.Record) || has(summary.File) || !asrun.IsSealed(filepath.Join(dir, asrun.Scenario)) {
		return nil
	}
	var adopted []string
	if timelines, _ := fs.Glob(os.DirFS(dir), "timeline.*"); len(timelines) > 0 {
		adopted = record.Names(p.Program, p.RecordOptions("", false))
	}
	if p.writesTable() && asrun.IsJournal(filepath.Join(dir, p.tableName())) {
		adopted = append(adopted, p.tableName())
	}
	if len(adopted) == 0 {
		return nil
	}
	return written.Guard(dir, adopted...)
}
