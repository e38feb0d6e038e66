package site

import (
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode"
)

func TestMergedPagesAreFoundAtTheirSections(t *testing.T) {
	manual, err := New(simnode.Manual(), "")
	if err != nil {
		t.Fatal(err)
	}
	punctuation := regexp.MustCompile(`[^\w -]`)
	for name := range mergedPages() {
		page, anchor, ok := manual.Find(name)
		isShown := false
		for line := range strings.Lines(page.Text) {
			heading := strings.TrimSpace(punctuation.ReplaceAllString(strings.ToLower(line), ""))
			if strings.HasPrefix(line, "#") && strings.ReplaceAll(heading, " ", "-") == anchor {
				isShown = true
			}
		}
		if !ok || !isShown {
			t.Errorf("%s leads to %s#%s, which is no heading", name, page.File, anchor)
		}
	}
}
