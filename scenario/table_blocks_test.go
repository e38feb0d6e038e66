package scenario

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

type depotRow struct {
	Name  string       `col:"name" key:"yes"`
	Town  string       `col:"town" default:"none"`
	Count int          `col:"count"`
	Reach float64      `col:"reach" unit:"m" optional:"yes"`
	Speed float64      `col:"speed" unit:"m/s" default:"1 m/s"`
	Share float64      `col:"share" optional:"yes"`
	Wait  sim.Duration `col:"wait" optional:"yes"`
}

const depotHeader = "name,town,count,reach,speed (km/h),share,wait,"

// untidyTable returns a table with much that depends on the order of rows. A third have bad rows.
func untidyTable(r *rand.Rand) string {
	pick := func(usual string, rare ...string) string {
		if r.IntN(20) > 0 {
			return usual
		}
		return rare[r.IntN(len(rare))]
	}
	lines := []string{depotHeader}
	faulty := r.IntN(3) == 0
	total := 0
	for i := range r.IntN(120) {
		total += i
		lines = append(lines, strings.Join([]string{
			pick("n", "Depot ", "Caf\u00e9") + fmt.Sprint(i),
			pick("Ulm", "K\u00f6ln", "Ko\u0308ln", "\"two\nlines,1,2\n\"", ""),
			fmt.Sprint(i),
			pick("2 m", "0.1", "1.234", "", "NA"),
			pick("50", "30", "7 m/s", ""),
			pick("0", "5%", "0.3"),
			pick("1 s", "1:30", "4"),
			pick("", "", "", "note"),
		}, ","))
		if extra := pick("", "\n", ",,", "# note", depotHeader, fmt.Sprintf(",Total,%d,,,,,", total)); extra != "" {
			lines = append(lines, extra)
		}
		bad := pick("", "n3,,1,,,,,", "a,b", `"x"y,,1,,,,,`, `"open`, "p,,1,far,,,,", "q,,1,nan,,,,", `r,,1,"1,5",,,,`)
		if faulty && bad != "" {
			lines = append(lines, bad)
		}
	}
	last := []string{"", "\n\nsee the map", fmt.Sprintf("All depots,,%d,,,,,", total), fmt.Sprintf("Total,,%d,,,,,", total)}
	return strings.Join(append(lines, last[r.IntN(len(last))]), "\n")
}

func depotReader(t *testing.T, text string) *tableReader {
	f, err := newField(reflect.StructField{Name: "Depots", Type: reflect.TypeFor[[]depotRow](), Tag: `table:"yes"`}, "param")
	if err != nil {
		t.Fatal(err)
	}
	return newTableReader(f, "depots", "t.csv", strings.NewReader(text), &problemList{})
}

//simnode:race
func TestTablesDoNotDependOnWorkersOrBlocks(t *testing.T) {
	accepted := map[bool]int{}
	for seed, end := tier.Seeds(80); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 1))
		text := untidyTable(r)
		recorded := r.IntN(3) == 0
		read := func(workers, blockBytes int) string {
			reader := depotReader(t, text)
			if recorded {
				reader.purpose = ofRecording
			}
			reader.team.Workers = workers
			reader.blockBytes = blockBytes
			rows := reader.read()
			accepted[reader.log.count == 0]++
			found := fmt.Sprintf("%v\n%+v\n%+v\n%v", rows, *reader.log.problems, *reader.tableFile(), reader.gaps)
			for _, c := range reader.header.columns {
				found += fmt.Sprintln(c.total, c.subtotal, c.totals)
			}
			return found
		}
		if got, want := read(3, 1+r.IntN(200)), read(1, len(text)); got != want {
			t.Fatalf("seed %d: three workers read\n%s\nbut one reads\n%s\nfrom\n%s", seed, got, want, text)
		}
	}
	if len(accepted) != 2 {
		t.Errorf("want both accepted and refused tables, got %v", accepted)
	}
}

func TestPlainBlocksAreNotReadTwice(t *testing.T) {
	text := depotHeader
	for i := range 100 {
		text += fmt.Sprintf("\nDepot %d,\"K\u00f6ln\",1,1.5,50,,,\n", i)
	}
	reader := depotReader(t, text)
	reader.team = parallel.Team{Workers: 2}
	reader.blockBytes = 100
	if !reader.begin() {
		t.Fatal(reader.log.problems.err())
	}
	reader.surveyBlocks()
	blocks := reader.blocksFrom(reader.scanner)
	// The last row is compared with the sums, and an empty block may follow it.
	for i, b := range blocks[:len(blocks)-2] {
		draft := reader.newDraft(b)
		if draft.readUntil(b.end).Len() == 0 || !reader.canAdopt(draft) {
			t.Fatalf("block %d of %d is not adopted", i, len(blocks))
		}
		reader.adopt(draft)
	}
}
