package fom

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
)

const base = `<?xml version="1.0" encoding="ISO-8859-1"?>
<objectModel xmlns="http://standards.ieee.org/IEEE1516-2010">
<objects><objectClass><name>HLAobjectRoot</name>
  <objectClass><name> Ship </name><semantics>a &lt;b>&lt;/b> &amp; c</semantics>
    <attribute><name>Größe</name><dataType>Metres</dataType><dimensions><dimension>X</dimension></dimensions>
      <transportation>HLAbestEffort</transportation><order>TimeStamp</order></attribute>
    <objectClass><name>Ferry</name><attribute><name>Cars</name></attribute></objectClass>
  </objectClass>
</objectClass></objects>
<interactions><interactionClass><name>HLAinteractionRoot</name>
  <interactionClass><name>Hail</name><order>Receive</order><parameter><name>Text</name></parameter></interactionClass>
</interactionClass></interactions>
<dimensions><dimension><name>X</name><upperBound>100</upperBound></dimension></dimensions>
<switches><autoProvide isEnabled="true"/><automaticResignAction resignAction="NoAction"/></switches>
<updateRates><updateRate><name>Slow</name><rate>0.5</rate></updateRate></updateRates>
</objectModel>
`

func tag(element string, inner ...string) string {
	return "<" + element + ">" + strings.Join(inner, "") + "</" + element + ">"
}

func named(element, name string, inner ...string) string {
	return tag(element, tag("name", name), strings.Join(inner, ""))
}

// table returns a module whose one table is in line 2.
func table(element, inner string) string { return tag("objectModel", "\n", tag(element, inner)) }

func ship(inner ...string) string { return table("objects", named("objectClass", "Ship", inner...)) }

func parse(t *testing.T, name, text string) *Module {
	t.Helper()
	m, err := Parse(name, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func with(t *testing.T, m *Model, texts ...string) *Model {
	t.Helper()
	var modules []*Module
	for _, text := range texts {
		modules = append(modules, parse(t, "base.xml", text))
	}
	m, err := m.With(modules...)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestLookUpsFollowInheritance(t *testing.T) {
	m := with(t, New(), base)
	ship, ferry := m.Objects.Named("HLAobjectRoot.Ship"), m.Objects.Named("Ship.Ferry")
	size := ferry.MemberNamed("Größe")
	for what, holds := range map[string]bool{
		"full name":     ferry.Name == "HLAobjectRoot.Ship.Ferry" && m.Objects.Named("Ferry") == nil && m.Objects.Named("") == nil,
		"handles":       m.Objects.At(ferry.Handle) == ferry && m.Objects.At(0) == nil && m.Objects.At(4) == nil && m.Dimensions.At(1<<32-1) == nil,
		"subclass":      ferry.Is(ship.Handle) && ferry.Is(RootHandle) && !ship.Is(ferry.Handle),
		"inherited":     ship.Member(size.Handle) == size && len(ferry.Members()) == 3,
		"not inherited": ship.Member(ferry.MemberNamed("Cars").Handle) == nil,
		"privilege":     ferry.Member(PrivilegeHandle).Name == PrivilegeToDelete,
		"delivery":      size.TimeStamped && size.Transportation == BestEffortHandle && !m.Interactions.Named("Hail").TimeStamped,
		"dimension":     m.Dimensions.At(ferry.Dimensions()[0]).UpperBound == 100,
		"switches":      m.Switch("autoProvide").Enabled && m.Switch("automaticResignAction").ResignAction == "NoAction" && !m.Switch("other").Enabled,
		"rate":          m.UpdateRates.Named("Slow").Rate == 0.5,
	} {
		if !holds {
			t.Errorf("wrong: %s", what)
		}
	}
}

func TestModulesExtendClassesAndLeaveTheOldModelAlone(t *testing.T) {
	more := ship(named("directedInteraction", "Hail"), tag("dimensions", tag("dimension", "HLAfederate")), named("attribute", "Flag"))
	old := with(t, New(), base)
	next := with(t, old, more, base, table("objects", named("objectClass", "HLAmanager", named("objectClass", "HLAfederate"))))
	if !reflect.DeepEqual(old, with(t, New(), base)) || !reflect.DeepEqual(old, with(t, old, base, ship())) {
		t.Error("a later module or a repeat has changed the model")
	}
	was := old.Objects.Named("Ship.Ferry")
	if got := next.Objects.At(was.Handle).Member(was.MemberNamed("Cars").Handle); got.Name != "Cars" {
		t.Errorf("the handle of Cars now means %s", got.Name)
	}
	for _, m := range []*Model{next, with(t, New(), more, base)} {
		ferry := m.Objects.Named("Ship.Ferry")
		if ferry.MemberNamed("Flag") == nil || len(ferry.Dimensions()) != 2 || !slices.Equal(ferry.Directed(), []uint32{m.Interactions.Named("Hail").Handle}) {
			t.Errorf("the subclass lacks what was added: %+v", ferry.Parent)
		}
	}
}

func TestInconsistenciesAreNamed(t *testing.T) {
	m := with(t, New(), base)
	for _, c := range [][2]string{
		{ship(named("attribute", "Größe", tag("order", "Receive"))), `line 2: Größe of class HLAobjectRoot.Ship has the order "Receive", but "TimeStamp" in module "base.xml"`},
		{ship(named("attribute", "Größe", tag("dataType", "Feet"))), `data type "Feet"`},
		{ship(named("attribute", "Größe", tag("transportation", Reliable))), `but "HLAbestEffort"`},
		{ship(named("attribute", "New", tag("transportation", "Pigeon"))), `"Pigeon", which no module defines`},
		{ship(named("attribute", "Cars")), "Ship.Ferry declares Cars"},
		{ship(named("directedInteraction", "Sink")), `directed interaction "Sink"`},
		{ship(tag("dimensions", tag("dimension", "Y"))), `dimension "Y"`},
		{table("interactions", named("interactionClass", "Hail", tag("order", TimeStamp))), "HLAinteractionRoot.Hail has the order"},
		{table("dimensions", named("dimension", "X", tag("upperBound", "7"))), "7, but 100"},
		{table("updateRates", named("updateRate", "Slow", tag("rate", "2"))), "2, but 0.5"},
		{table("transportations", named("transportation", Reliable, tag("reliable", "No"))), "No, but Yes"},
	} {
		if _, err := m.With(parse(t, "new.xml", c[0])); err == nil || !strings.Contains(err.Error(), c[1]) || !strings.Contains(err.Error(), "new.xml") {
			t.Errorf("got %v, want %s", err, c[1])
		}
	}
	many := &Module{Objects: make([]ObjectClass, maxDefinitions)}
	for i := range many.Objects {
		many.Objects[i].Name = fmt.Sprint("c", i)
	}
	if _, err := m.With(many); err == nil || !strings.Contains(err.Error(), "at most 50000") {
		t.Errorf("too many classes: %v", err)
	}
	if !reflect.DeepEqual(m, with(t, New(), base)) {
		t.Error("a refused module has changed the model")
	}
}

func TestBadModulesAreRefusedWithTheirLine(t *testing.T) {
	for _, c := range [][2]string{
		{"", "no <objectModel>"},
		{"(FED (Federation old))", "no <objectModel>"},
		{"<gpx/>", "starts with <gpx>"},
		{base + base, "line 18: <objectModel> follows"},
		{base[:strings.Index(base, "Ferry")], "line 7: it is not well-formed"},
		{`<?xml version="1.0"?><!DOCTYPE a [<!ENTITY e "text">]>` + ship("&e;"), "line 2: it is not well-formed"},
		{ship(`<attribute name="old" line="9"/>`), "line 2: <attribute> has no <name>"},
		{ship(named("attribute", "A", tag("order", "Soon"))), `line 2: A has the order "Soon"`},
		{ship(named("attribute", "A\u009bB")), "printable"},
		{ship(named("objectClass", "A.B")), "has a dot"},
		{ship(named("objectClass", ObjectRoot)), "one root"},
		{ship(named("objectClass", strings.Repeat("A", maxName))), "full name"},
		{strings.Replace(base, "100", "-1", 1), `line 13: expected a non-negative whole number, not "-1"`},
		{strings.Replace(base, "0.5", "NaN", 1), "line 15: update rate Slow"},
		{ship(strings.Repeat("<a>", maxDepth)), "64 deep"},
		{ship(strings.Repeat("<a/>", maxElements)), "200000 elements"},
		{strings.Repeat(" ", maxSize+1), "8 MiB"},
	} {
		if _, err := Parse("bad.xml", []byte(c[0])); err == nil || !strings.Contains(err.Error(), c[1]) || !strings.Contains(err.Error(), "bad.xml") {
			t.Errorf("got %v, want %s", err, c[1])
		}
	}
}

func TestEveryFormOfAModuleGivesTheSameModel(t *testing.T) {
	latin, wide := []byte{}, []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(base)) {
		latin, wide = append(latin, byte(u)), append(wide, byte(u), byte(u>>8))
	}
	written := string(parse(t, "", base).XML())
	for form, text := range map[string]string{
		"BOM": "\ufeff" + base, "CRLF": strings.ReplaceAll(base, "\n", "\r\n"), "Latin-1": string(latin), "UTF-16": string(wide),
		"written": written,
	} {
		if !reflect.DeepEqual(with(t, New(), text), with(t, New(), base)) || string(parse(t, "", text).XML()) != written {
			t.Errorf("%s gives another model", form)
		}
	}
	if !strings.Contains(written, "<inputDataTypes>") || !strings.Contains(written, "<normalization>") {
		t.Errorf("the dimension lacks what the schema requires:\n%s", written)
	}
	if strings.Contains(written, "line=") || strings.Contains(written, "<sharing>") || !strings.Contains(written, "a &lt;b&gt;&lt;/b&gt; &amp; c") {
		t.Errorf("it has lines or empty elements, or lacks a text:\n%s", written)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(base))
	f.Add([]byte(ship(named("directedInteraction", InteractionRoot), named("attribute", "A"))))
	f.Fuzz(func(t *testing.T, data []byte) {
		module, err := Parse("fuzz", data)
		if err != nil {
			return
		}
		once, err := New().With(module)
		if err != nil {
			return
		}
		if twice, err := once.With(module); err != nil || !reflect.DeepEqual(once, twice) {
			t.Fatalf("a module contradicts or extends itself: %v", err)
		}
		if text := module.XML(); !bytes.HasSuffix(text, []byte("</objectModel>\n")) {
			t.Fatalf("it is written in part:\n%s", text)
		}
	})
}

// Directed returns the sorted handles of the interaction classes that can be directed at objects
// of the class, inherited ones too.
func (c *Class) Directed() (handles []uint32) {
	for ; c != nil; c = c.Parent {
		handles = append(handles, c.directed...)
	}
	slices.Sort(handles)
	return slices.Compact(handles)
}
