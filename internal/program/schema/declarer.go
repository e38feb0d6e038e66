package schema

import (
	"reflect"
	"slices"
	"strings"
)

const module = "github.com/simnode/simnode/"

// declarer says who has written a field, and so can give it a tag.
type declarer uint8

const (
	// byNobody stands for a whole value, such as a state or the state of a platform's part.
	byNobody declarer = iota
	byAuthor
	bySimnode
)

// declarerOf returns the declarer of a field of the struct holder.
func declarerOf(holder reflect.Type, f reflect.StructField) declarer {
	// Package platform builds the states of its kinds, with a field for the state of each part.
	isPartState := f.PkgPath == module+"platform"
	switch {
	case isOfSimnode(holder), isPartState && isOfSimnode(f.Type):
		return bySimnode
	case isPartState:
		return byNobody
	}
	return byAuthor
}

// isOfSimnode reports whether a type is from a built-in model, or from a package for the authors of
// models. t may be nil.
func isOfSimnode(t reflect.Type) bool {
	if t == nil {
		return false
	}
	path, isInModule := strings.CutPrefix(t.PkgPath(), module)
	top, _, _ := strings.Cut(path, "/")
	packages := []string{"sim", "swarm", "spatial", "geo", "platform", "models"}
	return isInModule && slices.Contains(packages, top) && !strings.HasSuffix(path, "_test")
}
