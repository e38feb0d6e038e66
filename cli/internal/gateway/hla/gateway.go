// Package hla makes a run one federate of an HLA 4 federation, and listens for the others. To the
// run it is a participant and nothing more, so it works on any number of nodes and the journal
// replays it. To the RTI it is an ordinary federate. docs/reference/hla.md is the manual.
//
// # Terms
//
//   - region: as in HLA, ranges of interest
//   - session: a federate's association with the RTI, which outlasts a connection
//   - grant: as in HLA, the completion of a time advance
package hla

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/dis"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
	"github.com/simnode/simnode/usage"
)

// Gateway is an RTI of which a run is a federate.
type Gateway struct {
	*port
	federation, name string
	clock            clock
	// every is 0, and federates is -1, unless they were given.
	every          sim.Duration
	federates      int
	settle, linger time.Duration
	modules        []*fedpb.Module
	// rprOptions is nil if the run keeps out of the RPR FOM.
	rprOptions *dis.Options
}

// Open listens on [ADDRESS][,OPTION=VALUE...]. Connections wait until Play has made the federation.
func Open(spec string, insecure bool) (*Gateway, error) {
	address, o, err := splitSpec(spec)
	if err != nil {
		return nil, err
	}
	wall := func(key string, otherwise time.Duration) time.Duration {
		return cmp.Or(time.Duration(o.Duration(key, sim.Millisecond)), otherwise)
	}
	g := &Gateway{
		federation: cmp.Or(o.Text("federation"), "simnode"), name: cmp.Or(o.Text("name"), "simnode"),
		clock: clock{o.Duration("tick", 1)}, every: o.Duration("every", 1), federates: -1,
		settle: wall("settle", 3*time.Second), linger: wall("linger", 10*time.Second),
	}
	if o.Word("time", "float", "integer") == "integer" {
		if g.clock.tick = cmp.Or(g.clock.tick, sim.Microsecond); g.every%g.clock.tick != 0 {
			o.Expected("every", "a multiple of the tick, "+g.clock.tick.String())
		}
	} else if g.clock.tick != 0 {
		o.Expected("tick", "time=integer with it")
	}
	if text := o.Text("federates"); text != "" {
		if g.federates, err = strconv.Atoi(text); err != nil || g.federates < 0 {
			o.Expected("federates", "the number of federates to wait for")
		}
	}
	if o.Word("rpr", "yes", "no") != "no" {
		g.rprOptions = dis.ReadOptions(o)
	}
	for _, path := range filepath.SplitList(o.Text("fom")) {
		if err := g.addModule(path); err != nil {
			return nil, usage.Errorf("fom: %w", err)
		}
	}
	if g.port, err = listen(address, o, insecure); err != nil {
		return nil, err
	}
	return g, nil
}

func (g *Gateway) addModule(path string) error {
	path, err := textfile.ExpandHome(path)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path) // XML states its own encoding
	if err != nil {
		return err
	}
	g.modules = append(g.modules, &fedpb.Module{File: &fedpb.File{Name: path, Content: text}})
	_, err = fom.Parse(path, text)
	return err
}

// Play serves the federation until the run has ended and the federates have had time to resign. It
// may be called once. After an error, the participant still has its place.
func (g *Gateway) Play(ctx context.Context, h feed.Host) (Counts, error) {
	ctx, fail := context.WithCancelCause(ctx)
	f := newFederate(ctx, g, h)
	var server sync.WaitGroup
	err := f.enter()
	if err == nil {
		h.Say("listening on %s%s for federates of %q, with %v", g.Address(), map[bool]string{true: " (TLS)"}[g.secure], g.federation, g.clock)
		server.Go(func() { fail(g.serve(ctx, f.lobby, h.Notify)) })
		err = f.play(fail)
	}
	if err != nil {
		err = cmp.Or(context.Cause(ctx), err)
	}
	// The others go first, or they would be granted times that a stopped run has not reached.
	fail(nil)
	server.Wait()
	f.isQuiet.Store(true)
	f.link.client.Close()
	return f.tally.Counts, err
}
