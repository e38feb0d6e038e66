// Package k8s is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It turns settings into Kubernetes manifests. It embeds the Helm chart in the directory
// chart and renders it without Helm, so that "helm install" and "simnode k8s" create the same
// objects:
//
//	scenario := map[string]any{"builtin": "epidemic-town"}
//	r := k8s.Release{Name: "town", Values: map[string]any{"scenario": scenario}}
//	manifests, err := r.Render()
//
// The templates may use Sprig, and the Helm functions that funcs lists.
package k8s

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"

	"github.com/simnode/simnode/usage"
)

//go:embed all:chart
var chart embed.FS

// Release is one installation of the chart.
type Release struct {
	// Name is the name of the Job or StatefulSet, and the prefix of the other objects' names.
	Name string
	// Namespace may be empty, in which case the objects have no namespace.
	Namespace string
	// Values override those in chart/values.yaml, as with Helm: maps are merged, and nil removes a
	// default.
	Values map[string]any
}

// Render returns the manifests as a YAML stream, with the Job or StatefulSet last.
//
// Each call generates new keys for the Secret. The Secret is immutable, so a caller that applies a
// release again should keep the existing one.
func (r Release) Render() ([]byte, error) {
	manifests, err := r.manifests()
	if err != nil {
		return nil, err
	}
	return []byte("---\n" + strings.Join(manifests, "\n---\n") + "\n"), nil
}

// Objects returns the manifests of Render, decoded. Integers have type int64.
func (r Release) Objects() ([]map[string]any, error) {
	manifests, err := r.manifests()
	if err != nil {
		return nil, err
	}
	objects := make([]map[string]any, len(manifests))
	for i, text := range manifests {
		if objects[i], err = fromYAML(text); err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// manifests returns the text of each object. A template yields at most one object.
func (r Release) manifests() ([]string, error) {
	values, err := r.AllValues()
	if err != nil {
		return nil, err
	}
	t := template.New("chart").Option("missingkey=zero")
	if _, err := t.Funcs(sprig.TxtFuncMap()).Funcs(funcs(t)).ParseFS(chart, "chart/templates/*"); err != nil {
		return nil, err
	}
	root := map[string]any{
		"Values": values, "Files": files{},
		"Release": map[string]any{"Name": r.Name, "Namespace": r.Namespace, "Service": "simnode"},
	}
	var manifests []string
	for _, name := range templateOrder() {
		var out bytes.Buffer
		if err := t.ExecuteTemplate(&out, name, root); err != nil {
			if refused, ok := errors.AsType[refusal](err); ok {
				return nil, usage.Wrap(refused)
			}
			return nil, fmt.Errorf("rendering the chart: %w", err)
		}
		if text := strings.TrimSpace(out.String()); text != "" {
			manifests = append(manifests, text)
		}
	}
	return manifests, nil
}

// templateOrder lists the templates with the checks first and the workloads last, because a pod
// whose volume is missing must wait for a retry.
func templateOrder() []string {
	names, _ := fs.Glob(chart, "chart/templates/*.yaml") // the pattern is valid
	for i, name := range names {
		names[i] = path.Base(name)
	}
	rank := map[string]int{"checks.yaml": -1, "job.yaml": 1, "statefulset.yaml": 1}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(rank[a], rank[b]) })
	return names
}

// refusal is the error with which a template rejects the values.
type refusal string

func (r refusal) Error() string { return string(r) }

// funcs returns the functions that Helm adds to Sprig, as far as the chart uses them.
func funcs(t *template.Template) template.FuncMap {
	return template.FuncMap{
		"include": func(name string, data any) (string, error) {
			var out strings.Builder
			err := t.ExecuteTemplate(&out, name, data)
			return out.String(), err
		},
		"fail":     func(text string) (string, error) { return "", refusal(text) },
		"toYaml":   toYAML,
		"fromYaml": fromYAML,
		// As with "helm template", there is no cluster to query.
		"lookup": func(_, _, _, _ string) map[string]any { return nil },
	}
}

// files is Helm's .Files.
type files struct{}

// Get returns the text of a file of the chart.
func (files) Get(name string) (string, error) {
	data, err := chart.ReadFile("chart/" + name)
	return string(data), err
}
