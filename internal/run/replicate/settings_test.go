package replicate_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/sim"
)

// partCase holds the lines of a paragraph of testdata/settings.txt, by their first word.
type partCase map[string][]string

// settings returns the values by name in the lines that begin with a word.
func (c partCase) settings(word string) map[string]string {
	values := map[string]string{}
	for item := range strings.SplitSeq(strings.Join(c[word], "; "), "; ") {
		if name, value, ok := strings.Cut(item, ": "); ok {
			values[name] = value
		}
	}
	return values
}

const partScenario = `
model: platforms
end: 1 min
space: <space>
messages: {job: {at: position}, task: {at: position}, seen: {target: platform, at: position}, act: {n: number}, do: {n: number}}
services: {<services>}
templates:
  post: {parts: {<parts>}, rules: [<rules>], <post>}
  buoy: {<buoy>}
  raft: {extends: buoy}
platforms: [<platforms>]
`

// study returns the scenario in which one setting has another value.
func (c partCase) study(t *testing.T, name, value string) study {
	text, files := c.scenario(name, value)
	return newStudy(t, text, files...)
}

// scenario returns the text of study, and the names and contents of its files.
func (c partCase) scenario(name, value string) (text string, files []string) {
	settings := c.settings("x")
	if name != "" {
		settings[name] = value
	}
	part := "x: {"
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		part += name + ": " + settings[name] + ", "
	}
	text = partScenario
	for word, otherwise := range map[string]string{
		"space": "{kind: plane, max: [90 km, 90 km, 9 km]}", "parts": "$", "services": "", "rules": "", "post": "", "buoy": "",
		"platforms": "{template: post, name: base}, {template: buoy, name: near, at: [0 m, 500 m]}, " +
			"{template: raft, at: [900 m, 0 m, 300 m]}, {template: buoy, name: far, at: [0 m, 30 km]}",
	} {
		text = strings.Replace(text, "<"+word+">", cmp.Or(strings.Join(c[word], ", "), otherwise), 1)
	}
	for name, content := range c.settings("files") {
		files = append(files, name, strings.ReplaceAll(content, "|", "\n")+"\n")
	}
	return strings.ReplaceAll(text, "$", part+"}"), files
}

func partCases(t *testing.T) (cases []partCase) {
	data, err := os.ReadFile("testdata/settings.txt")
	check(t, err)
	for _, paragraph := range strings.Split(string(data), "\n\n")[1:] {
		c := partCase{}
		for line := range strings.Lines(paragraph) {
			word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
			c[word] = append(c[word], rest)
		}
		cases = append(cases, c)
	}
	return cases
}

func TestEverySettingOfEveryPartTakesEffectInAForkOrIsRefused(t *testing.T) {
	tier.Full(t)
	covered := map[string]bool{}
	for _, c := range partCases(t) {
		kind := c.settings("x")["is"]
		for _, word := range []string{"applied", "refused"} {
			for name := range c.settings(word) {
				covered[kind+"."+name] = true
			}
		}
		t.Run(kind, c.try)
	}
	for _, part := range platforms.Model().NewParams().(interface{ Manual() []manual.Topic }).Manual() {
		for _, setting := range part.Settings {
			if name := part.Name + "." + setting.Name; !covered[name] && (part.Kind == manual.Part || part.Kind == manual.Service) {
				t.Errorf("%s: add a change of this setting to testdata/settings.txt", name)
			}
		}
	}
}

// try forks when the platforms have started and done nothing else. So a change that takes its full
// effect gives the same series as if the setting had had its new value from the start.
func (c partCase) try(t *testing.T) {
	original := c.study(t, "", "")
	from := original.snapshot(sim.Millisecond)
	unchanged, err := original.fork(from)
	check(t, err)
	for name, value := range c.settings("refused") {
		t.Run(name, func(t *testing.T) {
			err := from.Check(c.study(t, name, value).setup())
			wantError(t, err, "a fork cannot change ")
			wantError(t, err, ".x."+name)
		})
	}
	for name, value := range c.settings("applied") {
		t.Run(name, func(t *testing.T) {
			changed := c.study(t, name, value)
			got, err := changed.fork(from)
			check(t, err)
			want, err := changed.fork(changed.snapshot(sim.Millisecond))
			check(t, err)
			if gauge := "post.x." + name; got.Series[gauge].Last == want.Series[gauge].Last {
				// A gauge of the setting itself also covers the time before the fork.
				delete(got.Series, gauge)
				delete(want.Series, gauge)
			}
			if fmt.Sprint(got.Series) != fmt.Sprint(want.Series) {
				t.Errorf("got %s, want %s, as with the value from the start",
					got.Results, want.Results)
			}
			if fmt.Sprint(want.Series) == fmt.Sprint(unchanged.Series) {
				t.Errorf("the scenario does not show the change: %s", want.Results)
			}
		})
	}
}
