package image

import (
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

var rewrite = flag.Bool("rewrite", false, "generate deploy/LICENSES.txt and its packed copy")

const (
	root         = "../../"
	licencesFile = root + "deploy/LICENSES.txt"
	ownModule    = "github.com/simnode/simnode"
	regenerate   = "run go test ./k8s/image -run Licences -rewrite"
)

const preface = `The licences and notices of simnode, and of all libraries and data in its program

This file is generated. Each text follows the names of the files that have it. The libraries are
unchanged. The source of a Go module, named here as MODULE@VERSION, is available with the command
"go mod download MODULE@VERSION". That includes the modules under the Mozilla Public License.
A program with a model of your own may contain further libraries.
`

func TestLicencesAreThoseOfTheProgram(t *testing.T) {
	if !*rewrite {
		tier.Full(t)
	}
	c := collection{t: t, texts: map[string]string{}}
	c.texts["Go's runtime and standard library: LICENSE"] = readText(t, root+"fp/LICENSE")
	for _, system := range []string{"linux", "darwin", "windows"} {
		for _, arch := range []string{"amd64", "arm64"} {
			c.addProgram(system, arch)
		}
	}
	if *rewrite {
		writeLicences(t, c.render())
	} else if readText(t, licencesFile) != c.render() {
		t.Error("the libraries or their licences have changed: " + regenerate)
	}
}

func TestImageCreditsEachKindOfLibrary(t *testing.T) {
	_, files := load(t, example())
	text := string(files["LICENSES.txt"].data)
	if text != readText(t, licencesFile) {
		t.Error("images and archives have different licences: " + regenerate)
	}
	for kind, want := range map[string]string{
		"Go":                    "Go's runtime",
		"a module":              "Mozilla Public License, version 2.0",
		"a module's notice":     "Amazon.com, Inc",
		"a part of a module":    "/zstd/internal/xxhash/LICENSE.txt",
		"a module for Windows":  "/mousetrap@",
		"a library of the page": "three.js authors",
		"adapted code":          "Copyright (c) 2008, Frances Y. Kuo",
		"data":                  "© OpenStreetMap",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%s: %q is missing", kind, want)
		}
	}
	if len(packedLicences) > 100_000 {
		t.Errorf("the licences add %d bytes to the program", len(packedLicences))
	}
}

func TestNoticeNamesAllDataFromOutside(t *testing.T) {
	notice := readText(t, root+"NOTICE")
	fromOutside := regexp.MustCompile(`Origin:|©`)
	readmes, _ := filepath.Glob(root + "scenarios/data/*/README.md")
	if len(readmes) == 0 {
		t.Fatal("found no data")
	}
	for _, readme := range readmes {
		dir := "scenarios/data/" + filepath.Base(filepath.Dir(readme))
		if fromOutside.MatchString(readText(t, readme)) && !strings.Contains(notice, dir+":") {
			t.Errorf("add the origin and licence of %s to NOTICE, and %s", dir, regenerate)
		}
	}
}

// collection gathers the legal files of the packages in a program.
type collection struct {
	t *testing.T
	// texts holds the content of each file by its name, which starts with its module.
	texts map[string]string
}

var legalName = regexp.MustCompile(`(?i)^(licen[cs]es?|copying|copyright|notice|patents)([.-]|$)`)

func (c collection) addProgram(system, arch string) {
	const format = `{{with .Module}}{{.Path}}|{{.Version}}|{{.Dir}}|{{$.ImportPath}}` +
		`{{range $.EmbedFiles}}|{{.}}{{end}}{{end}}`
	list := exec.Command("go", "list", "-deps", "-tags=", "-f", format, root+"cmd/simnode")
	list.Env = append(list.Environ(), "CGO_ENABLED=0", "GOOS="+system, "GOARCH="+arch)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		c.t.Fatal(err)
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Split(strings.TrimSpace(line), "|")
		m := module{name: fields[0] + "@" + fields[1], dir: fields[2]}
		if fields[0] == ownModule {
			m.name = "simnode"
		}
		c.addPackage(m, path.Join("/", strings.TrimPrefix(fields[3], fields[0])), fields[4:])
	}
}

type module struct{ name, dir string }

// addPackage adds the legal files that the package in the module's directory dir embeds, and those
// in dir and above.
func (c collection) addPackage(m module, dir string, embedded []string) {
	var files []string
	for _, name := range embedded {
		files = append(files, path.Join(dir, name))
	}
	for above := dir; ; above = path.Dir(above) {
		entries, err := os.ReadDir(filepath.Join(m.dir, above))
		if err != nil {
			c.t.Fatal(err)
		}
		for _, e := range entries {
			files = append(files, path.Join(above, e.Name()))
		}
		if above == "/" {
			break
		}
	}
	files = slices.DeleteFunc(files, func(file string) bool { return !isLegal(file) })
	if len(files) == 0 {
		c.t.Fatalf("package %s%s has no licence", m.name, dir)
	}
	for _, file := range files {
		if c.texts[m.name+file] == "" {
			c.texts[m.name+file] = readText(c.t, filepath.Join(m.dir, file))
		}
	}
}

func isLegal(file string) bool {
	ext := path.Ext(file)
	return ext != ".go" && ext != ".gz" && legalName.MatchString(path.Base(file))
}

// render returns each different text once, starting with simnode's own.
func (c collection) render() string {
	names := map[string][]string{}
	order := []string{c.texts["simnode/NOTICE"], c.texts["simnode/LICENSE"]}
	for _, name := range slices.Sorted(maps.Keys(c.texts)) {
		text := c.texts[name]
		names[text] = append(names[text], name)
		if !slices.Contains(order, text) {
			order = append(order, text)
		}
	}
	rule := strings.Repeat("=", 100)
	all := bytes.NewBufferString(preface)
	for _, text := range order {
		fmt.Fprintf(all, "\n%s\n%s\n%s\n\n%s", rule, strings.Join(names[text], "\n"), rule, text)
	}
	return all.String()
}

// readText returns a file with Unix line ends, and without empty lines at its start and end.
func readText(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Trim(strings.ReplaceAll(string(data), "\r", ""), "\n") + "\n"
}

func writeLicences(t *testing.T, text string) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write([]byte(text))
	err = errors.Join(err, w.Close(),
		os.WriteFile("licences.txt.gz", packed.Bytes(), 0o666),
		os.WriteFile(licencesFile, []byte(text), 0o666))
	if err != nil {
		t.Fatal(err)
	}
}
