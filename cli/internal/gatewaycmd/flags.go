// Package gatewaycmd connects the command line to other simulators. It implements the commands rti
// and fom, and opens the gateways of the flags --hla and --dis.
package gatewaycmd

import (
	"slices"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/cli/internal/gateway/dis"
	"github.com/simnode/simnode/cli/internal/gateway/hla"
	"github.com/simnode/simnode/usage"
)

// Open adds the gateways that the flags ask for to l. The caller must close l, even if Open fails.
func Open(g *command.GatewayFlags, l *command.LiveLines) error {
	switch {
	case len(g.HLA) > 1 || len(g.DIS) > 1:
		return usage.Errorf("--hla and --dis can each be used only once: put options after the address, separated by commas")
	case slices.Contains(g.HLA, "") || slices.Contains(g.DIS, ""):
		return usage.Errorf("--hla and --dis must not be empty: specify HOST:PORT or omit the flag")
	case g.Insecure && len(g.HLA) == 0:
		return usage.Errorf("--insecure applies only to --hla: omit it")
	}
	openHLA := func(i int) (*hla.Gateway, error) { return hla.Open(g.HLA[i], g.Insecure) }
	if err := command.OpenLines(l, "hla", g.HLA, openHLA); err != nil {
		return usage.Wrap(err)
	}
	openDIS := func(i int) (*dis.Gateway, error) { return dis.Open(g.DIS[i]) }
	return usage.Wrap(command.OpenLines(l, "dis", g.DIS, openDIS))
}
