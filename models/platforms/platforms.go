// Package platforms is the model whose scenarios assemble platforms from parts, and holds the
// built-in parts and services. They use package platform as any other part would.
package platforms

import (
	"slices"

	"github.com/simnode/simnode/internal/compat"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// author is that of the built-in parts and services.
const author = "simnode"

// Parts returns the built-in parts and services.
func Parts() []platform.Part {
	parts := []platform.Part{
		moverPart(), driverPart(), drifterPart(), reckonerPart(),
		orbiterPart(), passesPart(),
		sensorPart(), trackerPart(), kalmanPart(),
		radioPart(), jammerPart(), heartbeatPart(), monitorPart(),
		machinePart(), storePart(), effectorPart(), failurePart(), aggregatePart(),
		resourcePart(), ticketPart(), dispatcherPart(), responderPart(),
		bufferPart(), porterPart(), toolPart(),
		trafficPart(), combatPart(), agentPart(),
		gridService(), roadsService(), steadyService(), outcomePart(), interactionsService(),
	}
	for i := range parts {
		parts[i].AllowSpeculation = true
		parts[i].Reusable = true
	}
	return parts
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
		Titles:  resultTitles(),
		Version: 1,
		Corrections: []string{
			compat.AreaSides,
			compat.Detours,
			compat.TrackGaps,
			compat.CompetingEffectors,
			compat.LastRewards,
			compat.Log10,
			compat.GaugeExtremes,
			compat.TerrainSystems,
			compat.FeaturesOnAPlane,
			compat.ForkWaits,
			compat.GlobalSensors,
			compat.ResourceSteps,
			compat.LostRequests,
			compat.FirstLookahead,
			compat.Bearings,
			compat.SettingSteps,
			ruleset.RoadNetworks.String(),
			ruleset.OSMAreas.String(),
			ruleset.MapUnits.String(),
			ruleset.GatesAndNames.String(),
			compat.CountPeriods,
			compat.WaitsAtHome,
		},
	}, slices.Concat(Parts(), own)...)
}

// whom is the argument of a function or command that is about one platform.
type whom struct {
	ID sim.EntityID `param:"platform"`
}
