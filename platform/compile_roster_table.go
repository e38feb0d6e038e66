package platform

import (
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// column is a column that a table of platforms may have.
type column struct {
	name string
	typ  script.Type
	// tag holds further tags of its field.
	tag string
	// variable is the one that it sets, if any.
	variable *variable
}

// optionalTag is the tag of a column that a table may lack.
const optionalTag = `optional:"yes"`

// byDefault returns the tag of a column that has a default.
func byDefault(x float64) string {
	return fmt.Sprintf("default:%q", strconv.FormatFloat(x, 'g', -1, 64))
}

// countsInPercent matches the name of a column in which 5 and 5% are the same.
var countsInPercent = regexp.MustCompile(`(?i)percent|pct`)

// byPercentDefault is byDefault for a percentage, so that the table refuses a 5 that means 5%.
func byPercentDefault(x float64) string {
	// A product with 100 could change the last digit.
	digits, exponent, _ := strings.Cut(strconv.FormatFloat(x, 'e', -1, 64), "e")
	power, _ := strconv.Atoi(exponent)
	return fmt.Sprintf(`default:"%se%d%%"`, digits, power+2)
}

func (ros *roster) tableColumns(b *batch) []column {
	w := ros.world
	columns := []column{{"name", textType(), optionalTag, nil},
		{"side", textType(), optionalTag, nil}, {"group", textType(), optionalTag, nil},
		{"status", textType(), optionalTag, nil},
		{"strength", plainType(), byDefault(b.public.Strength) + ` min:"0" standard:"yes"`, nil},
		{"signature", plainType(), byDefault(b.public.Signature) + ` min:"0" standard:"yes"`, nil}}
	for axis, name := range w.axisNames() {
		tag := fmt.Sprintf("%s also:%q", w.axisLimits(axis), w.axisHeadings()[axis])
		if axis == 2 || !w.earth || b.node.Get("in").Written() || b.node.Get("at").Written() {
			tag += " " + optionalTag
		}
		columns = append(columns, column{name, w.axisType(axis), tag, nil})
	}
	return b.template.withVariableColumns(columns)
}

// withVariableColumns adds a column for each variable whose name is free.
func (t *template) withVariableColumns(columns []column) []column {
	for _, v := range t.vars {
		c := column{v.Name, v.Type, optionalTag, v}
		switch {
		case v.Type.Words() == 0 || v.Type.Kind == script.Record ||
			slices.ContainsFunc(columns, func(o column) bool { return o.name == v.Name }):
			continue
		case v.initial.Const && v.Type.Kind == script.Number && !math.IsInf(v.initial.Number(nil), 0):
			c.tag = byDefault(v.initial.Number(nil))
			if v.isPercentage && v.Type.Dim.Unit() == "" && !countsInPercent.MatchString(v.Name) {
				c.tag = byPercentDefault(v.initial.Number(nil))
			}
		case v.initial.Const && v.Type.Kind == script.Bool:
			c.tag = fmt.Sprintf(`default:"%t"`, v.initial.Bool(nil))
		}
		columns = append(columns, c)
	}
	return columns
}

// rowType returns the type of the rows of a table. What is no number or bool is written as a name.
func rowType(columns []column) reflect.Type {
	fields := make([]reflect.StructField, len(columns))
	for i, c := range columns {
		tag := fmt.Sprintf("col:%q unit:%q %s", c.name, c.typ.Dim.Unit(), c.tag)
		fields[i] = reflect.StructField{
			Name: fmt.Sprint("Column", i),
			Type: goType(c.typ),
			Tag:  reflect.StructTag(tag),
		}
		if c.typ.Kind != script.Number && c.typ.Kind != script.Bool {
			fields[i].Type = reflect.TypeFor[string]()
		} else if fields[i].Tag.Get("time") != "" {
			fields[i].Type = reflect.TypeFor[sim.Duration]()
		}
	}
	return reflect.StructOf(fields)
}

// readTable makes a platform of each row of a table.
func (ros *roster) readTable(b *batch) {
	b.exclude("table", "name", "count")
	node := b.node.Get("table")
	if ros.source.namesFeatures(node) && !ros.source.namesFile(node, filetype.Table) {
		node.Errorf("for a platform at each point, write at in place of table; or export the layer as CSV with its coordinates, "+
			"for example with ogr2ogr -f CSV -lco GEOMETRY=AS_XY, and name the columns "+
			ros.world.axisNames()[0]+" and "+ros.world.axisNames()[1],
			"a table of platforms is a CSV or Parquet file, or a workbook")
		return
	}
	columns := ros.tableColumns(b)
	table, ok := ros.source.resolved(b.node.Get("table")).Table(rowType(columns))
	if !ok {
		return
	}
	b.positions = make([]sim.Vec, table.Rows.Len())
	b.publics = make([]public, table.Rows.Len())
	ros.locate(b)
	ros.placeRows(b, table)
	ros.readPublics(b, table, columns)
	for k, c := range columns {
		if c.variable != nil && table.Has(c.name) {
			ros.refs.column(b, table, c.variable)
			b.values = append(b.values, ros.givenValues(table, k, c))
		}
	}
}

// The indexes of the columns that tableColumns begins with.
const (
	nameColumn = iota
	sideColumn
	groupColumn
	statusColumn
	strengthColumn
	signatureColumn
	firstAxisColumn
)

// readPublics sets what others see of each platform of a table.
func (ros *roster) readPublics(b *batch, table scenario.Table, columns []column) {
	var names map[Text]struct{}
	if table.Has(columns[nameColumn].name) {
		names = make(map[Text]struct{}, len(b.publics))
		ros.names.expectTexts(len(b.publics))
	}
	// Sides and groups are few, and only the first cell with each needs to be looked up.
	sides := map[string]uint32{"": b.public.Side}
	groups := map[string]uint32{"": 0}
	for i := range b.publics {
		row, p := table.Rows.Index(i), &b.publics[i]
		cell := func(k int) scenario.Node { return table.Cell(i, columns[k].name, row.Field(k).String()) }
		*p = b.public
		p.Strength = row.Field(strengthColumn).Float()
		p.Signature = row.Field(signatureColumn).Float()
		if name := row.Field(nameColumn).String(); name != "" {
			text := ros.names.text(name)
			if _, isRepeated := names[text]; isRepeated || ros.names.isPlatform(name) {
				cell(nameColumn).Errorf("give each platform a unique name", "there is already a platform called %q", name)
			} else {
				p.Name = uint32(text)
				names[text] = struct{}{}
			}
		}
		side := row.Field(sideColumn).String()
		if p.Side = sides[side]; p.Side == 0 && side != "" {
			p.Side = uint32(ros.values.handle(cell(sideColumn), sideName))
			sides[side] = p.Side
		}
		group := row.Field(groupColumn).String()
		if groups[group] == 0 && group != "" {
			groups[group] = ros.compiler.group(cell(groupColumn)).bit()
		}
		p.Groups |= groups[group]
		if status := row.Field(statusColumn).String(); status != "" {
			p.Status = uint32(ros.names.text(status))
		}
	}
}

// placeRows replaces the coordinates of a batch by those that its table gives.
func (ros *roster) placeRows(b *batch, table scenario.Table) {
	hasPlace := b.node.Get("in").Written() || b.node.Get("at").Written()
	x, y := ros.world.axisNames()[0], ros.world.axisNames()[1]
	// A row may give one coordinate, and take the other from its entry.
	convertRows := func(convert func(sim.Vec) sim.Vec) {
		for i := range b.positions {
			if (table.Has(x) && !table.Missing(i, x)) || (table.Has(y) && !table.Missing(i, y)) {
				b.positions[i] = convert(b.positions[i])
			}
		}
	}
	if ros.world.written != nil {
		convertRows(ros.world.asWritten)
	}
	if !ros.world.earth {
		defer convertRows(ros.atlas.locate)
	}
	for axis, name := range ros.world.axisNames() {
		if !table.Has(name) {
			continue
		}
		ros.builder.Uses(feature.Roster)
		var empty []int
		for i := range b.positions {
			at := &b.positions[i]
			to := [...]*float64{&at.X, &at.Y, &at.Z}[axis]
			if !table.Missing(i, name) {
				*to = table.Rows.Index(i).Field(firstAxisColumn + axis).Float()
				continue
			}
			empty = append(empty, i)
		}
		if len(empty) > 0 && axis < 2 && !hasPlace {
			table.Cell(empty[0], name, "").Warn(warning.Refused,
				`fill it in, or say with "at" or "in" where such platforms are`,
				"the platform has no %s, and is placed at 0 (%d in all)", name, len(empty))
		}
	}
}

// givenValues is columnValues for a table of platforms. An empty cell leaves the variable to its
// template: a constant is the column's default, and a formula is evaluated at the start.
func (ros *roster) givenValues(table scenario.Table, k int, c column) func(int, *script.Frame) {
	ros.builder.Uses(feature.Roster)
	set := ros.columnValues(table, k, c.variable)
	if c.tag != optionalTag || (c.typ.Kind != script.Number && c.typ.Kind != script.Bool) {
		return set
	}
	return func(i int, f *script.Frame) {
		if !table.Missing(i, c.name) {
			set(i, f)
		}
	}
}

// columnValues returns what sets a variable from a column. Names in it are looked up later, since
// they may be those of any platform.
func (ros *roster) columnValues(table scenario.Table, k int, v *variable) func(int, *script.Frame) {
	for i := 0; v.Type.Kind == script.Number && i < table.Rows.Len(); i++ {
		x := table.Rows.Index(i).Field(k).Float()
		v.mayHold(x, x)
	}
	var byName map[string]func(*script.Frame)
	if v.Type.Kind == script.Handle || v.Type.Kind == script.Position {
		byName = map[string]func(*script.Frame){"": nil}
		ros.compiler.deferred.later = append(ros.compiler.deferred.later, func() {
			for i := range table.Rows.Len() {
				text := table.Rows.Index(i).Field(k).String()
				if _, known := byName[text]; !known {
					byName[text] = v.Variable().Assign(ros.values.cellValue(table.Cell(i, v.Name, text),
						v.Type))
				}
			}
		})
	}
	return func(i int, f *script.Frame) {
		switch cell := table.Rows.Index(i).Field(k); {
		case byName == nil:
			reflect.NewAt(cell.Type(), unsafe.Add(f.Self, v.Offset)).Elem().Set(cell)
		case cell.String() == "":
			return
		default:
			byName[cell.String()](f)
		}
		(*core)(f.Self).Given |= v.bit
	}
}
