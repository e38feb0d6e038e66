package asrun

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The names of the table of inputs that a run with participants leaves. It has the second if a
// table of the model has the first.
const (
	Journal      = "inputs.csv"
	otherJournal = "inputs.journal.csv"
)

// JournalName returns the name of the table of inputs among the files that a run records.
func JournalName(recorded []string) string {
	if slices.ContainsFunc(recorded, func(name string) bool { return strings.EqualFold(name, Journal) }) {
		return otherJournal
	}
	return Journal
}

// JournalIn returns the path of the table of inputs in an output directory. It may not exist.
func JournalIn(dir string) string {
	path := filepath.Join(dir, otherJournal)
	if _, err := os.Stat(path); err != nil {
		return filepath.Join(dir, Journal)
	}
	return path
}
