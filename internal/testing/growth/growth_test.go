// Package growth runs each part of platforms, each reader and each writer at two sizes, to find
// what costs the square of its size.
package growth

import (
	"cmp"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/session"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// growthCase is an entry of testdata/cases.txt.
type growthCase struct {
	name, text string
	// size is the smaller of the two sizes.
	size int
}

// tinySize serves to show that a case works.
const tinySize = 10

func readCases(t testing.TB) (cases []growthCase) {
	file, err := os.ReadFile("testdata/cases.txt")
	check(t, err)
	for _, entry := range strings.Split(string(file), "\n== ")[1:] {
		heading, text, _ := strings.Cut(entry, "\n")
		name, number, _ := strings.Cut(heading, ": ")
		size, err := strconv.Atoi(number)
		check(t, err)
		cases = append(cases, growthCase{name, text + "\n", size})
	}
	return cases
}

// write writes the scenario and its inputs at a size, and returns the options that run it.
func (c growthCase) write(t testing.TB, size int) session.Options {
	text := c.text
	if !strings.Contains(text, "model:") {
		text += "model: platforms\n"
	}
	if strings.Contains(text, "field") && !strings.Contains(text, "areas:") {
		text += "areas: {field: {centre: [0 m, 0 m], radius: $root * 200 m}}\n"
	}
	if !strings.Contains(text, "\nrecord:") {
		text += "record: {level: off}\n"
	}
	text = strings.NewReplacer("$n", strconv.Itoa(size), "$root", strconv.Itoa(root(size))).Replace(text)
	dir := t.TempDir()
	for name, content := range inputs() {
		if c.names(name) {
			check(t, os.WriteFile(filepath.Join(dir, name), content(size), 0o644))
		}
	}
	file := filepath.Join(dir, "case.yaml")
	check(t, os.WriteFile(file, []byte(text), 0o644))
	return session.Options{Models: models.All(), File: file, Out: filepath.Join(dir, "out"), Regions: 1, Workers: 1}
}

// names reports whether the scenario has the words.
func (c growthCase) names(words string) bool {
	return strings.Contains(c.text, words) && regexp.MustCompile(`\b`+regexp.QuoteMeta(words)+`\b`).MatchString(c.text)
}

// root returns the side of a square with about n cells.
func root(n int) int { return int(math.Round(math.Sqrt(float64(n)))) }

// cost is the processor time of a run, and all the memory that the run allocates. The peak of
// memory cannot be higher, and would depend on when garbage is collected.
type cost struct {
	time  time.Duration
	bytes uint64
}

func run(t testing.TB, o session.Options) cost {
	check(t, os.RemoveAll(o.Out))
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	began := cputime.Now()
	_, err := session.Start(t.Context(), o).Wait(t.Context())
	used := cputime.Used(began)
	runtime.ReadMemStats(&after)
	check(t, err)
	return cost{used, after.TotalAlloc - before.TotalAlloc}
}

func TestEveryPartHasACase(t *testing.T) {
	cases := readCases(t)
	for _, part := range platforms.Parts() {
		if !slices.ContainsFunc(cases, func(c growthCase) bool { return c.names("is: " + part.Name) }) {
			t.Errorf("testdata/cases.txt has no case with the part %s", part.Name)
		}
	}
}

func TestEveryReadableFormatHasACase(t *testing.T) {
	const (
		readable = filetype.Table | filetype.Features | filetype.Streets | filetype.Param | filetype.YAML | filetype.Workbook
		// These only have a reader that says how to convert them.
		refused = ".gpkg .kml .kmz .xlsb .xls .ods"
		// These are other names of formats.
		synonyms = ".json .geojsons .xlsm .tiff .yml"
	)
	cases := readCases(t)
	covered := strings.Fields(refused + " " + synonyms)
	for name := range inputs() {
		if !slices.ContainsFunc(cases, func(c growthCase) bool { return c.names(name) }) {
			t.Errorf("no case reads %s", name)
		}
		covered = append(covered, filepath.Ext(name))
	}
	for _, extension := range readable.Extensions() {
		if !slices.Contains(covered, extension) {
			t.Errorf("no case reads a file %s: add one to inputs and to testdata/cases.txt", extension)
		}
	}
}

func TestTheCasesRunAndWriteEveryFormat(t *testing.T) {
	var written []string
	for _, c := range readCases(t) {
		o := c.write(t, tinySize)
		if _, err := session.Start(t.Context(), o).Wait(t.Context()); err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		// A case that records nothing has no directory.
		_ = filepath.WalkDir(o.Out, func(path string, _ fs.DirEntry, err error) error {
			written = append(written, path)
			return err
		})
	}
	endings := filetype.Result.Extensions()
	for _, format := range tracks.Formats() {
		endings = append(endings, "tracks."+format)
	}
	for _, ending := range endings {
		if !slices.ContainsFunc(written, func(path string) bool { return strings.HasSuffix(path, ending) }) {
			t.Errorf("no case of testdata/cases.txt writes a file that ends in %s", ending)
		}
	}
}

// measurement holds the costs of a case at a size, and at ten times that size.
type measurement struct {
	name         string
	size         int
	small, large cost
}

func (m measurement) timeGrowth() float64   { return m.large.time.Seconds() / m.small.time.Seconds() }
func (m measurement) memoryGrowth() float64 { return float64(m.large.bytes) / float64(m.small.bytes) }
func (m measurement) worstGrowth() float64  { return max(m.timeGrowth(), m.memoryGrowth()) }

// BenchmarkTenTimesTheSize prints by what factor the cost of a whole run grows when its job grows
// tenfold. The factor is 10 where the cost follows the job, up to about 20 where the larger run
// outgrows the processor's caches, and 100 where the cost follows the job's square.
func BenchmarkTenTimesTheSize(b *testing.B) {
	var all []measurement
	for _, c := range readCases(b) {
		if testing.Short() {
			c.size = tinySize
		}
		b.Run(c.name, func(b *testing.B) {
			small, large := c.write(b, c.size), c.write(b, 10*c.size)
			m := measurement{name: c.name, size: c.size}
			for b.Loop() {
				// The first run also pays for what a process does only once.
				m.small = slices.MinFunc([]cost{run(b, small), run(b, small)}, func(x, y cost) int { return cmp.Compare(x.time, y.time) })
				m.large = run(b, large)
			}
			b.ReportMetric(m.timeGrowth(), "time-growth")
			b.ReportMetric(m.memoryGrowth(), "memory-growth")
			all = append(all, m)
		})
	}
	slices.SortFunc(all, func(x, y measurement) int { return cmp.Compare(y.worstGrowth(), x.worstGrowth()) })
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "time ×\tmemory ×\tlarger size\tits seconds\tits MB\t  case")
	for _, m := range all {
		fmt.Fprintf(table, "%.1f\t%.1f\t%d\t%.2f\t%d\t  %s\n",
			m.timeGrowth(), m.memoryGrowth(), 10*m.size, m.large.time.Seconds(), m.large.bytes/1e6, m.name)
	}
	check(b, table.Flush())
}
