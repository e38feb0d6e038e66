package parquettext

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go/format"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// meaning is what Arrow or pandas says about a column beyond its Parquet type.
type meaning struct {
	// tick is the unit of a duration, or 0.
	tick        time.Duration
	isTimestamp bool
	// zone is empty for a timestamp without a zone.
	zone      string
	isPeriod  bool
	isUnnamed bool
	// mayBeGarbled is set for timestamps in seconds, which fastparquet 2025.12 divides by 1000.
	mayBeGarbled bool
}

// Doubt is a reason to warn about a table.
type Doubt struct {
	// Column is the name of the column that it concerns, or empty if it concerns the table.
	Column string
	// Code is one of package warning.
	Code string
	flaw.Flaw
}

func (f *file) doubt(column, code, help, format string, args ...any) {
	f.doubts = append(f.doubts, Doubt{column, code, *flaw.New(help, format, args...)})
}

// rowNumbersPrefix begins the name under which pyarrow stores an index that has none.
const rowNumbersPrefix = "__index_level_"

// describe makes the columns what they were in the program that wrote them, as far as the file's
// metadata tells. A frame then has the cells that its to_csv writes.
func (f *file) describe() {
	frame, ofArrow := f.readMetadata()
	f.ofPandas, f.index = frame.meanings(), frame.onlyIndex()
	zones := map[string]*time.Location{}
	var labels, others []Column
	for _, c := range f.columns {
		ofPandas := f.ofPandas[c.Name]
		// Arrow's schema prevails, since it follows the changes that were made to a frame's table.
		m, known := ofArrow[c.Name]
		if !known {
			m = ofPandas
		}
		switch {
		case c.Unreadable != "":
		case m.tick != 0 && c.stored == format.Int64:
			f.describeDuration(&c, m.tick, &frame)
		case m.mayBeGarbled && f.beginsInJanuary1970(c):
			f.doubt(c.Name, warning.Refused, `convert the column with as_unit("us"), or export it with pyarrow`,
				"fastparquet has turned these timestamps in seconds into dates of January 1970")
		case m.isTimestamp && c.instant != nil:
			f.describeTimestamp(&c, m.zone, zones)
		case ofPandas.isPeriod && c.Kind == Int:
			f.doubt(c.Name, warning.Refused, "convert them to dates with to_timestamp, or to text with astype(str)",
				"the periods of pandas would be read as their numbers, counted from 1970")
		}
		if ofPandas.isUnnamed && strings.HasPrefix(c.Name, rowNumbersPrefix) && c.Kind != Int {
			c.Name = ""
			labels = append(labels, c)
		} else {
			others = append(others, c)
		}
	}
	f.columns = append(labels, others...)
	if index, found := frame.namedRange(); found {
		f.addRange(index)
	}
}

// beginsInJanuary1970 reports whether the first timestamp of a column is within a month of the Unix
// epoch, as a thousandth of any date up to 2054 is.
func (f *file) beginsInJanuary1970(c Column) bool {
	const month, mostBytes = 31 * 24 * time.Hour, 1 << 30
	if c.instant == nil {
		return false
	}
	alone := file{data: f.data, rows: f.rows, groups: f.groups, columns: []Column{c}}
	table := Table{Columns: alone.columns, only: &alone, rows: f.rows, limit: mostBytes}
	for rows := table.Rows(); rows.Next(); {
		if v := rows.Values[0]; v.Given {
			return c.instant(v.stored).Sub(time.Unix(0, 0)).Abs() < month
		}
	}
	return false
}

// readMetadata returns what pandas and Arrow say, which is nothing if the file lacks their keys.
func (f *file) readMetadata() (frame frame, ofArrow map[string]meaning) {
	read := func(key string, decode func(value string) bool) {
		i := slices.IndexFunc(f.metadata, func(entry keyValue) bool { return entry.Key == key })
		if i >= 0 && !decode(f.metadata[i].Value) {
			f.doubt("", warning.AssumedValue, "export it again", "the file's metadata %q cannot be "+
				"read, so durations may be read as plain numbers, and an index may be missing", key)
		}
	}
	read("pandas", func(value string) (ok bool) {
		frame, ok = readFrame(value)
		return ok
	})
	read("ARROW:schema", func(value string) bool {
		ofArrow = arrowMeanings(value, f.columns)
		return ofArrow != nil
	})
	return frame, ofArrow
}

func (f *file) describeDuration(c *Column, tick time.Duration, frame *frame) {
	// fastparquet declares microseconds, but converts only nanoseconds to them.
	const lastChecked = "2025.12.0"
	isUnconverted := frame.Creator.Library == "fastparquet" && tick > time.Microsecond
	if c.clockTick != 0 && !isUnconverted {
		tick = c.clockTick
	}
	if isUnconverted && frame.Creator.Version > lastChecked {
		f.doubt(c.Name, warning.AssumedUnit, `convert the column with as_unit("us")`,
			"the durations are read in steps of %v as pandas says, but the file declares microseconds", tick)
	}
	c.Tick = tick
	c.Kind = Other
	c.write = func(text, v []byte) []byte { return appendDuration(text, storedInt(v), tick) }
}

func (f *file) describeTimestamp(c *Column, name string, zones map[string]*time.Location) {
	if name == "" {
		c.setZone(nil)
		return
	}
	zone, known := zones[name]
	if !known {
		zone = findZone(name)
		zones[name] = zone
	}
	if zone == nil {
		f.doubt(c.Name, warning.AssumedTime, "convert the column to a zone such as Europe/Berlin",
			"the time zone %s is unknown, so days begin at midnight in UTC", flaw.Quote(name))
	} else if zone != time.UTC && c.isUTC {
		c.setZone(zone)
	}
}

// findZone returns the zone of a name such as Europe/Berlin or +05:30, or nil.
func findZone(name string) *time.Location {
	if at, err := time.Parse("Z07:00", strings.TrimPrefix(name, "UTC")); err == nil {
		if _, offset := at.Zone(); offset != 0 {
			return time.FixedZone("", offset)
		}
		return time.UTC
	}
	if name == "Etc/UTC" {
		return time.UTC
	}
	if strings.HasPrefix(strings.ToLower(name), "local") { // That would be the machine's zone.
		return nil
	}
	zone, _ := time.LoadLocation(name)
	return zone
}

// addRange adds the column of an index, unless the frame has kept that column too.
func (f *file) addRange(index indexRange) {
	if slices.ContainsFunc(f.columns, func(c Column) bool { return strings.EqualFold(c.Name, index.Name) }) {
		return
	}
	if !index.hasLength(f.rows) {
		f.doubt("", warning.MissingValue, "write the frame with index=True, or after reset_index",
			"the column %s is lost: pandas has stored it as a range, but for other rows than the file has",
			flaw.Quote(index.Name))
		return
	}
	f.columns = append(f.columns, Column{
		Name: index.Name, Kind: Int, width: 8, write: plainWriter(format.Int64),
		made: func(buffer []byte, row int64) []byte {
			return binary.LittleEndian.AppendUint64(buffer, uint64(index.Start+row*index.Step))
		},
	})
}
