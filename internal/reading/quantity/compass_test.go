package quantity

import "testing"

func FuzzReadCompass(f *testing.F) {
	for text, want := range map[string]float64{
		"N": 0, "e": 90, "WB": 270, "S/B": 180, "North-East": 45, "south\u00a0bound": 180, "NNW": 337.5,
		"": -1, "90": -1, "B": -1, "inbound": -1, "N-S": -1,
	} {
		if got, ok := ReadCompass(text); ok != (want >= 0) || ok && got != want {
			f.Errorf("%q gives %v and %v, want %v", text, got, ok, want)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if degrees, _ := ReadCompass(text); degrees < 0 || degrees >= 360 {
			t.Errorf("got %v degrees", degrees)
		}
	})
}
