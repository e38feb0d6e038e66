// Package platform runs scenarios whose platforms are assembled from parts, and is the API with
// which parts and services are written. docs/guides/platforms.md describes the scenarios, and
// docs/guides/own-parts.md this API. The built-in parts, in the packages under
// models/platforms/internal, reach the engine only as any other part can.
//
// A part is a struct of settings and a function that installs it in a Slot of a template:
//
//	platform.DefinePart(platform.About{Name: "bell"}, func(s *platform.Slot, set *bellSettings) {
//		state := platform.DefineState[bell](s)
//		rung := platform.DefineSignal[sim.None](s, "rung", "it has rung")
//		platform.Command(s, "ring", "rings it", func(p *platform.Platform, _ sim.None) {
//			state.Of(p).Count++
//			rung.Raise(p, sim.None{})
//		})
//	})
//
// The function runs once for each template that has the part, in every setup of a run. It runs even
// if settings are faulty, with zero values for those, and should then still declare all its names,
// so that the rules that use them can be checked. What its closures capture is shared by all
// platforms and goroutines: whatever changes during a run belongs in the state.
//
// # Values
//
// Scripts exchange these types with parts: bool, float64, int, sim.Duration, sim.Time, sim.Vec,
// sim.EntityID, Text, Side, Relation, Group, Template, Area, Route, Message, and records of them.
// A record is a struct without pointers whose fields have the tags
//
//	param:"name"     the name in scripts; a field without one is hidden from them
//	unit:"m/s"       the base unit of a number; "own" stands for that of the part, as in "own/s"
//	doc:"..."        what it means
//	enum:"a,b"       the values of a Text; scripts may write them without quotes, and no other
//
// An embedded struct lends its fields. The arguments of a command are a record too, with the tags
//
//	default:"5 m"    the value if the argument is left out; with optional:"yes" it is zero
//	given:"name"     on a hidden bool: it is set if that argument was written
//
// # Order
//
// Signals wait until the running handler or rule has ended. Each then goes to the parts that listen
// and after them to the rules, both in the order of the scenario. When none is left, the platform
// publishes what has changed, and its conditions are tested. All of that is one event.
//
// # Files
//
// The files compile*.go turn a scenario into a World; compile.go lists the steps. The files slot*.go
// have what a part declares meanwhile, and describe*.go and schema.go make the manual from that. The
// other files are mostly the run. They share types and helpers with the compiler's files, but no
// handler may use the compiler itself, which is not safe for concurrent use.
package platform
