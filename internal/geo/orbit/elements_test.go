package orbit

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

const (
	line1   = "1 25544U 98067A   08264.51782528 -.00002182  00000-0 -11606-4 0  2927"
	line2   = "2 25544  51.6416 247.4627 0006703 130.5360 325.0288 15.72125391563537"
	station = "ISS (ZARYA)\n" + line1 + "\n" + line2 + "\n"
)

func TestElementsAreReadHoweverTheyWereSaved(t *testing.T) {
	want := parsed(t, station)
	if want.Name != "ISS (ZARYA)" || want.bStar != -0.11606e-4 || !want.Epoch.Equal(time.Date(2008, 9, 20, 12, 25, 40, 104192000, time.UTC)) {
		t.Errorf("got %+v, want ISS (ZARYA) with B* -0.11606e-4 at 2008-09-20 12:25:40.104192",
			want)
	}
	for _, text := range []string{
		"\ufeff" + strings.ReplaceAll(station, "\n", "   \r\n"), strings.ReplaceAll(station, "\n", "\r"),
		strings.ReplaceAll(station, "\n", "\n\n  "), strings.ReplaceAll(station, " ", "\u00a0"),
		"0 " + station, strings.TrimSpace(station) + "  0.0 1440.0", "# stations\n" + strings.TrimSpace(station), "\xff\xfe" + strings.Join(strings.Split(station, ""), "\x00") + "\x00",
	} {
		if f, err := Read([]byte(text)); err != nil || f.Warnings != nil || !slices.Equal(f.Sets, []Elements{want}) {
			t.Errorf("%q: got %+v, want only %+v", text, f, want)
		}
	}
	for year, want := range map[string]int{"57": 1957, "99": 1999, "00": 2000, "56": 2056} {
		if got := parsed(t, strings.Replace(station, "08264", year+"264", 1)).Epoch.Year(); got != want {
			t.Errorf("year %s is %d, want %d", year, got, want)
		}
	}
}

func TestWhatIsWrongWithElementsIsNamed(t *testing.T) {
	changed := func(from, to string) string { return strings.Replace(station, from, to, 1) }
	for text, want := range map[string]string{
		"":                                    "there are no two-line elements",
		"OBJECT_NAME,EPOCH\nISS,2008-09-20":   "there are no two-line elements",
		station[:len(station)-2]:              "line 3: it has 68 characters",
		changed("A   08", "A 08"):             "line 2: it has 67 characters",
		changed("  51.6", "   51.6"):          "line 3: it has 70 characters",
		line1:                                 "line 1: line 1 of a set lacks",
		station + line2:                       "line 4: line 2 of a set lacks",
		line1 + "\n" + station:                "line 1: line 1 of a set lacks",
		changed("2 25544", "2 25545"):         "line 3: this is satellite 25545",
		changed(" 51.6416", "181.6416"):       "the inclination in columns 9 to 16",
		changed(" 51.6416", "     NaN"):       "the inclination",
		changed(" 51.6416", " 51,6416"):       "the inclination",
		changed("0006703", "0.00067"):         "the eccentricity",
		changed("15.72125391", " 0.00000000"): "the mean motion",
		changed("-11606-4", "-1.16e-5"):       "the drag term",
		changed("-4 0", "-4 4"):               "SGP4-XP",
		changed("2927", "2928"):               "line 2: the checksum is '8', but the digits give 7",
		"Stations\n" + station + "End":        `line 1: "Stations" is not followed by elements, and is not used`,
	} {
		if f, err := Read([]byte(text)); !strings.Contains(fmt.Sprint(err, f.Warnings), want) {
			t.Errorf("%q: got error %v and warnings %v, want %q", text, err, f.Warnings, want)
		}
	}
}

// FuzzRead also flies what it reads: no elements may give a position that is not finite.
func FuzzRead(f *testing.F) {
	f.Add([]byte(station))
	f.Add([]byte(station + strings.Replace(station, "08264.5", "08264.6", 1)))
	f.Add([]byte(withColumn("DECAY_DATE", "2008-09-20")))
	f.Add([]byte("1 08195U 75081A   06176.33215444  .00000099  00000-0  11873-3 0   813\n2 08195  64.1586 279.0717 6877146 264.7651  20.2257  2.00491383225656"))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Read(data)
		if err != nil {
			return
		}
		s := file.Histories()[0].Flight(file.Sets[0].Epoch).Satellite
		if at, _ := s.Position(sim.Time(sim.Hour)); at.Length()*0 != 0 {
			t.Errorf("got position %v, want a finite one", at)
		}
		siteAt(sim.Vec{}, 0, 180).Follow(s, 0, sim.Time(sim.Hour))
	})
}
