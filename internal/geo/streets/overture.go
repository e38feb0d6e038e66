package streets

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
)

// This file gives the segments of Overture Maps the tags of OpenStreetMap.

// overtureRule is an item of the properties access_restrictions, speed_limits or road_flags.
type overtureRule struct {
	AccessType string `json:"access_type"`
	MaxSpeed   struct {
		Value float64
		Unit  string
	} `json:"max_speed"`
	Values []string
	// Between is the part of the segment to which the rule applies, in shares of its length.
	Between []float64
	When    struct {
		Heading, During         string
		Mode, Using, Recognized []string
		Vehicle                 []any
	}
}

func isOvertureSegment(f geodata.Feature) bool {
	return len(f.Lines) == 1 && slices.Contains([]string{"road", "rail", "water"}, f.Tag("subtype")) &&
		(f.Has("class") || f.Has("connectors")) && !f.Has("highway")
}

// isOverture reports whether all lines of a file are segments, and one is a road of a known class.
func isOverture(f *geodata.File) bool {
	isOther := func(f geodata.Feature) bool {
		return len(f.Lines) > 0 && !isOvertureSegment(f) && f.Tag("subtype") != "water"
	}
	hasClass := func(f geodata.Feature) bool { return isOvertureSegment(f) && isRoadClass(f.Tag("class")) }
	return !slices.ContainsFunc(f.Features, isOther) && slices.ContainsFunc(f.Features, hasClass)
}

// fromOverture returns the file with tags. A segment is cut at the vertices nearest to the places
// where its rules change.
func fromOverture(f *geodata.File, earth bool) *geodata.File {
	tagged := *f
	tagged.Features = nil
	hasFailed := false
	for _, segment := range f.Features {
		rules, problem := overtureRules(&segment)
		if problem != nil && !hasFailed {
			hasFailed = true
			tagged.Warnings = append(slices.Clip(f.Warnings), problem)
		}
		for _, line := range segment.Lines {
			tagged.Features = append(tagged.Features, cutSegment(segment, line, rules, earth)...)
		}
	}
	return &tagged
}

func overtureRules(f *geodata.Feature) (all []overtureRule, _ *geodata.Problem) {
	const mostRules = 200
	for _, key := range []string{"access_restrictions", "speed_limits", "road_flags"} {
		var rules []overtureRule
		if f.Has(key) && (json.Unmarshal([]byte(f.Tag(key)), &rules) != nil || len(rules) > mostRules) {
			problem := f.Problemf("export the segments with overturemaps download -f geojson",
				"its %s are not Overture's rules in JSON", key)
			problem.Refuses = true
			return nil, problem
		}
		all = append(all, rules...)
	}
	return all, nil
}

// cutSegment returns a feature for each part of a line to which the same rules apply.
func cutSegment(f geodata.Feature, line []sim.Vec, rules []overtureRule, earth bool) (parts []geodata.Feature) {
	metres := make([]float64, len(line))
	for k := 1; k < len(line); k++ {
		metres[k] = metres[k-1] + fp.Norm(offset(line[k-1], line[k], earth))
	}
	var before []int
	start := 0
	for k := 1; k < len(line); k++ {
		middle := (metres[k-1] + metres[k]) / 2 / metres[len(line)-1]
		var applying []int
		for i, r := range rules {
			if len(r.Between) != 2 || (r.Between[0] <= middle && middle <= r.Between[1]) {
				applying = append(applying, i)
			}
		}
		if k == 1 || !slices.Equal(applying, before) {
			part := f
			part.Properties = overtureTags(&f)
			for _, i := range applying {
				rules[i].apply(part.Properties)
			}
			parts = append(parts, part)
			start, before = k-1, applying
		}
		parts[len(parts)-1].Lines = [][]sim.Vec{line[start : k+1]}
	}
	return parts
}

// overtureTags returns the properties of a segment, with the tags that hold for its whole length.
func overtureTags(f *geodata.Feature) map[string]string {
	tags := maps.Clone(f.Properties)
	var names struct{ Primary string }
	if json.Unmarshal([]byte(f.Tag("names")), &names) == nil && names.Primary != "" {
		tags["name"] = names.Primary
	}
	tags["highway"] = f.Tag("class")
	tags["service"] = f.Tag("subclass")
	if link := f.Tag("class") + "_" + f.Tag("subclass"); f.Tag("subclass") == "link" && isRoadClass(link) {
		tags["highway"] = link
	}
	if tags["oneway"] == "" {
		tags["oneway"] = "no" // Even a motorway has a rule for its direction.
	}
	switch f.Tag("subtype") {
	case "rail":
		tags["highway"] = "no"
	case "water":
		tags["highway"] = "ferry"
	}
	return tags
}

// apply adds the tags that a rule stands for, unless it holds only at times or for some sizes.
func (r *overtureRule) apply(tags map[string]string) {
	when := &r.When
	isForSome := len(when.Using)+len(when.Recognized) > 0
	if when.During != "" || len(when.Vehicle) > 0 {
		return
	}
	for _, flag := range r.Values {
		if flag == "is_bridge" || flag == "is_tunnel" || flag == "is_under_construction" {
			tags[flag[strings.LastIndex(flag, "_")+1:]] = "yes"
		}
	}
	if r.MaxSpeed.Value > 0 && !isForSome && (len(when.Mode) == 0 || slices.Contains(when.Mode, "car")) {
		key := strings.TrimSuffix("maxspeed:"+when.Heading, ":")
		tags[key] = fmt.Sprint(r.MaxSpeed.Value, " ", r.MaxSpeed.Unit)
	}
	if r.AccessType == "" || (isForSome && (r.AccessType == "denied" || when.Heading != "")) {
		return
	}
	if len(when.Mode) == 0 {
		r.applyAccess(tags, "access", "oneway")
	}
	for _, mode := range when.Mode {
		if mode == "car" {
			mode = "motorcar"
		}
		if slices.Contains([]string{"vehicle", "motor_vehicle", "motorcar", "bicycle", "foot"}, mode) {
			r.applyAccess(tags, mode, "oneway:"+mode)
		}
	}
}

// applyAccess sets the tag for the access of one mode, or the tag for its direction.
func (r *overtureRule) applyAccess(tags map[string]string, access, oneWay string) {
	when := &r.When
	// without is the value of oneway that bars the rule's heading.
	without := map[string]string{"backward": "yes", "forward": "-1"}[when.Heading]
	isDenied := r.AccessType == "denied"
	switch {
	case without != "" && isDenied && !slices.Contains([]string{"", "no", without}, tags[oneWay]):
		tags[oneWay] = "closed"
	case without != "" && isDenied:
		tags[oneWay] = without
	case without != "":
		if tags["oneway"] == without || tags[oneWay] == without {
			tags[oneWay] = "no"
		}
	case isDenied:
		tags[access] = "no"
	case slices.Contains(when.Using, "at_destination") || slices.Contains(when.Using, "as_customer"):
		tags[access] += ";destination"
	case len(when.Using)+len(when.Recognized) > 0:
		tags[access] += ";private"
	default:
		tags[access] = "yes"
	}
}
