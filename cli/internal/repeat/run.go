package repeat

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/summary"
)

// CompareRun compares a single run with the stored one. The digest covers only events and states, so
// results and the statistics of series are compared too.
func (o *Original) CompareRun(ctx context.Context, now *summary.Summary, r Results) Verdict {
	if o == nil || now.Interrupted {
		return Verdict{}
	}
	data, _ := o.read(summary.File) // Parse refuses what is missing.
	was, err := summary.Parse(data)
	switch {
	case err != nil || was.Digest == "" || !lists(was, asrun.Scenario):
		return Verdict{} // The folder has a sweep, or no results of this scenario.
	case o.change != "":
		return o.notCompared(o.change)
	case was.Interrupted:
		return o.notCompared("the stored run was interrupted")
	}
	results := resultsOf(was)
	series, newSeries, unread := o.series(ctx, was, now, r)
	differences := slices.Concat(results.differences(resultsOf(now)), series.differences(newSeries),
		countsOf(was).differences(countsOf(now)))
	compared := "its digest, its counts and " + wording.Counted(len(results), "result")
	if len(series) > 0 {
		compared = fmt.Sprintf("its digest, its counts, %s and the statistics of its series",
			wording.Counted(len(results), "result"))
	}
	if unread != nil {
		compared += "; not compared: " + seriesFile + ", which could not be read"
	}
	return o.verdict(r, differences, compared)
}

// lists reports whether a summary lists a file. Its paths may be those of another system.
func lists(s *summary.Summary, name string) bool {
	return slices.ContainsFunc(s.Outputs, func(path string) bool {
		return path[strings.LastIndexAny(path, `/\`)+1:] == name
	})
}

func resultsOf(s *summary.Summary) values {
	var results any
	v := values{}
	if decode(s.Results, &results) == nil {
		v.add("", results)
	}
	return v
}

// countsOf returns what a summary says about the run, apart from its results, place and speed.
func countsOf(s *summary.Summary) values {
	v := values{
		"the digest":                   s.Digest,
		"the end":                      s.End.String(),
		"the number of events":         strconv.FormatUint(s.Events, 10),
		"the number of entities":       strconv.Itoa(s.Entities),
		"the number of dropped events": strconv.FormatUint(s.Dropped, 10),
	}
	if s.SwarmAgents != nil {
		v["the number of agents"] = strconv.FormatInt(*s.SwarmAgents, 10)
	}
	return v
}

// series returns the statistics of both runs' series: all if both have the file, and otherwise those
// that both summaries have. unread says why a file that both list was of no use.
func (o *Original) series(
	ctx context.Context, was, now *summary.Summary, r Results,
) (old, fresh values, unread error) {
	if lists(was, seriesFile) && lists(now, seriesFile) {
		old, oldErr := seriesIn(o.read(seriesFile))
		fresh, newErr := seriesIn(r.read(ctx, seriesFile))
		if unread = cmp.Or(oldErr, newErr); unread == nil {
			return old, fresh, nil
		}
	}
	old, fresh = seriesOf(was), seriesOf(now)
	old.keepShared(fresh)
	return old, fresh, unread
}

func seriesOf(s *summary.Summary) values {
	v := values{}
	for path, x := range s.SeriesValues {
		v[path] = null
		if x != nil {
			v[path] = floatText(*x)
		}
	}
	return v
}

// seriesIn returns the statistics in seriesFile. It takes the results of reading that file.
func seriesIn(text []byte, err error) (values, error) {
	const described = 3 // The name, the kind and the unit come first.
	if err != nil {
		return nil, err
	}
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if len(rows) == 0 {
		return nil, cmp.Or(err, io.ErrUnexpectedEOF)
	}
	v := values{}
	for i := 1; i < len(rows); i++ {
		for column := described; column < len(rows[i]); column++ {
			if cell := rows[i][column]; cell != "" {
				v["series."+rows[i][0]+"."+rows[0][column]] = numberText(cell)
			}
		}
	}
	return v, nil
}
