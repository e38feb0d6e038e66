package scenario

import (
	"fmt"

	"github.com/simnode/simnode/internal/base/callsite"
	"github.com/simnode/simnode/sim"
)

// Requirer is implemented by the parameters of a model if some of them have a default that suits
// only some scenarios. A setup cannot tell such a default from the same value in the scenario.
type Requirer interface {
	// RequiredParams returns an error for each parameter that a scenario with these values must
	// give. The scenario is refused with the errors of the parameters that it omits.
	RequiredParams() []sim.ParamError
}

// checkRequired refuses a scenario that omits a parameter which its Requirer names. Work that
// an earlier release has stored keeps the default.
func (l *loader) checkRequired() {
	r, ok := l.params.(Requirer)
	if !ok || l.isSpared() {
		return
	}
	defer func() {
		if cause := recover(); cause != nil {
			l.add(l.place("model"), "model", faultf(modelBugHelp,
				"its RequiredParams method panicked: %s (at %s)",
				shorten(fmt.Sprint(cause)), callsite.Find()))
		}
	}()
	for _, p := range r.RequiredParams() {
		if l.givenParam(paramName(p.Path)) == nil {
			l.addRefusal(newProblem(l.place("params"), p.Path, faultf("", "%s", p.Reason)))
		}
	}
}
