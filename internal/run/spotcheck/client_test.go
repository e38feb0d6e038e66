package spotcheck

import (
	"strings"
	"testing"
)

func TestResultsOfAnotherBuildAreNamedUnlessShownToBeEqual(t *testing.T) {
	own := Sample{Build: ThisBuild().Hash}
	other := Sample{Build: "a"}
	mixed := Sample{Build: own.Build, Others: []Build{{Hash: "a"}}, MayDiffer: true}
	for name, c := range map[string]struct {
		author Client
		alike  []Build
		want   string
	}{
		"this build":         {Client{Sample: own}, nil, ""},
		"the same source":    {Client{Sample: other}, []Build{{Hash: "a"}}, ""},
		"the whole run":      {Client{Sample: other, Same: true, compared: true}, nil, ""},
		"only the start":     {Client{Sample: other, compared: true}, nil, "by build a, but requested by"},
		"no sample":          {Client{Sample: other}, nil, "not even the start"},
		"an earlier release": {Client{}, nil, "by the build of an earlier release"},
		"two builds":         {Client{Sample: mixed}, nil, "build a"},
	} {
		got := c.author.ResultsWarning(c.alike)
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
