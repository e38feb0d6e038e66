package grid

import "github.com/simnode/simnode/sim"

// Params are the parameters of the model.
type Params struct {
	Units     []Unit       `param:"units" table:"yes" default:"" doc:"the generating units; required without sources"`
	Peak      float64      `param:"peak" unit:"MW" default:"0 MW" min:"0 MW" max:"10000 GW" doc:"peak load of the whole system; required without sources"`
	Load      []Hour       `param:"load" table:"yes" default:"" step:"1 h" doc:"the hourly load, repeated cyclically; without it the load stays at the peak"`
	Buses     []Bus        `param:"buses" table:"yes" default:"" fork:"no" doc:"the buses; without them, all units and load are on one bus"`
	Lines     []Line       `param:"lines" table:"yes" default:"" fork:"no" doc:"the lines between buses"`
	Faults    []Fault      `param:"faults" table:"yes" default:"" fork:"no" doc:"faults of lines and agents at given times"`
	Breaker   sim.Duration `param:"breaker_delay" default:"80 ms" min:"0 s" needs:"lines" fork:"yes" doc:"time from a line fault until its breaker is open"`
	Islanding sim.Duration `param:"islanding_delay" default:"120 ms" above:"0 s" needs:"lines" unless:"sources" fork:"yes" doc:"time from when a breaker switches until the operator has formed the islands"`
	Shedding  sim.Duration `param:"shedding_delay" default:"30 ms" above:"0 s" unless:"sources" fork:"yes" doc:"time from a shortage until the buses have shed load"`
	Latency   sim.Duration `param:"latency" default:"10 ms" above:"0 s" doc:"time for a heartbeat or a unit's status to reach the operator"`
	Heartbeat sim.Duration `param:"heartbeat" default:"0 s" min:"0 s" unless:"sources" doc:"time between the heartbeats of each bus's agent; 0 means none"`
	Missed    int64        `param:"missed" default:"3" min:"1" needs:"heartbeat" fork:"yes" doc:"number of consecutive missed heartbeats after which an agent is marked as lost"`

	Profiles []ProfileHour `param:"profiles" table:"yes" default:"" added:"yes" needs:"units" fork:"no" doc:"the hourly output of units, such as solar plants; each profile is repeated cyclically"`

	FaultsPerKM       float64      `param:"faults_per_km_year" default:"0" min:"0" max:"10000" added:"yes" needs:"lines" fork:"yes" doc:"faults per km and year of the lines without a rate of their own"`
	Repair            sim.Duration `param:"repair_time" default:"0 s" min:"0 s" added:"yes" needs:"lines" fork:"yes" doc:"mean time from a permanent fault until the line works again"`
	TransformerFaults float64      `param:"transformer_faults_per_year" default:"0" min:"0" max:"10000" added:"yes" needs:"lines" fork:"yes" doc:"faults per year of each transformer"`
	TransformerRepair sim.Duration `param:"transformer_repair_time" default:"0 s" min:"0 s" added:"yes" needs:"transformer_faults_per_year" fork:"yes" doc:"mean time to repair or replace a transformer"`

	Sources              []string     `param:"sources" default:"" added:"yes" fork:"no" doc:"the buses that feed a radial distribution network, and never fail; with them, the results are customer indices"`
	Transient            float64      `param:"transient" default:"0" min:"0" max:"1" added:"yes" needs:"sources" fork:"yes" doc:"share of the lines' faults that vanish once the line is dead"`
	TransformerTransient float64      `param:"transformer_transient" default:"0" min:"0" max:"1" added:"yes" needs:"sources,transformer_faults_per_year" fork:"yes" doc:"the same share for transformers"`
	RepairDistribution   string       `param:"repair_distribution" default:"shifted" enum:"shifted,exponential,lognormal,fixed" added:"yes" needs:"sources" fork:"yes" doc:"how repair times vary about their mean; shifted is the time for switching plus an exponential rest"`
	RepairSpread         float64      `param:"repair_spread" default:"0.5" above:"0" max:"10" added:"yes" needs:"sources,repair_distribution=lognormal" fork:"yes" doc:"standard deviation of the repair times, divided by their mean"`
	Switching            sim.Duration `param:"switching_time" default:"1 h" above:"0 s" added:"yes" needs:"sources" fork:"no" doc:"time from an interruption until a switch is open, a tie closed or, after a transient fault, a breaker or fuse back in service"`
	DeadTime             sim.Duration `param:"dead_time" default:"0.5 s" above:"0 s" added:"yes" needs:"sources" fork:"yes" doc:"time after which a recloser tries again"`
	Without              []string     `param:"without" default:"" enum:"switches,fuses,reclosers,ties" added:"yes" needs:"sources" fork:"no" doc:"devices of the lines table to leave out; reclosers become breakers"`
	Plans                []Change     `param:"plans" table:"yes" default:"" added:"yes" needs:"sources" fork:"no" doc:"changes of devices and new ties, to be compared"`
	Plan                 string       `param:"plan" default:"none" added:"yes" needs:"sources" fork:"no" doc:"the plan to apply, or none"`
	LoadPoints           []string     `param:"load_points" default:"" added:"yes" needs:"sources" fork:"yes" doc:"buses whose own indices are among the results, or [all]"`
}

// RequiredParams implements scenario.Requirer.
func (p *Params) RequiredParams() []sim.ParamError {
	if len(p.Sources) > 0 {
		return nil
	}
	const orSources = " or, for a distribution network, name the buses that feed it in " +
		"params.sources"
	return []sim.ParamError{
		{Path: "params.units", Reason: "missing: give a table of generating units" + orSources},
		{Path: "params.peak", Reason: "missing: give the peak load, such as 2850 MW," + orSources},
	}
}

// Unit is a row of the units table.
type Unit struct {
	MW    float64      `col:"mw" unit:"MW" above:"0 MW" max:"1000 GW" doc:"capacity of one unit"`
	Count int          `col:"count" default:"1" min:"0" max:"1000000" doc:"number of such units"`
	MTTF  sim.Duration `col:"mttf" min:"0 s" fork:"yes" doc:"mean time to failure; 0 means that the unit never fails"`
	MTTR  sim.Duration `col:"mttr" synonyms:"repair mttr restoration" min:"0 s" fork:"yes" doc:"mean time to repair"`
	Bus   string       `col:"bus" default:"" needs:"buses" doc:"with a buses table: the bus that the units feed"`

	Profile string `col:"profile" default:"" added:"yes" needs:"profiles" doc:"the profile that the output follows; without one it is constant"`
}

// Hour is a row of the load table.
type Hour struct {
	Factor float64 `col:"factor" min:"-10" max:"1" doc:"net load as a fraction of the peak; negative if power flows back"`
}

// Bus is a row of the buses table.
type Bus struct {
	Name  string  `col:"name" key:"yes" doc:"name of the bus and of its agent"`
	Share float64 `col:"share" default:"0" min:"-1e15" max:"1e15" doc:"its share of the load, relative to the sum of this column; negative if it feeds in"`

	Load      float64 `col:"load" unit:"MW" default:"0 MW" min:"-1000 GW" max:"1000 GW" added:"yes" needs:"sources" doc:"instead of a share: its mean net load or, with a load table, its peak"`
	Customers int64   `col:"customers" default:"0" min:"0" max:"1000000000" added:"yes" needs:"sources" doc:"number of customers"`

	LoadCell      sim.Presence `of:"load" hash:"no"`
	CustomersCell sim.Presence `of:"customers" hash:"no"`
}

// Line is a row of the lines table. A rate, repair time or share of 0 replaces the parameter only
// if its sim.Presence is sim.CellGiven.
type Line struct {
	Name string `col:"name" key:"yes" doc:"name of the line"`
	From string `col:"from" doc:"bus at one end"`
	To   string `col:"to" doc:"bus at the other end"`

	Length      float64      `col:"length" unit:"km" default:"0 km" min:"0 km" added:"yes" needs:"lines" doc:"length, for a rate per km"`
	FaultsPerKM float64      `col:"faults_per_km_year" default:"0" min:"0" added:"yes" needs:"lines" doc:"unless empty, replaces params.faults_per_km_year"`
	Faults      float64      `col:"faults_per_year" synonyms:"fault failure outage lambda" default:"0" min:"0" added:"yes" needs:"lines" doc:"rate of the whole line, instead of a rate per km"`
	Repair      sim.Duration `col:"repair_time" synonyms:"repair mttr restoration" unit:"h" default:"0 s" min:"0 s" added:"yes" needs:"lines" doc:"unless empty, replaces params.repair_time"`
	Transformer bool         `col:"transformer" synonyms:"transformer xfmr trafo" default:"false" added:"yes" needs:"lines" doc:"whether a transformer is in series with the line"`

	Transient     float64      `col:"transient" synonyms:"transient temporary momentary" default:"0" min:"0" max:"1" added:"yes" needs:"sources" doc:"unless empty, replaces params.transient"`
	Device        string       `col:"device" synonyms:"device protection protective switchgear,breaker cb,tie nop n/o,switch ds disconnector" default:"" enum:"none,breaker,recloser,fuse,switch,tie" added:"yes" needs:"sources" doc:"device at the end towards the source; a tie is open at both ends"`
	FarDevice     string       `col:"far_device" default:"" enum:"none,breaker,recloser,fuse,switch" added:"yes" needs:"sources" doc:"device at the end away from the source"`
	Switching     sim.Duration `col:"switching_time" unit:"h" default:"" above:"0 s" added:"yes" needs:"sources" doc:"replaces params.switching_time for its devices"`
	DeadTime      sim.Duration `col:"dead_time" default:"" above:"0 s" added:"yes" needs:"sources" doc:"replaces params.dead_time"`
	DeviceFailure float64      `col:"device_failure" default:"0" min:"0" max:"1" added:"yes" needs:"sources" doc:"probability that its devices do not work when a fault calls for them"`

	LengthCell      sim.Presence `of:"length" hash:"no"`
	FaultsPerKMCell sim.Presence `of:"faults_per_km_year"`
	FaultsCell      sim.Presence `of:"faults_per_year"`
	RepairCell      sim.Presence `of:"repair_time"`
	TransientCell   sim.Presence `of:"transient"`
}

// Fault is a row of the faults table.
type Fault struct {
	At       sim.Duration `col:"at" time:"point" min:"0 s" doc:"time at which the fault begins"`
	Kind     string       `col:"kind" synonyms:"transient temporary momentary" enum:"line,agent,transient" doc:"what fails; transient is a fault of a line in a distribution network"`
	Name     string       `col:"name" doc:"name of the line, or of the agent's bus"`
	Duration sim.Duration `col:"duration" default:"0 s" min:"0 s" doc:"how long the fault lasts; if empty, for ever"`

	DurationCell sim.Presence `of:"duration" hash:"no"`
}

// ProfileHour is a row of the profiles table.
type ProfileHour struct {
	Name   string  `col:"name" also:"profile" doc:"name of the profile; its rows are consecutive hours"`
	Factor float64 `col:"factor" min:"0" max:"1" doc:"output as a fraction of a unit's capacity"`
}

// Change is a row of the plans table. An empty cell changes nothing.
type Change struct {
	Plan      string       `col:"plan" doc:"name of the plan, which may have several rows"`
	Line      string       `col:"line" doc:"name of the line to change, or of a new tie"`
	Device    string       `col:"device" synonyms:"device protection protective switchgear,breaker cb,tie nop n/o,switch ds disconnector" default:"" enum:"none,breaker,recloser,fuse,switch,tie,removed" doc:"its new device; only a tie can be removed"`
	FarDevice string       `col:"far_device" default:"" enum:"none,breaker,recloser,fuse,switch" doc:"its new far_device"`
	Switching sim.Duration `col:"switching_time" unit:"h" default:"" above:"0 s" doc:"its new switching_time"`
	From      string       `col:"from" default:"" doc:"bus at one end of a new tie"`
	To        string       `col:"to" default:"" doc:"bus at the other end of a new tie"`
}
