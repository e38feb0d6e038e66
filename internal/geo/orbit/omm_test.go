package orbit

import (
	"slices"
	"strings"
	"testing"
)

// stationOMM has the elements of station.
const stationOMM = "OBJECT_NAME,OBJECT_ID,EPOCH,MEAN_MOTION,ECCENTRICITY,INCLINATION,RA_OF_ASC_NODE," +
	"ARG_OF_PERICENTER,MEAN_ANOMALY,EPHEMERIS_TYPE,CLASSIFICATION_TYPE,NORAD_CAT_ID,ELEMENT_SET_NO," +
	"REV_AT_EPOCH,BSTAR,MEAN_MOTION_DOT,MEAN_MOTION_DDOT\n" +
	"ISS (ZARYA),1998-067A,2008-09-20T12:25:40.104192,15.72125391,.0006703,51.6416,247.4627," +
	"130.536,325.0288,0,U,25544,292,56353,-.11606E-4,-.2182E-4,0\n"

func TestOMMGivesTheSameElementsAsTwoLines(t *testing.T) {
	want := parsed(t, station)
	quoted := `"` + strings.NewReplacer(",", `","`, "\n", "\"\n\"").Replace(strings.TrimSpace(stationOMM)) + `"`
	header, _, _ := strings.Cut(stationOMM, "\n")
	for _, text := range []string{
		stationOMM, "\ufeff" + strings.ReplaceAll(stationOMM, "\n", "\r\n"), quoted, stationOMM + header,
		strings.NewReplacer(",", ";", ".", ",").Replace(stationOMM), strings.ReplaceAll(stationOMM, ",", "\t"),
	} {
		if f, err := Read([]byte(text)); err != nil || !slices.Equal(f.Sets, []Elements{want}) {
			t.Errorf("%q: got %+v, want only %+v", text, f, want)
		}
	}
	if got := parsed(t, strings.Replace(stationOMM, "25544", "100256", 1)).Number; got != "100256" {
		t.Errorf("a number of six digits is %s", got)
	}
}

func TestWhatIsWrongWithOMMIsNamed(t *testing.T) {
	header, _, _ := strings.Cut(stationOMM, "\n")
	for _, c := range [][3]string{
		{stationOMM, header, "has no rows"},
		{"BSTAR", "DRAG", "line 1: there is no column BSTAR"},
		{",0\n", "\n", "line 2: the row has 16 cells"},
		{"51.6416", "NaN", `line 2: INCLINATION is "NaN"`},
		{"15.72125391", "", `MEAN_MOTION is ""`},
		{".0006703", "1", "ECCENTRICITY"},
		{":40.104192", "", "EPOCH is"},
		{"ISS (", `"ISS (`, "line 2"},
	} {
		_, err := Read([]byte(strings.Replace(stationOMM, c[0], c[1], 1)))
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q for %q: got %v, want %s", c[1], c[0], err, c[2])
		}
	}
}
