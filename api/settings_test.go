package api

import (
	"maps"
	"strings"
	"testing"

	pb "github.com/simnode/simnode/api/simnodev1"
)

func TestSettingsByNameJoinTheFieldsOfASpec(t *testing.T) {
	sent := &pb.Spec{
		Balance:  "off",
		Settings: map[string]string{"balance": "auto", "sync": "speculative", "new": "x", "none": ""},
	}
	spec := fromSpec(sent)
	got := toSpec(spec)
	extra := map[string]string{"new": "x"}
	if got.Balance != "off" || got.Sync != "speculative" || !maps.Equal(got.Settings, extra) {
		t.Errorf("got %v, want balance off, sync speculative and the settings %v", got, extra)
	}
	const want = `spec."new": unknown`
	if err := checkSpec(spec); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}
