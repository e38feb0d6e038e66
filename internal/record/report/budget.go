package report

import (
	"fmt"
	"strings"
)

// budget is the number of bytes that a section of the page may still use.
type budget int

// Together with the parts of bounded size, these limits keep the page below 5 MB and quick to open.
const (
	pictureBudget budget = 2_400_000
	plotBudget    budget = 900_000
	resultBudget  budget = 400_000
	seriesBudget  budget = 500_000
	warningBudget budget = 20_000
	// parameterBudget is for the table in the header.
	parameterBudget budget = 30_000
	// openWarningBudget is for the warnings on the first screen. Each counts lineLength more than
	// its text, for the rest of its last line.
	openWarningBudget budget = 10 * lineLength
	lineLength               = 150

	maxPictures = 100
	maxPlots    = 60
	// maxText is the maximum number of characters shown of one text.
	maxText = 2000
)

// spend deducts markup bytes and the escaped size of texts, and reports whether they fit.
func (b *budget) spend(markup int, texts ...string) bool {
	*b -= budget(markup)
	for _, text := range texts {
		*b -= budget(len(text))
		for _, r := range text {
			if strings.ContainsRune("<>&'\"+/\x00", r) {
				*b -= budget(len("<wbr>")) // an upper bound for any escape
			}
		}
	}
	return *b >= 0
}

// clip shortens a text to maxText characters.
func clip(text string) string {
	n := 0
	for i := range text {
		if n++; n > maxText {
			return text[:i] + "…"
		}
	}
	return text
}

// omitted returns a note that says how much of a list is shown and where the rest is, or "" if all
// of it is shown.
func omitted(shown, all int, what, where string) string {
	if shown == all {
		return ""
	}
	return strings.TrimSpace(fmt.Sprintf("Only the first %s of %s %s are shown. %s", Number(float64(shown)), Number(float64(all)), what, where))
}

// whereIs returns a sentence that tells the reader which file holds a table.
func (r Report) whereIs(table string) string {
	for _, name := range r.Files {
		if strings.HasPrefix(name, table+".") {
			return "All series are in " + name + "."
		}
	}
	return "Run with --record statistical to get all series as files."
}
