package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/gateway/dis"
	"github.com/simnode/simnode/internal/gateway/hla"
	"github.com/simnode/simnode/internal/live/feed"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

// gatewayFlags holds the flags that connect a run to other simulators.
type gatewayFlags struct {
	// These are lists so that a second value is refused rather than preferred.
	hla, dis []string
	insecure bool
}

func (g *gatewayFlags) add(flags *pflag.FlagSet) {
	flags.StringArrayVar(&g.hla, "hla", nil, "serve an HLA 4 federation at `ADDRESS`[,options], such as 127.0.0.1:15164, and take part in it")
	flags.BoolVar(&g.insecure, "insecure", false, "let --hla listen beyond loopback without TLS")
	flags.StringArrayVar(&g.dis, "dis", nil, "receive DIS entities at `ADDRESS`[,to=HOST:PORT][,options], and send the run's to HOST:PORT; needs a pace")
}

// arguments returns the flags as a command line has them.
func (g *gatewayFlags) arguments() (text string) {
	for _, spec := range g.hla {
		text += " --hla " + usage.Quote(spec)
	}
	if g.insecure {
		text += " --insecure"
	}
	for _, spec := range g.dis {
		text += " --dis " + usage.Quote(spec)
	}
	return text
}

// open adds the gateways to l, which the caller closes, also after an error.
func (g *gatewayFlags) open(l *liveLines) error {
	switch {
	case len(g.hla) > 1 || len(g.dis) > 1:
		return usage.Errorf("--hla and --dis can each be given once: put options after the address, with commas")
	case slices.Contains(g.hla, "") || slices.Contains(g.dis, ""):
		return usage.Errorf("--hla and --dis must not be empty: give HOST:PORT or omit the flag")
	case g.insecure && len(g.hla) == 0:
		return usage.Errorf("--insecure applies only to --hla: omit it")
	}
	for _, spec := range g.hla {
		label := "hla " + firstPart(spec)
		open, err := hla.Open(spec, g.insecure)
		if err != nil {
			return usage.Errorf("%s: %w", label, err)
		}
		play := func(ctx context.Context, h feed.Host) (fmt.Stringer, error) { return open.Play(ctx, h) }
		l.list = append(l.list, liveLine{"hla.1", label, play, open.Close})
	}
	for _, spec := range g.dis {
		label := "dis " + firstPart(spec)
		open, err := dis.Open(spec)
		if err != nil {
			return usage.Errorf("%s: %w", label, err)
		}
		play := func(ctx context.Context, h feed.Host) (fmt.Stringer, error) { return open.Play(ctx, h) }
		l.list = append(l.list, liveLine{"dis.1", label, play, open.Close})
	}
	return nil
}

// accept refuses a run that a gateway cannot serve, before its directories are touched.
func (g *gatewayFlags) accept(p *session.Plan) error {
	if len(g.dis) > 0 && p.Pace == 0 {
		return usage.Errorf("--dis needs a pace, since DIS simulators follow the wall clock: add --pace 1")
	}
	return nil
}
