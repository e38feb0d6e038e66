package timetable

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

const h = sim.Hour

func spellings() map[Entry][]string {
	return map[Entry][]string{
		{0, true, 6 * h, 8 * h}: {
			"06:00-14:00", "6:00 – 14:00", "6-14", "0600—1400", "6.00-14.00", "6 AM to 2 PM",
			"6am-2pm", "6-2 p.m.", "6:00\u202fAM\u00a0-\u00a02:00\u202fPM", "06:00:00-14:00:00",
		},
		{0, true, 22 * h, 8 * h}:        {"22:00-06:00", "22-6", "10 pm - 6 am", "10-6 am"},
		{0, true, 12 * h, 12 * h}:       {"noon to midnight", "12:00-24:00", "12pm-12am"},
		{0, true, 0, 24 * h}:            {"00:00-24:00", "0-24"},
		{0, true, 37 * h / 2, 0}:        {"6:30 pm", "6.30PM", "18:30"},
		{Days: 0b11111}:                 {"Mon-Fri", "monday to friday", "Mo–Fr", "Weekdays", "Mon.-Fri."},
		{Days: 0b1100000}:               {"Sat,Sun", "Sat & Sun", "Sat/Sun", "Saturdays and Sundays"},
		{Days: 0b1100101}:               {"Sat-Mon, Wed"},
		{0b11111, true, 13 * h, 4 * h}:  {"Mon-Fri 1-5 pm", "Mon - Fri, 13:00-17:00"},
		{0b10000, true, 18 * h, 60 * h}: {"Fri 18:00 - Mon 06:00", "Fri 6 pm to Mon 6 am"},
	}
}

func TestSpellingsOfAnEntryAreEqual(t *testing.T) {
	for want, texts := range spellings() {
		for _, text := range texts {
			if got, problem := Parse(text); got != want || problem != nil {
				t.Errorf("%q gives %v and %v, want %v", text, got, problem, want)
			}
		}
	}
}

func TestInvalidAndAmbiguousEntriesAreRefused(t *testing.T) {
	for _, text := range []string{
		"", "9-5", "9:00-5:00", "9am-5", "1pm-5", "25:00", "6:61", "13 pm", "Mon-", "T", "6:00-", "-6",
		"Mon-Fri 6:00-Sat 7:00", "early", "6.5",
	} {
		if got, problem := Parse(text); problem == nil {
			t.Errorf("%q gives %v, want a problem", text, got)
		}
	}
}

func TestUnitsOfCounts(t *testing.T) {
	for unit, want := range map[string]sim.Duration{
		"": 0, "veh": 0, "Vehicles": 0, "veh/h": h, "vph": h, "1/h": h, "veh_per_hour": h,
		"veh/5min": h / 12, "per 15 minutes": h / 4, "15 min": h / 4, "pcu/day": 24 * h,
		"km": -1, "thousands": -1, "veh/0h": -1,
	} {
		if got, ok := ReadCountUnit(unit); ok != (want >= 0) || ok && got != want {
			t.Errorf("%q gives %v and %v, want %v", unit, got, ok, want)
		}
	}
}

// The stretches of a range must add up to its length on each of its days.
func FuzzParse(f *testing.F) {
	for _, texts := range spellings() {
		for _, text := range texts {
			f.Add(text)
		}
	}
	f.Add("veh/15 min")
	f.Fuzz(func(t *testing.T, text string) {
		if per, ok := ReadCountUnit(text); ok && per < 0 {
			t.Fatalf("the unit has the time %v", per)
		}
		e, problem := Parse(text)
		if problem != nil {
			return
		}
		var got, want sim.Duration
		stretches := Stretches([]Entry{e}, Week)
		stretches = append(stretches, Stretch{From: stretches[0].From + Week})
		for i, next := range stretches[1:] {
			got += (next.From - stretches[i].From) * sim.Duration(len(stretches[i].Entries))
		}
		for day := range 7 {
			if e.Days == 0 || e.Days.Has(day) {
				want += e.Length
			}
		}
		if e.From < 0 || e.From > sim.Day || e.Length != 0 && got != want {
			t.Fatalf("%v covers %v, want %v", e, got, want)
		}
	})
}
