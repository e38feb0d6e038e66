package command

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// planJSON is the output of plan -o json.
type planJSON struct {
	Scenario string  `json:"scenario"`
	Model    string  `json:"model"`
	EndTime  float64 `json:"end_time_s"`
	// Sampled is the simulated time in which all events were run, and Reached where the last of
	// it ends.
	Sampled            float64      `json:"sampled_s"`
	Reached            float64      `json:"reached_s"`
	Entities           int          `json:"entities"`
	Agents             int          `json:"agents,omitempty"`
	Events             float64      `json:"events"`
	Lookahead          float64      `json:"lookahead_s"`
	EventsPerLookahead float64      `json:"events_per_lookahead"`
	Setup              float64      `json:"setup_s"`
	Latency            float64      `json:"latency_s"`
	Layouts            []layoutJSON `json:"layouts"`
	// Recommended is an index into Layouts.
	Recommended int        `json:"recommended"`
	Advice      string     `json:"advice"`
	Assumptions []string   `json:"assumptions"`
	Warnings    []string   `json:"warnings,omitempty"`
	Paging      pagingJSON `json:"paging"`
	// WithLookahead is nil unless the run has one region, and a lookahead would pay.
	WithLookahead *lookaheadJSON `json:"with_lookahead,omitempty"`

	run *sampledRun
	// holders counts those of Entities that only hold agents.
	holders int
	// isFull is set if the sample has ended for lack of memory.
	isFull bool
}

type layoutJSON struct {
	Nodes   int     `json:"nodes"`
	Workers int     `json:"workers"`
	Regions int     `json:"regions"`
	Wall    float64 `json:"wall_s"`
	// Setup is the time before the first event, which Wall does not include.
	Setup float64 `json:"setup_s"`
	// Memory is that of one node, or 0 if it is unknown.
	Memory uint64        `json:"memory_bytes"`
	Time   forecast.Time `json:"time"`
	// Sync is empty in one region, and without a sample.
	Sync string `json:"sync,omitempty"`
	// EventsPerRound is 0 unless the regions speculate.
	EventsPerRound float64 `json:"events_per_round,omitempty"`
	// PagedMemory is Memory with paging, without the states that are in use.
	PagedMemory uint64 `json:"paged_memory_bytes"`
}

func (r *sampledRun) describe(costs choice.Costs) *planJSON {
	s, program := r.sample, r.plan.Program
	p := &planJSON{
		Scenario: r.plan.Name, Model: program.Model.Name, EndTime: s.End.Seconds(), Sampled: s.Covered().Seconds(), Reached: s.Reached().Seconds(),
		Lookahead: program.Limits.Lookahead.Seconds(), Setup: r.setup.Seconds(), Latency: costs.Latency.Seconds(),
		Assumptions: r.assumptions(), Paging: r.outline.paging, run: r,
		Warnings: warning.Unaccepted(r.plan.Warnings, r.plan.AcceptWarnings),
	}
	p.Events, p.EventsPerLookahead = s.Events()
	p.Events, p.EventsPerLookahead = math.Round(p.Events), math.Round(p.EventsPerLookahead)
	for _, period := range s.Periods {
		if entities := period.Entities - len(program.Tiles); entities >= p.Entities {
			p.Entities, p.holders = entities, period.Holders
		}
		p.Agents = max(p.Agents, period.Agents)
	}
	var totals []float64
	for i, l := range r.layouts {
		row := layoutJSON{Nodes: l.Nodes, Workers: l.Workers, Regions: l.Regions, Time: s.Time(l, costs)}
		if i > 0 && l.Nodes == 1 && r.plan.Spec.Regions == 0 && row.Time.Total() > p.Layouts[0].Time.Total() {
			// the run would choose one region
			l = r.layouts[0]
			row.Regions = 1
			row.Time = p.Layouts[0].Time
		}
		if l.Regions > 1 {
			row.Sync = lbts.Conservative.String()
		}
		if trial := r.speculation; trial != nil && l.Nodes == 1 && row.Workers == trial.Layout.Workers {
			t, ok := s.SpeculativeTime(trial, costs)
			if name := lbts.Speculative.String(); ok && (t.Total() < row.Time.Total() || r.plan.Spec.Sync == name) {
				l = trial.Layout
				row.Regions, row.Time = l.Regions, t
				row.Sync, row.EventsPerRound = name, math.Ceil(float64(trial.Events)/float64(trial.Rounds))
			}
		}
		if pace := r.plan.Pace; pace > 0 {
			row.Time.Waiting += max(s.End.Seconds()/pace-row.Time.Total(), 0)
		}
		row.Wall = row.Time.Total()
		if r.memory.Peak > 0 {
			row.Memory = s.PerNode(l, r.memory)
			row.PagedMemory = s.PerNode(l, r.withPaging(r.memory))
		}
		row.Setup = p.Setup
		if l.Nodes > 1 {
			row.Setup *= 2 // the nodes set the run up after the command has
		}
		p.Layouts, totals = append(p.Layouts, row), append(totals, row.Setup+row.Wall)
	}
	// The workers of one process cost no more than one does.
	first := 0
	if len(totals) > 1 && p.Layouts[1].Nodes == 1 && totals[1] < totals[0] {
		first = 1
	}
	p.Recommended = first + forecast.Recommend(totals[first:])
	p.isFull = s.Full != nil
	p.Advice = p.advice()
	return p
}

// growthToMention is the factor by which the load must change within a sample to be mentioned.
const growthToMention = 1.25

// hasUnsampledPhases reports whether a sample has ended before the last phase of the first step.
func hasUnsampledPhases(s *forecast.Sample) bool {
	return s.IsWithinFirstStep() && s.Clock.PhasesBefore(s.Reached()) < s.Clock.Phases
}

// assumptions says what the forecast rests on besides the sample.
func (r *sampledRun) assumptions() (list []string) {
	s, p := r.sample, r.plan.Program
	add := func(format string, args ...any) { list = append(list, fmt.Sprintf(format, args...)) }
	if r.sweep != "" {
		add("%s. Its runs are spread over workers and nodes without waiting: use the one-worker time for each.", r.sweep)
	}
	if s.Skipped != nil {
		add("Between the periods, events that seem to affect no other entity were skipped: %s.", strings.Join(s.Skipped, ", "))
	}
	if hasUnsampledPhases(s) {
		add("The other phases, and those of later steps, cost as much as the sampled ones. If they differ, use a longer --sample.")
	} else if s.Done() < 0.9 {
		add("After %v, the load and the memory stay as they are at the end of the sample.", roundTo(s.Reached(), s.Reached()))
		switch growth := s.Growth(); {
		case growth > growthToMention:
			add("But the load was still rising, by a factor of %.1f: the run may take longer. Use a longer --sample.", growth)
		case growth < 1/growthToMention:
			add("But the load was still falling, to %.0f %%: the run may be shorter. Use a longer --sample.", 100*growth)
		}
	}
	isLateBurst := func(p forecast.Period) bool { return p.IsBurst && p.From > s.Reached()/100 }
	if late := slices.IndexFunc(s.Periods, isLateBurst); late >= 0 && s.Done() < 0.9 {
		add("The burst of events before %v does not recur.", s.Periods[late].To)
	}
	// A population that keeps doubling may need most of its memory in the last few steps.
	if g, ok := s.StillGrowing(); ok && s.Reached() < s.End && s.Skipped == nil {
		add("The population stops growing. But in the second half of the sample it grew from %s to %s %s: "+
			"the run may need far more time and memory.", summary.Group(uint64(g.From)), summary.Group(uint64(g.To)), g.What)
	}
	if s.Full != nil {
		add("The model needs no more memory than the sample. But that ended early, because %v.", s.Full)
	}
	if p.StopEvery > 0 && s.Reached() < s.End {
		add("The model does not stop the run before its end.")
	}
	if len(p.Agents)+len(p.Inputs) > 0 {
		add("There are no participants. A participant would make the run wait, and its inputs may change the load.")
	}
	if r.plan.Pace > 0 {
		add("The run keeps to its pace of %g; use --pace none to see how fast it could be.", r.plan.Pace)
	}
	if r.plan.Spec.Sync == lbts.Speculative.String() {
		add("--sync speculative is not used with a single region, or on several nodes.")
	}
	if r.speculation != nil {
		add("Speculation gains as much as in a trial with %d regions.", r.speculation.Layout.Regions)
	} else if r.plan.Spec.Sync == lbts.Speculative.String() && len(r.layouts) > 1 {
		add("All times are conservative ones, because speculation could not be measured in a trial.")
	}
	if r.trial != nil {
		add("Time slices, the scheduler's lock, cuts and merging cost the same as in a trial with %d regions.", r.trial.Layout.Regions)
	} else if len(r.layouts) > 1 {
		add("Time slices, the scheduler's lock and cuts have typical costs; they were not measured in a trial.")
	}
	if len(r.layouts) > 1 {
		add("Each worker has a processor to itself, as fast as this machine's. Checkpoints and results take no time.")
		if r.busyNote != "" {
			add("%s", r.busyNote)
		}
	}
	return list
}

func (p *planJSON) advice() string {
	chosen := p.Layouts[p.Recommended]
	last := p.Layouts[len(p.Layouts)-1]
	best := slices.MinFunc(p.Layouts, func(a, b layoutJSON) int { return cmp.Compare(a.Wall, b.Wall) })
	text := "Use " + chosen.name() + "."
	if speedup := p.Layouts[0].Wall / chosen.Wall; 4*speedup < float64(chosen.Nodes*chosen.Workers) {
		text += fmt.Sprintf(" That is only %.1f times as fast as one worker, so fewer may be enough.", speedup)
	}
	if chosen.EventsPerRound > 0 {
		text += fmt.Sprintf(" With --sync speculative, a window contains about %s.", wording.Counted(int(chosen.EventsPerRound), "event"))
	}
	switch {
	case p.isFull:
		return text + " But the model outgrew this machine's memory during the sample, so it may need more nodes."
	case p.run != nil && p.run.plan.Program.NeedsOneRegion():
		return text + " " + oneRegionAdvice(p.run.plan.Program)
	case last.Nodes == 1:
		return text
	case chosen == last:
		return text + " More nodes may be faster still: try a larger --nodes."
	case best.Nodes == 1:
		return text + " Nodes would not be faster; they help only if the model does not fit in memory."
	case chosen == best:
		return text + " More nodes would not be faster."
	}
	return text + " " + whyNot(best, chosen)
}

// oneRegionAdvice explains why a program has no other layout.
func oneRegionAdvice(p *sim.Program) string {
	reason, remedy := p.WhyOneRegion()
	text := "The model runs in one region only, because " + reason + "."
	if p.Steps.Activation == sim.OneAfterAnother { // whether a lookahead would pay takes another sample
		text += " To use more, " + remedy + "."
	}
	return text
}

// whyNot says why the layout with the shortest time in the table is not the chosen one.
func whyNot(fastest, chosen layoutJSON) string {
	text := fmt.Sprintf("%d nodes would take %s instead of %s",
		fastest.Nodes, roughly(fastest.Wall), roughly(chosen.Wall))
	setup := fastest.Setup - chosen.Setup
	saving := chosen.Wall - fastest.Wall - setup
	if saving <= 0 {
		return fmt.Sprintf("%s, but their setup would take %s longer.", text, roughly(setup))
	}
	return fmt.Sprintf("%s: use them if saving %s, setup included, is worth the extra machines.",
		text, roughly(saving))
}

func (l layoutJSON) name() string {
	workers := wording.Counted(l.Workers, "worker")
	if l.Nodes == 1 {
		return "one process with " + workers
	}
	return fmt.Sprintf("%d nodes with %s each", l.Nodes, workers)
}

// mostly names the largest parts of the time, until they make up three quarters of it.
func (l layoutJSON) mostly() string {
	terms := l.Time.Terms()
	slices.SortStableFunc(terms, func(a, b forecast.Term) int { return cmp.Compare(*b.Seconds, *a.Seconds) })
	var names []string
	for sum := 0.0; sum < 0.75*l.Wall; terms = terms[1:] {
		sum += *terms[0].Seconds
		names = append(names, fmt.Sprintf("%s %.0f %%", terms[0].Name, 100**terms[0].Seconds/l.Wall))
	}
	return strings.Join(names, ", ")
}

// sampled says how much of the run the sample covers.
func (p *planJSON) sampled() string {
	s := p.run.sample
	if s == nil {
		return fmt.Sprint("nothing: ", p.run.tooLarge)
	}
	skipped := (p.Reached - p.Sampled) / p.EndTime
	share := fmt.Sprintf("%.2g %%", min(100*(s.Done()-skipped), 99))
	switch covered := sim.Time(s.Covered()); {
	case covered >= s.End:
		return fmt.Sprintf("the whole run, to %v", s.End)
	case s.IsWithinFirstStep() && covered <= sim.Time(s.Clock.End):
		return fmt.Sprintf("%d %% of the phases of the first step (%s of the run)",
			100*s.Clock.PhasesBefore(covered)/s.Clock.Phases, share)
	case covered < s.Reached():
		return fmt.Sprintf("%s of %v, in periods up to %v", share, s.End, roundTo(s.Reached(), s.Reached()))
	}
	return fmt.Sprintf("the first %v of %v (%s)", roundTo(s.Reached(), s.Reached()), s.End, share)
}

func (p *planJSON) print(w io.Writer) error {
	var b bytes.Buffer
	events := summary.Group(uint64(min(p.Events, math.MaxInt64)))
	if p.Sampled < p.EndTime {
		events = "about " + short(p.Events)
	}
	if p.run.sample == nil {
		events = "unknown"
	} else if p.Lookahead > 0 {
		events += fmt.Sprintf("; %s per lookahead of %v", summary.Group(uint64(p.EventsPerLookahead)), p.run.plan.Program.Limits.Lookahead)
	}
	facts := [][2]string{{"scenario", p.Scenario}, {"model", p.Model}, {"sampled", p.sampled()}}
	if p.Agents > 0 || p.holders > 0 {
		facts = append(facts, [2]string{"agents", summary.Group(uint64(p.Agents))})
	}
	if p.holders == 0 || p.Entities > p.holders {
		facts = append(facts, [2]string{"entities", summary.Group(uint64(p.Entities - p.holders))})
	}
	for _, fact := range slices.Concat(facts, [][2]string{
		{"events", events}, {"setup", roughly(p.Setup) + ", in addition to each time below; twice that on nodes"},
		{"latency", sim.FromSeconds(p.Latency).String() + " for a round trip"},
	}, p.pagingFacts()) {
		fmt.Fprintf(&b, "%-10s %s\n", fact[0], summary.OneLine(fact[1]))
	}
	fmt.Fprint(&b, "\nEstimates for the whole run:")
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nNODES\tWORKERS EACH\tTIME\tMEMORY EACH\tSYNC\tMOSTLY")
	for _, l := range p.Layouts {
		wall, memory := "unknown", "unknown"
		if p.run.sample != nil {
			wall = roughly(l.Wall)
		}
		if l.Memory > 0 {
			memory = bytesize.Format(l.Memory)
		}
		fmt.Fprintf(table, "%d\t%d\t%s\t%s\t%s\t%s\n", l.Nodes, l.Workers, wall, memory, cmp.Or(l.Sync, "-"), l.mostly())
	}
	_ = table.Flush() // Writing to a buffer cannot fail.
	fmt.Fprintf(&b, "\n%s\n", p.Advice)
	if p.WithLookahead != nil {
		p.WithLookahead.print(&b)
	}
	if len(p.Assumptions) > 0 {
		fmt.Fprintln(&b, "\nThis assumes:")
	}
	for _, line := range p.Assumptions {
		fmt.Fprintf(&b, "  %s\n", summary.OneLine(line))
	}
	_, err := w.Write(b.Bytes())
	return err
}
