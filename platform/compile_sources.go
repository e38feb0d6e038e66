package platform

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/scenario"
)

// sources is the text of a scenario: its document, the files that it includes, and its params.
type sources struct {
	doc *scenario.Document
	// libraries holds the included files, each after the files that it includes.
	libraries []scenario.Node
	// incomplete is set if an included file could not be read.
	incomplete bool
	usedParams map[string]bool
	// refs is compilation.refs.
	refs *references
}

// Limits on included files.
const (
	maxIncludeDepth = 8
	maxLibraries    = 100
)

// readLibraries reads the files that a list names, and recursively the files that they include. A
// file that is named a second time is skipped, even in a cycle of includes. open holds the chain of
// files that are being read.
func (src *sources) readLibraries(list scenario.Node, open []scenario.Node) {
	for _, item := range list.Items() {
		before := src.doc.Problems()
		file := src.resolved(item).Include()
		src.incomplete = src.incomplete || (!file.Exists() && src.doc.Problems() > before)
		switch {
		case !file.Exists() || slices.Contains(src.libraries, file) || slices.Contains(open, file):
		case len(open) == maxIncludeDepth:
			item.Errorf("include it from the scenario",
				"files are included more than %d levels deep", maxIncludeDepth)
		case len(src.libraries)+len(open) >= maxLibraries:
			item.Errorf("merge some", "a scenario includes at most %d files", maxLibraries)
		default:
			file.Known(keyNames(libraryKeys())...)
			src.readLibraries(file.Get("include"), append(open, file))
			src.libraries = append(src.libraries, file)
		}
	}
}

// sections returns a section of every included file, and then that of the scenario.
func (src *sources) sections(name string) (list []scenario.Node) {
	for _, file := range src.libraries {
		list = append(list, file.Get(name))
	}
	return append(list, src.doc.Section(name))
}

// entries returns the entries of a section in all files, and reports repeated names.
func (src *sources) entries(section string) (list []scenario.Entry) {
	declared := map[string]int{}
	for _, node := range src.sections(section) {
		for _, e := range node.Entries() {
			if i, ok := declared[e.Key]; ok {
				e.Value.Key().Errorf("choose another name",
					"%s is already declared at %s", e.Key, list[i].Value.Key().Where())
				continue
			}
			declared[e.Key] = len(list)
			list = append(list, e)
		}
	}
	return list
}

// namesFile reports whether a node names a file whose extension fits the given use.
func (src *sources) namesFile(node scenario.Node, use filetype.Use) bool {
	return node.IsText() && use.Matches(src.resolved(node).Text())
}

// namesFeatures reports whether a node is a file of features, or {file: ..., feature: ...}.
func (src *sources) namesFeatures(node scenario.Node) bool {
	return node.Get("file").Written() || node.Get("feature").Written() || node.Get("where").Written() ||
		src.namesFile(node, filetype.Features)
}

// resolved returns the value of the parameter that a node names as params.NAME, or else the node.
func (src *sources) resolved(node scenario.Node) scenario.Node {
	if !node.IsText() {
		return node
	}
	name, ok := strings.CutPrefix(node.Text(), "params.")
	if value := src.doc.Section("params").Get(name); ok && value.IsText() {
		src.usedParams[name] = true
		src.refs.param(node, name)
		return value
	}
	return node
}

// isLength reports whether a value is a length. Elsewhere in scenarios, "5 m" is also 5 minutes,
// which here would let a range pass for a period.
func (src *sources) isLength(node scenario.Node) bool {
	_, ok := src.resolved(node).Quantity("m")
	return ok
}

// choice returns a text, which must be one of the allowed ones if there are any.
func (src *sources) choice(node scenario.Node, allowed []string) string {
	text := src.resolved(node).Text()
	if allowed != nil && node.IsText() && !slices.Contains(allowed, text) {
		node.Errorf(spelling.Help(text, "values", allowed), "%q is not one of the allowed values", text)
		return allowed[0]
	}
	return text
}
