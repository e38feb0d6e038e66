package server

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// A node runs one job at a time, but it checks the submissions of all, and the leader serves the
// views of all. For a user's own model, each check and each view runs in a process aside, whose end
// or endless loop harms nobody else.

// asideOrders is the first message to a process aside. It has either Check or View.
type asideOrders struct {
	Bundle []byte
	// Store is the directory in whose tablesDir the large tables of the bundle are.
	Store string
	Check *check
	View  *control.Job
}

// runsAside reports whether the checks and views of a bundle need a process aside. That requires a
// node with a monitor, since only such a program is known to call ServeAside.
func (n *Node) runsAside(bundle []byte, spec control.Spec) bool {
	return n.monitor != nil && n.isOfOwnModel(bundle, spec)
}

// startAside starts a process aside that is killed when ctx is done, and gives it its orders.
func (n *Node) startAside(ctx context.Context, o asideOrders) (_ *crash.Aside, err error) {
	tables := scenario.LargeTables(o.Bundle)
	if o.Check != nil && o.Check.Spec.Sweep {
		tables = session.SweepTables(o.Bundle)
	}
	if o.Store, err = n.storeOf(tables); err != nil {
		return nil, api.Errorf(api.Invalid, "%v", err)
	}
	orders, err := json.Marshal(o)
	if err != nil {
		return nil, api.Errorf(api.Invalid, "%v", err)
	}
	process, err := crash.StartAside(ctx)
	if err != nil {
		return nil, api.Errorf(api.Unavailable, "node %s cannot start a process for the model: %v", n.Name(), err)
	}
	_ = process.Send(orders) // if the process has ended, Receive fails too
	return process, nil
}

// ServeAside does the work of a process aside, and exits. It is no promise to users, who cannot name
// the type of node.
func ServeAside(node *crash.Pipe, models []sim.Model) {
	var o asideOrders
	orders, err := node.Receive()
	if err == nil {
		err = json.Unmarshal(orders, &o)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "the node has sent no orders:", err)
		os.Exit(1)
	}
	unpacker := plan.Unpacker{Tables: scenario.TablesIn(filepath.Join(o.Store, tablesDir))}
	if o.Check != nil {
		serveCheck(node, &o, unpacker, models)
	} else {
		serveViewAside(node, scene{job: o.View, bundle: o.Bundle, models: models, unpacker: unpacker})
	}
	os.Exit(0)
}
