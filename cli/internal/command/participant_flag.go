package command

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// defaultSilence is how long a run waits for a participant whose flag does not say.
const defaultSilence = time.Minute

func (f *RunFlags) addParticipants(flags *pflag.FlagSet) {
	flags.Func("participant",
		"wait for an external program that sends inputs: `NAME`[,silence=T|none][,lost=stop|release] "+
			"(repeatable; default silence=1m,lost=stop)", f.parseParticipant)
}

func (f *RunFlags) parseParticipant(text string) error {
	parts := strings.Split(text, ",")
	terms := participant.Terms{Name: strings.TrimSpace(parts[0]), Silence: defaultSilence}
	for _, part := range parts[1:] {
		key, value, _ := strings.Cut(part, "=")
		switch key, value = strings.TrimSpace(key), strings.TrimSpace(value); {
		case key == "lost" && (value == "stop" || value == "release"):
			terms.Release = value == "release"
		case key == "silence" && value == "none":
			terms.Silence = 0
		case key == "silence":
			d, err := sim.ParseDuration(value)
			if err != nil || d <= 0 {
				return fmt.Errorf("silence %q: expected a duration greater than 0, such as 30s, or none", value)
			}
			terms.Silence = time.Duration(d)
		default:
			return fmt.Errorf("%q: expected silence=T, silence=none, lost=stop or lost=release", part)
		}
	}
	f.Participants = append(f.Participants, terms)
	return gate.CheckTerms(f.Participants)
}
