package wallclock

import (
	"fmt"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// ParseDate reads a date as quantity.ParseDate does. One without an offset is in the given zone.
// doubt is nil unless the clocks of that zone skip or repeat the time; date is then as from Place.
func ParseDate(text string, zone *time.Location) (date time.Time, doubt *flaw.Flaw, ok bool) {
	shown, zoned, ok := quantity.ParseDate(text)
	if !ok || zoned || zone == time.UTC {
		return shown, nil, ok
	}
	first, last := Place(shown, zone)
	const layout = "2006-01-02 15:04:05-07:00"
	switch {
	case !strings.Contains(text, ":"): // A day begins with its first instant.
	case !first.Equal(last):
		doubt = flaw.New(fmt.Sprintf("write %q for the first, or %q for the second", first.Format(layout), last.Format(layout)),
			"%s comes twice, since the clocks go back", flaw.Quote(text))
	case !Shows(first, shown):
		doubt = flaw.New("correct the time, or add the offset from UTC with which it was written",
			"%s does not exist, since the clocks go forward to %s", flaw.Quote(text), first.Format("15:04"))
	}
	return first, doubt, true
}
