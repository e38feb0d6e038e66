package effects

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type outcomeSettings struct {
	Table     scenario.Node `doc:"a list of rows, or a table in a file, with any of the columns effect, by, target, probability and share"`
	Otherwise float64       `min:"0" max:"1" default:"1" doc:"the probability of an effect that no row matches"`
}

type outcomeColumns struct {
	Effect      string  `col:"effect" optional:"yes"`
	By          string  `col:"by" optional:"yes"`
	Target      string  `col:"target" optional:"yes"`
	Probability float64 `col:"probability" default:"1" min:"0" max:"1"`
	Share       float64 `col:"share" default:"1" min:"0" max:"1"`
}

type outcomeRow struct {
	// effect is empty for any. by and target have a bit for each template.
	effect             string
	by, target         uint64
	probability, share float64
}

type outcomeTable struct {
	slot      *platform.Slot
	rows      []outcomeRow
	otherwise float64
}

// maxOutcomeRows bounds the search that each use makes.
const maxOutcomeRows = 5000

func OutcomesService() platform.Part {
	return platform.DefineService(platform.About{
		Name: "outcomes", Role: platform.OutcomeRole, Author: builtin.Author, Version: 1,
		Summary: "uses a table to decide whether an effect succeeds, and how much of it is applied",
		Doc: "The first row whose \"effect\", \"by\" and \"target\" all match is used. \"by\" and \"target\" are " +
			"templates, and also match templates that extend them. If one of the three is omitted, it matches anything. " +
			"The row's share of the effect is applied with the row's probability; both default to 1. A table can have at " +
			"most 5,000 rows.",
		Example: "{is: outcomes, table: [{effect: hit, by: tank, target: truck, probability: 0.8}]}",
	}, installOutcomes)
}

func installOutcomes(slot *platform.Slot, set *outcomeSettings) {
	slot.Adjustable("table", "otherwise")
	o := &outcomeTable{slot: slot, otherwise: set.Otherwise}
	if slot.Provide(o); set.Table.IsText() {
		o.readFile(set.Table)
		return
	}
	if !o.fits(set.Table, len(set.Table.Items())) {
		return
	}
	for _, row := range set.Table.Items() {
		row.Known("effect", "by", "target", "probability", "share")
		o.add(row, row.Get("effect"), row.Get("by"), row.Get("target"), o.fraction(row.Get("probability")), o.fraction(row.Get("share")))
	}
}

func (o *outcomeTable) fits(table scenario.Node, rows int) bool {
	if rows > maxOutcomeRows {
		table.Errorf("use base templates that others extend", "a table can have at most %d rows, not %d", maxOutcomeRows, rows)
	}
	return rows <= maxOutcomeRows
}

func (o *outcomeTable) readFile(file scenario.Node) {
	table, ok := file.Table(reflect.TypeFor[outcomeColumns]())
	if !ok || !o.fits(file, table.Rows.Len()) {
		return
	}
	for i, row := range table.Rows.Interface().([]outcomeColumns) {
		cell := func(column, text string) scenario.Node {
			if text == "" {
				return file.Key()
			}
			return table.Cell(i, column, text)
		}
		o.add(table.Cell(i, "effect", row.Effect), cell("effect", row.Effect), cell("by", row.By), cell("target", row.Target), row.Probability, row.Share)
	}
}

func (o *outcomeTable) fraction(node scenario.Node) float64 {
	if !node.Exists() {
		return 1
	}
	x, fixed := o.slot.Number(node, "").Fixed()
	if !fixed || !(x >= 0 && x <= 1) {
		node.Errorf("", "expected a constant from 0 to 1")
	}
	return x
}

func (o *outcomeTable) add(at, effect, by, target scenario.Node, probability, share float64) {
	row := outcomeRow{effect.Text(), o.templates(by), o.templates(target), probability, share}
	if row.by != 0 && row.target != 0 && slices.ContainsFunc(o.rows, func(r outcomeRow) bool { return r.matches(row.effect, row.by, row.target) }) {
		at.Warn(warning.UnusedInput,
			"move it up, or remove it", "not used: an earlier row matches everything that this one does")
	}
	o.rows = append(o.rows, row)
	o.slot.Refers(effect, "event")
	if row.effect != "" && !effect.Included() {
		o.slot.Later(func() { o.checkEffect(effect) })
	}
}

// checkEffect reports an effect that no effector has. A table may provide for more effects than one
// scenario uses, so the effect is refused only if it resembles one for which a row is missing.
func (o *outcomeTable) checkEffect(effect scenario.Node) {
	var withoutRow []string
	for _, e := range platform.Shared[effects](o.slot).effectors {
		hasRow := func(row outcomeRow) bool { return row.effect == e.Effect || row.effect == "" }
		switch {
		case e.outcome != o:
		case e.Effect == effect.Text():
			return
		case !slices.ContainsFunc(o.rows, hasRow):
			withoutRow = append(withoutRow, e.Effect)
		}
	}
	const problem = "no effector uses this service for the effect %q"
	if near := spelling.Nearest(effect.Text(), withoutRow); near != "" {
		effect.Warn(warning.Refused, "write "+near+", or give that effect a row of its own", problem, effect.Text())
		return
	}
	effect.Warn(warning.UnusedInput, "correct it, or remove the row", problem, effect.Text())
}

func (o *outcomeTable) templates(names scenario.Node) (bits uint64) {
	if !names.Exists() {
		return ^bits
	}
	for _, name := range names.Items() {
		for _, t := range o.slot.World().Family(name) {
			bits |= 1 << t
		}
	}
	return bits
}

func (r outcomeRow) matches(effect string, by, target uint64) bool {
	return by&^r.by == 0 && target&^r.target == 0 && (r.effect == "" || r.effect == effect)
}

func (o *outcomeTable) Of(r *sim.Rand, effect string, by platform.Template, target platform.Contact) float64 {
	probability, share := o.otherwise, 1.0
	if i := slices.IndexFunc(o.rows, func(row outcomeRow) bool { return row.matches(effect, 1<<by, 1<<target.Template) }); i >= 0 {
		probability, share = o.rows[i].probability, o.rows[i].share
	}
	if probability < 1 && r.Float64() >= probability {
		return 0
	}
	return share
}
