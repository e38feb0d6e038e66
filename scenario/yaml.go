package scenario

import "github.com/simnode/simnode/scenario/internal/yamltree"

// The tree of a scenario file.
type (
	node  = yamltree.Node
	entry = yamltree.Entry
)

func parseYAML(file string, data []byte, r *problemList) *node {
	root := yamltree.Parse(file, data, r.add)
	yamltree.RestoreWords(root)
	return root
}

func join(path, key string) string { return yamltree.Join(path, key) }
