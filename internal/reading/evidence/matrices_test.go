package evidence

import "testing"

func TestLabelsSayWhatTheRowsOfAMatrixAre(t *testing.T) {
	for want, corners := range map[Side][]string{
		Unsaid:       {"", "Zone", "OD", "Trips to work", "Exit", "Row Labels"},
		Origins:      {`from\to`, "O/D", "Origin-destination matrix", "origin", "To →", "to → from ↓", "Fra Station"},
		Destinations: {`to\from`, "destination/origin", `D\O`, "destination", "to", "To zone", "from → to ↓", "nach/von", "origin (columns)"},
		Unclear:      {"To\nFrom", "Trips to", "Trips by destination", "to → from"},
	} {
		for _, corner := range corners {
			if got := (Labels{Corner: corner}).Rows(); got != want {
				t.Errorf("the corner %q gives side %d, want %d", corner, got, want)
			}
		}
	}
	for labels, want := range map[Labels]Side{
		{OverColumns: "Origin"}:                                        Destinations,
		{OverColumns: "Destination", Corner: "origin"}:                 Origins,
		{OverColumns: "To", Corner: "To"}:                              Unclear,
		{OverCorner: "Exit stations", OverColumns: "Entry stations->"}: Destinations,
		{OverCorner: "Trips from home to work"}:                        Unsaid,
		{OverCorner: "Destination"}:                                    Unclear,
		{OverCorner: `to\from`}:                                        Destinations,
		{Corner: "destination", BesideRows: "origin"}:                  Origins,
		{BesideRows: "To"}:                                             Destinations,
	} {
		if got := labels.Rows(); got != want {
			t.Errorf("%+v gives side %d, want %d", labels, got, want)
		}
	}
}
