package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	fastjson "github.com/goccy/go-json"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
)

const (
	// maxOutputs is how many outputs a table can have.
	maxOutputs = 200
	// maxError is how many bytes of an error are kept.
	maxError = 2000
	// maxRowWarnings is how many warnings of a run are kept, besides the first with each code.
	maxRowWarnings = 10
	// seriesPrefix begins the outputs that are statistics of a series, such as series.wait.mean.
	seriesPrefix = "series."
)

// Row is the outcome of one replication.
type Row struct {
	Point       int    `json:"point"`
	Replication int    `json:"replication"`
	Events      uint64 `json:"events,omitempty"`
	Digest      string `json:"digest,omitempty"`
	// Corrections is the length of the model's Corrections, in a row without an error.
	Corrections int `json:"corrections,omitempty"`
	// Rules is the rule version of such a row. Older rows have none; see ruleVersion.
	Rules ruleset.Version `json:"rules,omitempty"`
	// RoundedSums is set if such a row lacks the exact sums that its rule version has.
	RoundedSums bool `json:"rounded_sums,omitempty"`
	// Arithmetic names the architecture whose floating-point results such a row has. Older rows
	// name none.
	Arithmetic string `json:"arithmetic,omitempty"`
	// Key stands for the point's values and seeds, by which another design recognises a stored run.
	Key string `json:"key,omitempty"`
	// At is the position of a fit's point, which a worker cannot derive from its number.
	At []float64 `json:"at,omitempty"`
	// Outputs are float64, bool, or nil where the model's result is not finite.
	Outputs map[string]any `json:"outputs,omitempty"`
	// Infinite has the sign of each output that is nil because it is infinite.
	Infinite map[string]int `json:"infinite,omitempty"`
	// NullBooleans names the outputs that are nil, but are booleans when they have a value.
	NullBooleans []string `json:"null_booleans,omitempty"`
	// Units is sim.ResultsInfo.Units, in the first replication of a point.
	Units map[string]string `json:"units,omitempty"`
	// Own is sim.ResultsInfo.Own, in the first replication of a point and in a row with OnlyOwn.
	Own []string `json:"own,omitempty"`
	// Random says whether the run has drawn random numbers, in the first replication of a point.
	// Older rows do not say.
	Random *bool `json:"random,omitempty"`
	// Fixed names those of Own that follow from the parameters alone, in the first replication of a
	// point. Older rows do not say.
	Fixed []string `json:"fixed,omitempty"`
	// OnlyOwn is set if the run had too many outputs, so that the row keeps only those of Own and
	// those that the sweep names.
	OnlyOwn bool `json:"only_own,omitempty"`
	// Curves has the series that the sweep follows over time.
	Curves map[string]Curve `json:"curves,omitempty"`
	// Declared names series of the model, if one that the sweep follows is not among them.
	Declared []string `json:"declared,omitempty"`
	// Flows has the traffic of the networks that have sim.Flows, if the sweep varies anything.
	Flows []RunFlows `json:"flows,omitempty"`
	// Margins says how far outputs may be off, if the sweep varies anything.
	Margins map[string]sim.Margin `json:"margins,omitempty"`
	// Tables has the files of the tables that the sweep keeps.
	Tables []TableFile `json:"tables,omitempty"`
	// DeclaredTables names the tables of the model, if one that the sweep keeps is not among them.
	DeclaredTables []string `json:"declared_tables,omitzero"`
	// Unrepeatable names what differed when this run was repeated in a fresh worker. From then on,
	// only rows with Isolated count.
	Unrepeatable []string `json:"unrepeatable,omitempty"`
	// Isolated is set if a worker has performed this run of a user's own model before any other.
	Isolated bool `json:"isolated,omitempty"`
	// After is what the worker had done before this run. Older rows do not say.
	After WorkerPast `json:"after,omitzero"`
	// Confirms is the After of a row that this row has repeated with the same results.
	Confirms WorkerPast `json:"confirms,omitzero"`
	// Warnings are those that a single run would give: about the model, its results and its input.
	Warnings []string `json:"warnings,omitempty"`
	Error    string   `json:"error,omitempty"`
	// Refused is set if the error is a refusal, which ends the sweep whatever on_error says.
	Refused bool `json:"refused,omitempty"`
	// Timeout is the limit that the run has exceeded, if that is the error.
	Timeout time.Duration `json:"timeout,omitempty"`
	// Build is the hash of the executable that has computed the row. Older rows have none.
	Build string `json:"build,omitempty"`
	// Commit is the commit of that executable, if it is known to hold the model.
	Commit string `json:"commit,omitempty"`
	// Usage is zero in older rows, and in those of a cluster.
	Usage RunUsage `json:"usage,omitzero"`

	// combined has the builds of the rows that combine has merged into this one.
	combined []spotcheck.Build
	// rank is counted.rank, in a row that a fileLedger has read.
	rank int
	// encoded is the JSON in which a worker has sent the row, for the ledger. Whoever changes the row
	// must set it to nil.
	encoded []byte
}

// output returns an output as a float64 that may be infinite, a bool, or nil.
func (r Row) output(name string) any {
	if sign := r.Infinite[name]; sign != 0 {
		return math.Inf(sign)
	}
	key, _ := resultpath.Find(r.Outputs, name)
	return r.Outputs[key]
}

// complete adds the named outputs whose labels never occurred in the run.
func (r Row) complete(names []string) {
	for _, name := range names {
		if key, found := resultpath.Find(r.Outputs, name); found && key != name {
			r.Outputs[name] = r.Outputs[key]
		}
	}
}

func (r *Row) setInfinite(name string, sign int) {
	if r.Infinite == nil {
		r.Infinite = map[string]int{}
	}
	r.Infinite[name] = sign
}

// combine merges two rows of one replication. The result does not depend on their order. A success
// beats a failure, any other failure beats a timeout, and a longer timeout beats a shorter one.
func (r Row) combine(other Row) Row {
	switch {
	case r.Error == "" && other.Error == "":
		if r.Outputs == nil {
			r, other = other, r
		}
		if other.Build != r.Build || other.combined != nil {
			r.combined = other.addBuilds(r.combined)
		}
		if other.Usage.Wall > r.Usage.Wall {
			r.Usage = other.Usage
		}
		r.Isolated = r.Isolated && other.Isolated
		r.After = other.After // It goes with the outputs.
		r.Tables = joinTables(r.Tables, other.Tables)
		r.Corrections = min(r.Corrections, other.Corrections)
		maps.Copy(r.Outputs, other.Outputs)
		if other.OnlyOwn {
			r.OnlyOwn, r.Own = true, other.Own
		}
		for name, c := range other.Curves {
			r.setCurve(name, c)
		}
		for name, sign := range other.Infinite {
			r.setInfinite(name, sign)
		}
		r.NullBooleans = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.NullBooleans, other.NullBooleans))))
		if len(r.Fixed) == 0 {
			r.Fixed = other.Fixed
		}
		if len(r.Flows) == 0 || (!hasTotals(r.Flows) && len(other.Flows) > 0) ||
			(hasTotals(other.Flows) && hasMargins(other.Flows)) {
			r.Flows = other.Flows
		}
		if len(r.Margins) == 0 {
			r.Margins = other.Margins
		}
		if len(r.Warnings) == 0 {
			r.Warnings = other.Warnings
		}
		return r
	case r.Error == "", other.Timeout > 0 && (r.Timeout == 0 || r.Timeout > other.Timeout):
		return r
	}
	return other
}

// clip truncates a message to maxError bytes and makes it valid UTF-8.
func clip(text string) string { return strings.ToValidUTF8(text[:min(len(text), maxError)], "?") }

func (r Row) timedOut(limit time.Duration) Row {
	r.Timeout = limit
	return r.failedWith(fmt.Sprintf("it did not end within sweep.timeout (%v)", limit))
}

func (r Row) failedWith(reason string) Row {
	r.Error = clip(reason)
	return r
}

// Replicate runs one replication in this process, in the given number of regions. If it returns
// because of ctx or the timeout, model code that hangs keeps running.
func (s *Sweep) Replicate(ctx context.Context, point, replication, regions int) Row {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r, task := &replicator{Sweep: s, regions: regions}, Row{Point: point, Replication: replication}
	row, err := workers.CallWithTimeout(ctx, s.Timeout, func() Row { return r.run(ctx, task) })
	switch {
	case errors.Is(err, workers.ErrTimeout):
		return task.timedOut(s.Timeout)
	case err != nil:
		return task.failedWith(err.Error())
	}
	return row
}

// replicator caches the last point, since the next replication is most likely of the same point.
type replicator struct {
	*Sweep
	regions int
	point   int
	variant *scenario.Variant
	tables  tableWriter
	spare   node.SpareMemory
	// saver is nil unless the runs take checkpoints, and checkpoints are those of the current run.
	saver       *runSaver
	checkpoints *replicate.Checkpoints
	// cannotContinue is set if the latest run could not use its checkpoint.
	cannotContinue bool
	meter          usageMeter
	// fault is the reply.Fault of the latest run.
	fault string
	// setup is the reply.Setup of the latest run.
	setup time.Duration
	// history is nil unless this is a worker of a user's own model.
	history *workerHistory
}

func (r *replicator) run(ctx context.Context, row Row) Row {
	began := time.Now()
	if row.At != nil && !slices.Equal(row.At, r.Template.Position(row.Point)) {
		if err := r.Template.Place(row.Point, row.At); err != nil {
			return row.failedWith(err.Error())
		}
		r.variant = nil
	}
	if r.variant == nil || r.point != row.Point {
		v, err := r.Template.At(row.Point)
		if err != nil {
			return r.failed(row, err)
		}
		r.point, r.variant = row.Point, v
	}
	r.setup = time.Since(began)
	o := r.runOptions(row.Point, row.Replication)
	o.Regions = r.regions
	o.Spare = &r.spare
	o.Checkpoints = r.checkpoints
	o.Tables = r.tables.request(r.KeepTables)
	var described *sim.ResultsInfo
	var aboutInput []string
	var program *sim.Program
	draws := newDrawWatch(row.Replication)
	result, err := replicate.Run(ctx, func(seed uint64, antithetic bool) (*sim.Program, error) {
		began := time.Now()
		p, warnings, err := r.variant.ProgramAndWarnings(seed, antithetic)
		r.setup += time.Since(began)
		aboutInput = warnings
		draws.follow(p)
		if err == nil && o.Split == nil {
			described = p.ResultsInfo()
			program = p
			r.skipUnreadShares(described)
		}
		return p, err
	}, o)
	r.cannotContinue = errors.Is(err, replicate.ErrCannotContinue)
	if err == nil {
		err = r.setFlows(&row, program, result)
	}
	if err == nil {
		err = r.setCurves(&row, result)
	}
	if err == nil {
		err = r.setTables(&row, program, o.Tables)
	}
	if err != nil {
		row.Refused = isRefusal(err)
		return r.failed(row, err)
	}
	row.Events, row.Digest = result.Events, fmt.Sprintf("%016x", result.Digest)
	row.Random = draws.found()
	row.Corrections = len(r.Template.Model.Corrections)
	row.Rules = max(r.rules(), ruleset.Spared)
	row.RoundedSums = r.roundsSums()
	row.Arithmetic = arithmetic.Of(r.Template.Model)
	if len(r.Template.Factors) > 0 {
		row.Margins = result.Margins
	}
	if r.setOutputs(&row, result); described != nil {
		maps.Copy(row.Outputs, described.Absent)
		if row.complete(r.wanted); r.describesPoint(row.Replication) {
			row.Units, row.Own = described.Units, described.Own
			row.Fixed = fixedResults(described)
		}
		r.narrowRow(&row, described.Own)
	}
	row.Warnings = r.keptWarnings(result.Warnings, aboutInput)
	return row
}

// setOutputs keeps all results unless there are too many, so that choosing other outputs later
// repeats no run. Of the shares of machines, it keeps only those that are named.
func (s *Sweep) setOutputs(row *Row, r replicate.Result) {
	results := decodeResults(r.Results)
	shares := s.takeShares(results)
	all := map[string]any{}
	for name, v := range results {
		flatten(all, name, v)
	}
	if len(all) > maxOutputs && len(s.Outputs) > 0 {
		maps.DeleteFunc(all, func(name string, _ any) bool { return !s.shows(name) && !s.isRatioTerm(name) })
	}
	maps.Copy(all, shares)
	for name, sign := range r.Infinite {
		if _, kept := all[name]; kept {
			row.setInfinite(name, sign)
		}
	}
	for _, name := range s.wanted {
		rest, ok := strings.CutPrefix(name, seriesPrefix)
		dot := strings.LastIndex(rest, ".")
		t, declared := r.Series[rest[:max(dot, 0)]]
		if !ok || !declared {
			continue
		}
		v, known := map[string]float64{"count": float64(t.Count), "sum": t.Sum, "mean": t.Mean, "min": t.Min, "max": t.Max, "last": t.Last}[rest[dot+1:]]
		if known {
			all[name] = nil
			if finite(v) {
				all[name] = v
			} else if !math.IsNaN(v) {
				row.setInfinite(name, int(math.Copysign(1, v)))
			}
		}
	}
	row.Outputs, row.NullBooleans = all, r.NullBooleans
}

// decodeResults returns what it can decode, which is nothing for a model without results.
func decodeResults(data json.RawMessage) (results map[string]any) {
	if fastjson.Unmarshal(data, &results) != nil {
		results = nil
		_ = json.Unmarshal(data, &results) // It goes on after a number beyond the range of floats.
	}
	return results
}

// flatten adds the numbers and booleans in a decoded JSON value, under names such as
// stations.2.wait.
func flatten(to map[string]any, name string, value any) {
	switch v := value.(type) {
	case float64, bool, nil:
		// A key "a.b" clashes with the nested a.b, and which comes first depends on map order.
		if _, clash := to[name]; clash {
			v = nil
		}
		to[name] = v
	case []any:
		for i, item := range v {
			flatten(to, name+"."+strconv.Itoa(i), item)
		}
	case map[string]any:
		for key, item := range v {
			flatten(to, name+"."+key, item)
		}
	}
}

// shows reports whether an output belongs in the tables.
func (s *Sweep) shows(name string) bool {
	hidden := strings.HasPrefix(name, seriesPrefix) || standsForAnyLabel(name) || s.isShare(name)
	return (len(s.Outputs) == 0 && !hidden) || s.names(name)
}

// standsForAnyLabel reports whether an output only holds the value for labels that never occurred.
func standsForAnyLabel(name string) bool {
	return strings.Contains(name, resultpath.ByLabel+"."+resultpath.AnyLabel)
}

// reusable reports whether a stored row is still valid. It may not be if on_error, outputs or
// the series to follow have changed since, or if the timeout was raised.
func (s *Sweep) reusable(r Row) bool {
	if r.Refused {
		// Another attempt at a run that does not repeat could pass by chance.
		return r.Unrepeatable != nil
	}
	if r.Error != "" {
		return s.Skip && (r.Timeout == 0 || (0 < s.Timeout && s.Timeout <= r.Timeout))
	}
	if _, lacks := s.lacksCurve(r); lacks || s.lacksRatioTerm(r) {
		return false
	}
	return !slices.ContainsFunc(s.wanted, func(name string) bool { return !s.has(r, name) })
}

// number returns an output as a number, which is NaN if it is missing.
func number(output any) float64 {
	switch v := output.(type) {
	case float64:
		return v
	case bool:
		if v {
			return 1
		}
		return 0
	}
	return math.NaN()
}

func finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }
