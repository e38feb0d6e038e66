package declared

// AddListWords is the length of a patch that holds a list of additions to a tile of a field. No
// other patch has that length.
const AddListWords = 127

// FieldTileWords is the length of a patch that replaces the values of a tile of a field. No other
// patch has that length.
const FieldTileWords = 4096

// Overdraft is the warning that additions have taken a cell of a field below 0.
type Overdraft struct {
	Time int64
	// Rank orders the overdrafts of one time.
	Rank uint64
	Text string
}
