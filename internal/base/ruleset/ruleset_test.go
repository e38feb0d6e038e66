package ruleset

import (
	"slices"
	"testing"
)

func TestVersionsKeepTheirNumbers(t *testing.T) {
	got := []Version{Original, Release5e4d374, Release10, Release11, ExactSums, Release12, Release13,
		Release14, Release15, Latest}
	if want := []Version{1, 5, 7, 8, 9, 11, 14, 15, 16, 17}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOnlyTheWorkOfEarlierReleasesIsSpared(t *testing.T) {
	for v, want := range map[Version]bool{0: false, Original: true, Release14: true, Spared: true, Latest: false} {
		if v.IsSpared() != want {
			t.Errorf("version %d is spared: %t", v, !want)
		}
	}
}

func TestANamedVersionPrevailsOverTheMarkOfARelease(t *testing.T) {
	got := [3]Version{OfStored(Release11, true), OfStored(0, true), OfStored(0, false)}
	if want := [3]Version{Release11, Release5e4d374, Original}; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
