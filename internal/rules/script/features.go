package script

import (
	"slices"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/internal/base/feature"
)

func (c *Compiler) uses(name string) {
	if !slices.Contains(c.Features, name) {
		c.Features = append(c.Features, name)
	}
}

// noteFeatures notes the loops of a script, the directions that it reads, and the functions that it
// calls.
func (c *Compiler) noteFeatures(root syntax.Node) {
	syntax.Walk(root, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.WhileStmt: // which syntax.Walk cannot enter
			c.uses(feature.While)
			c.noteFeatures(&syntax.IfStmt{Cond: n.Cond, True: n.Body})
			return false
		case *syntax.Ident:
			if n.Name == "course" || n.Name == "bearing" {
				c.uses(feature.Direction)
			}
		case *syntax.CallExpr:
			if function, isNamed := n.Fn.(*syntax.Ident); isNamed {
				c.uses(function.Name + "()")
			}
		}
		return true
	})
}
