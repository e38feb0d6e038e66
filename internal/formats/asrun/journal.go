package asrun

import (
	"bufio"
	"io"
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

// JournalNames returns both names.
func JournalNames() []string { return []string{Journal, otherJournal} }

// journalColumns are the first columns of a table of inputs: those of sim.InputColumns.
const journalColumns = "time,entity,input,participant,sequence"

// IsJournal reports whether the file at path is known to be a table of inputs that a run has written.
func IsJournal(path string) bool {
	isJournal, _, _ := readJournal(path)
	return isJournal
}

// HasInputs reports whether the file at path is such a table, and has a row.
func HasInputs(path string) (bool, error) {
	_, hasRows, err := readJournal(path)
	return hasRows, err
}

func readJournal(path string) (isJournal, hasRows bool, _ error) {
	file, err := os.Open(path)
	if err != nil {
		return false, false, err
	}
	defer file.Close()
	lines := bufio.NewReader(file)
	header, err := lines.ReadString('\n')
	if err == nil && strings.HasPrefix(header, "#") { // The journal has rolled over.
		header, err = lines.ReadString('\n')
	}
	isJournal = strings.HasPrefix(header, journalColumns)
	if err == nil {
		_, err = lines.ReadByte()
	}
	if err == io.EOF {
		return isJournal, false, nil
	}
	return isJournal, isJournal && err == nil, err
}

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
