package command

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func (e *Env) statusCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status [JOB | WHERE] [flags]",
		Short: "Show the status of cluster jobs, or of a sweep or run",
		Long: `Lists the jobs of a cluster, or describes one. For a job in an HLA federation, it also shows each federate's time,
lookahead and request, and what it is waiting for.

The table has the newest 100 jobs that have ended, unless --all is given. If the nodes have --keep-ended, it shows until
when each is kept.

WHERE is the --out of a sweep, a directory or an object store, and needs no cluster. The status of that sweep has its runs,
the parts at work, the time left and the estimates so far. Nothing is changed there. WHERE may also be the --data or
--archive of a run, whose latest checkpoint says how far it has come.

` + clientCodes,
		Args: oneJob,
	}
	all := cmd.Flags().Bool("all", false, "list all jobs that have ended, however many (always so with -o json)")
	usageCSV := cmd.Flags().String("usage-csv", "", "with the WHERE of a sweep: write each run's host, time and peak memory to `FILE`")
	ofPlace := func(ctx context.Context, where string, f *clientFlags) error {
		if err := NotEmpty(cmd.Flags(), "usage-csv"); err != nil {
			return err
		}
		return e.statusOfPlace(ctx, where, f.format.Text, *usageCSV)
	}
	return e.jobOrPlaceCommand(cmd, ofPlace, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		if cmd.Flags().Changed("usage-csv") {
			return usage.Errorf("--usage-csv needs the --out of a sweep, as in status out/day-sweep: a cluster does not keep these figures")
		}
		job := cmp.Or(args...)
		k, jobs, err := e.askStatus(ctx, c, job)
		switch {
		case err != nil:
			return err
		case f.format.Text == "json":
			return e.PrintJSON(newStatusJSON(k, jobs))
		case job != "":
			return e.describeJob(jobs[0])
		}
		return e.listJobs(k, jobs, *all)
	})
}

// askStatus returns the status of one job or of all, and warns if the answer may be stale.
func (e *Env) askStatus(ctx context.Context, c *api.Client, job string) (api.ClusterStatus, []api.JobStatus, error) {
	k, jobs, err := c.Status(ctx, job)
	if err == nil && k.Old != "" {
		fmt.Fprintf(e.Stderr, "%s: this may be stale: %s\n", e.Program, summary.OneLine(k.Old))
	}
	return k, jobs, err
}

// statusJSON is the output of status -o json. Its keys and their order are stable.
type statusJSON struct {
	Cluster string    `json:"cluster"`
	Node    string    `json:"node"`
	Leader  string    `json:"leader"`
	Term    uint64    `json:"term"`
	Jobs    []jobJSON `json:"jobs"`
	// Old is the reason why this status may be stale, or empty.
	Old string `json:"old,omitempty"`
}

type jobJSON struct {
	ID        string        `json:"id"`
	Name      string        `json:"name"`
	Phase     control.Phase `json:"phase"`
	Submitted string        `json:"submitted,omitempty"`
	Spec      control.Spec  `json:"spec"`
	Members   []string      `json:"members"`
	Regions   int           `json:"regions"`
	Epoch     uint64        `json:"epoch"`
	Recorder  string        `json:"recorder,omitempty"`
	Reason    string        `json:"reason,omitempty"`
	Progress  *progressJSON `json:"progress,omitempty"`
	// Checkpoint is the newest checkpoint.
	Checkpoint *savedJSON `json:"checkpoint,omitempty"`
	// CheckpointTrouble is the reason why a later checkpoint could not be stored.
	CheckpointTrouble string `json:"checkpoint_trouble,omitempty"`
	// Recoveries is the number of recoveries.
	Recoveries int `json:"recoveries"`
	// LastLoss is the cause of the last recovery.
	LastLoss string `json:"last_loss,omitempty"`
	// LackingLabels lists the labels to which the scenario ties regions, and that no member has.
	LackingLabels []string `json:"lacking_labels,omitempty"`
	// Archived is the number of the newest checkpoint in the archive.
	Archived uint64 `json:"archived,omitempty"`
	// ArchiveTrouble is the reason why copying to the archive fails.
	ArchiveTrouble string `json:"archive_trouble,omitempty"`
	From           string `json:"from,omitempty"`
	// Key is the key of the submission.
	Key string `json:"key,omitempty"`
	// Stops describes when and why nodes were stopped.
	Stops []string `json:"stops,omitempty"`
	// Load is omitted until the job has regions.
	Load *loadJSON `json:"load,omitempty"`
	// State is Phase, or "queued" or "stopped".
	State string `json:"state"`
	Owner string `json:"owner,omitempty"`
	// Place is the place in the queue, counting from 1.
	Place int `json:"place,omitempty"`
	// Federates is omitted unless the job takes part in a federation.
	Federates []participant.Federate `json:"federates,omitempty"`
	// Nodes are those that the job has now, also if it is a sweep.
	Nodes    []string `json:"nodes,omitempty"`
	MinNodes int      `json:"min_nodes,omitempty"`
	MaxNodes int      `json:"max_nodes,omitempty"`
	// KeptUntil is when a job that has ended is deleted.
	KeptUntil string `json:"kept_until,omitempty"`
	// Predicted is omitted if neither the start nor the end is known.
	Predicted predictedJSON `json:"predicted,omitzero"`
}

type progressJSON struct {
	Phase  control.Phase `json:"phase"`
	Time   float64       `json:"time_s"`
	End    float64       `json:"end_time_s"`
	Events uint64        `json:"events"`
	Rate   float64       `json:"events_per_s"`
	Wall   float64       `json:"wall_s"`
	// Pace is the limit in simulated seconds per wall second. 0 means unlimited.
	Pace   float64   `json:"pace,omitempty"`
	Reason string    `json:"reason,omitempty"`
	Cause  api.Cause `json:"cause,omitempty"`
	// Sweep is omitted for a single run.
	Sweep api.SweepProgress `json:"sweep,omitzero"`
	// Stretch is omitted at full detail.
	Stretch int `json:"stretch,omitempty"`
}

func newStatusJSON(k api.ClusterStatus, jobs []api.JobStatus) statusJSON {
	out := statusJSON{k.Cluster, k.Node, k.Leader, k.Term, []jobJSON{}, k.Old}
	for _, j := range jobs {
		job := jobJSON{ID: j.ID, Name: j.Name, Phase: j.Phase, Submitted: Stamp(j.Submitted), Spec: j.Spec, Members: append([]string{}, j.Members...),
			Regions: j.Regions, Epoch: j.Epoch, Recorder: j.Recorder, Reason: j.Reason, Checkpoint: newSavedJSON(j.Checkpoint),
			Recoveries: j.Recoveries, LastLoss: j.LastLoss, Archived: j.Archived, ArchiveTrouble: j.ArchiveTrouble, From: j.From,
			LackingLabels: j.LackingLabels, Federates: federatesOf(j),
			Key: j.Key, Stops: j.Stops, Load: newLoadJSON(jobLoad(j)), State: j.State, Owner: j.Owner, Place: j.Place}
		job.Nodes = j.Nodes
		job.MinNodes, job.MaxNodes = j.MinNodes, j.MaxNodes
		job.KeptUntil = Stamp(j.KeptUntil)
		job.Predicted = predictedJSON{Stamp(j.PredictedStart), Stamp(j.PredictedEnd), j.PredictedFrom}
		if j.Progress != nil {
			job.Progress = new(newProgressJSON(*j.Progress))
			job.CheckpointTrouble = j.Progress.CheckpointTrouble
		}
		out.Jobs = append(out.Jobs, job)
	}
	return out
}

func newProgressJSON(p api.Progress) progressJSON {
	now, end := p.Now.Seconds(), p.End.Seconds()
	if max(now, end) >= 1 {
		now, end = toMillis(now), toMillis(end) // a shorter run keeps its full precision
	}
	return progressJSON{
		Phase: p.Phase, Time: now, End: end, Events: p.Events, Rate: math.Round(p.Rate),
		Wall: toMillis(p.Wall.Seconds()), Pace: p.Pace, Reason: p.Reason, Cause: p.Cause, Sweep: p.Sweep, Stretch: p.Stretch,
	}
}

// toMillis rounds seconds to milliseconds.
func toMillis(s float64) float64 { return math.Round(s*1000) / 1000 }

// Stamp formats a wall time, or returns "" for the zero time.
func Stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

// mostEndedShown is the number of ended jobs in the table of status, without --all.
const mostEndedShown = 100

// withoutOldest returns jobs without those that have ended and are not among the newest.
func withoutOldest(jobs []api.JobStatus) (shown []api.JobStatus) {
	ended := 0
	for _, j := range slices.Backward(jobs) {
		if j.Phase.Ended() {
			ended++
		}
		if !j.Phase.Ended() || ended <= mostEndedShown {
			shown = append(shown, j)
		}
	}
	slices.Reverse(shown)
	return shown
}

func (e *Env) listJobs(k api.ClusterStatus, jobs []api.JobStatus, all bool) error {
	if err := e.Printf("cluster %s, leader %s\n", summary.OneLine(k.Cluster), summary.OneLine(cmp.Or(k.Leader, "none"))); err != nil {
		return err
	}
	if len(jobs) == 0 {
		return e.Printf("no jobs\n")
	}
	if shown := withoutOldest(jobs); !all && len(shown) < len(jobs) {
		if err := e.Printf("older jobs that have ended: %d; --all lists them\n", len(jobs)-len(shown)); err != nil {
			return err
		}
		jobs = shown
	}
	rows := [][]string{{"JOB", "NAME", "PHASE", "DONE", "EVENTS", "SAVED", "NODES", "OWNER", "PRIORITY", "PLACE", "STARTS", "ENDS", "KEPT", "REASON"}}
	for _, j := range jobs {
		done := ""
		events := ""
		reason := j.Reason
		if p := j.Progress; p != nil {
			done = percent(*p)
			if p.Events > 0 {
				events = summary.Group(p.Events)
			}
			reason = cmp.Or(reason, p.Reason, p.CheckpointTrouble)
		}
		saved := ""
		if c := j.Checkpoint; c != nil && (!j.Phase.Ended() || c.Copies != nil) {
			saved = fmt.Sprintf("%d at %v", c.Number, wording.SpokenTime(c.At))
		}
		starts := howSoon(j.PredictedStart, time.Now())
		ends := howSoon(j.PredictedEnd, time.Now())
		rows = append(rows, []string{j.ID, j.Name, j.State, done, events, saved, strings.Join(shownNodes(j), ","),
			j.Owner, unlessZero(j.Spec.Priority), unlessZero(j.Place), starts, ends, keptUntil(j), inOneLine(e.named(cmp.Or(reason, j.ArchiveTrouble)))})
	}
	if err := e.Table(withoutEmpty(rows, "OWNER", "PRIORITY", "PLACE", "STARTS", "ENDS", "KEPT")); err != nil {
		return err
	}
	return cmp.Or(e.describeCurrentLoad(jobs), e.describeFederates(jobs...))
}

// keptUntil returns the day on which a job is deleted, in UTC, or "".
func keptUntil(j api.JobStatus) string {
	if j.KeptUntil.IsZero() {
		return ""
	}
	return j.KeptUntil.UTC().Format(time.DateOnly)
}

// inOneLine joins the lines of a reason, for a cell of a table.
func inOneLine(reason string) string { return strings.ReplaceAll(reason, "\n", "; ") }

// unlessZero formats n, or returns "" for 0.
func unlessZero(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}

// withoutEmpty removes those of the named columns that are empty below the header.
func withoutEmpty(rows [][]string, columns ...string) [][]string {
	for _, name := range columns {
		i := slices.Index(rows[0], name)
		if slices.ContainsFunc(rows[1:], func(row []string) bool { return row[i] != "" }) {
			continue
		}
		for k := range rows {
			rows[k] = slices.Delete(rows[k], i, i+1)
		}
	}
	return rows
}

// percent formats the completed fraction of a run, or of a sweep's runs.
func percent(p api.Progress) string {
	if all := p.Sweep.Runs + p.Sweep.Left; all > 0 {
		return fmt.Sprintf("%d %%", 100*p.Sweep.Runs/all)
	}
	if p.End <= 0 {
		return ""
	}
	return strconv.Itoa(int(100*p.Done)) + " %"
}

// reached returns the known facts about a job's progress.
func reached(p api.Progress) (facts [][2]string) {
	switch {
	case p.Sweep.Status != "":
		facts = append(facts, [2]string{"sweep", p.Sweep.Status}, [2]string{"done", percent(p)})
	case p.End > 0:
		facts = append(facts, [2]string{"time", fmt.Sprintf("%v of %v", roundTo(p.Now, p.End), p.End)}, [2]string{"done", percent(p)})
	case p.Now > 0:
		facts = append(facts, [2]string{"time", p.Now.String()})
	}
	if p.Events > 0 {
		facts = append(facts, [2]string{"events", summary.Group(p.Events)}, [2]string{"rate", short(p.Rate) + " events/s"})
	}
	if p.Pace > 0 {
		facts = append(facts, [2]string{"pace", fmt.Sprintf("%g", p.Pace)})
	}
	if p.Stretch > 0 {
		facts = append(facts, [2]string{"detail", stretchText(p.Stretch)})
	}
	if p.Wall > 0 {
		facts = append(facts, [2]string{"wall", p.Wall.Round(time.Millisecond).String()})
	}
	return facts
}

// savedFacts returns the facts about a job's checkpoints.
func savedFacts(j api.JobStatus) (facts [][2]string) {
	facts = append(facts, [2]string{"from", j.From})
	if j.Checkpoint != nil {
		facts = append(facts, [2]string{"saved", checkpointText(j.Checkpoint)})
	}
	facts = append(facts, [2]string{"kept until", Stamp(j.KeptUntil)})
	if j.Progress != nil {
		facts = append(facts, [2]string{"not saved", j.Progress.CheckpointTrouble})
	}
	if j.Archived > 0 {
		facts = append(facts, [2]string{"archived", fmt.Sprintf("checkpoint %d", j.Archived)})
	}
	facts = append(facts, [2]string{"recoveries", unlessZero(j.Recoveries)})
	for _, stop := range j.Stops {
		facts = append(facts, [2]string{"stop", stop})
	}
	return append(facts, [2]string{"last loss", j.LastLoss}, [2]string{"archive", j.ArchiveTrouble})
}

func (e *Env) describeJob(j api.JobStatus) error {
	facts := [][2]string{{"job", j.ID}, {"name", j.Name}, {"key", j.Key}, {"owner", j.Owner}, {"phase", j.State},
		{"place", unlessZero(j.Place)}, {"priority", unlessZero(j.Spec.Priority)}, {"submitted", Stamp(j.Submitted)}}
	if limit := j.Spec.TimeLimit; limit > 0 {
		facts = append(facts, [2]string{"time limit", (sim.Duration(limit) * sim.Millisecond).String()})
	}
	facts = append(facts, [2]string{"nodes", strings.Join(shownNodes(j), ", ")}, [2]string{"needs", neededNodes(j)},
		[2]string{"recorder", j.Recorder}, [2]string{"apart", control.Untied(j.LackingLabels)})
	facts = append(facts, [2]string{"regions", unlessZero(j.Regions)})
	reason := j.Reason
	if p := j.Progress; p != nil {
		facts = append(facts, reached(*p)...)
		reason = cmp.Or(reason, p.Reason)
	}
	facts = append(facts, predictedFacts(j, time.Now())...)
	facts = append(facts, savedFacts(j)...)
	if err := e.printFacts(append(facts, [2]string{"reason", inOneLine(e.named(reason))})); err != nil {
		return err
	}
	return cmp.Or(e.describeLoad(j), e.describeFederates(j))
}
