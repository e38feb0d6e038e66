package command

import (
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

// GatewayFlags holds the flags that connect a run to other simulators.
type GatewayFlags struct {
	// HLA and DIS are lists so that a repeated flag can be refused.
	HLA, DIS []string
	Insecure bool
}

func (g *GatewayFlags) add(flags *pflag.FlagSet) {
	flags.StringArrayVar(&g.HLA, "hla", nil, "serve an HLA 4 federation at `ADDRESS`[,options], such as 127.0.0.1:15164, and join it")
	flags.BoolVar(&g.Insecure, "insecure", false, "allow --hla to listen on a non-loopback address without TLS")
	flags.StringArrayVar(&g.DIS, "dis", nil,
		"receive DIS entities at `ADDRESS`[,to=HOST:PORT][,options], and send the run's entities to HOST:PORT; needs a pace")
}

// arguments returns the flags as text to append to a command line.
func (g *GatewayFlags) arguments() (text string) {
	for _, spec := range g.HLA {
		text += " --hla " + usage.Quote(spec)
	}
	if g.Insecure {
		text += " --insecure"
	}
	for _, spec := range g.DIS {
		text += " --dis " + usage.Quote(spec)
	}
	return text
}

// accept returns an error if a gateway cannot serve the run. It is called before the run's
// directories are touched.
func (g *GatewayFlags) accept(p *session.Plan) error {
	if len(g.DIS) > 0 && p.Pace == 0 {
		return usage.Errorf("--dis needs a pace, since DIS simulators follow the wall clock: add --pace 1")
	}
	return nil
}
