package sweep

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const (
	outlineSuffix = ".outline"
	// writtenFile names the .results mark of the sweep that has last written the store's results.
	writtenFile = "results.of"
	// mostLabels is the number of points, from the first on, whose labels an outline has.
	mostLabels = 100
)

// outline is what each start of a sweep stores for a Watcher. It lets any program follow the
// sweep's course, even without the model, its large tables or the checkpoint of its forks.
type outline struct {
	// Spec has no Fork.
	Spec Spec   `json:"spec"`
	ID   string `json:"id"`
	// Fork is nil unless the runs are forks.
	Fork *forkOutline `json:"fork,omitempty"`
	// Program and AsRun are those of the Sweep.
	Program string `json:"program"`
	AsRun   string `json:"as_run,omitempty"`
	// Build has stored the outline. Changed is the result of its Sweep.changedParameters.
	Build   string   `json:"build,omitempty"`
	Changed []string `json:"changed,omitempty"`

	// The other fields are what opening Spec has given.

	Model       string            `json:"model"`
	IsOwnModel  bool              `json:"own_model,omitempty"`
	Corrections []string          `json:"corrections,omitempty"`
	ModelTitles []sim.ResultTitle `json:"model_titles,omitempty"`
	Titles      []sim.ResultTitle `json:"titles,omitempty"`
	Settings    scenario.Sweep    `json:"settings"`
	Points      int               `json:"points"`
	Labels      []string          `json:"labels"`
	Wanted      []string          `json:"wanted,omitempty"`
	Followed    []string          `json:"followed,omitempty"`
}

// forkOutline is all that results say about the checkpoint of forks.
type forkOutline struct {
	Hash   string   `json:"hash"`
	Number uint64   `json:"number"`
	At     sim.Time `json:"at"`
	WarmUp sim.Time `json:"warm_up"`
}

func (e *execution) putOutline(ctx context.Context) error {
	t := e.Template
	o := outline{
		Spec: e.Spec, ID: e.id, Program: e.Program, AsRun: e.AsRun,
		Build: e.build, Changed: e.changedParameters(),
		Model: t.Model.Name, IsOwnModel: e.isOwnModel(), Corrections: t.Model.Corrections,
		ModelTitles: t.Model.Titles, Titles: t.Titles,
		Settings: e.Sweep.Sweep, Points: t.Points, Wanted: e.wanted, Followed: e.followed,
	}
	o.Spec.Fork = nil
	if f := e.fork; f != nil {
		o.Fork = &forkOutline{Hash: e.Spec.forkHash(), Number: f.Number, At: f.At, WarmUp: f.WarmUp}
	}
	for point := range min(e.knownPoints(), mostLabels) {
		o.Labels = append(o.Labels, e.PointLabel(point))
	}
	return e.writeSpec(ctx, e.rule+outlineSuffix, o, false)
}

// open returns the whole sweep, which can write results but cannot run forks. It fails if the
// models do not give the sweep that was stored under a rule.
func (o *outline) open(rule string, models []sim.Model) (*Sweep, error) {
	s, err := Open(o.Spec, models)
	if err != nil {
		return nil, err
	}
	forkHash := stored.Hash(nil)
	if f := o.Fork; f != nil {
		forkHash = f.Hash
		s.fork = &replicate.Snapshot{Number: f.Number, At: f.At, WarmUp: f.WarmUp}
	}
	isSame := s.idWith(forkHash) == o.ID || s.Template.KeepsDefaults
	s.setID(o.ID)
	if !isSame || s.rule != rule || s.isOwnModel() != o.IsOwnModel {
		return nil, errOtherModel
	}
	s.Program = o.Program
	s.AsRun = o.AsRun
	s.isLoaded = true // A warning about the checkpoint is for whoever continues the sweep.
	return s, nil
}

// withoutModel returns a sweep that can only tally rows. It is no fit, since it cannot place points.
func (o *outline) withoutModel() *Sweep {
	model := sim.Model{Name: o.Model, Corrections: o.Corrections, Titles: o.ModelTitles}
	s := &Sweep{
		Spec: o.Spec, Sweep: o.Settings, Program: o.Program,
		Template: &scenario.Template{Model: model, Titles: o.Titles, Points: o.Points},
		id:       o.ID, wanted: o.Wanted, followed: o.Followed,
		labels: append([]string{}, o.Labels...),
	}
	s.Fit = nil
	if !o.IsOwnModel {
		s.ratios = ratiosOf(model)
	}
	return s
}

// latestTurn says whose rows count for the program that has started last in the store: in its own
// turn or, if it has run a fixed share, in its merge. It returns nil if the store has no turns.
func (p *outputStore) latestTurn(ctx context.Context, id string) (*counted, error) {
	held, err := p.readPrograms(ctx)
	last, exists := turns.Newest(held.Turns)
	if err != nil || !exists {
		return nil, err
	}
	shares := map[string][]turns.Share{}
	isInParts := false
	for _, name := range p.rowFiles(id, Part{}) {
		build, share := buildOf(name), turns.Share(partOf(name))
		if !slices.Contains(shares[build], share) {
			shares[build] = append(shares[build], share)
		}
		isInParts = isInParts || (share.Of > 0 && slices.Contains(last.Program, build))
	}
	if !isInParts || p.hasRounds() {
		return &counted{Turn: last, authors: last.Program}, nil
	}
	turn, authors := turns.ChooseToMerge(held, turns.Request{Program: last.Program}, shares)
	c := &counted{Turn: turn, authors: authors}
	c.noteOrigins(held)
	return c, nil
}

// uploadCopies gives an object store the rows that a merge has taken from other stores. A directory
// has them already.
func (e *execution) uploadCopies(ctx context.Context) error {
	if e.dir == e.Out {
		return nil
	}
	return inParallel(ctx, len(e.copies), func(ctx context.Context, i int) error {
		return e.store.putFile(ctx, ledgerDir+"/"+e.copies[i], filepath.Join(e.ledger.dir, e.copies[i]))
	})
}
