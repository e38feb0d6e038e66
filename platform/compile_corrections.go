package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/scenario"
)

// filesRead tells which sorts of geographic files a scenario has read.
type filesRead struct {
	features, osmFeatures, heights, roads, tracks bool
	// gaps is set if an empty cell in a table of platforms has another value than 0.
	gaps bool
	// exports is set if the declaration of a known export has changed a value of a track.
	exports bool
}

// excludeCorrections declares the corrections of features that the scenario does not use.
func (c *compiler) excludeCorrections() {
	read := c.files.read
	earth := c.world.earth
	queues := c.hasPart("resource") || c.hasPart("dispatcher")
	for _, correction := range []struct {
		entry string
		used  bool
	}{
		{compat.AreaSides, read.features},
		{compat.Detours, c.hasPart("driver")},
		{compat.TrackGaps, read.tracks},
		{compat.CompetingEffectors, c.hasPart("effector")},
		{compat.LastRewards, c.hasPart("agent")},
		{compat.Log10, c.scripts.CallsLog10},
		{compat.TerrainSystems, read.heights},
		{compat.FeaturesOnAPlane, !earth && (read.features || read.roads || read.tracks)},
		{compat.GlobalSensors, earth && slices.ContainsFunc(c.world.templates, watches)},
		{compat.ResourceSteps, queues},
		{compat.LostRequests, queues},
		{compat.FirstLookahead, c.hasPart("dispatcher")},
		{compat.Bearings, c.hasSlot(hasRangeError)},
		{compat.SettingSteps, c.hasSlot(stepsOutsideQueues)},
		{compat.WaitsAtHome, c.hasSlot(iteratesOverChanges)},
		{ruleset.RoadNetworks.String(), read.roads || c.hasPart("driver") || c.hasPart("roads")},
		{ruleset.OSMAreas.String(), read.osmFeatures},
		{ruleset.MapUnits.String(), read.features || read.heights || read.roads},
		{ruleset.GatesAndNames.String(), c.hasPart("roads")},
		{compat.RoadTraffic, c.hasPart("roads") || c.hasPart("driver")},
		{compat.CountPeriods, c.hasSlot(hasCounts)},
		{compat.RosterGaps, read.gaps},
		{compat.KnownExports, read.exports},
		{compat.ManyLabels, c.hasSlot(exceedsLabels)},
		{compat.TimeShares, c.world.machines != nil},
		{compat.QueueLookahead, c.limits.zeroForQueues},
		{compat.Equilibrium, c.hasSlot(iteratesByDefault)},
		{compat.RadioDelay, c.world.usualDelay < defaultLookahead && c.hasSlot(hasUsualDelay)},
		{ruleset.QueueTies.String(), c.world.instant && (queues || c.hasPart("buffer"))},
		{ruleset.PromptStop.String(), c.world.instant && c.stops},
		{ruleset.BirthOrder.String(), c.world.instant && slices.ContainsFunc(c.world.templates, isSpawned)},
		{ruleset.CutHolds.String(), c.hasSlot(awaitsHold)},
		{ruleset.NamesInLoops.String(), c.scripts.FreesNameInLoop},
		{compat.RepeatingRules, slices.ContainsFunc(c.world.templates, hasRepeatingRule)},
		{compat.SharedLabels, c.hasSlot(sharesLabelsByDefault)},
		{compat.ChangingSettings, slices.ContainsFunc(c.world.templates, followsMoreThanSteps)},
		{compat.LateTracks, c.world.replay.beginsLate()},
		{compat.LateStops, c.limits.isSequentialToStop},
		{compat.FailedMachines, slices.ContainsFunc(c.world.templates, sparesMachine)},
		{compat.BlindSensors, slices.ContainsFunc(c.world.templates, mayHoldWhileBlind)},
		{compat.UnseenParents, c.world.testsUnnamedParents()},
		{compat.WithdrawnCommands, c.hasProcess((*process).withdraws)},
		{compat.OwnCommands, c.hasProcess(awaitsOwnEvent)},
		{compat.LastingEvents, c.hasProcess(awaitsLastingEvent) || c.hasSlot(repeatsBound)},
		{compat.FailingResources, c.hasSlot(failsWithoutSetting)},
	} {
		if !correction.used {
			c.builder.UnaffectedBy(correction.entry)
		}
	}
}

// hasSlot reports whether any part or service passes a test.
func (c *compiler) hasSlot(test func(*Slot) bool) bool {
	has := func(t *template) bool { return slices.ContainsFunc(t.slots, test) }
	return has(c.services) || slices.ContainsFunc(c.world.templates, has)
}

func (c *compiler) hasPart(name string) bool {
	return c.hasSlot(func(s *Slot) bool { return s.part.Name == name })
}

// sparesMachine reports whether a failure part without the setting parts has a machine beside it.
func sparesMachine(t *template) bool {
	failsAll := func(s *Slot) bool { return s.part.Name == "failure" && !s.Setting("parts").Exists() }
	isMachine := func(s *Slot) bool { return s.part.Name == "machine" }
	return slices.ContainsFunc(t.slots, failsAll) && slices.ContainsFunc(t.slots, isMachine)
}

func isSpawned(t *template) bool { return t.spawned }

func watches(t *template) bool { return len(t.watchers) > 0 }

func iteratesOverChanges(s *Slot) bool {
	return s.part.Name == "roads" && s.Setting("iterations").Exists() && s.Setting("changes").Exists()
}

func iteratesByDefault(s *Slot) bool {
	isSaid := s.Setting("iterations").Exists() || s.Setting("until_gap").Exists()
	return s.part.Name == "roads" && !isSaid && s.Setting("delays").Text() != "functions" && s.HasRunToItself()
}

func hasCounts(s *Slot) bool { return s.part.Name == "roads" && s.Setting("counts").Exists() }

func awaitsHold(s *Slot) bool {
	return slices.ContainsFunc(s.members, func(m *Member) bool { return m.AwaitedWith("hold") })
}

func hasUsualDelay(s *Slot) bool { return s.part.Name == "radio" && !s.Setting("delay").Exists() }

func hasRangeError(s *Slot) bool { return s.Setting("range_error").Exists() }

func stepsOutsideQueues(s *Slot) bool {
	ofQueue := slices.Contains([]string{"resource", "dispatcher", "responder"}, s.part.Name)
	return len(s.followed) > 0 && !ofQueue
}

func (c *compiler) hasProcess(test func(*process) bool) bool {
	has := func(t *template) bool { return slices.ContainsFunc(t.processes, test) }
	return slices.ContainsFunc(c.world.templates, has)
}

func awaitsOwnEvent(pr *process) bool {
	return pr.awaitsEvent(func(s *signal) bool { return pr.ownCommandOf(s) != nil })
}

func awaitsLastingEvent(pr *process) bool {
	return pr.awaitsEvent(func(s *signal) bool { return s.lasts != nil })
}

// repeatsBound reports whether a script hears a store's event that a command may repeat.
func repeatsBound(s *Slot) bool {
	if s.part.Name != "store" {
		return false
	}
	isHeard := func(name string) bool {
		return slices.ContainsFunc(s.signals, func(event *signal) bool {
			return event.name == name && event.scriptListeners(s.template) > 0
		})
	}
	fills := s.Uses("fill") || s.Uses("add") || s.Uses("set_drain")
	drains := s.Uses("take") || s.Uses("set_drain")
	return (fills && isHeard("full")) || (drains && isHeard("empty"))
}

// failsWithoutSetting reports whether a resource lacks on_failure, although it can fail.
func failsWithoutSetting(s *Slot) bool {
	if s.part.Name != "resource" || s.Setting("on_failure").Exists() {
		return false
	}
	isNamed := func(item scenario.Node) bool { return s.compiler.source.resolved(item).Text() == s.name }
	breaks := func(other *Slot) bool {
		if other.part.Name != "failure" {
			return false
		}
		parts := other.Setting("parts")
		return !parts.Exists() || slices.ContainsFunc(parts.Items(), isNamed)
	}
	return s.Uses("fail") || slices.ContainsFunc(s.template.slots, breaks)
}
