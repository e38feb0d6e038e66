package workbook

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/nfp"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// A workbook stores dates, times and percentages as plain numbers. Only the format of the cell
// tells them apart. This file takes that meaning from a format, but never its rounding.

// format is what a number format says about the meaning of a number.
type format struct {
	// The parts of a date or time that are shown. date stands for a day or a month.
	year, date, hours, seconds bool
	// halfDay is set for AM and PM.
	halfDay bool
	// elapsed is set for a duration, such as [h]:mm.
	elapsed bool
	// from1904 is set if the workbook counts its days from that year.
	from1904 bool
	// percent is set if the number is shown a hundred times larger.
	percent bool
	// unit is the one that the format appends, as in 0.0 "km".
	unit string
	// digits is the length to which a format such as 000 pads a code.
	digits int
}

// builtinCode returns a code that means the same as one that workbooks only name by its number.
func builtinCode(id int) string {
	switch {
	case id == 9, id == 10, id == 67, id == 68:
		return "0%"
	case id == 18, id == 19:
		return "h:mm:ss AM/PM"
	case id == 20, id == 32, id == 75:
		return "h:mm"
	case id == 21, id == 33, id == 45, id == 47, id == 76, id == 78, id == 80:
		return "h:mm:ss"
	case id == 22, id == 77:
		return "yyyy-mm-dd h:mm"
	case id == 46, id == 79:
		return "[h]:mm:ss"
	case 14 <= id && id <= 17, 27 <= id && id <= 36, 50 <= id && id <= 58, 71 <= id && id <= 81:
		return "yyyy-mm-dd"
	}
	return ""
}

// parseFormat reads the code of a number format. Its first section, for positive numbers, decides.
func parseFormat(code string) (f format) {
	const longest = 1024 // Excel allows 255 characters.
	if len(code) > longest {
		return f
	}
	if code != "" && strings.Trim(code, "0") == "" {
		return format{digits: len(code)}
	}
	parser := nfp.NumberFormatParser()
	sections := parser.Parse(code)
	if len(sections) == 0 {
		return f
	}
	// suffix is the text after the last digit. A comma there divides the number by 1000.
	suffix := ""
	for _, token := range sections[0].Items {
		switch token.TType {
		case nfp.TokenTypeDateTimes:
			f.addDatePart(strings.ToLower(token.TValue))
		case nfp.TokenTypeElapsedDateTimes:
			f.elapsed = true
			f.addDatePart(strings.ToLower(token.TValue))
		case nfp.TokenTypePercent:
			f.percent = true
		case nfp.TokenTypeLiteral:
			suffix += token.TValue
		case nfp.TokenTypeThousandsSeparator:
			suffix += ","
		case nfp.TokenTypeZeroPlaceHolder, nfp.TokenTypeHashPlaceHolder, nfp.TokenTypeGeneral:
			suffix = ""
		}
	}
	suffix = strings.TrimSpace(suffix)
	if _, known := quantity.FindUnit(suffix); known || suffix == "%" {
		f.unit = suffix
	}
	return f
}

func (f *format) addDatePart(part string) {
	switch {
	case strings.Contains(part, "/"):
		f.halfDay = true
	case strings.HasPrefix(part, "y"):
		f.year = true
	case strings.HasPrefix(part, "h"):
		f.hours = true
	case strings.HasPrefix(part, "s"):
		f.seconds = true
	case strings.HasPrefix(part, "d"), strings.HasPrefix(part, "m"):
		f.date = true
	}
}

// formats finds the format of a cell.
type formats struct {
	// ids holds the number of the format of each style.
	ids      []int
	codes    map[int]string
	parsed   map[int]*format
	from1904 bool
}

func (b *book) readFormats() (*formats, *flaw.Flaw) {
	type numberFormat struct {
		ID   int    `xml:"numFmtId,attr"`
		Code string `xml:"formatCode,attr"`
	}
	var styles struct {
		Own   []numberFormat `xml:"numFmts>numFmt"`
		Cells []numberFormat `xml:"cellXfs>xf"`
	}
	if part := target(b.related, "styles"); part != "" {
		if f := b.decode(part, &styles); f != nil {
			return nil, f
		}
	}
	all := &formats{codes: map[int]string{}, parsed: map[int]*format{}}
	all.from1904 = isTrue(b.Properties.Date1904)
	for _, own := range styles.Own {
		all.codes[own.ID] = own.Code
	}
	for _, style := range styles.Cells {
		all.ids = append(all.ids, style.ID)
	}
	return all, nil
}

// of returns the format of a cell with the given attribute for its style.
func (all *formats) of(style string) *format {
	id := 0
	if i, _ := strconv.Atoi(style); 0 <= i && i < len(all.ids) { // The default is the first.
		id = all.ids[i]
	}
	if all.parsed[id] == nil {
		code, own := all.codes[id]
		if !own {
			code = builtinCode(id)
		}
		all.parsed[id] = new(parseFormat(code))
		all.parsed[id].from1904 = all.from1904
	}
	return all.parsed[id]
}

// show returns the text for a stored number.
func (f *format) show(stored string, calculated bool) (string, Kind) {
	x, err := strconv.ParseFloat(stored, 64)
	if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
		return "#NUM!", Error
	}
	if f.year || f.date || f.hours || f.seconds || f.elapsed {
		return f.showTime(x)
	}
	if calculated {
		// Spreadsheets show and export 15 digits, which hides the errors of their arithmetic.
		x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'e', 14, 64), 64)
	}
	switch {
	case f.percent:
		return decimal(x, 2) + "%", Value
	case f.unit == "%":
		return decimal(x, 0) + "%", Value
	case f.unit != "":
		return decimal(x, 0) + " " + f.unit, Value
	case !calculated && quantity.Digits(stored) == len(stored):
		// A long code has more digits than a float.
		return strings.Repeat("0", max(f.digits-len(stored), 0)) + stored, Value
	}
	return decimal(x, 0), Value
}

// decimal writes x times a power of ten in the fewest digits, without an error of rounding.
func decimal(x float64, power int) string {
	if x == 0 {
		return "0"
	}
	mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(math.Abs(x), 'e', -1, 64), "e")
	e, _ := strconv.Atoi(exponent)
	digits := strings.Replace(mantissa, ".", "", 1)
	var text string
	switch whole := e + power + 1; {
	case whole < -8 || whole > 21:
		text = fmt.Sprintf("%se%d", mantissa, e+power)
	case whole <= 0:
		text = "0." + strings.Repeat("0", -whole) + digits
	case whole >= len(digits):
		text = digits + strings.Repeat("0", whole-len(digits))
	default:
		text = digits[:whole] + "." + digits[whole:]
	}
	if x < 0 {
		return "-" + text
	}
	return text
}

const (
	// lastDay is the number of 9999-12-31.
	lastDay = 2958465
	// longestClock is the most days that a format without a date is taken to hold as a duration.
	// A larger number is a date of which only the time is shown.
	longestClock = 10_000
	// falseLeapDay is the number of 1900-02-29, which Excel counts.
	falseLeapDay = 60
	millisPerDay = 24 * 60 * 60 * 1000
)

// showTime writes a number of days as a date, a time of day or a duration. It rounds to the
// millisecond, which is the finest that a spreadsheet shows, so that 07:59:59.9999 is 08:00.
func (f *format) showTime(days float64) (string, Kind) {
	hasClock := f.hours || f.seconds || f.elapsed
	isClock := f.elapsed || (hasClock && !f.year && days < longestClock)
	if math.Abs(days) > lastDay || (days < 0 && !isClock) {
		return "########", Error // as a spreadsheet shows it
	}
	millis := int64(math.Round(math.Abs(days) * millisPerDay))
	// In 1900, day 0 is no date: it is how a time without a date is stored.
	if !isClock && (millis >= millisPerDay || f.from1904) {
		return f.showDate(millis, hasClock), Value
	}
	text := clock(millis)
	if days < 0 && millis > 0 {
		text = "-" + text
	} else if f.halfDay && millis < millisPerDay {
		text = time.UnixMilli(millis).UTC().Format("3:04:05.999 PM")
	}
	if f.hours && !f.seconds && !f.halfDay {
		return text, ShortClock
	}
	return text, Value
}

func clock(millis int64) string {
	return fmt.Sprintf("%02d", millis/(60*60*1000)) + time.UnixMilli(millis).UTC().Format(":04:05.999")
}

func (f *format) showDate(millis int64, withClock bool) string {
	day := int(millis / millisPerDay)
	date := time.Date(1899, 12, 30+day, 0, 0, 0, 0, time.UTC)
	if f.from1904 {
		date = time.Date(1904, 1, 1+day, 0, 0, 0, 0, time.UTC)
	} else if day <= falseLeapDay {
		date = date.AddDate(0, 0, 1)
	}
	if millis %= millisPerDay; withClock || millis != 0 {
		return date.Format(time.DateOnly) + " " + clock(millis)
	}
	return date.Format(time.DateOnly)
}
