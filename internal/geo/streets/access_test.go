package streets

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// street reads the way 11 21 31 beside a ring road. The words are a profile, the way's tags and,
// after a slash, the tags of node 21. For each direction, street returns the lanes, followed by L
// if the link is local, or - if there is no link.
func street(t *testing.T, words string) (string, *Network) {
	t.Helper()
	profile, rest, _ := strings.Cut(words, " ")
	way, node, _ := strings.Cut(rest, "/")
	n := read(t, profile, extract("way 11 21 31 "+way+" highway=primary",
		"way 11 19 39 31 highway=primary name=ring", "node 21 "+node))
	sides := []string{"-", "-"}
	for _, l := range n.Links {
		if l.Name == "ring" {
			continue
		}
		side := 0
		if l.Shape[0].X > l.Shape[1].X {
			side = 1
		}
		sides[side] = fmt.Sprint(l.Lanes)
		if l.Local {
			sides[side] += "L"
		}
	}
	return strings.Join(sides, " "), n
}

func expectStreets(t *testing.T, rows map[string]string) {
	t.Helper()
	for words, want := range rows {
		if got, n := street(t, words); got != want || n.flaws() != nil {
			t.Errorf("%s: got %s and the warnings %v, want %s and none", words, got, n.flaws(), want)
		}
	}
}

func TestReservedLanesAreNotForCars(t *testing.T) {
	expectStreets(t, map[string]string{
		"cars oneway=yes lanes=2 lanes:psv=1":                                     "1 -",
		"cars oneway=yes lanes=2 bus:lanes=|designated":                           "1 -",
		"cars oneway=yes lanes=3 lanes:bus=1 lanes:psv=1 psv:lanes=||designated":  "2 -",
		"cars oneway=yes lanes=3 bus:lanes=||designated taxi:lanes=||designated":  "2 -",
		"cars oneway=yes lanes=4 bus:lanes=|||designated hov:lanes=designated|||": "2 -",
		"cars oneway=yes lanes=2 bus:lanes=|designated motorcar:lanes=yes|yes":    "2 -",
		"cars oneway=yes lanes=2 bus:lanes=yes|yes":                               "2 -",
		"cars oneway=yes lanes=2 vehicle:lanes=yes|no|yes":                        "2 -",
		"cars oneway=yes lanes=3 motor_vehicle:lanes=yes|yes|no":                  "2 -",
		"cars oneway=yes psv:lanes=||designated":                                  "2 -",
		"cars oneway=yes lanes=1 lanes:psv=1":                                     "1 -",
		"cars oneway=yes lanes=2 hov:lanes=designated|designated":                 "- -",
		"cars oneway=yes lanes=3 busway:right=lane":                               "2 -",
		"cars oneway=yes lanes=3 busway=opposite_lane":                            "2 -",
		"cars oneway=yes lanes=3 lanes:psv:backward=1":                            "2 -",
		"cars oneway=yes lanes=3 lanes:backward=1 lanes:psv=1":                    "2 -",
		"cars oneway=-1 lanes=3 lanes:psv=1":                                      "- 2",
		"cars lanes=6 lanes:psv=2":                                                "2 2",
		"cars lanes=4 busway=lane":                                                "1 1",
		"cars lanes=5 lanes:psv:forward=1":                                        "2 2",
		"cars lanes=5 lanes:forward=3 lanes:psv=1":                                "2 2",
		"cars lanes=4 lanes:forward=2 lanes:bus:backward=1":                       "2 1",
		"cars lanes=4 bus:lanes:forward=|designated":                              "1 2",
		"cars lanes=4 bus:lanes=designated|||designated":                          "1 1",
	})
}

func TestBarriersStopThoseWhoCannotPass(t *testing.T) {
	rows := map[string]string{
		"cars /barrier=gate locked=yes":                   "- -",
		"cars /barrier=gate access=private":               "- -",
		"cars /barrier=gate access=destination":           "1L 1L",
		"cars /barrier=bollard access=yes":                "- -",
		"cars /barrier=bollard motor_vehicle=yes":         "1 1",
		"cars /barrier=bollard bollard=rising":            "1L 1L",
		"cars /barrier=wall access=yes":                   "1 1",
		"cars /barrier=kerb kerb=lowered":                 "1 1",
		"cars /barrier=height_restrictor maxheight=1.5":   "- -",
		"cars /barrier=height_restrictor maxheight=7'6":   "1 1",
		"cars /motor_vehicle=no":                          "- -",
		"bicycles /highway=crossing bicycle=no":           "1 1",
		"bicycles /barrier=jersey_barrier":                "1 1",
		"bicycles /barrier=stile":                         "- -",
		"walking /barrier=stile":                          "1 1",
		"walking /barrier=fence":                          "- -",
		"walking /barrier=lift_gate locked=yes":           "1 1",
		"walking /barrier=gate access=no foot=permissive": "1 1",
	}
	for kind := range strings.FieldsSeq("bollard block jersey_barrier cycle_barrier bus_trap " +
		"wall fence chain kerb planter yes") {
		rows["cars /barrier="+kind] = "- -"
	}
	for kind := range strings.FieldsSeq("gate lift_gate toll_booth cattle_grid entrance no") {
		rows["cars /barrier="+kind] = "1 1"
	}
	expectStreets(t, rows)
}

func TestEachProfileHasItsOwnOneWayStreets(t *testing.T) {
	expectStreets(t, map[string]string{
		"cars oneway:motor_vehicle=yes":                    "1 -",
		"cars oneway:vehicle=-1":                           "- 1",
		"cars oneway=yes oneway:motorcar=no":               "1 1",
		"cars oneway:motorcar=yes lanes=2":                 "2 -",
		"cars oneway:bicycle=yes":                          "1 1",
		"cars oneway=alternating":                          "1 1",
		"bicycles oneway:motor_vehicle=yes":                "1 1",
		"bicycles oneway:vehicle=yes":                      "1 -",
		"bicycles oneway=yes oneway:bicycle=-1":            "- 1",
		"bicycles oneway=yes cycleway:left:oneway=-1":      "1 1",
		"bicycles oneway=yes cycleway:right=opposite_lane": "1 1",
		"walking oneway=yes":                               "1 1",
		"walking oneway:foot=yes":                          "1 -",
	})
}

func TestAccessAndLimitsOpenOrCloseARoad(t *testing.T) {
	expectStreets(t, map[string]string{
		"cars motor_vehicle=destination":                  "1L 1L",
		"cars access=customers":                           "1L 1L",
		"cars motorcar=residents":                         "1L 1L",
		"cars access=delivery;~destination":               "1L 1L",
		"cars vehicle:backward=destination":               "1 1L",
		"cars access=destination motorcar=yes":            "1 1",
		"cars access=permit":                              "- -",
		"cars highway=pedestrian motorcar=destination":    "- -",
		"cars construction=yes":                           "- -",
		"cars construction=minor":                         "1 1",
		"cars smoothness=impassable":                      "- -",
		"cars maxwidth=1.5~m":                             "- -",
		"cars maxwidth=5~ft":                              "- -",
		"cars maxweight=1500~kg":                          "- -",
		"cars maxweight=3.5 maxheight=default width=5.5":  "1 1",
		"bicycles motor_vehicle=destination maxwidth=1.5": "1 1",
		"bicycles highway=footway cycleway=track":         "1 1",
		"walking access=destination":                      "1L 1L",
	})
}

// flaws returns the warnings, and the note about what was dropped or guessed.
func (n *Network) flaws() (texts []string) {
	for _, w := range n.Warnings {
		texts = append(texts, w.Text)
	}
	for _, note := range n.Notes {
		if strings.HasPrefix(note, flawsHeading) {
			texts = append(texts, note)
		}
	}
	return texts
}

func TestWhatIsDroppedOrGuessedGivesOneNote(t *testing.T) {
	for words, want := range map[string][2]string{
		"cars access=sometimes":                {"1L 1L", `1 road with unrecognised values`},
		"cars /barrier=moat":                   {"- -", `barrier "moat"`},
		"cars highway=residental":              {"- -", `highway "residental"`},
		"cars oneway=maybe lanes=two":          {"1 1", `1 road with unrecognised values`},
		"cars oneway=reversible":               {"- -", "1 reversible road"},
		"cars access:conditional=no~@~(Su)":    {"1 1", "conditional rules of 1 road"},
		"cars 41 100 oneway=yes maxspeed=fast": {"1 -", "cut off 1 way where the file lacks nodes; found"},
	} {
		got, n := street(t, words)
		if got != want[0] || n.Warnings != nil || len(n.flaws()) != 1 || !strings.Contains(n.flaws()[0], want[1]) {
			t.Errorf("%s: got %s and %v, want %q", words, got, n.flaws(), want)
		}
	}
}

func (n *Network) labels(has func(l Link) bool) string {
	var list []string
	for i, l := range n.Links {
		if has(l) {
			list = append(list, n.label(int32(i)))
		}
	}
	slices.Sort(list)
	return strings.Join(list, " ")
}

func TestOnlyLightsWithACycleStopTheirOwnRoad(t *testing.T) {
	const lights = " highway=traffic_signals"
	for node, want := range map[string]string{
		"44" + lights + " traffic_signals=ramp_meter": "11>44",
		"44" + lights: "11>44",
		"55" + lights + " traffic_signals=ramp_meter":       "",
		"91" + lights + " traffic_signals=emergency":        "",
		"91" + lights + " traffic_signals=blinker":          "",
		"91" + lights + " traffic_signals=continuous_green": "",
		"91" + lights + " traffic_signals=signal":           "95>91",
	} {
		n := read(t, Cars, extract("way 15 55 95 highway=motorway", "node "+node,
			"way 95 91 11 15 highway=primary oneway=yes", "way 11 44 55 highway=motorway_link oneway=yes"))
		if got := n.labels(func(l Link) bool { return l.Signal }); got != want {
			t.Errorf("%s: got lights at %q, want %q", node, got, want)
		}
	}
}
