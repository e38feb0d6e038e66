package spotcheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/sizing/footprint"
)

// This file compares two samples after an edit of the declarations. Their digests then differ in
// any case, since they cover the layout of states and the numbers of events.

// intended returns the advice for values that differ.
func intended(inSwarm bool) string {
	remedy := "translate the stored ones with sim.Convert"
	if inSwarm {
		remedy = "give them their earlier ones"
	}
	return "if constants have other numbers now, " + remedy + "; if you mean the change, and the stored " +
		"states keep their meaning, describe it in the model's Corrections; otherwise"
}

// refusal refuses the run of s for what schema has found in an edit.
func (s *Sample) refusal(why error) error {
	return refuse(fmt.Errorf("%w; the run is from %v", why, s.author()))
}

// checkConversions refuses a sim.Convert that may not be meant for the run. It repeats the stored
// sample only if the names do not settle that.
func (c *comparison) checkConversions(ctx context.Context, sc *Scenario) error {
	was := c.was
	if was.Declarations == nil || !c.change.IsEdit() || c.change.Purpose == Report {
		return nil
	}
	mapping := was.Declarations.mappingTo(c.now.Declarations)
	if mapping == nil || !mapping.ConvertsInPlace() {
		return nil
	}
	tally := mapping.NewTally()
	var stored schema.Hashes
	if was.At > 0 && was.ByName != nil && c.skipped == nil {
		p, err := sc.whole(was.End)
		if err != nil {
			return err
		}
		repeated := was.Declarations.mappingTo(declarationsOf(p)).NewTally()
		if _, err := sc.runUntil(ctx, p, was.At, was.mostEventsAfterEdit(), repeated); err == nil {
			tally, stored = repeated, was.ByName
		}
	}
	if err := tally.CheckConversions(stored); err != nil {
		return cmp.Or(ctx.Err(), was.refusal(err))
	}
	return nil
}

// mostEventsAfterEdit limits a repetition, to which new kinds and events may add many events.
func (s Start) mostEventsAfterEdit() uint64 { return 4 * (s.Events + mostEvents) }

// decideEdit repeats the stored sample, and compares what both programs have by name.
func (c *comparison) decideEdit(ctx context.Context, sc *Scenario) (Verdict, error) {
	was := c.was
	p, err := sc.whole(was.End)
	if err != nil {
		return Verdict{}, err
	}
	var common []*schema.Tally
	mapping := was.Declarations.mappingTo(declarationsOf(p))
	if mapping != nil {
		// The restore would refuse this too, but only once a job has taken over this program's sample.
		if err := mapping.UseSetup(p); err != nil && c.change.Purpose != Report {
			return Verdict{}, was.refusal(err)
		}
		common = append(common, mapping.NewTally())
	}
	again, err := sc.runUntil(ctx, p, was.At, was.mostEventsAfterEdit(), common...)
	if errors.Is(err, footprint.ErrFull) {
		c.skipped = err
		return c.decide()
	}
	c.now.setStart(again)
	c.compareStarts()
	switch {
	case ctx.Err() != nil:
		return Verdict{}, ctx.Err()
	case errors.Is(err, errTooManyEvents):
		c.change.Unchecked = "the start of the run was not compared, because it now has far more events"
	case err != nil && c.isCorrected():
		c.change.Unchecked = "the start of the run was not compared, because this program fails there"
	case err != nil:
		return Verdict{}, refuse(fmt.Errorf("the run is from %v, and this program fails in the first "+
			"%v (%v)", was.author(), was.At, err))
	case mapping == nil:
		c.change.Series = abridge(was.differingSeries(again))
		c.change.Unchecked = "its states and events were not compared"
	default:
		return c.compareByName(mapping, common[0])
	}
	return c.verdict(""), nil
}

func (c *comparison) compareByName(m *schema.Mapping, common *schema.Tally) (Verdict, error) {
	was := c.was
	var differences []string
	var inSwarm bool
	if was.ByName != nil {
		differences, inSwarm = common.Differences(was.ByName)
	} else {
		differences = was.olderDifferences(c.now.Start, m)
		c.change.Unchecked = "its states were not compared, because the run's sample is from an " +
			"earlier release: make sure that the stored fields and your constants keep their meaning"
	}
	if len(differences) == 0 {
		return c.verdict(""), nil
	}
	c.change.Values = abridge(differences)
	c.change.Excuse = cmp.Or(common.Excuse(was.ByName), c.excuseOfSetup(common))
	if c.change.Excuse == "" && !c.isCorrected() {
		reason := fmt.Sprintf("apart from its edited declarations, this program gives different "+
			"values in the first %v (%v)", was.At, c.change.Values)
		return Verdict{}, refuse(fmt.Errorf("the run is from %v, and %s; %s",
			was.author(), c.change.withStarts(reason), intended(inSwarm)))
	}
	return c.verdict(""), nil
}

// olderDifferences compares what a sample without hashes by name has.
func (s Start) olderDifferences(again Start, m *schema.Mapping) (names []string) {
	if m.HasSameEvents() && again.Events != s.Events {
		names = append(names, "the number of events")
	}
	for _, name := range s.differingSeries(again) {
		if !m.HasNewLabels(name) {
			names = append(names, "series "+name)
		}
	}
	return names
}
