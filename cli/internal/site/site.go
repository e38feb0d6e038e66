// Package site turns the files of the manual into a static web site.
//
// Each page is an HTML file that holds its Markdown as text. The scripts of web/src/manual lay it
// out and search it. They fetch nothing, so the site also works when it is opened as files.
package site

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/formats/written"
)

// Front is the first page of the manual.
const Front = "docs/README.md"

const (
	frontFile = "index.html"
	// pagesFile holds the text of all pages, for the navigation and the search.
	pagesFile = "assets/pages.js"
)

// layout takes the title, the way to the root of the site, the page's name and its text.
const layout = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>%[1]s</title>
<link rel="icon" href="%[2]sassets/icon.svg">
<link rel="stylesheet" href="%[2]sassets/manual.css">
<body data-root="%[2]s" data-page="%[3]s">
<noscript><pre>%[4]s</pre></noscript>
<script src="%[2]sassets/pages.js"></script>
<script src="%[2]sassets/manual.js"></script>
</body>
</html>
`

// Page is a Markdown page, or an example to which pages link.
type Page struct {
	// File is the page's path in the site.
	File string `json:"file"`
	Text string `json:"text"`
}

// Site is the manual as a web site.
type Site struct {
	// Pages holds the pages by name. A page's name is its path in the repository.
	Pages map[string]Page
	files map[string][]byte
}

// New builds the site of a version of simnode from the files of its manual.
func New(manual fs.FS, version string) (*Site, error) {
	s := &Site{Pages: map[string]Page{}, files: map[string][]byte{}}
	err := fs.WalkDir(manual, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(manual, name)
		switch {
		case err != nil:
			return err
		case path.Dir(name) == "web/manual":
			s.files["assets/"+path.Base(name)] = data
		case strings.HasPrefix(name, "docs/images/"):
			s.files[name] = data
		default:
			s.addPage(name, string(data))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	all, err := json.Marshal(map[string]any{"version": version, "pages": s.Pages})
	s.files[pagesFile] = fmt.Appendf(nil, "globalThis.manual = %s;\n", all)
	return s, err
}

func (s *Site) addPage(name, text string) {
	file := strings.TrimSuffix(name, ".md") + ".html"
	if name == Front {
		file = frontFile
	}
	title := name
	if heading, ok := strings.CutPrefix(text, "# "); ok && path.Ext(name) == ".md" {
		title, _, _ = strings.Cut(heading, "\n")
	}
	root := strings.Repeat("../", strings.Count(file, "/"))
	s.Pages[name] = Page{File: file, Text: text}
	s.files[file] = fmt.Appendf(nil, layout,
		html.EscapeString(title), root, html.EscapeString(name), html.EscapeString(text))
}

// Find returns the page that a user means by a name such as docs/guides/maps.md, guides/maps or
// maps. If several pages have that name, it prefers a page to read to a page to look things up in.
func (s *Site) Find(name string) (page Page, ok bool) {
	name = path.Clean(filepath.ToSlash(name))
	folders := []string{"", "docs/", "docs/tutorials/", "docs/guides/", "docs/reference/"}
	names := slices.Sorted(maps.Keys(s.Pages))
	for _, folder := range folders {
		for _, ending := range []string{"", ".md", "/README.md"} {
			matches := func(n string) bool { return strings.EqualFold(n, folder+name+ending) }
			if i := slices.IndexFunc(names, matches); i >= 0 {
				return s.Pages[names[i]], true
			}
		}
	}
	return Page{}, false
}

// ServeHTTP serves the files of the site.
func (s *Site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := cmp.Or(strings.TrimPrefix(r.URL.Path, "/"), frontFile)
	if data, ok := s.files[name]; ok {
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(data))
		return
	}
	page, ok := s.Pages[name]
	if !ok {
		http.Error(w, "the manual has no such page", http.StatusNotFound)
		return
	}
	// The address is relative, because the editor serves the site below a prefix.
	w.Header().Set("Location", strings.Repeat("../", strings.Count(name, "/"))+page.File)
	w.WriteHeader(http.StatusFound)
}

// Write writes the site into dir. It replaces only the unchanged files of an earlier copy.
func (s *Site) Write(dir string) error {
	names := slices.Sorted(maps.Keys(s.files))
	claim, err := written.ClaimFiles(dir, "manual", names)
	if err != nil {
		return err
	}
	defer claim.Done()
	for _, name := range names {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(file, s.files[name], 0o666); err != nil {
			return err
		}
	}
	return nil
}
