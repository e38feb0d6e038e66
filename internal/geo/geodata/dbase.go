package geodata

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"

	"github.com/simnode/simnode/internal/formats/codepage"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// maxValues is the maximum number of non-empty cells in a .dbf file.
const maxValues = 20_000_000

type dbaseColumn struct {
	name string
	kind byte
	// from and to are offsets in a row.
	from, to int
}

// readDBase returns the properties in each row of a dBASE table, or nil for a deleted row.
// cpg names the code page, or is empty.
func (f *File) readDBase(data []byte, cpg string, shapes int) ([]map[string]string, *Problem) {
	const entry = 32 // the size of the header, and of the description of a column
	damaged := problemf(0, exportHelp, "the .dbf file is truncated or damaged")
	if len(data) < entry {
		return nil, damaged
	}
	count := binary.LittleEndian.Uint32(data[4:])
	start := int(binary.LittleEndian.Uint16(data[8:]))
	width := int(binary.LittleEndian.Uint16(data[10:]))
	if width == 0 || start > len(data) || uint64((len(data)-start)/width) < uint64(count) {
		return nil, damaged
	}
	if int(count) != shapes {
		return nil, problemf(0, "export both again; was the table edited separately?",
			"the .dbf file has %d rows, but the .shp file has %d features", count, shapes)
	}
	page := newCodePage(cpg, data[29])
	var columns []dbaseColumn
	var binaries tally
	for at, end := entry, 1; at+entry <= start && data[at] != '\r'; at += entry {
		name, _, _ := bytes.Cut(data[at:at+11], []byte{0})
		c := dbaseColumn{
			name: strings.ToLower(strings.TrimSpace(page.decode(name))),
			kind: data[at+11],
			from: end,
			to:   end + int(data[at+16]),
		}
		end = c.to
		if end > width || c.from == c.to {
			return nil, damaged
		}
		if strings.IndexByte("CNFLD", c.kind) < 0 {
			binaries.notef(0, convertHelp, "the column %s has type %q, and is not read",
				flaw.Quote(c.name), c.kind)
			continue
		}
		columns = append(columns, c)
	}
	rows := make([]map[string]string, shapes)
	values := 0
	for i := range rows {
		row := data[start+i*width:]
		if row[0] == '*' {
			continue
		}
		rows[i] = map[string]string{}
		for _, c := range columns {
			addProperty(rows[i], c.name, c.value(page.decode(bytes.Trim(row[c.from:c.to], " \x00"))))
		}
		values += len(rows[i])
		if values > maxValues {
			return nil, problemf(0,
				"keep the columns that are needed, for example with: ogr2ogr -select name out.shp FILE",
				"the .dbf file has more than %d values", maxValues)
		}
	}
	f.Warnings = binaries.appendTo(f.Warnings)
	if page.guessed {
		f.Warnings = append(f.Warnings, &Problem{
			Text: "the text of the .dbf file is not UTF-8, and its code page is missing or unknown",
			Help: "write the code page, such as 1252, into a .cpg file of the same name, or convert it " +
				"with: ogr2ogr -oo ENCODING=CODEPAGE -lco ENCODING=UTF-8 out.shp FILE",
			Refuses: true,
		})
	}
	return rows, nil
}

// value returns a cell as GeoJSON would have it, or "" if it has no value.
func (c dbaseColumn) value(cell string) string {
	switch {
	case c.kind == 'C' || cell == "":
		return cell
	case strings.Trim(cell, "*?") == "", c.kind == 'D' && cell == "00000000":
		return ""
	case c.kind == 'L':
		return fmt.Sprint(strings.ContainsAny(cell, "TtYy"))
	case c.kind == 'D' && len(cell) == len("20060102") && utf8.RuneCountInString(cell) == len(cell):
		return cell[:4] + "-" + cell[4:6] + "-" + cell[6:]
	case c.kind == 'D':
		return cell
	}
	return plainNumber(cell)
}

// plainNumber returns a numeric cell without an exponent, a decimal comma or needless zeros.
func plainNumber(cell string) string {
	const exactDigits = 15 // A float would round a longer number, which may be an ID.
	text := strings.Replace(cell, ",", ".", 1)
	x, err := strconv.ParseFloat(text, 64)
	switch {
	case err != nil || !(math.Abs(x) < 1e21):
		return cell
	case len(text) <= exactDigits || strings.ContainsAny(text, "eE"):
		return number(x)
	case strings.Contains(text, "."):
		return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// codePage decodes the text of a table.
type codePage struct {
	// table is nil if the code page is UTF-8 or is unknown.
	table *encoding.Decoder
	// named is set if the .cpg file names the code page. The table's own header is often wrong.
	named bool
	// guessed is set once a text has been read as Windows-1252 for want of a code page. Only
	// stored work may be resumed with such a text.
	guessed bool
}

func newCodePage(cpg string, driver byte) *codePage {
	name := codepage.Key(cpg)
	page := &codePage{named: name == "utf8" || name == "65001"}
	if name == "" {
		byDriver := map[byte]string{
			0x01: "437", 0x02: "850", 0x03: "1252", 0x26: "866", 0x57: "1252", 0x58: "1252",
			0x59: "1252", 0x64: "852", 0x65: "866", 0x66: "865", 0x7c: "874", 0x7d: "1255",
			0x7e: "1256", 0xc8: "1250", 0xc9: "1251", 0xca: "1254", 0xcb: "1253", 0xcc: "1257",
		}
		name = byDriver[driver]
	}
	if e := codepage.Find(name); e != nil {
		return &codePage{table: e.NewDecoder(), named: codepage.Key(cpg) != ""}
	}
	return page
}

func (p *codePage) decode(text []byte) string {
	table := p.table
	isASCII := !bytes.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
	switch {
	case isASCII, !p.named && utf8.Valid(text):
		return string(text)
	case table == nil && p.named: // The width of a column may cut a character.
		return strings.ToValidUTF8(string(text), "")
	case table == nil:
		table = charmap.Windows1252.NewDecoder()
		p.guessed = true
	}
	text, _ = table.Bytes(text) // Each byte has a character.
	return string(text)
}
