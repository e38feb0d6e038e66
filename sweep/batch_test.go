package sweep

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// tripwire is very short, but for the run with the seed Seed. That run misbehaves the first Times
// times, and appends a byte to the file Log at each attempt.
func tripwire() sim.Model {
	type params struct {
		Seed  string `default:""`
		Fault string `default:"exit" enum:"exit,error,hang"`
		Times int    `default:"1000"`
		Log   string `default:""`
	}
	return sim.Define(sim.Model{Name: "tripwire", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(sim.Second))
		sim.Add(sim.DefineKind[sim.None](b, "wire", ""), sim.Vec{}, sim.None{})
		isTripped := fmt.Sprint("s", b.Seed()) == p.Seed
		b.Results(func(*sim.Final) (map[string]any, error) {
			if !isTripped {
				return map[string]any{"x": 1}, nil
			}
			attempts, _ := os.ReadFile(p.Log) // there is no file at first
			if err := os.WriteFile(p.Log, append(attempts, '.'), 0o600); err != nil || len(attempts) >= p.Times {
				return map[string]any{"x": 1}, err
			}
			switch p.Fault {
			case "exit":
				os.Exit(3)
			case "hang":
				time.Sleep(time.Hour)
			}
			return nil, errors.New("tripped")
		})
		return nil
	})
}

//simnode:race
func TestFaultWithinABatchIsThatOfItsOwnRun(t *testing.T) {
	const runs, tripped = 200, 141
	for _, c := range []struct {
		fault, section string
		times          int
		// wantError is empty if the run succeeds in the end.
		wantError    string
		wantAttempts int
	}{
		{"exit", "on_error: skip", 1, "its process crashed", 1},
		{"exit", "on_error: retry(2)", 2, "", 3},
		{"error", "on_error: retry(2)", 2, "", 3},
		{"error", "on_error: skip", 1000, "tripped", 1},
		{"hang", "on_error: skip, timeout: 1 s", 1, "sweep.timeout", 1},
	} {
		section, log := fmt.Sprint("replications: ", runs, ", ", c.section), filepath.Join(t.TempDir(), "log")
		seed, _ := diceSweep(t, section, "model=tripwire").Seed(0, tripped)
		s := diceSweep(t, section, "model=tripwire", fmt.Sprint("params.seed=s", seed), "params.fault="+c.fault,
			fmt.Sprint("params.times=", c.times), "params.log="+log)
		pool := s.NewPool(1, 1)
		pool.isBuiltIn = true // a repetition would be a further attempt
		w := <-pool.workers.Idle()
		all := make([]int, runs)
		for i := range all {
			all[i] = i
		}
		var rows []Row
		check(t, pool.runBatch(t.Context(), w, batch{Replications: all}, func(r Row) error {
			rows = append(rows, r)
			return nil
		}))
		w.Release()
		pool.Close()
		for i, r := range rows {
			wantsError := i == tripped && c.wantError != ""
			if r.Replication != i || (r.Error != "") != wantsError || (wantsError && !strings.Contains(r.Error, c.wantError)) {
				t.Errorf("%+v: row %d is of replication %d, with the error %q", c, i, r.Replication, r.Error)
			}
		}
		if attempts := len(content(t, "", log)); len(rows) != runs || attempts != c.wantAttempts {
			t.Errorf("%+v: %d rows, and %d attempts", c, len(rows), attempts)
		}
	}
}

// Rows are decoded by a faster library than the one that encodes them.
func TestRowsAreDecodedAsTheStandardLibraryDoes(t *testing.T) {
	output := rapid.OneOf(rapid.Float64().AsAny(), rapid.Bool().AsAny(), rapid.Just[any](nil))
	texts := rapid.SliceOfN(rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{rowEnd, "\xff<\u2028\\"})), 0, 3)
	rapid.Check(t, func(t *rapid.T) {
		row := Row{
			Events:         rapid.Uint64().Draw(t, "events"),
			Outputs:        rapid.MapOf(rapid.String(), output).Draw(t, "outputs"),
			Infinite:       rapid.MapOf(rapid.String(), rapid.IntRange(-1, 1)).Draw(t, "infinite"),
			At:             rapid.SliceOf(rapid.Float64()).Draw(t, "at"),
			Warnings:       texts.Draw(t, "warnings"),
			DeclaredTables: texts.Draw(t, "tables"),
			Random:         rapid.Ptr(rapid.Bool(), true).Draw(t, "random"),
			Curves:         rapid.MapOf(rapid.String(), rapid.Make[Curve]()).Draw(t, "curves"),
			Flows:          rapid.SliceOf(rapid.Make[RunFlows]()).Draw(t, "flows"),
			Margins:        rapid.MapOf(rapid.String(), rapid.Make[sim.Margin]()).Draw(t, "margins"),
			Tables:         rapid.SliceOf(rapid.Make[TableFile]()).Draw(t, "files"),
		}
		sent, err := json.Marshal(reply{Row: row, Fault: strings.Join(row.Warnings, "")})
		if err != nil {
			t.Fatal(err)
		}
		var want reply
		if err := json.Unmarshal(sent, &want); err != nil {
			t.Fatal(err)
		}
		got, err := decodeReply(sent)
		line, _ := encodeLine(got.Row)
		if own, _ := encodeLine(row); string(line) != string(own) {
			t.Fatalf("the ledger gets %s, and not %s", line, own)
		}
		got.Row.encoded = nil
		stored := decodeRows(line, 0, 0, 1)
		if err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(stored, []Row{want.Row}) {
			t.Fatalf("%s gives\n%+v and\n%+v (%v), want\n%+v", sent, got, stored, err, want)
		}
	})
}

func TestResultsBesideAnEnormousNumberAreKept(t *testing.T) {
	if got := decodeResults([]byte(`{"a": 1e999, "b": 2}`)); got["b"] != 2.0 {
		t.Errorf("got %v", got)
	}
}

// The run that follows in a batch would otherwise start before its timeout.
//
//simnode:race
func TestNoRunIsAheadOfATimeout(t *testing.T) {
	for section, wantAhead := range map[string]bool{"replications: 3": true, "replications: 3, timeout: 1 h": false} {
		pool := diceSweep(t, section).NewPool(1, 1)
		w := <-pool.workers.Idle()
		b := batch{Replications: []int{0, 1, 2}}
		for range 2 {
			_, err := pool.nextRow(t.Context(), w, b)
			check(t, err)
			b.Replications = b.Replications[1:]
		}
		if w.IsInBatch() != wantAhead {
			t.Errorf("%s: the third run is ahead: %t", section, w.IsInBatch())
		}
		w.Release()
		pool.Close()
	}
}
