package refpages

import "github.com/simnode/simnode/internal/base/warning"

// WarningCodes returns the page of the codes of warnings.
func WarningCodes() string {
	b := newPage("Codes of warnings", "Each [warning](warnings.md) ends with one of these codes, or "+
		"with a Go model's own, which begins with `model-`.\nOnly a warning that can bias a result "+
		"marks the verdicts of a sweep.")
	var rows [][]string
	for _, kind := range warning.Kinds() {
		bias := "no"
		if kind.CanBias {
			bias = "yes"
		}
		rows = append(rows, []string{"`" + kind.Code + "`", bias, markdownText(kind.Meaning)})
	}
	writeTable(b, rows, "Code", "Can bias", "Meaning")
	return b.String()
}
