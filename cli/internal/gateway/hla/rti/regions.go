package rti

import (
	"cmp"
	"maps"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

type region struct {
	id      uint32
	creator *federate
	// draft has what setRangeBounds has said. box, which counts, is nil until the first commit.
	draft, box box
	// objects are associated with it. While there are any, it is updateRegions[index].
	objects       map[*object]struct{}
	index         int
	subscriptions int
}

// A box has an extent for each dimension of a region, sorted by dimension.
type box []extent

// An extent is the range [lower, upper), or not yet set if upper is 0.
type extent struct{ dimension, lower, upper uint32 }

// overlaps reports whether the boxes share a dimension, and overlap in all that they share.
func (a box) overlaps(b box) bool {
	common := false
	for len(a) > 0 && len(b) > 0 {
		switch p, q := a[0], b[0]; {
		case p.dimension < q.dimension:
			a = a[1:]
		case p.dimension > q.dimension:
			b = b[1:]
		case p.lower >= q.upper || q.lower >= p.upper:
			return false
		default:
			a = a[1:]
			b = b[1:]
			common = true
		}
	}
	return common
}

// meets reports whether r overlaps any of the others. Nil and none stand for the default region,
// which overlaps every region that has a dimension.
func (r *region) meets(others []*region) bool {
	for _, o := range others {
		if (r == nil && len(o.box) > 0) || (r != nil && r.box.overlaps(o.box)) {
			return true
		}
	}
	return len(others) == 0 && (r == nil || len(r.box) > 0)
}

// hull returns the least box around two that have the same dimensions.
func (a box) hull(b box) box {
	h := make(box, len(a))
	for i, e := range a {
		h[i] = extent{e.dimension, min(e.lower, b[i].lower), max(e.upper, b[i].upper)}
	}
	return h
}

// An outline repeats a region's first extents, so that a scan seldom has to follow the pointer.
type outline struct {
	region *region
	first  [2]extent
}

func (r *region) outline() outline {
	o := outline{region: r}
	copy(o.first[:], r.box)
	return o
}

func (o *outline) misses(b box) bool {
	for _, p := range b {
		for _, q := range o.first[:] {
			if p.dimension == q.dimension && (p.lower >= q.upper || q.lower >= p.upper) {
				return true
			}
		}
	}
	return false
}

// A placement gives attributes their regions. The lists are sorted, shared and never changed.
type placement map[uint32][]*region

func (p placement) size() (n int) {
	for _, regions := range p {
		n += len(regions)
	}
	return n
}

func (p placement) add(attribute uint32, regions []*region) {
	if len(p[attribute]) > 0 {
		regions = slices.Concat(p[attribute], regions)
		slices.SortFunc(regions, func(a, b *region) int { return cmp.Compare(a.id, b.id) })
		regions = slices.Compact(regions)
	}
	within(len(regions), maxRegionsAtOnce, "regions for one attribute")
	p[attribute] = regions
}

func (f *federate) regionServices(c call, out *response) bool {
	switch c.name {
	case "createRegion":
		out.Handle = f.createRegion(numbers(c.args.(*fedpb.Subjects).Subjects))
	case "commitRegionModifications":
		f.commit(f.ownRegions(c.args.(*fedpb.Subjects).Subjects))
	case "deleteRegion":
		r := f.ownRegion(c.subject().ID())
		require(len(r.objects)+r.subscriptions == 0, "RegionInUseForUpdateOrSubscription",
			"unassociate and unsubscribe region %d first", r.id)
		delete(f.x.regions, r.id)
	case "getDimensionHandleSet":
		out.Handles = &fedpb.HandleSet{}
		for _, e := range f.x.region(c.subject().ID()).draft {
			out.Handles.Handles = append(out.Handles.Handles, fedpb.NewHandle(e.dimension))
		}
	case "getRangeBounds":
		b := c.args.(*fedpb.Bounds)
		e := f.x.region(b.Region.ID()).extent(b.Dimension.ID())
		require(e.upper > 0, "InvalidRegion", "the range has not been set; call setRangeBounds")
		out.Range = &fedpb.Range{Lower: e.lower, Upper: e.upper}
	case "setRangeBounds":
		b := c.args.(*fedpb.Bounds)
		e := f.ownRegion(b.Region.ID()).extent(b.Dimension.ID())
		lower, upper := b.Range.GetLower(), b.Range.GetUpper()
		if name, bound := f.x.dimension(e.dimension); lower >= upper || upper > bound {
			throw("InvalidRangeBound", "the range of %s is [%d, %d); expected lower < upper <= %d",
				name, lower, upper, bound)
		}
		e.lower, e.upper = lower, upper
	case "associateRegionsForUpdates", "unassociateRegionsForUpdates":
		f.associate(f.view(c.subject()), c.args.(*fedpb.Associate).List, !c.says("unassociate"))
	default:
		return false
	}
	return true
}

func (f *federate) createRegion(dimensions []uint32) *fedpb.Handle {
	within(len(dimensions), maxDimensions, "dimensions of a region")
	within(len(f.x.regions)+1, f.rti.limits.regions, "regions")
	r := &region{creator: f, draft: make(box, len(dimensions))}
	for i, d := range dimensions {
		f.x.dimension(d)
		r.draft[i].dimension = d
	}
	r.id = next(&f.x.lastRegion)
	f.x.regions[r.id] = r
	return fedpb.NewHandle(r.id)
}

func (r *region) extent(dimension uint32) *extent {
	i := slices.IndexFunc(r.draft, func(e extent) bool { return e.dimension == dimension })
	require(i >= 0, "RegionDoesNotContainSpecifiedDimension", "the region lacks dimension %d", dimension)
	return &r.draft[i]
}

func (x *execution) region(id uint32) *region {
	r := x.regions[id]
	if r == nil {
		throw("InvalidRegion", "no region has the handle %d", id)
	}
	return r
}

func (f *federate) ownRegion(id uint32) *region {
	r := f.x.region(id)
	if r.creator != f {
		throw("RegionNotCreatedByThisFederate", "region %d belongs to %q", id, r.creator.name)
	}
	return r
}

func (f *federate) ownRegions(set *fedpb.HandleSet) []*region {
	var regions []*region
	for _, id := range numbers(set) {
		regions = append(regions, f.ownRegion(id))
	}
	return regions
}

func (f *federate) placement(k class, list *fedpb.AssociationList) placement {
	where, work := placement{}, 0
	for _, pair := range list.GetAssociations() {
		regions := f.ownRegions(pair.GetRegions())
		for _, a := range f.x.attributes(k, pair.GetAttributes()) {
			where.add(a, regions)
			work += len(where[a])
			within(work, maxPairs, "pairs of attribute and region in one call")
		}
	}
	return where
}

// fitting checks that the regions can be used with a class.
func (x *execution) fitting(k class, where placement) placement {
	available := x.at(k).Dimensions()
	for _, a := range keys(where) {
		within(len(where[a]), maxRegionsAtOnce, "regions at once")
		for _, r := range where[a] {
			if r.box == nil {
				throw("InvalidRegion", "set the ranges of region %d and commit it first", r.id)
			}
			for _, e := range r.box {
				if !slices.Contains(available, e.dimension) {
					name, _ := x.dimension(e.dimension)
					throw("InvalidRegionContext", "region %d has the dimension %s, which the FOM does not declare for %s",
						r.id, name, x.className(k))
				}
			}
		}
	}
	return where
}

func (f *federate) associate(v *view, list *fedpb.AssociationList, add bool) {
	o, given := v.object, f.placement(v.class, list)
	if add {
		f.room(f.x.fitting(v.class, given).size())
	}
	if o.owner != f {
		return // it would take effect with ownership, which never comes
	}
	where := placement{}
	maps.Copy(where, o.regions)
	for _, a := range keys(given) {
		if add {
			where.add(a, given[a])
		} else {
			where[a] = filter(where[a], func(r *region) bool { return !slices.Contains(given[a], r) })
		}
	}
	f.place(o, where)
	f.x.review(o)
}

// place replaces the update regions of the federate's object. It keeps where, without the
// attributes that are not owned.
func (f *federate) place(o *object, where placement) {
	x := f.x
	for _, regions := range o.regions {
		for _, r := range regions {
			delete(r.objects, o)
			if r.objects != nil && len(r.objects) == 0 {
				last := len(x.updateRegions) - 1
				moved := x.updateRegions[last]
				x.updateRegions[r.index], moved.region.index = moved, r.index
				x.updateRegions = slices.Delete(x.updateRegions, last, last+1)
				r.objects = nil
			}
		}
	}
	f.entries -= o.regions.size()
	maps.DeleteFunc(where, func(a uint32, regions []*region) bool { return len(regions) == 0 || !f.owns(o, a) })
	o.regions = where
	f.entries += where.size()
	for _, regions := range where {
		for _, r := range regions {
			if r.objects == nil {
				r.objects, r.index = map[*object]struct{}{}, len(x.updateRegions)
				x.updateRegions = append(x.updateRegions, r.outline())
			}
			r.objects[o] = struct{}{}
		}
	}
}

// commit moves the regions at once. Update regions have no spatial index, since there are far more
// of their moves than of subscriptions', which pay for that with a scan.
func (f *federate) commit(regions []*region) {
	for _, r := range regions {
		if i := slices.IndexFunc(r.draft, func(e extent) bool { return e.upper == 0 }); i >= 0 {
			name, _ := f.x.dimension(r.draft[i].dimension)
			throw("InvalidRegion", "region %d has no range for %s; call setRangeBounds", r.id, name)
		}
	}
	affected := map[*object]struct{}{}
	for _, r := range regions {
		if r.box != nil && slices.Equal(r.box, r.draft) {
			continue
		}
		maps.Copy(affected, r.objects)
		if r.subscriptions > 0 {
			hull := r.box.hull(r.draft)
			for i := range f.x.updateRegions {
				o := &f.x.updateRegions[i]
				if u := o.region; !o.misses(hull) && u.box.overlaps(r.box) != u.box.overlaps(r.draft) {
					maps.Copy(affected, u.objects)
				}
			}
		}
		r.box = slices.Clone(r.draft)
		if r.objects != nil {
			f.x.updateRegions[r.index] = r.outline()
		}
	}
	for _, o := range inOrder(slices.Collect(maps.Keys(affected))) {
		f.x.review(o)
	}
}

// conveyed describes regions as they are now.
func conveyed(regions []*region) *fedpb.RegionSet {
	set := &fedpb.RegionSet{}
	for _, r := range regions {
		one := &fedpb.Region{}
		for _, e := range r.box {
			one.Extents = append(one.Extents, &fedpb.Extent{Dimension: fedpb.NewHandle(e.dimension),
				Range: &fedpb.Range{Lower: e.lower, Upper: e.upper}})
		}
		set.Regions = append(set.Regions, one)
	}
	return set
}
