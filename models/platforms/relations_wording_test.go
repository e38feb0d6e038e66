package platforms_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// inOtherUnits writes the quantities of a scenario in other units, without rounding any.
func inOtherUnits(text string) string {
	others := map[string]struct{ factor, unit string }{
		" us": {"1000", " ns"}, " ms": {"0.001", " s"}, " s": {"1000", " ms"},
		" min": {"60", " s"}, " h": {"60", " min"}, " d": {"24", " h"},
		"/s": {"60", "/min"}, "/h": {"24", "/d"},
		" m": {"0.001", " km"}, " km": {"1000", " m"}, " m/s": {"3.6", " km/h"},
		" L": {"0.001", " m3"}, " L/s": {"3600", " L/h"},
		" W": {"0.001", " kW"}, " MHz": {"1000", " kHz"}, " GHz": {"1000", " MHz"},
	}
	// A script computes x * 0.6/min from left to right, so its last bit can differ from that of
	// x * 0.01/s. The second alternative matches such a rate, which is left as it is.
	quantity := regexp.MustCompile(`\b(\d+(?:\.\d+)?)([ /][a-zA-Z][\w/]*)|\* \d+\.\d+/s`)
	return quantity.ReplaceAllStringFunc(text, func(match string) string {
		parts := quantity.FindStringSubmatch(match)
		other, known := others[parts[2]]
		if !known {
			return match
		}
		value, _ := new(big.Rat).SetString(parts[1])
		factor, _ := new(big.Rat).SetString(other.factor)
		digits, _ := value.Mul(value, factor).FloatPrec()
		return value.FloatString(digits) + other.unit
	})
}

// withDefaultSettings gives each part and service every default that the reference states for a
// setting which its line does not have.
func withDefaultSettings(text string, topics []manual.Topic) string {
	leftOut := map[string]bool{
		// These two are refused where they would do nothing: without a route, or a terrain.
		"mover.repeat":   true,
		"sensor.terrain": !strings.Contains(text, "is: grid"),
	}
	var written strings.Builder
	for line := range strings.Lines(text) {
		for _, topic := range topics {
			start := regexp.MustCompile(`\{is: ` + topic.Name + `\b`).FindStringIndex(line)
			if start == nil {
				continue
			}
			defaults := ""
			for _, setting := range topic.Settings {
				isGiven := strings.Contains(line, " "+setting.Name+":")
				if setting.Default != "" && !isGiven && !leftOut[topic.Name+"."+setting.Name] {
					defaults += fmt.Sprintf(", %s: %s", setting.Name, setting.Default)
				}
			}
			line = line[:start[1]] + defaults + line[start[1]:]
		}
		written.WriteString(line)
	}
	return written.String()
}

// expectSameWhenReworded runs a case, and then each of some other texts for its scenario.
func expectSameWhenReworded(t *testing.T, c *platformtest.Case, wordings map[string]string) {
	original := string(readFile(t, c.Path))
	want, wantErr := c.Try(node.Options{})
	for how, text := range wordings {
		if text == original {
			t.Errorf("%s: the text is the same, want another", how)
		}
		if err := os.WriteFile(c.Path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		got, err := c.Try(node.Options{})
		if (err == nil) != (wantErr == nil) {
			t.Errorf("%s: got the error %v, want %v", how, err, wantErr)
		} else if err == nil {
			expectSameRun(t, how, got, want)
		}
	}
}

func TestDefaultsAndUnitsChangeNothingInAStudy(t *testing.T) {
	topics := manual.Of(platforms.Model())
	eachStudy(t, queuePattern(t), 20, func(t *testing.T, _ *rand.Rand, study randomStudy) {
		const header = "model: platforms\n"
		expectSameWhenReworded(t, study.open(t), map[string]string{
			"with defaults":  header + withDefaultSettings(study.text(true), topics),
			"in other units": header + inOtherUnits(study.text(false)),
		})
	})
}

func TestDefaultsAndUnitsChangeNothingInAnyPart(t *testing.T) {
	tier.Full(t)
	topics := manual.Of(platforms.Model())
	for seed, end := tier.Seeds(1); seed < end; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			c := randomScenario(t, rand.New(rand.NewPCG(seed, 3)), randomSpaces()[seed%5])
			text := string(readFile(t, c.Path))
			expectSameWhenReworded(t, c, map[string]string{
				"with defaults":  withDefaultSettings(text, topics),
				"in other units": inOtherUnits(text),
			})
		})
	}
}
