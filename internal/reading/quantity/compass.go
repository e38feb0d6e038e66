package quantity

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/textfile"
)

// ReadCompass returns the degrees from north of a point of the compass, such as E, NNW, south-west,
// eastbound or EB.
func ReadCompass(text string) (degrees float64, ok bool) {
	if text == "" || Digits(text) > 0 {
		return 0, false
	}
	text = strings.ToLower(textfile.PlainSpaces(text))
	for _, word := range []string{"north", "east", "south", "west", "bound"} {
		text = strings.ReplaceAll(text, word, word[:1])
	}
	for _, mark := range []string{" ", "-", "/b"} {
		text = strings.ReplaceAll(text, mark, "")
	}
	points := strings.Fields("n nne ne ene e ese se sse s ssw sw wsw w wnw nw nnw")
	i := slices.Index(points, strings.TrimSuffix(text, "b"))
	if i < 0 {
		return 0, false
	}
	return float64(45*i) / 2, true
}
