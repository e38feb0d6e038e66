package orbit

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// This file reads Orbit Mean-Elements Messages (OMM) in the CSV form of CelesTrak and Space-Track.
// The headings are the keywords of CCSDS 502.0-B, and the values are those of two-line elements.

// ommHeader matches a first line that has the heading MEAN_MOTION, and captures the separator.
var ommHeader = regexp.MustCompile(
	`(?i)^\s*[^\n{\[<]*?\bMEAN_MOTION"?([,;\t])|^\s*[^\n{\[<]*([,;\t])"?MEAN_MOTION\b`)

// ommRow is a row of the table, with its cells by their headings.
type ommRow struct {
	line
	cells map[string]string
}

// ommSeparator returns the separator of a text that is a table of OMM, and 0 for any other text.
func ommSeparator(text string) byte {
	if g := ommHeader.FindStringSubmatch(text); g != nil {
		return (g[1] + g[2])[0]
	}
	return 0
}

func (f *File) readOMM(text string, separator byte) {
	scanner := csvtext.Scanner{Text: text, Separator: separator, Line: 1}
	var header []csvtext.Cell
	againstSGP4 := evidence.AgainstSGP4()
	for f.err == nil {
		cells, err := scanner.Next(nil)
		switch {
		case err != nil:
			f.fail(line{number: err.Line}, err.Flaw.Help, "%s", err.Flaw.Text)
		case cells == nil && f.Sets == nil:
			f.err = errors.New("the table of OMM has no rows; download it again")
		case cells == nil:
			return
		case header == nil:
			header = cells
		case len(cells) != len(header):
			f.fail(line{number: cells[0].Line}, "download the file again",
				"the row has %d cells, but the header has %d", len(cells), len(header))
		case cells[0].Text != header[0].Text || header[0].Text == "": // Joined files repeat the header.
			row := ommRow{line{number: cells[0].Line}, map[string]string{}}
			for i, h := range header {
				row.cells[strings.ToUpper(strings.TrimSpace(h.Text))] = strings.TrimSpace(cells[i].Text)
			}
			if field, found := againstSGP4(row.cells); found {
				f.refuse(row.line, "download elements for SGP4", "%s is %s, %s",
					field.Heading, flaw.Quote(row.cells[field.Heading]), field.Otherwise)
			}
			f.addOMM(row)
		}
	}
}

func (f *File) addOMM(row ommRow) {
	if len(f.Sets) == maxSets {
		f.fail(row.line, "remove some", "there are more than %d sets", maxSets)
	}
	title := strings.ToValidUTF8(row.cells["OBJECT_NAME"], "?")
	el := Elements{Name: flaw.Clip(title, 100)}
	// Two-line elements have five digits, and a satellite without a name is called by its number.
	el.Number = fmt.Sprintf("%05.0f", f.ommNumber(row, "NORAD_CAT_ID", 0, 999_999_999))
	el.Epoch = f.ommEpoch(row)
	el.inclination = f.ommNumber(row, "INCLINATION", 0, 180) * degree
	el.node = f.ommNumber(row, "RA_OF_ASC_NODE", -360, 360) * degree
	el.eccentricity = f.ommNumber(row, "ECCENTRICITY", 0, 0.9999999)
	el.perigee = f.ommNumber(row, "ARG_OF_PERICENTER", -360, 360) * degree
	el.anomaly = f.ommNumber(row, "MEAN_ANOMALY", -360, 360) * degree
	el.motion = f.ommNumber(row, "MEAN_MOTION", 1e-8, 20) * turn / 1440
	el.bStar = f.ommNumber(row, "BSTAR", -1e9, 1e9)
	el.launch = f.ommDate(row, "LAUNCH_DATE")
	if decay := f.ommDate(row, "DECAY_DATE"); !decay.IsZero() {
		el.gone = evidence.GoneBy(decay)
	}
	f.Sets = append(f.Sets, el)
}

// ommCell returns the text under a heading that the table must have.
func (f *File) ommCell(row ommRow, heading string) string {
	text, has := row.cells[heading]
	if !has {
		f.fail(line{number: 1}, "download all columns, with FORMAT=CSV", "there is no column %s", heading)
	}
	return text
}

func (f *File) ommNumber(row ommRow, heading string, low, high float64) float64 {
	text := f.ommCell(row, heading)
	x, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	if isInRange := x >= low && x <= high; err != nil || !isInRange {
		f.fail(row.line, fmt.Sprintf("expected a number from %g to %g", low, high),
			"%s is %s", heading, flaw.Quote(text))
	}
	return x
}

// ommEpoch needs the seconds, in which a satellite moves by kilometres.
func (f *File) ommEpoch(row ommRow) time.Time {
	text := f.ommCell(row, "EPOCH")
	epoch, err := parseUTC(text)
	if err != nil {
		f.fail(row.line, "expected a time in UTC such as 2026-03-01T04:52:48.472320; "+
			"use the file as it was downloaded", "EPOCH is %s", flaw.Quote(text))
	}
	const fraction = "EPOCH_MICROSECONDS" // of Space-Track's class tle
	if row.cells[fraction] != "" && epoch.Nanosecond() == 0 {
		microseconds, err := strconv.ParseUint(row.cells[fraction], 10, 20)
		if err != nil {
			f.refuse(row.line, "use the file as it was downloaded",
				"%s is %s", fraction, flaw.Quote(row.cells[fraction]))
		}
		f.HasSplitEpochs = true
		return epoch.Add(time.Duration(microseconds) * time.Microsecond)
	}
	return epoch
}

// ommDate returns the zero time if the row has no date under the heading.
func (f *File) ommDate(row ommRow, heading string) time.Time {
	text := row.cells[heading]
	if evidence.IsNoDate(text) {
		return time.Time{}
	}
	date, err := time.Parse(time.DateOnly, text)
	if err != nil {
		date, err = parseUTC(text)
	}
	if err != nil {
		f.refuse(row.line, "expected a date such as 2026-03-01, or an empty cell; "+
			"use the file as it was downloaded", "%s is %s", heading, flaw.Quote(text))
	}
	return date
}

func parseUTC(text string) (time.Time, error) {
	inUTC := strings.TrimSuffix(strings.TrimSuffix(text, "Z"), "+00:00")
	return time.Parse(time.DateTime, strings.Replace(inUTC, "T", " ", 1))
}
