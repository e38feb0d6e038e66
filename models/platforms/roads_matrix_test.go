package platforms_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// star joins some junctions to a hub, and has the file m.csv.
func star(t *testing.T, settings, more, table string) *platformtest.Case {
	links := "from,to,length (m),lanes\n"
	for _, name := range strings.Fields("a b c D 1 2 7 exit") {
		links += name + ",hub,10,9\n"
	}
	return platformtest.New(t, platforms.Model(),
		"services:\n  city: {is: roads, file: l.csv, iterations: 1, "+settings+"}\n"+more,
		"l.csv", links, "m.csv", strings.ReplaceAll(table, "|", "\n"))
}

// slot is a pair, and a period that is counted from the start.
type slot struct {
	from, to string
	period   int
}

// departures counts the trips of a run in periods of some minutes.
func departures(t *testing.T, c *platformtest.Case, minutes int) map[slot]int {
	t.Helper()
	counts := map[slot]int{}
	for _, trip := range tablesOf(t, c)("city_trips") {
		seconds, _ := strconv.ParseFloat(trip["depart_s"], 64)
		counts[slot{trip["from"], trip["to"], int(seconds) / 60 / minutes}]++
	}
	return counts
}

// randomDemand has trips from some junctions to some others, in consecutive periods of a day.
type randomDemand struct {
	*rand.Rand
	origins, destinations []string
	first, last, minutes  int
	trips                 map[slot]int
}

func newRandomDemand(seed uint64) *randomDemand {
	d := &randomDemand{Rand: rand.New(rand.NewPCG(seed, 139)), trips: map[slot]int{}}
	some := func() []string {
		names := strings.Fields("a b c D 1 2 7 exit")
		d.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		return names[:2+d.IntN(3)]
	}
	d.origins, d.destinations = some(), some()
	d.minutes = []int{15, 60}[d.IntN(2)]
	d.first = (6+d.IntN(3))*60/d.minutes + d.IntN(2) // 1000 without a 0900 could be seconds.
	d.last = d.first + 1 + d.IntN(3)
	d.each(func(s slot) {
		if s.from != s.to && d.IntN(4) > 0 {
			d.trips[s] = 1 + d.IntN(4)
		}
	})
	return d
}

func (d *randomDemand) each(visit func(slot)) {
	for _, from := range d.origins {
		for _, to := range d.destinations {
			for period := d.first; period <= d.last; period++ {
				visit(slot{from, to, period})
			}
		}
	}
}

func (d *randomDemand) pick(texts ...string) string { return texts[d.IntN(len(texts))] }

func (d *randomDemand) clock(format string, period int) string {
	return fmt.Sprintf(format, period*d.minutes/60, period*d.minutes%60)
}

// periodForms returns ways to write a period, by their headings.
func (d *randomDemand) periodForms() map[string]func(p int) string {
	const colon, digits = "%02d:%02d", "%02d%02d"
	forms := map[string]func(p int) string{
		"start":                                  func(p int) string { return d.clock(colon, p) },
		"Time":                                   func(p int) string { return d.clock("%d:%02d", p) },
		"end_time":                               func(p int) string { return d.clock(colon, p+1) },
		"start_time,end_time":                    func(p int) string { return d.clock(digits, p) + "," + d.clock(digits, p+1) },
		"time_period":                            func(p int) string { return d.clock(digits, p) + "_" + d.clock(digits, p+1) },
		"interval":                               func(p int) string { return d.clock(colon, p) + " - " + d.clock(colon, p+1) },
		"begin (min),end (min)":                  func(p int) string { return fmt.Sprint(p*d.minutes, ",", (p+1)*d.minutes) },
		"departure":                              func(p int) string { return "2026-03-03 " + d.clock(colon, p) },
		fmt.Sprintf("start (%d min)", d.minutes): strconv.Itoa,
	}
	if d.minutes == 60 {
		forms["Hour"] = strconv.Itoa
		forms["hour_ending"] = func(p int) string { return strconv.Itoa(p + 1) }
	}
	return forms
}

func (d *randomDemand) long(heading string, write func(int) string) string {
	table := d.pick("from,to,trips,", "o_zone_id,d_zone_id,volume,", "Origin,Destination,Demand,", "O,D,trips,") + heading
	d.each(func(s slot) { table += fmt.Sprintf("|%s,%s,%d,%s", s.from, s.to, d.trips[s], write(s.period)) })
	return table
}

func (d *randomDemand) wide() string {
	table, format := "from,to", d.pick("%02d:%02d", "%02d%02d", "h%d:%02d")
	for p := d.first; p <= d.last; p++ {
		table += "," + d.clock(format, p)
	}
	d.each(func(s slot) {
		if s.period == d.first {
			table += "|" + s.from + "," + s.to
		}
		table += "," + strings.TrimPrefix(strconv.Itoa(d.trips[s]), "0")
	})
	return table
}

func (d *randomDemand) list() string {
	table := "depart,from,to"
	d.each(func(s slot) {
		table += strings.Repeat(fmt.Sprintf("|%d min,%s,%s", s.period*d.minutes+1, s.from, s.to), d.trips[s])
	})
	return table
}

// square writes the trips of the first period, with or without totals.
func (d *randomDemand) square(corner string, isTransposed bool) string {
	rows, columns := d.origins, d.destinations
	if isTransposed {
		rows, columns = columns, rows
	}
	total := d.pick("", "Total", "All")
	lines := [][]string{append(append([]string{corner}, columns...), total)}
	sums := make([]int, len(columns)+1)
	for _, row := range rows {
		line, sum := []string{row}, 0
		for k, column := range columns {
			trips := d.trips[slot{row, column, d.first}]
			if isTransposed {
				trips = d.trips[slot{column, row, d.first}]
			}
			line = append(line, strings.Replace(strconv.Itoa(trips), "0", d.pick("0", "", "-"), 1))
			sum += trips
			sums[k] += trips
		}
		sums[len(columns)] += sum
		lines = append(lines, append(line, strconv.Itoa(sum)))
	}
	if total != "" {
		lines = append(lines, append([]string{total}, strings.Fields(strings.Trim(fmt.Sprint(sums), "[]"))...))
	}
	table, separator := "", d.pick(",", ";", "\t")
	for _, line := range lines {
		if total == "" {
			line = line[:len(line)-1]
		}
		table += strings.Join(line, separator) + "|"
	}
	return table
}

func TestOneDemandGivesTheSameTripsInEveryForm(t *testing.T) {
	for seed := range uint64(tier.Pick(3, 14)) {
		d := newRandomDemand(seed)
		expect := func(key, table string, want map[slot]int, minutes int) {
			t.Helper()
			c := star(t, key+": m.csv", "start: 2026-03-03\n", table)
			if got := departures(t, c, minutes); !maps.Equal(got, want) {
				t.Errorf("seed %d: %s gives\n%v, want\n%v", seed, table, got, want)
			}
		}
		expect("trips", d.list(), d.trips, d.minutes)
		expect("matrix", d.wide(), d.trips, d.minutes)
		forms := d.periodForms()
		for _, heading := range slices.Sorted(maps.Keys(forms)) {
			expect("matrix", d.long(heading, forms[heading]), d.trips, d.minutes)
		}
		first := map[slot]int{}
		for s, trips := range d.trips {
			if s.period == d.first {
				first[slot{s.from, s.to, 0}] = trips
			}
		}
		expect("matrix", d.square(d.pick("", "origin", `from\to`, "O/D"), false), first, 60)
		expect("matrix", d.square(d.pick("to", "destination", `to\from`, `D\O`), true), first, 60)
	}
}

// hoursOf describes the trips of a run as "a>b@7:3", for three trips in the hour from 7 h on.
func hoursOf(t *testing.T, c *platformtest.Case) string {
	t.Helper()
	var words []string
	for s, trips := range departures(t, c, 60) {
		words = append(words, fmt.Sprintf("%s>%s@%d:%d", s.from, s.to, s.period, trips))
	}
	slices.Sort(words)
	return strings.Join(words, " ")
}

func TestMatricesAreReadAsTheySay(t *testing.T) {
	const six = "start: 2026-03-03 06:00\n"
	for _, c := range []struct{ settings, more, table, want string }{
		{"", "mappings: {m.csv: {totals: none}}", "from,to,hour,trips|a,b,0,9|a,b,1,8|a,b,3,7|a,b,Total,24", "a>b@0:9 a>b@1:8 a>b@3:7"},
		{"", "", "from,to,hour,trips|a,b,1,9|a,b,24,8", "a>b@0:9 a>b@23:8"},
		{"", "", "from,to,hour,trips|a,b,7,9|a,b,17,8", "a>b@17:8 a>b@7:9"},
		{"", six, "from,to,hour,trips|a,b,7,9", "a>b@1:9"},
		{", times: elapsed", six, "from,to,hour,trips|a,b,0,9|a,b,7,8", "a>b@0:9 a>b@7:8"},
		{", times: clock", six, "from,to,hour,trips|a,b,5,9|a,b,6,8", "a>b@0:8 a>b@23:9"},
		{"", "", "from,to,start,end,trips (veh/h)|a,b,23:00,01:00,5|b,a,07:00,07:29,8", "a>b@23:5 a>b@24:5 b>a@7:4"},
		{"", "", "orig,dest,start_t,end_t,q|a,b,0,7200,0.0025", "a>b@0:9 a>b@1:9"},
		{"", "", "o_zone_id,d_zone_id,dist_km,volume|1.0,7.0,1.5,3.0", "1>7@0:3"},
		{"", "mappings: {m.csv: {headings: {t: end (15 min)}}}", "from,to,t,trips|a,b,1,3|a,b,4,4|a,b,5,5", "a>b@0:7 a>b@1:5"},
		{"", "", "from,to,start,end,trips|a,b,0900,1000,3", "a>b@9:3"},
		{"", "", "orig_taz,dest_taz,total|a,b,3|a,b,4", "a>b@0:7"},
		{", profile: [0, 1]", "", "from,to,period,trips|a,b,AM,3|b,a,AM,4", "a>b@1:3 b>a@1:4"},
		{"", "", "from,to,trips,time,mode|a,b,3,12.5,car|b,a,4,11,van", "a>b@0:3 b>a@0:4"},
		{"", "", "from,to,7,8,total|a,b,3,4,7", "a>b@7:3 a>b@8:4"},
		{"", "", "from,to,trips|a,a,|a,b,3", "a>b@0:3"},
		{"", "mappings: {m.csv: {headings: {car: trips, van: trips_2}}}", "from,to,car,van,walk|a,b,3,4,9", "a>b@0:7"},
		{"", "mappings: {m.csv: {headings: {AM: 07:00-08:00, PM: 17:00-18:00}}}", "from,to,AM,PM|a,b,3,4", "a>b@17:4 a>b@7:3"},
		{"", "", "origin,exit|a,3|b,4", "a>exit@0:3 b>exit@0:4"},
		{"", "", ",Origin,|,a,b|c,3,4", "a>c@0:3 b>c@0:4"},
		{"", "", ",,From,|,,a,b|To,c,3,4|,exit,,5", "a>c@0:3 b>c@0:4 b>exit@0:5"},
		{"", "", "destination,a,b|origin,,|c,3,4", "c>a@0:3 c>b@0:4"},
		{"", "", ",a,b|D,,|c,3,4", "c>a@0:3 c>b@0:4"},
		{"", "", ",a,b,c,Leaving|exit,1,2,4,7", "exit>a@0:1 exit>b@0:2 exit>c@0:4"},
		{"", "mappings: {m.csv: {ignore: [abroad]}}", ",a,abroad|b,3,9|abroad,8,1", "b>a@0:3"},
	} {
		if got := hoursOf(t, star(t, "matrix: m.csv"+c.settings, c.more, c.table)); got != c.want {
			t.Errorf("%s gives %s, want %s", c.table, got, c.want)
		}
	}
}

// Each refusal ends with a line for mappings, whose blanks are filled in order.
func TestTheLineOfARefusalSettlesTheMatrix(t *testing.T) {
	blank := regexp.MustCompile(`<[^>]*>|\?`)
	for _, c := range []struct{ table, answers, want string }{
		{"from,to,period,trips|a,b,AM,4|a,b,PM,3", "07:00-09:00|17:00-18:00", "a>b@17:3 a>b@7:2 a>b@8:2"},
		{"from,to,start,trips|a,b,06:00,2|a,b,09:00,3", "06:00-08:00|09:00-10:00", "a>b@6:1 a>b@7:1 a>b@9:3"},
		{"from,to,start,end,trips|a,b,60,120,4", "min", "a>b@1:4"},
		{"from,to,hour,trips|a,b,23,4|a,b,24,3", "end", "a>b@22:4 a>b@23:3"},
		{"from,to,time,trips|a,b,07:00,4|b,a,08:00,3", "", "a>b@7:4 b>a@8:3"},
		{"from,to,Stunde,trips|a,b,7,4|b,a,8,3", "", "a>b@7:4 b>a@8:3"},
		{"from,to,mode,trips,km|a,b,car,4,1.5|a,b,walk,3,1.4|b,a,car,2,1.6", "1|0", "a>b@0:4 b>a@0:2"},
		{"from,to,hour,year,trips|a,b,7,2019,4|a,b,7,2040,3", "0|1", "a>b@7:3"},
		{"t,i,j,demand|1,a,b,4|2,a,b,3", "00:00-01:00|01:00-02:00", "a>b@0:4 a>b@1:3"},
		{"zone1,zone2,from_home,trips|a,b,9,4", "zone1|zone2", "a>b@0:4"},
		{"from,to,trips|a,b,|b,a,2", "", "b>a@0:2"},
		{"from,to,car,walk|a,b,4,3", "car", "a>b@0:4"},
		{"Trips to,a,b|c,3,4", "to", "a>c@0:3 b>c@0:4"},
	} {
		_, err := scenario.Load(star(t, "matrix: m.csv", "", c.table).Path, scenario.Options{Models: []sim.Model{platforms.Model()}})
		line := regexp.MustCompile("m\\.csv: \\{[^`]*\\}").FindString(fmt.Sprint(err))
		if line == "" {
			t.Errorf("%s gives %v, want a refusal with a mapping", c.table, err)
			continue
		}
		for answer := range strings.SplitSeq(c.answers, "|") {
			line = strings.Replace(line, blank.FindString(line), answer, 1)
		}
		if got := hoursOf(t, star(t, "matrix: m.csv", "mappings:\n  "+line, c.table)); got != c.want {
			t.Errorf("%s with %s gives %s, want %s", c.table, line, got, c.want)
		}
	}
}

func TestMatricesThatContradictTheScenarioAreRefused(t *testing.T) {
	for _, c := range []struct{ settings, more, table, want string }{
		{"matrix: m.csv, profile: [1, 2]", "", "from,to,hour,trips|a,b,0,9", "has its own periods"},
		{"matrix: m.csv", "start: 2026-03-03 06:00", "from,to,hour,trips|a,b,0,9", "times: elapsed"},
		{"matrix: m.csv", "start: 2026-03-03", "from,to,start,trips|a,b,2026-03-02 07:00,9", "before the start"},
		{"matrix: m.csv", "", "from,to,start,end,trips|a,b,2 h,1 h,9", "does not end after"},
		{"matrix: m.csv", "", "from,to,trips_per_day|a,b,9", "those of a day"},
		{"matrix: m.csv, profile: [1, 1]", "", "from,to,trips (veh/h)|a,b,9", "are a rate"},
		{"matrix: m.csv", "", "AM,a,b|a,0,1|b,2,0|PM,,|a,0,3|b,4,0", `begins at the row "PM"`},
		{"matrix: m.csv", "", ",a,bb|c,3,3", `no junction called "bb"`},
		{"trips: m.csv", "", "depart,from,to,vehicles|1 s,a,b,30", "each row is one trip"},
	} {
		star(t, c.settings, c.more, c.table).Refused(c.want)
	}
}

func TestPeerPivotsOfPandasKeepTheirSides(t *testing.T) {
	const script = `
import pandas as pd
t = pd.read_csv("m.csv")
for rows, columns in ("origin", "destination"), ("destination", "origin"):
    pivot = t.pivot_table(index=rows, columns=columns, values="trips", aggfunc="sum", margins=True)
    pivot.to_csv(rows + ".csv")
    pivot.to_parquet(rows + ".parquet")
    pivot.to_excel(rows + ".xlsx")
`
	c := star(t, "matrix: m.csv", "", "origin,destination,trips|a,c,1|a,exit,2|b,c,3|c,a,4")
	cmd := exec.CommandContext(t.Context(), tier.Peer(t, "python"), "-c", script)
	cmd.Dir = filepath.Dir(c.Path)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, rows := range []string{"origin", "destination"} {
		for _, format := range []string{".csv", ".parquet", ".xlsx"} {
			c.Set = []string{"services.city.matrix=" + rows + format}
			if got, want := hoursOf(t, c), "a>c@0:1 a>exit@0:2 b>c@0:3 c>a@0:4"; got != want {
				t.Errorf("%s gives %s, want %s", rows+format, got, want)
			}
		}
	}
}

func TestAMatrixMayListZonesWithoutRoadsIfTheyHaveNoTrips(t *testing.T) {
	got := departures(t, star(t, "matrix: m.csv", "", "from,to,trips|a,b,2|a,lake,0|lake,b,0|"), 60)
	if want := (map[slot]int{{"a", "b", 0}: 2}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	star(t, "matrix: m.csv", "", "from,to,trips|a,b,2|a,lake,1|").Refused(`no junction called "lake"`)
}
