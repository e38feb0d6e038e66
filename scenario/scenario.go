package scenario

import (
	"fmt"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/sim"
)

// Options holds the available models and the command line's overrides of a scenario file.
type Options struct {
	// Models lists the models that a scenario may name.
	Models []sim.Model
	// Set holds overrides "path=value", such as "params.radars=10"; later ones win. The value is
	// YAML; files are relative to the scenario.
	Set []string
	// Seed, End and Pace override the file; empty means not given.
	Seed, End, Pace string
	// Vary holds factors of a sweep, each replacing that of the same path in the file:
	// "path=10,20,40", "path=from:to:step", or a list or range in YAML.
	Vary []string
	// Replications, unless 0, overrides sweep.replications and sweep.until.
	Replications int
	// Packed, unless nil, is the packed scenario that the caller has fetched from path.
	Packed []byte
	// Continues, unless nil, is the bundle of the run that forks start from. Pack and PackSweep then
	// apply only the defaults and corrections of that run; see Document.Corrected.
	Continues []byte
	// Rules is the rule version of the stored run that is continued or forked, or 0 for a new run.
	Rules ruleset.Version
	// Keep, unless nil, lets setup leave out states; see sim.NewProgramWith.
	Keep sim.Keep
	// Entities is the number of entities if it is known, or 0. With Keep, it saves memory.
	Entities int
	// Paging, unless nil, is the file in which the programs keep their states without pointers.
	Paging *paging.File
	// Observer, unless nil, follows the growth of the states during setup.
	Observer paging.Observer
	// Tables supplies the large tables that a bundle names. If it is nil, such a bundle is refused,
	// unless it is a file with the directory "tables" beside it.
	Tables TableStore
	// Parsed, unless nil, collects the tables that setup parses, or supplies them.
	Parsed *ParsedTables
	// Cache, unless nil, keeps the tables of parameters for other scenarios that have this cache.
	Cache *TableCache
	// Team reads tables and builds networks on up to Team.Workers goroutines; by default on one. The
	// scenario, its problems and its warnings do not depend on the team.
	Team sim.Team

	// request is nil except under Analyse.
	request *analysis.Request
}

// Scenario is a scenario that has been checked and set up.
type Scenario struct {
	// Path is the path of the scenario file.
	Path string
	// Title may be empty.
	Title string
	// Titles is the section titles, which adds to Model.Titles and overrides it.
	Titles []sim.ResultTitle
	Model  sim.Model
	Seed   uint64
	// Space is the space of the run: that of the file, or else the model's.
	Space  sim.Space
	Record Record
	// SteadyState is record.steady_state: the model settles, so the report may give long-run means.
	SteadyState bool
	// AgentRecord says which agents a run writes to files.
	AgentRecord AgentRecord
	// Pace is the limit in simulated seconds per second of wall time; 0 means no limit.
	Pace float64
	// Settings are the model's parameters in the order of their declaration.
	Settings []Setting
	// Set holds the overrides from Options.Set.
	Set []string
	// SweepFlags are the words that make the command sweep repeat this scenario with other seeds. They
	// stand for those overrides that change a result.
	SweepFlags []string
	// Warnings describes unused input and assumptions made about the input, one line each.
	// It includes those that are accepted.
	Warnings []string
	// AcceptWarnings is the list accept_warnings. Each entry is a code or "code: subject",
	// which may follow "only N".
	AcceptWarnings []string
	// Uncorrected is the warning that a stored run keeps earlier rules, or ""; see Document.Corrected.
	Uncorrected string
	// Notes says what the model has derived from the scenario, one line each.
	Notes []string
	// Formats names each table that is a known export, and that export.
	Formats []string
	// Program is what an engine runs. It may be used for one run.
	Program *sim.Program
	// Hash is the SHA-256 of everything that can change a result: model and version, seed, end,
	// warm-up, space, parameters, and the content of tables, files and inputs. Scenarios that differ
	// only in spelling, units, comments, titles, pace or recording have the same hash.
	Hash [32]byte
	// Declarations is a hash of how the model declares its parameters. Two values of Hash can be
	// compared only if their Declarations are equal.
	Declarations string

	// assumed is the result of loader.assumedDefaults.
	assumed    string
	parameters []Parameter
	// warnings holds Warnings with their places.
	warnings []placedWarning
}

// Setting is the value of one parameter.
type Setting struct {
	// Name is the parameter's key in the file, without "params.". In a group it is a path, such as
	// "contacts.home".
	Name string
	// Text is the value as it was written. For a table or file, it is the file name.
	Text string
	// Given is set if the value was written or overridden, rather than taken from the default.
	Given bool
}

// Load reads the scenario at path, or the example of that name, checks all of it and runs the
// model's setup. The error is of type Problems and lists everything that is wrong.
func Load(path string, o Options) (*Scenario, error) {
	f, err := find(path, o)
	if err != nil {
		return nil, err
	}
	return loadFrom(f.files, f.path, f.text, o)
}

// loadFrom is like Load, for scenario text that has already been read.
func loadFrom(files source, path string, data []byte, o Options) (*Scenario, error) {
	l, err := loaded(files, path, data, o)
	if err != nil {
		return nil, err
	}
	return l.scenario, nil
}

// loaded is loadFrom, but returns the loader that has the scenario.
func loaded(files source, path string, data []byte, o Options) (*loader, error) {
	l := newLoader(files, path, o)
	if err := l.load(data); err != nil {
		return nil, err
	}
	if again := l.withStoredChoices(); again != nil {
		l = again
		if err := l.load(data); err != nil {
			return nil, err
		}
	}
	l.scenario.Declarations = l.hashDeclarations()
	l.scenario.assumed = l.assumedDefaults()
	l.scenario.parameters = l.parameters()
	return l, nil
}

// NoPace is the value of pace that lets a run go as fast as possible.
const NoPace = "none"

// minPace and maxPace limit the pace, from one tick to about three decades per second.
const (
	minPace = 1e-9
	maxPace = 1e9
)

// CheckRun returns an error if the scenario cannot run with the given numbers of regions and
// workers.
func (s *Scenario) CheckRun(regions, workers int) error {
	const maxRegions, maxWorkers = 1 << 12, 1 << 12
	switch {
	case regions < 1 || regions > maxRegions:
		return fmt.Errorf("regions %d: use a number from 1 to %d", regions, maxRegions)
	case workers < 1 || workers > maxWorkers:
		return fmt.Errorf("workers %d: use a number from 1 to %d", workers, maxWorkers)
	case regions > 1 && s.Program.Steps.Activation == sim.OneAfterAnother:
		_, remedy := s.Program.WhyOneRegion()
		return fmt.Errorf("regions %d: model %s activates its entities one after another, so nothing can run in parallel; "+
			"use 1 region, or %s", regions, s.Model.Name, remedy)
	case regions > 1 && s.Program.Limits.Lookahead == 0:
		return fmt.Errorf("regions %d: model %s has lookahead 0 here: an entity may affect another without delay, so nothing can run "+
			"in parallel; use 1 region%s", regions, s.Model.Name, s.lookaheadHint())
	case regions > 1 && s.Program.NeedsOneRegion():
		return fmt.Errorf("regions %d: model %s can stop at any instant here, so nothing can run in parallel; use 1 region",
			regions, s.Model.Name)
	case regions > 1 && regions <= len(s.Program.Apart):
		return fmt.Errorf("regions %d: the scenario keeps %d sets apart, and each needs a region in addition to one for the rest; "+
			"use at least %d regions, or 1 to run everything together", regions, len(s.Program.Apart), len(s.Program.Apart)+1)
	}
	return nil
}

// lookaheadHint suggests raising the model's lookahead parameter, if it has one.
func (s *Scenario) lookaheadHint() string {
	for _, p := range s.Settings {
		if p.Name == "lookahead" {
			return fmt.Sprintf(", or set params.lookahead (now %s) above 0", p.Text)
		}
	}
	return ""
}
