package sim

// Margin says how far a result may be off because an iteration has stopped short of its solution,
// as traffic does short of its equilibrium. More replications do not shrink that error.
type Margin struct {
	// Size is the error that is possible to either side, in the unit of the result.
	Size float64 `json:"size"`
	// Setting names the tolerance at which the iteration stops, such as "params.tolerance".
	Setting string `json:"setting"`
	// Reached is the tolerance that the run has met. Size should shrink in proportion to it.
	Reached float64 `json:"reached"`
	// Tightest is the lowest tolerance that is worth trying, or 0 if there is no such limit. It is
	// Reached if the run has not met its setting.
	Tightest float64 `json:"tightest,omitempty"`
}

// Margins declares how far results may be off. A sweep calls the function after the results of a
// run, and marks each verdict that the margins could explain. The keys are the names of outputs,
// such as "city.trip_time". A later call of Margins replaces the function.
func (b *Builder) Margins(of func(f *Final) map[string]Margin) {
	b.mustBeInSetup("Margins")
	b.prog.margins = of
}
