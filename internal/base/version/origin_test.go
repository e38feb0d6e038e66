package version

import (
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

func parsed(t *testing.T, lines ...string) *debug.BuildInfo {
	t.Helper()
	info, err := debug.ParseBuildInfo(strings.Join(lines, "\n") + "\n")
	if err != nil {
		t.Fatal(err)
	}
	return info
}

func TestOnlyAReleaseOfSimnodeIsNamedAsOne(t *testing.T) {
	const (
		bell     = "mod\tbell\tv0.3.0\th1:x\n"
		uses     = bell + "dep\t" + module + "\t"
		replaced = uses + "v0.0.0\n=>\t/home/ann/simnode\t(devel)\t"
		untagged = "v1.2.1-0.20270101000000-0123456789ab"
		checkout = "v" + Number + " (a checkout, not a release)"
	)
	for _, c := range []struct{ info, release, want string }{
		{replaced, "v1.2.0", "v1.2.0"},
		{replaced, "", checkout},
		{uses + "(devel)\t", "", checkout}, // in a workspace
		{uses + "v1.2.0\th1:y", "", "v1.2.0"},
		{uses + "v1.2.0\t", "", "v1.2.0"}, // vendored
		{uses + untagged + "\th1:y", "", "v" + Number + " (" + untagged + ", not a release)"},
		{uses + "v1.2.0\n=>\tlab.org/fork\tv1.0.0\th1:y", "", "v" + Number + " (replaced by lab.org/fork v1.0.0, not a release)"},
		{bell, "", checkout},
		{"mod\t" + module + "\t" + untagged + "\t", "", checkout},
		{"mod\t" + module + "\tv1.2.0\th1:y", "", "v1.2.0"},
	} {
		if got := originOf(parsed(t, c.info), c.release).Simnode; got != c.want {
			t.Errorf("%q: got %s, want %s", c.info, got, c.want)
		}
	}
}

func TestAnUnknownRevisionIsNotClean(t *testing.T) {
	const stamped = "mod\tbell\t(devel)\t\nbuild\tvcs.revision=abc"
	for info, want := range map[string]string{
		stamped + "\nbuild\tvcs.modified=false":           "abc clean",
		stamped + "\nbuild\tvcs.modified=true":            "abc modified",
		stamped:                                           "abc unknown",
		"mod\tbell\t(devel)\t":                            "unknown unknown",
		"mod\tbell\t(devel)\t\nbuild\tvcs.modified=false": "unknown unknown",
		"mod\tbell\tv0.3.0\th1:x":                         "v0.3.0 clean",
	} {
		if o := originOf(parsed(t, info), ""); o.Revision+" "+o.Source != want || o.Module != "bell" {
			t.Errorf("%q: got %+v, want %s", info, o, want)
		}
	}
}

func TestFlagsAreNamedAsGoBuildTakesThem(t *testing.T) {
	info := parsed(t, "build\t-buildmode=exe", `build	-gcflags="all=-N -l"`, `build	-ldflags="-s -X main.key=k"`,
		"build\t-tags=a,b", "build\t-trimpath=true", "build\tCGO_ENABLED=0", "build\tGOARCH=amd64",
		"build\tGOEXPERIMENT=x", "build\tGOOS=linux", "build\tGOAMD64=v3")
	const want = "CGO_ENABLED=0 GOOS=linux GOARCH=amd64 GOAMD64=v3 | " +
		"GOEXPERIMENT=x -gcflags='all=-N -l' -ldflags='-s ...' -tags=a,b -trimpath -buildvcs=false"
	if got := platformVariables(info) + " | " + commonFlags(info); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestNoValueOfAFlagReachesAnOrigin(t *testing.T) {
	keys := []string{"-ldflags", "-gcflags", "-asmflags", "-pgo", "-gccgoflags", "CGO_LDFLAGS", "-later"}
	words := []string{"-s", "-w", "-X", "-X=main.k=secret", "'main.k=a", "-secret", "secret'", "-I/secret", "/secret=-l", "all=-l"}
	r := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		value := ""
		for range 1 + r.IntN(5) {
			value += words[r.IntN(len(words))] + " "
		}
		info := &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: keys[r.IntN(len(keys))], Value: value}}}
		if got := platformVariables(info) + commonFlags(info); strings.Contains(got, "secret") {
			t.Fatalf("%v: got %s", info.Settings, got)
		}
	}
}

func TestAllBuildsOfAProgramLeaveOneTrace(t *testing.T) {
	t.Setenv(BuildsVariable, "z,"+Build())
	this := ThisOrigin()
	if !slices.Equal(this.Builds, []string{Build(), "z"}) || strings.Contains(this.Flags, "GOARCH") {
		t.Fatalf("got %+v", this)
	}
	other := Origin{Builds: []string{"x", "y"}, Module: "other"}
	for _, builds := range [][]string{{"x", "old", "z"}, {"y", "old", Build()}, {"y", "x", "old", "z", Build()}} {
		all, origins := Trace(builds, []Origin{{Builds: []string{"unused"}}, other})
		if !slices.Equal(all, []string{"x", "y", "old", Build(), "z"}) || !reflect.DeepEqual(origins, []Origin{other, this}) {
			t.Errorf("%v: got %v and %+v", builds, all, origins)
		}
	}
}
