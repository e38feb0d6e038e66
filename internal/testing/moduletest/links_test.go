package moduletest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// link matches a relative link in Markdown. Its groups are the path and the anchor.
var link = regexp.MustCompile(`\]\(([^)#:]*)(?:#([^)]*))?\)`)

func TestLinksLeadSomewhere(t *testing.T) {
	links := 0
	for _, file := range filesOfModule(t, ".md") {
		for _, m := range link.FindAllStringSubmatch(prose(t, file), -1) {
			links++
			target, anchor := file, m[2]
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(file), m[1])
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %v", file, err)
			} else if anchor != "" && !anchors(prose(t, target))[anchor] {
				t.Errorf("%s: %s has no heading #%s", file, target, anchor)
			}
		}
	}
	if links < 200 {
		t.Errorf("only %d links were found", links)
	}
}

func TestTheFrontPageOfTheManualListsEveryPage(t *testing.T) {
	front := filepath.Join("docs", "README.md")
	listed := map[string]bool{front: true}
	for _, m := range link.FindAllStringSubmatch(prose(t, front), -1) {
		listed[filepath.Join("docs", m[1])] = true
	}
	pages := 0
	for _, file := range filesOfModule(t, ".md") {
		if strings.HasPrefix(filepath.ToSlash(file), "docs/") {
			if pages++; !listed[file] {
				t.Errorf("%s has no link to %s: add the page to a path or a topic", front, file)
			}
		}
	}
	if pages < 60 {
		t.Errorf("only %d pages were found", pages)
	}
}

// anchors returns the anchors that GitHub derives from the headings of a Markdown text.
func anchors(text string) map[string]bool {
	punctuation := regexp.MustCompile(`[^\pL\pN _-]`)
	found := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^#+ (.*)`).FindAllStringSubmatch(text, -1) {
		base := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
		anchor := base
		for n := 1; found[anchor]; n++ {
			anchor = fmt.Sprintf("%s-%d", base, n)
		}
		found[anchor] = true
	}
	return found
}

// prose returns a Markdown file without its fenced code blocks.
func prose(t *testing.T, file string) string {
	t.Helper()
	return regexp.MustCompile("(?s)```.*?```").ReplaceAllString(read(t, file), "")
}

// filesOfModule returns the module's files that have the extension ext.
func filesOfModule(t *testing.T, ext string) (files []string) {
	t.Helper()
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == ".git" || d.Name() == "node_modules"):
			return fs.SkipDir
		case filepath.Ext(path) == ext:
			files = append(files, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
