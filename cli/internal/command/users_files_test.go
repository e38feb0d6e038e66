package command

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// programNamed returns the command line of a program, and its commands.
func programNamed(name string) (*Env, *cobra.Command) {
	e := &Env{Console: Console{Program: name}, extras: Everything}
	return e, e.root()
}

// fileWriter is a command that writes files into its working directory.
type fileWriter struct {
	// flags are the command's flags that this case covers, each after the command's name.
	flags []string
	// line is the command. IN stands for a directory with its input, and NEW for an empty one.
	line string
	// isOnce is set if the command replaces not even its own files.
	isOnce bool
}

func fileWriters() []fileWriter {
	const node = "--bind 127.0.0.1:0 --api 127.0.0.1:0 --workers 1"
	return []fileWriter{
		{flags: []string{"run --out"}, line: "run IN/s.yaml --out . --record raw"},
		{line: "run IN/s.yaml --out . --data NEW"},
		{line: "run IN/s.yaml --out . --nodes 1"},
		{line: "run IN/s.yaml --out . --nodes 1 --data NEW"},
		{flags: []string{"run --cpuprofile", "run --emit"},
			line: "run IN/s.yaml --record off --cpuprofile cpu.prof --emit rows=rows.csv"},
		{flags: []string{"run --data"}, line: "run IN/s.yaml --record off --out NEW --data .", isOnce: true},
		{flags: []string{"resume --out"}, line: "resume --data NEW --from IN/archive --out ."},
		{flags: []string{"sweep --out", "sweep --runs-csv"},
			line: "sweep IN/s.yaml --replications 2 --set sweep.keep_tables=[rows] --out . --runs-csv runs.csv"},
		{line: "sweep IN/s.yaml --replications 2 --part 0/1 --merge --out ."},
		{flags: []string{"sweep merge --out"}, line: "sweep merge IN/parts --out ."},
		{line: "results IN/parts --out ."},
		{flags: []string{"status --usage-csv"}, line: "status IN/parts --usage-csv usage.csv"},
		{flags: []string{"submit --out"}, line: "submit IN/s.yaml --watch --out ."},
		{flags: []string{"results --out"}, line: "results job-1 --out ."},
		{flags: []string{"node --out"}, line: "node --job IN/s.yaml " + node + " --data NEW --archive NEW --out ."},
		{line: "checkpoint export IN/stopped/d latest run.zip", isOnce: true},
		{line: "checkpoint import IN/archive .", isOnce: true},
		{flags: []string{"docs --out"}, line: "docs --out ."},
		{flags: []string{"examples --out"}, line: "examples harbour --out ."},
		{flags: []string{"certs --dir"}, line: "certs a --dir .", isOnce: true},
		{flags: []string{"k8s pack --out"}, line: "k8s pack IN/s.yaml --out s.simnode"},
	}
}

// otherPathFlags lists the flags with a path that no fileWriter covers, and why none needs to.
func otherPathFlags() map[string]string {
	const reads = "only reads"
	return map[string]string{
		"--build": reads, "--ca": reads, "--cert": reads, "--checkout": reads, "--config": reads,
		"--executable": reads, "--fork": reads, "--from": reads, "--gossip-key-file": reads,
		"--inputs": reads, "--job": reads, "--key": reads, "--kubeconfig": reads,
		"--scenario": reads, "--tokens": reads, "--values": reads,
		"--archive":              "never replaces an object, and has names of its own",
		"--paging-dir":           "gets a file without a name",
		"--path":                 "is a place in a store on Kubernetes",
		"resume --data":          "is created as for checkpoint import",
		"resume --emit":          "is run --emit",
		"feed --emit":            "is run --emit",
		"recover --data":         "needs the directory of a node",
		"rejoin --data":          "needs the directory of a node",
		"node --data":            "TestNodeRefusesAUsersFolders",
		"k8s image --out":        "TestK8sImageKeepsAUsersFile",
		"k8s checkpoint --out":   "needs a new directory, as checkpoint import does",
		"k8s program --out":      "needs a new directory, as checkpoint import does",
		"k8s results --out":      "TestFetchKeepsAUsersFileAndTheFetchedResults in k8s/client",
		"k8s run --out":          "is k8s results --out",
		"k8s results --runs-csv": "is sweep --runs-csv",
		"k8s run --runs-csv":     "is sweep --runs-csv",
	}
}

func TestEveryFlagWithAPathIsKnownToKeepUsersFiles(t *testing.T) {
	known := otherPathFlags()
	for _, w := range fileWriters() {
		for _, flag := range w.flags {
			known[flag] = w.line
		}
	}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			placeholder, _ := pflag.UnquoteUsage(f)
			isPath := slices.Contains([]string{"FILE", "DIR", "PATH", "WHERE"}, placeholder)
			flag := strings.TrimPrefix(cmd.CommandPath(), "simnode ") + " --" + f.Name
			if (isPath || f.Name == "out" || f.Name == "emit") && known[flag] == "" && known["--"+f.Name] == "" {
				t.Errorf("%s takes a path: add it to fileWriters, or else to otherPathFlags", flag)
			}
		})
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	_, root := programNamed("simnode")
	visit(root)
}

// contentsOf returns the regular files below a directory, by their relative paths.
func contentsOf(t testing.TB, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			files[name] = read2(t, filepath.Join(dir, name))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func putFile(t testing.TB, dir, name, text string) {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// commandIn runs a command line in a directory, and returns its exit code and its messages.
func commandIn(t testing.TB, dir, line string) (int, string) {
	t.Helper()
	cmd, _, errs := process(t, dir, nil, strings.Fields(line)...)
	return exitCode(cmd.Run()), errs.String()
}

func succeedsIn(t testing.TB, dir, line string) {
	t.Helper()
	if code, said := commandIn(t, dir, line); code != Done {
		t.Fatalf("%s: exit %d: %s", line, code, said)
	}
}

//simnode:norace the commands are processes
func TestNoCommandReplacesAUsersFile(t *testing.T) {
	startCluster(t)
	in := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	if err := os.Rename(suspended(t, endless, 1), filepath.Join(in, "stopped")); err != nil {
		t.Fatal(err)
	}
	succeedsIn(t, in, "submit s.yaml")
	succeedsIn(t, in, "sweep s.yaml --replications 2 --part 0/1 --out parts")
	succeedsIn(t, in, "run s.yaml --data data --archive archive --checkpoint-every-sim 4s --out out")
	_, root := programNamed("simnode")
	for _, w := range fileWriters() {
		if strings.HasPrefix(w.line, "k8s") && !subcommand(root, "k8s").HasSubCommands() {
			continue // this build has no Kubernetes
		}
		t.Run(w.line, func(t *testing.T) {
			t.Parallel()
			w.check(t, in)
		})
	}
}

func (w fileWriter) check(t *testing.T, in string) {
	line := func() string {
		text := w.line
		for strings.Contains(text, " NEW") {
			text = strings.Replace(text, " NEW", " "+t.TempDir(), 1)
		}
		return strings.ReplaceAll(text, " IN/", " "+in+"/")
	}
	own := t.TempDir()
	succeedsIn(t, own, line())
	if !w.isOnce {
		succeedsIn(t, own, line())
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(contentsOf(t, own))), func(name string) bool {
		isLock := name == "lock"
		return isLock || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "ledger/") ||
			strings.HasPrefix(name, "attempts/")
	})
	if len(names) == 0 {
		t.Fatal("the command has written no file")
	}
	const mine = "my own work\n"
	refused := func(dir string, names []string) {
		t.Helper()
		for _, name := range names {
			putFile(t, dir, name, mine)
		}
		code, said := commandIn(t, dir, line())
		isNamed := slices.ContainsFunc(names, func(name string) bool { return strings.Contains(said, name) })
		if code == Done || (!w.isOnce && (code != BadUsage || !isNamed)) {
			t.Errorf("with a user's %q: exit %d: %s", names, code, said)
		}
		for _, name := range names {
			if read2(t, filepath.Join(dir, name)) != mine {
				t.Errorf("%s was replaced", name)
			}
		}
	}
	refused(t.TempDir(), names)
	if w.isOnce {
		return
	}
	const mostNames = 12 // The manual has hundreds.
	for _, name := range names[:min(len(names), mostNames)] {
		was := read2(t, filepath.Join(own, name))
		refused(own, []string{name})
		putFile(t, own, name, was)
	}
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(own)); err != nil {
		t.Fatal(err)
	}
	succeedsIn(t, copied, line())
}

//simnode:norace the command is a process
func TestNodeRefusesAUsersFolders(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	putFile(t, dir, "sweep/notes.txt", "mine")
	code, said := commandIn(t, dir, "node --data . "+strings.Join(onLoopback(), " "))
	if code != BadUsage || !strings.Contains(said, "sweep") || len(contentsOf(t, dir)) != 1 {
		t.Errorf("exit %d: %s", code, said)
	}
}

//simnode:norace the command is a process
func TestAFreshRunKeepsAUsersSettings(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	putFile(t, dir, "day/settings", "mine")
	code, said := commandIn(t, dir, "run queue-mm1 --data day --fresh")
	if code != BadUsage || read2(t, filepath.Join(dir, "day", "settings")) != "mine" {
		t.Errorf("exit %d: %s", code, said)
	}
}

//simnode:norace the commands are processes
func TestNewResultsKeepNoCopyOfEarlierInput(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{
		"plain.yaml": "model: platforms\nend: 1 s\ntemplates: {bed: {}}\nplatforms: [{template: bed}]\n",
		"table.yaml": "model: platforms\nend: 1 s\ntemplates: {bed: {}}\nplatforms: [{template: bed, table: beds.csv}]\n",
		"beds.csv":   "name\nfirst\n",
	})
	for _, file := range []string{"table.yaml", "plain.yaml", "table.yaml", "plain.yaml"} {
		succeedsIn(t, dir, "run "+file+" --out out")
		if _, hasCopy := contentsOf(t, filepath.Join(dir, "out"))["as-run.inputs.zip"]; hasCopy != (file == "table.yaml") {
			t.Fatalf("after %s, the results have a copy of input files: %v", file, hasCopy)
		}
	}
}
