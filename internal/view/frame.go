package view

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// defaultDots and maxDots are the default and the maximum of a frame's limit.
const defaultDots, maxDots = 150_000, 250_000

func (v *Viewer) frame(ctx context.Context, d *description, q url.Values) (data []byte, _ error) {
	question, err := d.frameQuestion(q)
	if err != nil {
		return nil, err
	}
	var shown *edges
	if q.Get("edges") == "1" {
		shown = d.edgesIn(question.Box)
		question.Arcs = shown.arcs()
	}
	err = v.spaced(ctx, func() error {
		a, err := v.look(ctx, node.Question{Frame: question})
		if err == nil {
			data, err = d.encodeFrame(a.At, a.Frame, shown, v.frameFigures(ctx, a.Frame, question.Heights), question)
		}
		return err
	})
	return data, err
}

func (d *description) frameQuestion(q url.Values) (f *node.FrameQuestion, err error) {
	f = &node.FrameQuestion{Kinds: sim.AnyKind, Links: q.Get("links") == "1", Figures: q.Get("figures") == "1"}
	f.Heights = q.Get("heights") == "1"
	if f.Selected, err = selection(q.Get("select")); err != nil {
		return nil, err
	}
	if f.Limit, err = limitOf(q, defaultDots, maxDots); err != nil {
		return nil, err
	}
	if names := q.Get("kinds"); names != "" {
		if f.Kinds, err = d.kinds(names); err != nil {
			return nil, err
		}
	} else if q.Has("kinds") {
		f.Kinds = 0
	}
	if f.Colour, err = d.attributes(q.Get("colour"), func(k Kind) string { return k.Colour }); err != nil {
		return nil, err
	}
	if f.Size, err = d.attributes(q.Get("size"), func(k Kind) string { return k.Size }); err != nil {
		return nil, err
	}
	if f.Where, err = d.filter(q["where"]); err != nil {
		return nil, err
	}
	if q.Get("box") != "" {
		f.Box, err = d.box(q.Get("box"))
	}
	return f, err
}

// attributes returns an attribute name for each kind: name itself or, if name is "style", the
// attribute of the kind's style.
func (d *description) attributes(name string, style func(Kind) string) (names []string, _ error) {
	var known []string
	exists := name == "" || name == "style"
	for i, k := range d.about.Kinds {
		exists, known = exists || d.hasAttribute(i, name), slices.Concat(known, k.Attributes, k.Texts)
		if name == "style" {
			names = append(names, style(k))
		} else if slices.Contains(k.Texts, name) {
			exists, names = true, append(names, sim.TextIndex(name))
		} else {
			names = append(names, name)
		}
	}
	if !exists {
		return nil, unknown("attribute", name, known)
	}
	return names, nil
}

// textsOf returns FrameHeader.Texts. colours holds the attribute of each kind.
func (d *description) textsOf(dots node.Dots, colours []string) map[int]string {
	texts, suffix := map[int]string{}, sim.TextIndex("")
	for _, dot := range dots {
		if len(texts) < 100 && dot.Colour >= 0 && strings.HasSuffix(colours[dot.Kind], suffix) {
			texts[int(dot.Colour)] = d.prog.Texts()[int(dot.Colour)]
		}
	}
	return texts
}

func (d *description) box(text string) (*sim.Box, error) {
	var b Box
	parts := strings.Split(text, ",")
	valid := len(parts) == len(b)
	for i := 0; valid && i < len(b); i++ {
		var err error
		b[i], err = strconv.ParseFloat(parts[i], 64)
		valid = err == nil && math.Abs(b[i]) <= math.MaxFloat32
	}
	if !valid || b[1] >= b[3] || b[0] == b[2] || (b[0] > b[2] && d.prog.DrawnSpace().Kind != sim.Earth) {
		return nil, errorf(Invalid, "box %q: expected minimum x, minimum y, maximum x and maximum y", clip(text))
	}
	return &sim.Box{Min: sim.Vec{X: b[0], Y: b[1]}, Max: sim.Vec{X: b[2], Y: b[3]}}, nil
}

// encodeFrame encodes a frame in the format that FrameHeader describes. shown and figures may be
// nil.
func (d *description) encodeFrame(at sim.Time, f *node.Frame, shown *edges, figures *FrameFigures, q *node.FrameQuestion) ([]byte, error) {
	dots, heights := f.Dots, q.Heights
	slices.SortFunc(dots, func(a, b node.Dot) int { return cmp.Compare(a.ID, b.ID) })
	links, linkHeights := linksOf(f)
	h := FrameHeader{
		Time: moment(at), Count: len(dots), Links: len(links) / 4, Kinds: f.Kinds, Strides: list(f.Strides), Box: boxOf(f.Box), Figures: figures,
		Colour: extremes(dots, func(d *node.Dot) float32 { return d.Colour }), Size: extremes(dots, func(d *node.Dot) float32 { return d.Size }),
		Filtered: filteredOf(f), Heights: heights, Texts: d.textsOf(dots, q.Colour),
	}
	if f.Density != nil {
		h.Width, h.Height = node.DensityWidth, node.DensityHeight
	}
	if shown != nil {
		h.Edges = shown.counts
	}
	header, err := json.Marshal(d.countAgents(h))
	if err != nil {
		return nil, err
	}
	for (4+len(header))%8 != 0 {
		header = append(header, ' ')
	}
	le, n := binary.LittleEndian, len(dots)
	data := make([]byte, 0, 4+len(header)+37*n+4*len(links)+4*len(f.Density))
	data = append(le.AppendUint32(data, uint32(len(header))), header...)
	ids, columns := data[len(data):][:8*n], data[len(data):cap(data)][8*n:][:28*n]
	for i := range dots {
		d := &dots[i]
		le.PutUint64(ids[8*i:], uint64(d.ID))
		for column, x := range [...]float32{float32(d.X), float32(d.Y), d.DX, d.DY, d.Moves, d.Colour, d.Size} {
			le.PutUint32(columns[4*(column*n+i):], math.Float32bits(x))
		}
	}
	data = data[:len(data)+36*n]
	for _, x := range links {
		data = le.AppendUint32(data, math.Float32bits(x))
	}
	if heights {
		data = appendHeights(data, f, linkHeights)
	}
	for _, count := range f.Density {
		data = le.AppendUint32(data, count)
	}
	for i := range dots {
		data = append(data, byte(dots[i].Kind))
	}
	if shown != nil {
		data = shown.append(data, f.Arcs)
	}
	return data, nil
}

func appendHeights(data []byte, f *node.Frame, ofLinks []float32) []byte {
	columns := make([]float32, 2*len(f.Dots))
	for i, d := range f.Dots {
		columns[i], columns[len(f.Dots)+i] = float32(d.Z), float32(f.Climbs[d.ID])
	}
	data, _ = binary.Append(data, binary.LittleEndian, append(columns, ofLinks...)) // floats cannot fail
	return data
}

// linksOf returns the end points of the links between a frame's dots, and their heights. The dots
// must be sorted by ID.
func linksOf(f *node.Frame) (ends, heights []float32) {
	find := func(id sim.EntityID) (int, bool) {
		return slices.BinarySearchFunc(f.Dots, id, func(d node.Dot, id sim.EntityID) int { return cmp.Compare(d.ID, id) })
	}
	for _, link := range f.Links {
		from, sends := find(link[0])
		if to, receives := find(link[1]); sends && receives {
			ends = append(ends, float32(f.Dots[from].X), float32(f.Dots[from].Y), float32(f.Dots[to].X), float32(f.Dots[to].Y))
			heights = append(heights, float32(f.Dots[from].Z), float32(f.Dots[to].Z))
		}
	}
	return ends, heights
}

// extremes returns the minimum and maximum of the finite values, or zeros if there are none.
func extremes(dots node.Dots, value func(*node.Dot) float32) (span [2]float64) {
	first := true
	for i := range dots {
		switch x := float64(value(&dots[i])); {
		case math.IsNaN(x) || math.IsInf(x, 0):
		case first:
			span, first = [2]float64{x, x}, false
		case x < span[0]:
			span[0] = x
		case x > span[1]:
			span[1] = x
		}
	}
	return span
}
