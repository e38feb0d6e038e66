package osm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/simnode/simnode/sim"
)

func tagged(key string) func(Object) bool {
	return func(o Object) bool { return o.Tag(key) != "" }
}

func TestOnlyTheChosenObjectsAndTheirPartsAreKept(t *testing.T) {
	file := []byte(`<osm>
<relation id="1"><member type="way" ref="2"/><tag k="type" v="boundary"/><tag k="a" v="1"/></relation>
<relation id="2"><member type="way" ref="3"/><tag k="type" v="route"/><tag k="a" v="1"/></relation>
<relation id="3"><member type="way" ref="3"/><tag k="type" v="boundary"/></relation>
<node id="5" lat="9" lon="9"/><node id="4" lat="0" lon="4"><tag k="a" v="1"/></node>
<node id="1" lat="0" lon="1"><tag k="b" v="1"/></node>
<node id="3" lat="0" lon="3"/><node id="2" lat="0" lon="2"/>
<way id="1"><nd ref="1"/><tag k="a" v="1"/></way>
<way id="2"><nd ref="2"/></way><way id="3"><nd ref="3"/></way></osm>`)
	choice := Choice{Node: tagged("a"), Way: tagged("a"), Relation: tagged("a"), Most: 4}
	d, err := Read(file, choice)
	if err != nil {
		t.Fatal(err)
	}
	want := `n1 Tb=1 x1.0000000 y0.0000000
n2 T x2.0000000 y0.0000000
n4 Ta=1 x4.0000000 y0.0000000
w1 Ta=1 Nn1
w2 T Nn2
r1 Ttype=boundary,a=1 Mw2@
r2 Ttype=route,a=1 Mw3@
`
	if got := opl(d); got != want || d.Bounds.Max != (sim.Vec{X: 9, Y: 9}) {
		t.Errorf("got\n%swithin %v, want\n%sup to 9, 9", got, d.Bounds, want)
	}
	choice.Most = 3
	if _, err := Read(file, choice); err == nil || !strings.Contains(err.Text, "more than 3 ") {
		t.Errorf("got %v, want a refusal of the fourth object", err)
	}
}

func TestTooManyItemsAreRefusedBeforeTheyAreStored(t *testing.T) {
	vertices := make([]int64, MaxItems/1000)
	r := &reader{Choice: everything, scan: func(v visitor) {
		for id := int64(0); id < 1000 && v.way != nil; id++ {
			v.way(Way{Object: Object{ID: id}, Nodes: vertices})
		}
	}}
	r.collect()
	if r.err == nil || !strings.Contains(r.err.Help, "osmium extract") || cap(r.Ways) > 0 {
		t.Errorf("got %v and room for %d ways, want a refusal and none", r.err, cap(r.Ways))
	}
}

// versionsAsXML has node 1 at a latitude that equals its version. Way 1 and relation 1 refer to the
// node of that number, and way 2 loses its tag after version 1.
func versionsAsXML(versions ...int) []byte {
	text := `<osm><node id="2" lat="0" lon="0"/><node id="3" lat="0" lon="0"/>`
	for _, v := range versions {
		tag := ""
		if v == 1 {
			tag = `<tag k="a" v="a"/>`
		}
		text += fmt.Sprintf(`<node id="1" version="%[1]d" lat="%[1]d" lon="0"/>
<way id="1" version="%[1]d"><nd ref="1"/><nd ref="%[1]d"/><tag k="a" v="a"/></way>
<way id="2" version="%[1]d">%[2]s</way>
<relation id="1" version="%[1]d"><member type="node" ref="%[1]d"/><tag k="a" v="a"/></relation>`,
			v, tag)
	}
	return []byte(text + "</osm>")
}

// versionsAsPBF is like versionsAsXML, with a block for each version.
func versionsAsPBF(dense bool, versions ...int) []byte {
	signed := func(number, x int) []byte {
		return numberField(number, protowire.EncodeZigZag(int64(x)))
	}
	object := func(kind int, fields ...[]byte) []byte {
		return field(blockGroups, field(kind, slices.Concat(fields...)))
	}
	node := func(id, lat int, more []byte) []byte {
		kind := groupNode
		if dense {
			kind = groupDenseNodes
		}
		return object(kind, signed(objectID, id), signed(nodeLat, lat), signed(nodeLon, 0), more)
	}
	file := pbf(field(blobRaw, append(node(2, 0, nil), node(3, 0, nil)...)))
	texts := field(blockStrings, append(field(1, nil), field(1, []byte("a"))...))
	tag := append(numberField(objectKeys, 1), numberField(objectValues, 1)...)
	for _, v := range versions {
		info := field(objectInfo, numberField(infoVersion, uint64(v)))
		nodeInfo := info
		if dense {
			nodeInfo = field(denseInfo, field(infoVersion, []byte{byte(v)}))
		}
		var oldTag []byte
		if v == 1 {
			oldTag = tag
		}
		first := numberField(objectID, 1)
		file = append(file, blob("OSMData", field(blobRaw, slices.Concat(texts,
			node(1, v*1e7, nodeInfo),
			object(groupWay, first, info, tag, signed(wayNodes, 1), signed(wayNodes, v-1)),
			object(groupWay, numberField(objectID, 2), info, oldTag),
			object(groupRelation, first, info, tag, signed(memberIDs, v),
				numberField(memberRoles, 0), numberField(memberTypes, 0)),
		)))...)
	}
	return file
}

func TestTheNewestVersionCountsInAnyOrder(t *testing.T) {
	const want = `n1 T x0.0000000 y3.0000000
n3 T x0.0000000 y0.0000000
w1 Ta=a Nn1,n3
w2 T N
r1 Ta=a Mn3@
`
	choice := Choice{Way: tagged("a"), Relation: tagged("a")}
	for _, order := range [][]int{{1, 2, 3}, {3, 2, 1}, {2, 3, 1}} {
		for _, file := range [][]byte{
			versionsAsXML(order...), versionsAsPBF(true, order...), versionsAsPBF(false, order...),
		} {
			d, err := Read(file, choice)
			if err != nil {
				t.Fatal(err)
			}
			warned := len(d.Warnings) == 1 && strings.Contains(d.Warnings[0].Text, "(8 in total)")
			if got := opl(d); got != want || !warned {
				t.Errorf("%v: got\n%sand %v, want\n%sand a warning", order, got, d.Warnings, want)
			}
		}
	}
	if d := mustRead(t, versionsAsXML(2, 2)); len(d.Warnings) > 0 {
		t.Errorf("one version twice gets the warning %v", d.Warnings[0])
	}
}
