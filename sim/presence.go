package sim

// Presence tells an empty cell of a table from a 0, and both from an unknown value. Put it beside
// the field of an optional column, and name that column in the tag of:
//
//	type Pump struct {
//		Rate     float64      `col:"rate" default:"0"`
//		RateCell sim.Presence `of:"rate"`
//	}
//
// The column's own field holds its default unless the cell is given. An unknown cell is refused
// only in a column without a Presence, so the model must deal with it. If the model uses a Presence
// only for its warnings, add hash:"no": the scenario's hash then leaves it out, and unknown cells
// are still refused.
type Presence uint8

const (
	// CellEmpty also stands for a column that the file lacks.
	CellEmpty Presence = iota
	// CellGiven is a cell with a value, which may be 0.
	CellGiven
	// CellUnknown is a cell such as n/a, NULL or "?". In a column of text, these are values.
	CellUnknown
)
