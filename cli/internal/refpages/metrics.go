package refpages

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strconv"
	"strings"
)

type metric struct {
	kind, help string
	// labels holds the values of each label, as far as they are constants.
	labels map[string][]string
}

// metricFinder reads the metrics from the source of package server. A scrape would not do, because
// a node reports only the metrics for which it has a value.
type metricFinder struct {
	constants map[string]string
	metrics   map[string]metric
}

// Metrics returns the page of the metrics that the package in dir reports.
func Metrics(dir string) (string, error) {
	files, err := parsePackage(token.NewFileSet(), dir)
	if err != nil {
		return "", err
	}
	f := metricFinder{constants: map[string]string{}, metrics: map[string]metric{}}
	for _, visit := range []func(ast.Node){f.noteConstant, f.noteMetric} {
		for _, file := range files {
			for node := range ast.Preorder(file) {
				visit(node)
			}
		}
	}
	var rows [][]string
	for _, name := range slices.Sorted(maps.Keys(f.metrics)) {
		m := f.metrics[name]
		if name == "simnode_" || m.help == "" {
			return "", fmt.Errorf("metric %s (%s) needs a constant name and help", name, m.help)
		}
		rows = append(rows, []string{"`" + name + "`", m.kind, m.labelText(), markdownText(m.help)})
	}
	b := newPage("Metrics",
		"To monitor a cluster, have Prometheus scrape `/metrics` on the API port of each node.\n"+
			"A cluster with certificates and tokens requires HTTPS and the role `read`.\n"+
			"A node omits the metrics for which it has no value. It also reports Prometheus's usual `process_` metrics.\n"+
			"There are [alert rules and a Grafana dashboard](../../k8s/monitoring/README.md).")
	writeTable(b, rows, "Metric", "Type", "Labels", "Meaning")
	return b.String(), nil
}

func (m metric) labelText() string {
	var labels []string
	for _, name := range slices.Sorted(maps.Keys(m.labels)) {
		label := "`" + name + "`"
		if values := m.labels[name]; !slices.Contains(values, "") {
			slices.Sort(values)
			label += " (" + strings.Join(slices.Compact(values), ", ") + ")"
		}
		labels = append(labels, label)
	}
	return strings.Join(labels, ", ")
}

// text returns the value of a string constant, or "" for any other expression.
func (f metricFinder) text(e ast.Expr) (value string) {
	switch e := e.(type) {
	case *ast.BasicLit:
		value, _ = strconv.Unquote(e.Value)
	case *ast.Ident:
		value = f.constants[e.Name]
	}
	return value
}

func (f metricFinder) noteConstant(node ast.Node) {
	if spec, ok := node.(*ast.ValueSpec); ok {
		for i, value := range spec.Values {
			f.constants[spec.Names[i].Name] = f.text(value)
		}
	}
}

// noteMetric notes a histogram's options, or a call of a method of server.samples.
func (f metricFinder) noteMetric(node ast.Node) {
	if options, ok := node.(*ast.CompositeLit); ok && lastName(options.Type) == "HistogramOpts" {
		fields := map[string]string{}
		for _, element := range options.Elts {
			field := element.(*ast.KeyValueExpr)
			fields[lastName(field.Key)] = f.text(field.Value)
		}
		f.metrics[fields["Name"]] = metric{kind: "histogram", help: fields["Help"]}
	}
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) < 3 || (call.Ellipsis.IsValid() && lastName(call.Fun) == "put") {
		return
	}
	kind := lastName(call.Fun)
	args := call.Args
	if valueType, ok := strings.CutSuffix(lastName(args[0]), "Value"); ok && kind == "put" {
		kind = strings.ToLower(valueType)
		args = args[1:]
	}
	if kind != "gauge" && kind != "counter" {
		return
	}
	name := "simnode_" + f.text(args[0])
	m, known := f.metrics[name]
	if !known {
		m = metric{kind: kind, help: f.text(args[1]), labels: map[string][]string{}}
		f.metrics[name] = m
	}
	for i := 3; i+1 < len(args); i += 2 {
		label := f.text(args[i])
		m.labels[label] = append(m.labels[label], f.text(args[i+1]))
	}
}

// lastName returns b for the expressions b and a.b, and "" for any other expression.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
