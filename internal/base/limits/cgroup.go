package limits

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
)

// cgroup locates the files of one controller, such as "memory", for this process.
type cgroup struct {
	root fs.FS
	// dirs lists the directory of the process's own group, and then those of its visible ancestors.
	dirs []string
	v1   bool
}

// ownCgroup finds a controller on this machine.
func ownCgroup(controller string) cgroup { return findCgroup(os.DirFS("/"), controller) }

// findCgroup finds a controller in a file system. If there is none, the result has no directories
// and therefore no limits.
func findCgroup(root fs.FS, controller string) cgroup {
	c := cgroup{root: root}
	var own string
	for line := range strings.Lines(c.text("proc/self/cgroup")) {
		// A line is "4:cpu,cpuacct:/group" in v1, and "0::/group" in v2. A machine may have both;
		// v2 then has the controllers that v1 does not use.
		switch f := strings.SplitN(strings.TrimSuffix(line, "\n"), ":", 3); {
		case len(f) < 3:
		case listed(f[1], controller):
			own, c.v1 = f[2], true
		case f[1] == "" && !c.v1:
			own = f[2]
		}
	}
	// ".." is outside the cgroup namespace
	if own == "" || slices.Contains(strings.Split(own, "/"), "..") {
		return c
	}
	for line := range strings.Lines(c.text("proc/self/mountinfo")) {
		group, at, ok := c.mounted(line, controller)
		below, inside := strings.CutPrefix(own+"/", strings.TrimSuffix(group, "/")+"/")
		if !ok || !inside {
			continue
		}
		c.dirs = nil // a later mount may hide an earlier one
		for dir := path.Clean("/" + below); ; dir = path.Dir(dir) {
			c.dirs = append(c.dirs, strings.TrimPrefix(path.Join(at, dir), "/"))
			if dir == "/" {
				break
			}
		}
	}
	return c
}

// mounted parses a line of mountinfo. If the line mounts the controller, it returns the group and
// the mount point. An example line is:
//
//	40 36 0:36 /group /sys/fs/cgroup/memory rw,relatime shared:9 - cgroup cgroup rw,memory
func (c cgroup) mounted(line, controller string) (group, at string, ok bool) {
	left, right, _ := strings.Cut(line, " - ")
	mount, system := strings.Fields(left), strings.Fields(right)
	if len(mount) < 5 || len(system) < 2 {
		return "", "", false
	}
	ok = system[0] == "cgroup2"
	if c.v1 {
		ok = system[0] == "cgroup" && listed(system[len(system)-1], controller)
	}
	if !ok {
		return "", "", false
	}
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
	return unescape.Replace(mount[3]), unescape.Replace(mount[4]), true
}

// listed reports whether a comma-separated list contains name.
func listed(list, name string) bool { return slices.Contains(strings.Split(list, ","), name) }

// text returns the content of a file, or "" if it cannot be read.
func (c cgroup) text(elements ...string) string {
	data, _ := fs.ReadFile(c.root, path.Join(elements...))
	return string(data)
}

// number parses a positive integer. It returns 0 for anything else, such as the "max" and "-1" that
// mean no limit.
func number(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return 0
	}
	return max(n, 0)
}

// counter returns the value of name in lines of the form "name number", or 0.
func counter(text, name string) int64 {
	for line := range strings.Lines(text) {
		if key, value, _ := strings.Cut(line, " "); key == name {
			return number(value)
		}
	}
	return 0
}
