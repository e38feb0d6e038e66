package csvtext

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestShortcutsEqualTheGeneralRules(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	parts := []string{"a", "12", "-", ",", ",", "\n", "\n", " ", "\t", `"`, "=", "\u00a0", "é"}
	for range 5000 {
		text := ""
		for range r.IntN(12) {
			text += parts[r.IntN(len(parts))]
		}
		s := NewScanner(text, ",\t"[r.IntN(2)], Dialect(r.IntN(4)))
		for s.Fill() {
			general := *s
			if row, err := general.Next(nil); s.AtEnd() != (row == nil && err == nil) {
				t.Fatalf("%q: AtEnd is wrong at %d", text, s.at)
			}
			general = *s
			want, wantErr := general.anyRow(nil)
			got, err := s.Row(nil)
			general.lax = s.lax // It applies only within a row.
			if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(err, wantErr) || *s != general {
				t.Fatalf("%q: got %v and %+v, want %v and %+v", text, got, *s, want, general)
			}
		}
	}
}
