package rti

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/internal/base/stray"
)

// modules are those of one call, parsed and merged before the lock is taken.
type modules struct {
	list []*fom.Module
	// merged, or else err, is what they make of base. That is nil for a new federation.
	base, merged *fom.Model
	err          error
}

// load does the slow part of a call that creates or joins.
func (s *session) load(c call) (m modules) {
	r, ok := c.args.(interface{ GetFederation() string })
	if !ok || !s.connected {
		return m
	}
	var list []*fedpb.Module
	switch r := r.(type) {
	case *fedpb.Create:
		list = append(list, r.Module)
	case interface{ GetModules() *fedpb.ModuleSet }:
		list = r.GetModules().GetModules()
	}
	require(len(list) <= maxModules, "ErrorReadingFOM", "there are %d modules, but the limit is %d",
		len(list), maxModules)
	withMIM, _ := r.(*fedpb.CreateWithMIM)
	if len(list) == 0 && !c.says("create") {
		return m
	}
	s.rti.parsing.Lock()
	defer s.rti.parsing.Unlock()
	var files []string
	s.rti.locked(func() {
		if x := s.rti.executions[r.GetFederation()]; x != nil {
			files = x.files
		}
	})
	room := maxModuleBytes
	add := func(module *fedpb.Module, sort string) {
		if !refersTo(module, files) {
			m.list = append(m.list, parse(module, sort, &room))
		}
	}
	if withMIM != nil {
		require(withMIM.Mim.GetUrl() != "HLAstandardMIM", "DesignatorIsHLAstandardMIM",
			"create the federation without a MIM")
		add(withMIM.Mim, "MIM")
	}
	for _, module := range list {
		add(module, "FOM")
	}
	if c.says("create") {
		m.list = append(m.list, fom.Management())
	}
	s.rti.locked(func() {
		if x := s.rti.executions[r.GetFederation()]; x != nil && c.says("join") {
			m.base = x.Model
		}
	})
	m.merged, m.err = cmp.Or(m.base, fom.New()).With(m.list...)
	return m
}

// refersTo reports whether a module is only the URL of one of the files. Clients send no more than
// that for a module inside a jar file.
func refersTo(m *fedpb.Module, files []string) bool {
	path, err := url.PathUnescape(m.GetUrl())
	return err == nil && path != "" && slices.Contains(files, fileName(path))
}

// fileName returns the last part of a path of any operating system.
func fileName(path string) string { return path[strings.LastIndexAny(path, `/\`)+1:] }

func (m modules) files() (names []string) {
	for _, module := range m.list {
		names = append(names, fileName(module.Name))
	}
	return names
}

// onto adds the modules to a federation's model. It merges again if that has changed since load.
func (m modules) onto(base model) model {
	switch {
	case len(m.list) == 0:
		return base
	case base.Model != m.base:
		m.merged, m.err = base.With(m.list...)
	}
	require(m.err == nil, "InconsistentFOM", "%v", m.err)
	return model{m.merged}
}

// parse reads a module of the sort "FOM" or "MIM", and takes its size from room.
func parse(m *fedpb.Module, sort string, room *int) *fom.Module {
	name, content := m.GetFile().GetName(), m.GetFile().GetContent()
	switch {
	case m.GetFile() != nil:
	case len(m.GetCompressed()) > 0:
		var err error
		name, content, err = unzip(m.Compressed, *room+1)
		require(err == nil, "ErrorReading"+sort, "a module cannot be unzipped: %v", err)
	default:
		throw("CouldNotOpen"+sort, "the module %.256q came without its content, and simnode opens "+
			"neither URLs nor its own files; specify a file that the federate can read, or give the "+
			"run a copy with the same file name by --hla fom=FILE", m.GetUrl())
	}
	name = fmt.Sprintf("%.256s", name)
	*room -= len(content)
	require(*room >= 0, "ErrorReading"+sort, "with %q the modules exceed the limit of %d MiB",
		name, maxModuleBytes>>20)
	module, err := fom.Parse(name, content)
	require(err == nil, "ErrorReading"+sort, "%v", err)
	return module
}

// unzip returns at most limit bytes of the only file in an archive.
func unzip(data []byte, limit int) (name string, content []byte, err error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return "", nil, err
	}
	files := filter(archive.File, func(f *zip.File) bool {
		return !f.Mode().IsDir() && !stray.Is(f.Name)
	})
	if len(files) != 1 {
		return "", nil, fmt.Errorf("it contains %d files; expected one", len(files))
	}
	r, err := files[0].Open()
	if err != nil {
		return "", nil, err
	}
	defer r.Close()
	content, err = io.ReadAll(io.LimitReader(r, int64(limit)))
	return files[0].Name, content, err
}

// noteIgnored names what new modules ask for in vain.
func (r *RTI) noteIgnored(x *execution, before model) {
	var ignored []string
	for _, name := range []string{"serviceReporting", "exceptionReporting", "sendServiceReportsToFile",
		"delaySubscriptionEvaluation", "allowRelaxedDDM"} {
		if x.enabled(name) && !before.enabled(name) {
			ignored = append(ignored, "the switch "+name)
		}
	}
	for id := before.Dimensions.Len() + 1; id <= x.Dimensions.Len(); id++ {
		if d := x.Dimensions.At(uint32(id)); strings.ContainsAny(d.Value, "0123456789") {
			ignored = append(ignored, fmt.Sprintf("default ranges, such as that of the dimension %q", d.Name))
			break
		}
	}
	if len(ignored) > 0 {
		r.note("federation %q ignores these parts of its FOM: %s", x.name, strings.Join(ignored, "; "))
	}
}
