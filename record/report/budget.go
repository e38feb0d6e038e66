package report

import (
	"fmt"
	"strings"
)

// budget is how many bytes a part of the page may still take.
type budget int

// Together with the parts of bounded size, these limits keep the page below 5 MB and quick to open.
const (
	pictureBudget budget = 2_400_000
	plotBudget    budget = 900_000
	resultBudget  budget = 400_000
	seriesBudget  budget = 500_000
	warningBudget budget = 20_000

	maxPictures = 100
	maxPlots    = 60
	// maxText is how many characters of one text are shown.
	maxText = 2000
)

// spend takes the bytes of markup, and of texts once they are escaped, and reports whether they fitted.
func (b *budget) spend(markup int, texts ...string) bool {
	*b -= budget(markup)
	for _, text := range texts {
		*b -= budget(len(text))
		for _, r := range text {
			if strings.ContainsRune("<>&'\"+/\x00", r) {
				*b -= budget(len("<wbr>")) // no escape adds more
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

// omitted says how much of a list is shown and where the rest is; it is empty if all is shown.
func omitted(shown, all int, what, where string) string {
	if shown == all {
		return ""
	}
	return strings.TrimSpace(fmt.Sprintf("Only the first %s of %s %s are shown. %s", Number(float64(shown)), Number(float64(all)), what, where))
}

// whereIs says which of the run's files holds a table.
func (r Report) whereIs(table string) string {
	for _, name := range r.Files {
		if strings.HasPrefix(name, table+".") {
			return "All series are in " + name + "."
		}
	}
	return "Run with --record statistical to get all series as files."
}
