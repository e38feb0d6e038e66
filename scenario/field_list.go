package scenario

import (
	"fmt"
	"reflect"
	"strconv"

	"github.com/simnode/simnode/internal/reading/paramstruct"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// maxDimensions limits the nesting of lists, which has no end in a recursive type.
const maxDimensions = 8

// setListKind declares a slice or an array. A matrix is a list of lists.
func (f *field) setListKind() error {
	for range maxDimensions {
		elem := *f
		elem.typ = f.typ.Elem()
		f.kind = listField
		f.elem = &elem
		if !paramstruct.IsList(elem.typ) {
			return elem.setScalarKind(elem.typ)
		}
		f = &elem
	}
	return fmt.Errorf("it has more than %d dimensions", maxDimensions)
}

// innermost returns the field of the single values in a list or matrix, and otherwise f.
func (f *field) innermost() *field {
	for f.elem != nil {
		f = f.elem
	}
	return f
}

// eachValue visits the single values of a list or matrix with their paths, and otherwise v.
func (f *field) eachValue(path string, v reflect.Value, visit func(string, reflect.Value)) {
	if f.elem == nil {
		visit(path, v)
		return
	}
	for i := range v.Len() {
		f.elem.eachValue(fmt.Sprintf("%s[%d]", path, i), v.Index(i), visit)
	}
}

// isArray reports whether the model fixes the length of a list.
func (f *field) isArray() bool { return f.typ.Kind() == reflect.Array }

// elementsText describes the elements of a list, as in "3 numbers".
func (f *field) elementsText() string {
	switch {
	case !f.isArray():
		return f.elem.plural()
	case f.typ.Len() == 1:
		return "1 " + f.elem.typeText()
	}
	return fmt.Sprintf("%d %s", f.typ.Len(), f.elem.plural())
}

// checkShape returns a fault and its place unless n has the rows and lengths of the list f.
func (f *field) checkShape(n *node) (place, *fault) {
	isMatrix := f.elem.kind == listField
	switch {
	case n.Kind != yamltree.List && isMatrix:
		return n.At, faultf(matrixHelp, "expected a list of rows, not %v", n.Kind)
	case n.Kind != yamltree.List:
		return n.At, faultf("write it in brackets, such as [1, 2]", "expected a list, not %v", n.Kind)
	case f.isArray() && len(n.Items) != f.typ.Len():
		return n.At, faultf("add or remove elements",
			"expected %s, but found %d", f.elementsText(), len(n.Items))
	case !isMatrix:
		return n.At, nil
	}
	for i, row := range n.Items {
		if row.Kind != yamltree.List {
			return row.At, faultf(matrixHelp, "row [%d] is %v, not a list", i, row.Kind)
		}
		if at, problem := f.elem.checkShape(row); problem != nil {
			return at, faultf(problem.Help, "row [%d]: %s", i, problem.Text)
		}
		if size, first := f.elem.sizeText(row), f.elem.sizeText(n.Items[0]); size != first {
			return row.At, faultf("give all rows of a matrix the same length",
				"row [%d] has length %s, but row [0] has length %s", i, size, first)
		}
	}
	return n.At, nil
}

const matrixHelp = "write each row in brackets, such as [[1, 2], [3, 4]]"

// sizeText returns the length of a list, or the lengths of a matrix, as in "2 by 3".
func (f *field) sizeText(n *node) string {
	size := strconv.Itoa(len(n.Items))
	if f.elem.kind == listField && len(n.Items) > 0 {
		size += " by " + f.elem.sizeText(n.Items[0])
	}
	return size
}

func (f *field) checkDefaultList() error {
	if f.defaultText == "" {
		return nil // An empty list.
	}
	list := f.defaultList()
	if list == nil {
		return fmt.Errorf("default %s: it is not a list such as [1, 2]", quote(f.defaultText))
	}
	_, problem := f.checkShape(list)
	if problem == nil {
		problem = f.checkElements(list)
	}
	if problem != nil {
		return fmt.Errorf("default %s: %s", quote(f.defaultText), problem.Text)
	}
	return nil
}

// checkElements returns the first fault among the single values of a default.
func (f *field) checkElements(list *node) (problem *fault) {
	for _, item := range list.Items {
		switch {
		case f.elem.kind == listField:
			problem = f.elem.checkElements(item)
		case item.Kind != yamltree.Scalar:
			problem = faultf("", "its elements must be single values")
		default:
			_, problem = f.elem.parse(item.Text, false)
		}
		if problem != nil {
			return problem
		}
	}
	return nil
}

// defaultList parses the default of a list parameter. It returns nil if the default is not a list.
func (f *field) defaultList() *node {
	var r problemList
	if n := parseYAML("", []byte(f.defaultText), &r); n != nil && n.Kind == yamltree.List {
		return n
	}
	return nil
}
