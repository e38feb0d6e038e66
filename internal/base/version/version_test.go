package version

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionNamesReleaseCommitAndGo(t *testing.T) {
	info := &debug.BuildInfo{Main: debug.Module{Version: "v1.2.3"}, Settings: []debug.BuildSetting{
		{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: "true"}}}
	if got := describe(info); !strings.HasPrefix(got, "v1.2.3, commit 0123456789ab (modified), go1.") {
		t.Error(got)
	}
	if got := describe(&debug.BuildInfo{}); !strings.HasPrefix(got, "(development), go1.") {
		t.Error(got)
	}
}
