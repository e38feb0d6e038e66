package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestParsedTablesEqualThoseReadAnew(t *testing.T) {
	var text strings.Builder
	text.WriteString(depotHeader + "\nfirst,K\u00f6ln,-3,-0.0,,5%,1:30,\n\nsecond,,0,NA,7 m/s,,4,\n")
	for i := range leastSharedRows {
		fmt.Fprintf(&text, "n%d,Ulm,%d,0.1,50,0,1 s,\n", i, i)
	}
	read := func(p *ParsedTables, text string, hash byte) string {
		r := depotReader(t, text)
		r.purpose = ofRecording
		table := p.read(r, [32]byte{hash})
		return fmt.Sprintf("%+v\n%+v\n%v", *r.log.problems, *table.file, table.Rows)
	}
	dir := t.TempDir()
	parent := new(ParsedTables)
	want := read(parent, text.String(), 1)
	if err := parent.Write(dir); err != nil {
		t.Fatal(err)
	}
	node := ParsedTablesIn(dir)
	if got := read(node, "", 1); got != want {
		t.Fatalf("got\n%.2000s\nwant\n%.2000s", got, want)
	}
	if read(node, "", 2) == want {
		t.Error("a file with another hash has the same rows")
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	if err := os.Truncate(files[0], 8*leastSharedRows); err != nil {
		t.Fatal(err)
	}
	if read(node, text.String(), 1) != want {
		t.Error("a truncated file is used")
	}
}
