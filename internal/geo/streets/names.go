package streets

import (
	"slices"
	"strings"
)

// Aliases returns what a link is called besides its Name: the numbers of its roads, the street
// on a bridge, and each part of a name such as "Bridge Street; Ring".
func Aliases(l *Link) (names []string) {
	for name := range strings.SplitSeq(l.Name+";"+l.OtherNames, ";") {
		name = strings.TrimSpace(name)
		if name != "" && name != l.Name && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// otherNamesOf returns the value of Link.OtherNames for a road.
func otherNamesOf(tag tags) (names string) {
	main := nameOf(tag)
	for _, key := range []string{"name", "ref", "nat_ref", "int_ref", "alt_name", "official_name"} {
		if name := tag(key); name != main {
			names = joinNames(names, name)
		}
	}
	return names
}

func joinNames(names, more string) string {
	switch {
	case names == "":
		return more
	case more == "", names == more, strings.HasSuffix(names, ";"+more):
		return names
	}
	return names + ";" + more
}
