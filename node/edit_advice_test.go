package node_test

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// part is a part of a model's setup.
type part = func(b *sim.Builder)

func parts(list ...part) part {
	return func(b *sim.Builder) {
		for _, p := range list {
			p(b)
		}
	}
}

// loadEdition loads a model as a user's scenario does, with all checks of its program.
func loadEdition(setup part) (*sim.Program, error) {
	model := sim.Define(sim.Model{Name: "ward"}, func(b *sim.Builder, _ *struct{}) error {
		withResults(b)
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		setup(b)
		return nil
	})
	s, err := scenario.LoadText("ward.yaml", []byte("model: ward\nend: 10 s\n"),
		scenario.Options{Models: []sim.Model{model}})
	if err != nil {
		return nil, err
	}
	return s.Program, nil
}

// storedRun is a run of which everything has been stored at editedAt.
type storedRun struct {
	description *schema.Description
	store       *memoryStore
	options     record.Options
	recording   []byte
}

func storeRun(t *testing.T, setup part, options record.Options) *storedRun {
	t.Helper()
	p, err := loadEdition(setup)
	if err != nil {
		t.Fatal(err)
	}
	s := &storedRun{store: &memoryStore{}, options: options}
	s.options.Resumable = true
	s.description, _ = schema.Decode(schema.Of(p).Encode())
	recorder, err := record.New(p, s.options)
	if err != nil {
		t.Fatal(err)
	}
	defer recorder.Close()
	_, err = node.RunPatient(t.Context(), p, node.Options{Sink: recorder, Checkpoints: &node.Checkpoints{
		Every:    sim.Duration(editedAt),
		Number:   s.store.next,
		Snapshot: recorder.Save,
		Save: func(k *node.Capture, recording []byte) error {
			if s.recording == nil {
				s.recording = recording
			}
			return s.store.save(k, 0, false)
		},
	}})
	if err != nil || len(s.store.taken) == 0 || s.store.taken[0].at != editedAt {
		t.Fatalf("%d checkpoints: %v", len(s.store.taken), err)
	}
	return s
}

// resume passes an edited model through all that may refuse it, and returns all refusals.
func (s *storedRun) resume(t *testing.T, setup part) error {
	p, err := loadEdition(setup)
	if err != nil {
		return fmt.Errorf("the model is faulty: %w", err)
	}
	_, compared := schema.Compare(s.description, schema.Of(p))
	_, forked := record.ForkAt(p, s.recording, editedAt)
	o := node.Options{Restore: s.store.restore(s.store.taken[0])}
	recorder, recorded := record.Resume(p, s.options, s.recording)
	if recorded == nil {
		defer recorder.Close()
		o.Sink = recorder
	}
	_, ran := node.Run(t.Context(), p, o)
	return errors.Join(compared, recorded, forked, ran)
}

// kindWith declares a kind whose entities have these states, and something pending.
func kindWith[S any](name string, states ...S) part {
	return func(b *sim.Builder) {
		k := sim.DefineKind[S](b, name, "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *S, _ sim.None) { c.Again(sim.Second) })
		for _, s := range states {
			tick.Init(b, sim.Add(k, sim.Vec{}, s), 0, sim.None{})
		}
	}
}

func cured[T any](value T) part { return kindWith("ward", struct{ Cured T }{value}) }

func idleKind(name string, count int) part {
	return func(b *sim.Builder) {
		k := sim.DefineKind[sim.None](b, name, "")
		for range count {
			sim.Add(k, sim.Vec{}, sim.None{})
		}
	}
}

// mailed declares an event that setup schedules for a time.
func mailed(name string, priority sim.Priority, at sim.Time) part {
	return func(b *sim.Builder) {
		k := sim.DefineKind[sim.None](b, "box", "")
		box := sim.Add(k, sim.Vec{}, sim.None{})
		if name != "" {
			e := sim.DefineEvent[sim.None](b, name, priority)
			sim.Handle(k, e, func(*sim.Context, *sim.None, sim.None) {})
			e.Init(b, box, at, sim.None{})
		}
	}
}

// breeding declares a ward that spawns another, which starts from zero.
func breeding[S any](state S) part {
	return func(b *sim.Builder) {
		k := sim.DefineKind[S](b, "ward", "")
		open := sim.DefineEvent[sim.None](b, "open", sim.Planned)
		sim.Handle(k, open, func(c *sim.Context, _ *S, _ sim.None) {
			sim.Spawn(c, k, sim.Vec{}, *new(S))
			c.Again(sim.Second)
		})
		open.Init(b, sim.Add(k, sim.Vec{}, state), 0, sim.None{})
	}
}

func counter(name, unit string, labels ...string) part {
	return func(b *sim.Builder) { sim.DefineLabeledCounter(b, name, unit, "", append(labels, "other")) }
}

func table[R any](b *sim.Builder) { sim.DefineTable[R](b, "stays", "") }

func phases(names ...string) part {
	return func(b *sim.Builder) {
		b.SetSteps(4*sim.Second, sim.AllAtOnce)
		k := sim.DefineKind[sim.None](b, "stepper", "")
		for _, name := range names {
			sim.OnPhase(k, sim.DefinePhase(b, name), func(*sim.Context, *sim.None) {})
		}
	}
}

func grass(width int) part {
	return func(b *sim.Builder) { sim.DefineField(b, "grass", "", sim.Lattice{Width: width, Height: 1}) }
}

// floor declares a grid, and the kinds that are on it.
func floor(kinds ...string) part {
	return func(b *sim.Builder) {
		grid := sim.DefineGrid[int8](b, "floor", sim.Lattice{Width: 2, Height: 1}, sim.ManyPerCell)
		for _, name := range kinds {
			sim.Occupy(grid, sim.DefineKind[sim.None](b, name, ""), nil)
		}
	}
}

func staff(kinds sim.KindSet, members ...sim.EntityID) part {
	return func(b *sim.Builder) {
		group := sim.DefineGroup(b, "staff", kinds)
		for _, id := range members {
			group.Add(id)
		}
	}
}

func limits(l sim.Limits) part { return func(b *sim.Builder) { b.SetLimits(l) } }

func onPlane(dims int) part {
	return func(b *sim.Builder) {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: dims, Bounds: sim.Box{Max: sim.Vec{X: 9, Y: 9, Z: float64(dims - 2)}}})
	}
}

func renamed(was, now string) part { return func(b *sim.Builder) { b.Renamed(was, now) } }
func dropped(what string) part     { return func(b *sim.Builder) { b.Dropped(what) } }

func converted[Old, New any](f func(Old, *New)) part {
	return func(b *sim.Builder) { sim.Convert(b, "kind ward", "recount", f) }
}

// alarms encodes itself, and holds numbers of events.
type alarms struct{ Next sim.Ref }

func (*alarms) AppendState(dst []byte) []byte { return dst }
func (*alarms) LoadState([]byte) error        { return nil }

// brittle cannot encode its zero value.
type brittle struct{ n *byte }

func (b *brittle) AppendState(dst []byte) []byte { return append(dst, *b.n) }
func (b *brittle) LoadState(data []byte) error   { b.n = new(data[0]); return nil }

// advised is an edit that is refused.
type advised struct {
	// advice is a part of the message.
	advice   string
	was, now part
	// remedies holds a model for each way to follow the advice.
	remedies []part
	// hasFiles is set if the recorder must write files.
	hasFiles bool
}

func adviceOnFields() []advised {
	type (
		old    = struct{ Cured int }
		narrow = struct{ Cured int8 }
		real   = struct{ Cured float64 }
		nested = struct{ Stats old }
		weekly = struct{ PerWeek int }
	)
	toWeekly := func(o old, s *weekly) { s.PerWeek = 7 * o.Cured }
	ward, huge := cured(1), cured(1<<53+1)
	narrowed := converted(func(o old, s *narrow) { s.Cured = int8(o.Cured) })
	return []advised{
		{advice: "tag it `was:\"Cured\"`, and otherwise call b.Dropped(\"field Cured of kind ward\")",
			was: ward, now: kindWith("ward", struct{ Healed int }{}), remedies: []part{
				kindWith("ward", struct {
					Healed int `was:"Cured"`
				}{}),
				parts(kindWith("ward", struct{ Healed int }{1}), dropped("field Cured of kind ward")),
			}},
		{advice: `or compute other fields from it with sim.Convert(b, "kind ward", ...)`,
			was: ward, now: kindWith("ward", weekly{}),
			remedies: []part{parts(kindWith("ward", weekly{}), converted(toWeekly))}},
		{advice: `or read it in the old type of conversion "recount"`,
			was: kindWith("ward", struct{ Cured, Beds int }{}),
			now: parts(kindWith("ward", weekly{}), converted(toWeekly)),
			remedies: []part{parts(kindWith("ward", weekly{}),
				converted(func(_ struct{ Cured, Beds int }, s *weekly) { s.PerWeek = 7 }))}},
		{advice: "or each of its fields as in `was:\"Stats.Cured\"`",
			was: kindWith("ward", nested{}), now: ward, remedies: []part{
				kindWith("ward", struct {
					Cured int `was:"Stats.Cured"`
				}{}),
			}},
		{advice: "or `was:\"Stats.Cured\"` outside its struct",
			was: kindWith("ward", nested{}), now: kindWith("ward", struct{ Stats sim.None }{}), remedies: []part{
				kindWith("ward", struct {
					Stats sim.None
					Cured int `was:"Stats.Cured"`
				}{}),
				parts(kindWith("ward", struct{ Stats sim.None }{}), dropped("field Stats.Cured of kind ward")),
			}},
		{advice: `keep its type, or compute the new value with sim.Convert(b, "kind ward", ...)`,
			was: ward, now: cured(int8(1)), remedies: []part{ward, parts(cured(int8(1)), narrowed)}},
		{advice: "would round a stored value", was: huge, now: cured(0.0), remedies: []part{
			huge, parts(cured(0.0), converted(func(o old, s *real) { s.Cured = float64(o.Cured) })),
		}},
		{advice: "give the fields of its old type their stored names, or remove the conversion",
			was: ward, now: parts(ward, converted(func(struct{ Curd int }, *old) {})),
			remedies: []part{ward, parts(ward, converted(func(old, *old) {}))}},
		{advice: `give it the stored type in the old type of conversion "recount"`,
			was: ward, now: parts(ward, converted(func(narrow, *old) {})),
			remedies: []part{parts(ward, converted(func(old, *old) {}))}},
		{advice: `conversion "recount" of kind ward panics at edit_advice_test.go:`,
			was: ward, now: parts(ward, converted(func(o old, s *old) { s.Cured /= o.Cured - 1 })),
			remedies: []part{parts(ward, converted(func(o old, s *old) { s.Cured /= o.Cured }))}},
		{advice: "declare all earlier ones in their order, and new ones last",
			was: cured(alarms{}), now: parts(phantomEvent, cured(alarms{})),
			remedies: []part{parts(cured(alarms{}), phantomEvent)}},
		{advice: "refers to series cases, which is dropped: declare that again, or drop the field too",
			was: parts(counter("cases", "1"), cured(sim.Counter{})),
			now: parts(cured(sim.Counter{}), dropped("series cases")), remedies: []part{
				parts(counter("cases", "1"), cured(sim.Counter{})),
				parts(kindWith("ward", sim.None{}), dropped("series cases"), dropped("field Cured of kind ward")),
			}},
	}
}

// phantomEvent declares an event that never comes.
func phantomEvent(b *sim.Builder) {
	k := sim.DefineKind[sim.None](b, "phantom", "")
	sim.Handle(k, sim.DefineEvent[sim.None](b, "haunt", sim.Planned), func(*sim.Context, *sim.None, sim.None) {})
}

func adviceOnDefaults() []advised {
	type (
		plain  struct{ Yield float64 }
		tagged struct {
			Yield float64 `default:"1.5"`
		}
		zero struct {
			Yield float64 `default:""`
		}
		misspelt struct {
			Yield float64 `default:"1,5"`
		}
		list     struct{ Beds []int }
		zeroList struct {
			Beds []int `default:""`
		}
		badList struct {
			Beds []int `default:"1"`
		}
	)
	empty := breeding(sim.None{})
	filled := parts(breeding(zeroList{[]int{1}}), converted(func(_ sim.None, s *zeroList) { s.Beds = []int{1} }))
	return []advised{
		{advice: "field Yield of kind ward is new and would start from zero here, but setup gives it " +
			"values such as 1.5: tag it `default:\"1.5\"`, or `default:\"\"` for zero",
			was: empty, now: breeding(plain{1.5}), remedies: []part{breeding(tagged{1.5}), breeding(zero{1.5})}},
		{advice: "tag it `default:\"\"`, and compute any other value with sim.Convert",
			was: empty, now: breeding(list{[]int{1}}), remedies: []part{breeding(zeroList{[]int{1}}), filled}},
		{advice: "tag it `default:\"VALUE\"` with the value for what is stored, or `default:\"\"` for zero",
			was: startedWard(sim.None{}), now: startedWard(plain{1.5}),
			remedies: []part{startedWard(tagged{1.5}), startedWard(zero{1.5})}},
		{advice: "no field to tag: keep its type, or make the new parts fields of a struct",
			was: startedWard(sim.None{}), now: startedWard(1.5), remedies: []part{startedWard(tagged{1.5})}},
		{advice: "`default:\"1,5\"`, which is no value of float64: write a number",
			was: empty, now: breeding(misspelt{}), remedies: []part{breeding(tagged{})}},
		{advice: `write default:"" for zero`, was: empty, now: breeding(badList{}), remedies: []part{filled}},
		{advice: "let it encode the zero value",
			was: kindWith("ward", sim.None{}), now: cured(brittle{new(byte)}), remedies: []part{kindWith("ward", struct {
				Cured alarms `default:""`
			}{})}},
	}
}

func adviceOnKindsAndEvents() []advised {
	const late = sim.Time(8 * sim.Second)
	ward, lab := cured(1), idleKind("lab", 1)
	flee, escape, nothing := mailed("flee", sim.Planned, late), mailed("escape", sim.Planned, late), mailed("", 0, 0)
	return []advised{
		{advice: `call b.Renamed("kind lab", "NAME"), and otherwise b.Dropped("kind lab")`,
			was: parts(ward, lab), now: parts(ward, idleKind("den", 1)), remedies: []part{
				parts(ward, idleKind("den", 1), renamed("kind lab", "den")),
				parts(ward, idleKind("den", 1), dropped("kind lab")),
			}},
		{advice: "declare it again, and add them as before", was: parts(lab, ward),
			now: parts(ward, dropped("kind lab")), remedies: []part{parts(lab, ward)}},
		{advice: "since it is on grid floor: declare it as before", was: parts(floor("cart"), ward),
			now: parts(floor(), ward, dropped("kind cart")), remedies: []part{parts(floor("cart"), ward)}},
		{advice: "groups may list them: declare it as before", was: parts(ward, lab, staff(0)),
			now: parts(ward, staff(0), dropped("kind lab")), remedies: []part{parts(ward, lab, staff(0))}},
		{advice: "add as many as before", was: parts(ward, lab), now: parts(ward, idleKind("lab", 2)),
			remedies: []part{parts(ward, lab)}},
		{advice: "those of new kinds last", was: ward, now: parts(lab, ward), remedies: []part{parts(ward, lab)}},
		{advice: `event flee is pending but is no longer declared: if it has a new name, call ` +
			`b.Renamed("event flee", "NAME"), and otherwise b.Dropped("event flee")`,
			was: parts(ward, flee), now: parts(ward, nothing), remedies: []part{
				parts(ward, nothing, dropped("event flee")), parts(ward, escape, renamed("event flee", "escape")),
			}},
		{advice: "event flee is stored but is now missing",
			was: parts(ward, mailed("flee", sim.Planned, 0)), now: parts(ward, mailed("escape", sim.Planned, 0)),
			remedies: []part{
				parts(ward, mailed("escape", sim.Planned, 0), renamed("event flee", "escape")),
				parts(ward, mailed("escape", sim.Planned, 0), dropped("event flee")),
			}},
		{advice: "the priority of event flee was planned and is now state: change it back",
			was: parts(ward, flee), now: parts(ward, mailed("flee", sim.State, late)), remedies: []part{parts(ward, flee)}},
		{advice: "keep the order of the phases, and declare new ones last",
			was: parts(ward, phases("move")), now: parts(ward, phases("eat", "move")),
			remedies: []part{parts(ward, phases("move", "eat"))}},
		{advice: "phase eat is stored but is now missing, and can be neither renamed nor dropped",
			was: parts(ward, phases("move", "eat")), now: parts(ward, phases("move")),
			remedies: []part{parts(ward, phases("move", "eat"))}},
	}
}

func adviceOnTheWorld() []advised {
	ward := cured(1)
	// changedBack returns the row for an edit that can only be undone.
	changedBack := func(advice string, was, now part) advised {
		return advised{advice: advice, was: parts(was, ward), now: parts(now, ward), remedies: []part{parts(was, ward)}}
	}
	steps := func(every sim.Duration, a sim.Activation) part {
		return func(b *sim.Builder) {
			b.SetSteps(every, a)
			sim.OnPhase(sim.DefineKind[sim.None](b, "stepper", ""), sim.DefinePhase(b, "move"), func(*sim.Context, *sim.None) {})
		}
	}
	published := func(b *sim.Builder) { sim.DefinePublic[int](b) }
	const wardKind, labKind = 1 << 0, 1 << 1
	return []advised{
		changedBack("the space was", onPlane(2), onPlane(3)),
		changedBack("the lookahead was", parts(), limits(sim.Limits{Lookahead: 2 * sim.Second})),
		changedBack("the visibility delay was", onPlane(2),
			parts(onPlane(2), limits(sim.Limits{Lookahead: sim.Millisecond, Visibility: 2 * sim.Second}))),
		changedBack("the length of a step was", steps(4*sim.Second, sim.AllAtOnce), steps(5*sim.Second, sim.AllAtOnce)),
		changedBack("the activation was", steps(4*sim.Second, sim.AllAtOnce), steps(4*sim.Second, sim.OneAfterAnother)),
		changedBack("field grass was 3 x 1 cells", grass(3), grass(4)),
		changedBack("field grass is stored but is now missing", parts(onPlane(2), grass(3)), onPlane(2)),
		{advice: "let them join or leave in a handler", was: ward, now: parts(ward, staff(0, 1)),
			remedies: []part{parts(ward, staff(0))}},
		{advice: "whether kind ward belongs to group staff has changed", was: ward, now: parts(ward, staff(wardKind)),
			remedies: []part{parts(ward, staff(0))}},
		{advice: "spawn them in a handler instead", was: ward, now: parts(ward, idleKind("lab", 1), staff(labKind)),
			remedies: []part{parts(ward, idleKind("lab", 0), staff(labKind))}},
		{advice: `b.Dropped("publication int")`, was: parts(onPlane(2), ward, published), now: parts(onPlane(2), ward),
			remedies: []part{parts(onPlane(2), ward, dropped("publication int"))}},
	}
}

func adviceOnRecords() []advised {
	type (
		days struct {
			Days int `col:"days"`
		}
		shortDays struct {
			Days int8 `col:"days"`
		}
		nights struct {
			Nights int `col:"nights"`
		}
	)
	cases, ill := counter("cases", "1"), counter("ill", "1")
	toNights := parts(table[nights], renamed("column days of table stays", "nights"))
	rows := []advised{
		{advice: `call b.Renamed("series cases", "NAME"), and otherwise b.Dropped("series cases"), or start a new run`,
			was: cases, now: ill,
			remedies: []part{parts(ill, renamed("series cases", "ill")), parts(ill, dropped("series cases"))}},
		{advice: "choose another name, or first rename the stored one",
			was: parts(cases, ill), now: parts(ill, renamed("series cases", "ill")), remedies: []part{
				parts(ill, renamed("series ill", "old"), dropped("series old"), renamed("series cases", "ill")),
			}},
		{advice: `give it another name and call b.Dropped("series cases")`, was: cases, now: counter("cases", "m"),
			remedies: []part{cases, parts(counter("ill", "m"), dropped("series cases"))}},
		{advice: "series cases was a counter by label and is now a sample: change it back", was: cases,
			now: func(b *sim.Builder) { sim.DefineSample(b, "cases", "1", "") }, remedies: []part{cases}},
		{advice: "keep the label in its place", was: counter("cases", "1", "a"), now: cases,
			remedies: []part{counter("cases", "1", "a")}},
		{advice: `b.Renamed("column days of table stays", "NAME")`, was: table[days], now: table[nights],
			remedies: []part{toNights, parts(table[nights], dropped("column days of table stays"))}},
		{advice: `give the column another name and call b.Dropped("column days of table stays")`,
			was: table[days], now: table[shortDays],
			remedies: []part{table[days], parts(table[nights], dropped("column days of table stays"))}},
		{advice: "its rows were not kept: undo the change", hasFiles: true, was: table[days], now: toNights,
			remedies: []part{table[days]}},
	}
	for i := range rows {
		row := &rows[i]
		row.was, row.now = parts(cured(1), row.was), parts(cured(1), row.now)
		for j, remedy := range row.remedies {
			row.remedies[j] = parts(cured(1), remedy)
		}
	}
	return rows
}

func TestTheAdviceOfEveryRefusedEditArrives(t *testing.T) {
	t.Parallel()
	var messages strings.Builder
	for _, row := range slices.Concat(adviceOnFields(), adviceOnDefaults(), adviceOnKindsAndEvents(),
		adviceOnTheWorld(), adviceOnRecords(), adviceOnSwarms()) {
		t.Run(row.advice[:min(len(row.advice), 40)], func(t *testing.T) {
			var options record.Options
			if row.hasFiles {
				options = record.Options{Level: record.Statistical, Dir: t.TempDir()}
			}
			stored := storeRun(t, row.was, options)
			message := fmt.Sprint(stored.resume(t, row.now))
			if messages.WriteString(message); !strings.Contains(message, row.advice) {
				t.Errorf("%s\nwant %s", message, row.advice)
			}
			for i, remedy := range row.remedies {
				if err := stored.resume(t, remedy); err != nil {
					t.Errorf("remedy %d: %v", i, err)
				}
			}
		})
	}
	files, _ := filepath.Glob("../internal/program/schema/*.go")
	files = slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
	found := refusalsIn(t, append(files, "../internal/record/match.go", "../internal/record/renamed.go", "../internal/record/edition.go"))
	if len(found) < 25 {
		t.Errorf("only %d refusals are found", len(found))
	}
	for place, words := range found {
		if !strings.Contains(messages.String(), words) {
			t.Errorf("%s: no row meets the refusal %q: add one that follows its advice", place, words)
		}
	}
}

// refusalsIn returns the longest fixed words of each refusal in the files, by its place.
func refusalsIn(t *testing.T, names []string) map[string]string {
	makers := regexp.MustCompile(`^(refuse|newRefusal|mustKeep|ChangeError)$`)
	verbs := regexp.MustCompile(`%[a-z]`)
	found := map[string]string{}
	files := token.NewFileSet()
	for _, name := range names {
		file, err := parser.ParseFile(files, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			if !makers.MatchString(madeBy(n)) {
				continue
			}
			place := files.Position(n.Pos()).String()
			for inner := range ast.Preorder(n) {
				if literal, ok := inner.(*ast.BasicLit); ok && literal.Kind == token.STRING {
					text, _ := strconv.Unquote(literal.Value)
					for _, words := range verbs.Split(text, -1) {
						if len(words) > len(found[place]) {
							found[place] = words
						}
					}
				}
			}
		}
	}
	return found
}

// madeBy returns the name of the function that n calls, or of the type of which it is a literal.
func madeBy(n ast.Node) string {
	switch n := n.(type) {
	case *ast.CallExpr:
		if method, ok := n.Fun.(*ast.SelectorExpr); ok {
			return method.Sel.Name
		}
		return fmt.Sprint(n.Fun)
	case *ast.CompositeLit:
		return fmt.Sprint(n.Type)
	}
	return ""
}
