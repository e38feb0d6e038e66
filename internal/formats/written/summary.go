package written

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/filetype"
)

// summaryFile is summary.File. A directory that has it has results.
const summaryFile = "summary.json"

// Extent orders results by how much they hold. Results never take the place of greater ones.
type Extent int

const (
	// NoSummary is a directory without results, or with the tables of a run that has failed.
	NoSummary Extent = iota
	// OnlySummary is a run that has recorded nothing.
	OnlySummary
	// Incomplete is a run or sweep that was stopped early, or a sweep whose runs have all failed.
	Incomplete
	// Complete is a run or sweep that has reached its end.
	Complete
)

// Results is what the summary of a run or sweep says about its files.
type Results struct {
	Extent Extent
	// Names omits the scenario, the tables that a sweep keeps, and the files of agents.
	Names []string
}

// ResultsIn reads the summary in a directory.
func ResultsIn(dir string) (Results, error) {
	path := filepath.Join(dir, summaryFile)
	if info, err := regularFile(path); info == nil {
		return Results{}, err
	}
	file, err := os.Open(path)
	if err != nil {
		return Results{}, unlessAbsent(err)
	}
	defer file.Close()
	summary := &watchedReader{Reader: file}
	results := ReadResults(summary)
	return results, summary.err
}

// watchedReader tells a file that cannot be read from one that is no summary.
type watchedReader struct {
	io.Reader
	err error
}

func (r *watchedReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if err != nil && err != io.EOF {
		r.err = err
	}
	return n, err
}

// ReadResults returns the zero Results for anything but a summary. For a sweep it reads only the
// start of the summary, which can be gigabytes long.
func ReadResults(summary io.Reader) Results {
	var paths []string
	var isStopped bool
	var runs, failed int
	var digest string
	fields := map[json.Token]any{
		"outputs": &paths, "extra_files": &paths, "interrupted": &isStopped, "partial": &isStopped,
		"runs": &runs, "failed": &failed, "digest": &digest,
	}
	in := json.NewDecoder(summary)
	if token, _ := in.Token(); token != json.Delim('{') {
		return Results{}
	}
	for in.More() {
		key, err := in.Token()
		if key == "output_names" {
			paths = append(paths, summaryFile, "report.html", "failed.csv", "points.csv", "runs.parquet")
			return resultsOf(paths, isStopped || (runs > 0 && failed == runs))
		}
		into, isKnown := fields[key]
		if !isKnown {
			into = new(json.RawMessage)
		}
		if err != nil || in.Decode(into) != nil {
			return Results{}
		}
	}
	if _, err := in.Token(); err != nil || digest == "" {
		return Results{}
	}
	return resultsOf(append(paths, summaryFile), isStopped)
}

func resultsOf(paths []string, isIncomplete bool) Results {
	r := Results{Extent: Complete}
	for _, path := range paths {
		if name := filepath.Base(path); filetype.Result.Has(name) && !slices.Contains(r.Names, name) {
			r.Names = append(r.Names, name)
		}
	}
	isScenario := func(path string) bool { return filepath.Base(path) == asrun.Scenario }
	if len(r.Names) == 1 && !slices.ContainsFunc(paths, isScenario) {
		r.Extent = OnlySummary
	} else if isIncomplete {
		r.Extent = Incomplete
	}
	return r
}
