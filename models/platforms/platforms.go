// Package platforms is the model whose scenarios assemble platforms from parts, and lists the
// built-in parts and services. They are in the packages under internal, one for each family, and
// use package platform as any other part would.
package platforms

import (
	"slices"

	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/models/platforms/internal/basics"
	"github.com/simnode/simnode/models/platforms/internal/driving"
	"github.com/simnode/simnode/models/platforms/internal/effects"
	"github.com/simnode/simnode/models/platforms/internal/movement"
	"github.com/simnode/simnode/models/platforms/internal/queues"
	"github.com/simnode/simnode/models/platforms/internal/sensing"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Parts returns the built-in parts and services.
func Parts() []platform.Part {
	parts := []platform.Part{
		movement.MoverPart(), driving.DriverPart(), movement.DrifterPart(), movement.ReckonerPart(),
		movement.OrbiterPart(), movement.PassesPart(),
		sensing.SensorPart(), sensing.TrackerPart(), sensing.KalmanPart(),
		sensing.RadioPart(), sensing.JammerPart(), sensing.HeartbeatPart(), sensing.MonitorPart(),
		basics.MachinePart(), basics.StorePart(), effects.EffectorPart(), basics.FailurePart(),
		effects.AggregatePart(),
		queues.ResourcePart(), queues.TicketPart(), queues.DispatcherPart(), queues.ResponderPart(),
		queues.BufferPart(), queues.PorterPart(), queues.ToolPart(),
		movement.TrafficPart(), effects.CombatPart(), basics.AgentPart(),
		movement.GridService(), driving.RoadsService(), movement.SteadyService(),
		effects.OutcomesService(), interactionsService(),
	}
	for i := range parts {
		parts[i].AllowSpeculation = true
		parts[i].Reusable = true
		parts[i].SkipsEach = !callsEach(parts[i].Name)
		parts[i].Sends = sendsOf(parts[i].Name)
	}
	return parts
}

// callsEach reports whether a built-in part reads the final states of its platforms, for warnings.
func callsEach(name string) bool {
	return slices.Contains([]string{"resource", "dispatcher", "buffer", "tool"}, name)
}

// sendsOf returns About.Sends of a built-in part or service.
func sendsOf(name string) platform.Sends {
	switch name {
	case "mover", "drifter", "orbiter", "passes", "sensor", "tracker", "kalman", "jammer", "machine", "store", "grid", "steady":
		return platform.SendsNothing
	case "radio", "heartbeat", "monitor", "roads":
		return platform.SendsInSight
	case "failure": // it sends nothing, but a failed emitter publishes, so no platform only watches
		return platform.SendsInSight
	}
	return platform.SendsAnywhere
}

// Model returns the model, with the built-in parts and services and any of a program's own. One of
// those replaces a built-in one of the same name.
func Model(own ...platform.Part) sim.Model {
	return platform.NewModel(sim.Model{
		Name:    "platforms",
		Summary: "platforms assembled from parts and rules, without Go",
		Doc: "A scenario declares templates and places platforms built from them. A template consists of parts, such as " +
			"movers, sensors and radios, and rules written in a small language with units. The scenario declares its own " +
			"params. The parts command lists the parts, their settings, and the names that rules can use.",
		Source: "The known answers are textbook formulas of search theory, radar, pursuit and attrition.",
		Check:  "Scenarios reproduce those answers within their confidence intervals, and detections match a brute-force search.",
		Limits: "At most 10 million platforms at the start, and 62 templates, each with at most 32 parts, 64 variables " +
			"and 64 rules.",
		Titles:      resultTitles(),
		Version:     1,
		Corrections: compat.Counted("platforms"),
	}, slices.Concat(Parts(), own)...)
}

// Follower is what a platform.Sensor may provide besides, so that trackers use it rightly.
type Follower interface {
	// Follows reports whether a detection, with its motion, stays true until the next one or until
	// the platform is lost. That of a scan does not.
	Follows() bool
}
