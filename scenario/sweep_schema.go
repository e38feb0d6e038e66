package scenario

import (
	"reflect"

	"github.com/simnode/simnode/sim"
)

// The plain keys of the sweep section are declared like a model's parameters, for both the loader
// and the schema.
type (
	sweepKeys struct {
		Replications int          `min:"1" max:"1000000000" doc:"Runs per point; default 30. With choose, the same as most"`
		Design       string       `enum:"grid,latin,sobol,saltelli,morris" doc:"How points are placed; default grid."`
		Points       int          `min:"1" max:"100000000" doc:"Size of a latin or sobol design; blocks of saltelli; paths of morris"`
		Common       bool         `doc:"Use the same seeds at every point; default true for a grid or a table, and otherwise false."`
		Antithetic   bool         `doc:"Run replications in antithetic pairs."`
		Fewest       int          `min:"2" max:"1000000000" doc:"Minimum runs per point with until or choose; default 30, or 6 with choose"`
		Most         int          `min:"2" max:"1000000000" doc:"Maximum runs per point with until or choose; default 100000, or 10000 with choose"`
		Round        int          `min:"1" max:"1000000000" doc:"Runs between checks of precision; default 100"`
		Confidence   float64      `above:"0" doc:"Level of the intervals shown, such as 0.95"`
		Outputs      []string     `doc:"Outputs to keep; default all."`
		OnError      string       `param:"on_error" doc:"stop (the default), skip or retry(N)."`
		Timeout      sim.Duration `min:"0" doc:"Wall time after which a run fails; default 0 s, no limit"`
		Table        string       `doc:"A table with a point in each row, a parameter in each column, and optionally a column name."`
		OverTime     []string     `param:"over_time" doc:"Series to summarise over time; at most 8."`
		KeepTables   []string     `param:"keep_tables" doc:"Tables to keep for every run, as Parquet data sets; at most 8."`
	}
	fitKeys struct {
		Minimize  string   `doc:"The output whose mean should be minimised."`
		Maximize  string   `doc:"The output whose mean should be maximised."`
		Observed  string   `doc:"A table with a time column and a column for each series."`
		Series    []string `doc:"The series to fit to the observations."`
		Survey    int      `min:"1" max:"100000" doc:"Points tried before the searches; default 16 for each range"`
		Starts    int      `min:"1" max:"64" doc:"Searches that run in parallel; default 2"`
		Rounds    int      `min:"1" max:"1000" doc:"Maximum points per search; default 200"`
		Tolerance float64  `above:"0" doc:"Convergence tolerance of a search, as a fraction of each range; default 0.001"`
	}
	chooseKeys struct {
		Minimize string `doc:"The output whose mean should be lowest."`
		Maximize string `doc:"The output whose mean should be highest."`
		Within   string `doc:"The difference in that output that does not matter, with its unit."`
	}
	limitKeys struct {
		AtMost  string `param:"at_most" doc:"The highest mean that is allowed, with its unit."`
		AtLeast string `param:"at_least" doc:"The lowest mean that is allowed, with its unit."`
		Within  string `doc:"How near to the limit a mean may be taken for either side, with its unit."`
	}
	distributionKeys struct {
		Distribution string  `enum:"uniform,triangular,normal,lognormal,exponential,weibull" doc:"The type of distribution."`
		From         string  `doc:"The lowest value."`
		To           string  `doc:"The highest value."`
		Mode         string  `doc:"The most likely value of a triangular distribution."`
		Mean         string  `doc:"The mean of a normal or exponential distribution."`
		SD           string  `doc:"The standard deviation of a normal distribution."`
		Median       string  `doc:"The median of a lognormal distribution."`
		Sigma        float64 `above:"0" doc:"The standard deviation of the logarithm of a lognormal distribution"`
		Scale        string  `doc:"The scale of a Weibull distribution."`
		Shape        float64 `above:"0" doc:"The shape of a Weibull distribution"`
	}
	targetKeys struct {
		Output     string  `doc:"The output whose interval is checked."`
		Relative   float64 `above:"0" doc:"Half-width as a fraction of the mean"`
		Absolute   float64 `above:"0" doc:"Half-width in the output's unit"`
		Confidence float64 `above:"0" doc:"Level of the interval, such as 0.95"`
		Fewest     int     `min:"2" max:"1000000000" doc:"Same as sweep.fewest"`
		Most       int     `min:"2" max:"1000000000" doc:"Same as sweep.most"`
	}
	splitKeys struct {
		Series string       `doc:"The series that approaches the rare event."`
		Levels []float64    `doc:"Increasing thresholds; the last is the rare event."`
		Effort int          `min:"1" max:"1000000" doc:"Runs per level; default 100"`
		Every  sim.Duration `above:"0" doc:"How often the series is inspected"`
	}
	rangeKeys struct {
		From  string `doc:"The first value."`
		To    string `doc:"The upper end, inclusive."`
		Step  string `doc:"The distance between values."`
		Count int    `min:"2" max:"100000000" doc:"The number of values, including both ends"`
		Scale string `enum:"linear,log" doc:"Default linear."`
	}
)

// keyFields returns the fields of one of the types above.
func keyFields(t reflect.Type) []*field {
	fields := make([]*field, t.NumField())
	for i := range fields {
		// The tags are constant, and every test of Schema reads them.
		fields[i], _ = newField(t.Field(i), "param")
	}
	return fields
}

func keysSchema[T any](properties object, required ...string) object {
	for _, f := range keyFields(reflect.TypeFor[T]()) {
		s := f.schema()
		if f.name == "confidence" || f.name == "relative" || f.name == "tolerance" {
			s["exclusiveMaximum"] = 1
		}
		properties[f.name] = s
	}
	return object{"type": []string{"object", "null"}, "additionalProperties": false, "properties": properties,
		"required": append([]string{}, required...)}
}

func sweepSchema() object {
	target := keysSchema[targetKeys](object{}, "output")
	values := object{"oneOf": []any{object{"type": "array", "minItems": 1}, keysSchema[rangeKeys](object{}, "from", "to"),
		keysSchema[distributionKeys](object{}, "distribution")}}
	limits := object{"type": []string{"object", "null"}, "description": "Limits on the means of outputs, by output.",
		"additionalProperties": keysSchema[limitKeys](object{}, "within")}
	return withDoc(keysSchema[sweepKeys](object{
		"choose": withDoc(keysSchema[chooseKeys](object{"limits": limits}, "within"), "Run each point only until the best one is known."),
		"vary": object{"type": []string{"object", "null"}, "description": "A list, a range or a distribution of values for each path.",
			"propertyNames": object{"pattern": `^(end|inputs|(params|space)\..+)$`}, "additionalProperties": values},
		"linked": object{"type": []string{"array", "null"}, "description": "Groups of varied paths that advance together.",
			"items": object{"type": "array", "minItems": 2, "items": object{"type": "string"}}},
		"until": object{"description": "Replicate until this precision is reached.", "oneOf": []any{target, object{"type": "array", "items": target}}},
		"fit":   withDoc(keysSchema[fitKeys](object{}), "Search the ranges for the best values."),
		"baseline": object{"type": []string{"integer", "string", "object", "null"}, "minimum": 0,
			"description": "The point that the others are compared with: its name, its number, or its values by path."},
		"split": withDoc(keysSchema[splitKeys](object{}, "series", "levels", "every"), "Estimate a rare event by multilevel splitting."),
	}), "Replications and varied parameters for the sweep command.")
}

// requires returns the schema of mappings that have a value at a path of keys.
func requires(keys ...string) object {
	if len(keys) == 0 {
		return object{}
	}
	return object{"type": "object", "required": keys[:1], "properties": object{keys[0]: requires(keys[1:]...)}}
}
