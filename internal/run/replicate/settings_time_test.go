package replicate_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// reaction is what a scenario does with a setting that depends on the time.
type reaction int

// The reactions. A setting is ignored if no scenario shows another one.
const (
	ignored reaction = iota
	followed
	refused
)

func (r reaction) String() string { return [...]string{"ignored", "followed", "refused"}[r] }

// timed returns the scenario in which a setting is multiplied by a factor, which goes from 1 to
// another value within 2 s. The last row gives all such scenarios the same bounds.
func (c partCase) timed(t *testing.T, name, value, between string, factor float64) *platformtest.Case {
	text, files := c.scenario(name, fmt.Sprintf("%q", "("+value+") * factor(now)"))
	text = strings.Replace(text, "model: platforms\n", "", 1)
	text += fmt.Sprintf("tables: {factor: {between: %s, rows: {0 s: 1, 2 s: %g, 1 h: %[2]g, 2 h: 0.01}}}\n",
		between, factor)
	return platformtest.New(t, platforms.Model(), text, files...)
}

func (c partCase) react(t *testing.T, name, value, between string) reaction {
	changing := c.timed(t, name, value, between, 0.01)
	_, err := scenario.Load(changing.Path, scenario.Options{Models: []sim.Model{changing.Model}})
	switch {
	case err != nil:
		wantError(t, err, ".x."+name)
		return refused
	case outcomeOf(changing) != outcomeOf(c.timed(t, name, value, between, 1)):
		return followed
	}
	return ignored
}

func outcomeOf(c *platformtest.Case) string {
	r := c.Run()
	return fmt.Sprint(r.Digest, r.Results)
}

// wantedReaction returns what the manual promises for a setting that is taken from a table.
func wantedReaction(setting manual.Entry, between string) reaction {
	switch {
	case !strings.HasPrefix(setting.Note, "may vary"):
		return refused
	case strings.HasSuffix(setting.Note, "read at the start"):
		return refused
	case strings.HasSuffix(setting.Note, "an initial value"):
		return ignored
	case strings.Contains(setting.Note, "follows") && between == "linear":
		return refused
	}
	return followed
}

// changes returns a value for each setting that the case tries.
func (c partCase) changes() map[string]string {
	values := c.settings("refused")
	maps.Copy(values, c.settings("applied"))
	maps.Copy(values, c.settings("timed"))
	return values
}

var isNumeric = regexp.MustCompile(`^-?\d`)

func TestEverySettingThatDependsOnTimeIsFollowedOrRefused(t *testing.T) {
	tier.Full(t)
	for _, between := range []string{"step", "linear"} {
		got := map[string]reaction{}
		for _, c := range partCases(t) {
			values := c.changes()
			for _, name := range slices.Sorted(maps.Keys(values)) {
				key := c.settings("x")["is"] + "." + name
				if isNumeric.MatchString(values[name]) && got[key] == ignored {
					got[key] = c.react(t, name, values[name], between)
				}
			}
		}
		for _, part := range manual.Of(platforms.Model()) {
			for _, setting := range part.Settings {
				key := part.Name + "." + setting.Name
				if setting.Note == "may vary" {
					t.Errorf("%s does not say when it is read: give it the tag read", key)
				}
				reaction, tried := got[key]
				want := wantedReaction(setting, between)
				if reaction != want && (tried || want != refused && setting.Type != "") {
					t.Errorf("%s from a %s table is %v, want %v", key, between, reaction, want)
				}
			}
		}
	}
}

// varied is like timed with steps, but takes the factor from an expression of the platform's state.
func (c partCase) varied(t *testing.T, name, value, factor string) *platformtest.Case {
	value = strings.ReplaceAll("("+value+") * factor(now)", "factor(now)", factor)
	text, files := c.scenario(name, fmt.Sprintf("%q", value))
	text = strings.NewReplacer(
		"model: platforms\n", "",
		"  post: {", "  post: {extends: timed, ",
		"  buoy: {", `  timed: {vars: {gain: 1}, rules: [{when: now >= 1.7 s, do: "gain = 0.01; signature = 0.01"}]}`+
			"\n  buoy: {extends: timed, ",
	).Replace(text)
	text += "tables: {factor: {rows: {0 s: 1, 1.7 s: 0.01}}}\n"
	return platformtest.New(t, platforms.Model(), text, files...)
}

// The test above shows that each setting follows a step table, or is refused.
func TestEverySettingTreatsAVariableOrAnAttributeAsItDoesAStepTable(t *testing.T) {
	tier.Full(t)
	outcome := func(c *platformtest.Case) string {
		if _, err := scenario.Load(c.Path, scenario.Options{Models: []sim.Model{c.Model}}); err != nil {
			return refused.String()
		}
		return fmt.Sprint(c.Run().Results)
	}
	for _, c := range partCases(t) {
		values := c.changes()
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if !isNumeric.MatchString(values[name]) {
				continue
			}
			want := outcome(c.varied(t, name, values[name], "factor(now)"))
			for _, factor := range []string{"clamp(gain, 0.01, 1)", "(0.01 if signature == 0.01 else 1)"} {
				if got := outcome(c.varied(t, name, values[name], factor)); got != want {
					t.Errorf("%s.%s with %s gives\n%s\nwant\n%s", c.settings("x")["is"], name, factor, got, want)
				}
			}
		}
	}
}
