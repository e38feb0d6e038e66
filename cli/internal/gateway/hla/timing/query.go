package timing

import "fmt"

// Time returns the federate's logical time.
func (m *Federate) Time() Time { return m.time }

// Regulating reports whether the federate can send in time-stamp order.
func (m *Federate) Regulating() bool { return m.regulating && !m.enabling }

// Constrained reports whether the federate can receive in time-stamp order.
func (m *Federate) Constrained() bool { return m.constrained }

// Asynchronous reports whether the federate gets messages in receive order between its advances.
func (m *Federate) Asynchronous() bool { return m.asynchronous }

// Advancing reports whether the federate waits for a grant.
func (m *Federate) Advancing() bool { return m.request != 0 && !m.enabling }

// Lookahead returns the actual lookahead, which after a decrease is above the one asked for.
func (m *Federate) Lookahead() (Time, error) {
	if err := m.checkRegulating(); err != nil {
		return 0, err
	}
	if scale := m.in.scale; scale.add(m.asked(), m.lookahead) < m.promised {
		return scale.between(m.asked(), m.promised), nil
	}
	return m.lookahead, nil
}

// GALT returns the earliest time stamp that another federate may yet send, if any is regulating.
// The result is a promise to the federate: later calls never return less.
func (m *Federate) GALT() (Time, bool) { return m.tell(m.PeekGALT()) }

// LITS returns the earliest time stamp that the federate may yet receive, if there is one.
// The result is a promise too.
func (m *Federate) LITS() (Time, bool) { return m.tell(m.PeekLITS()) }

// PeekGALT is GALT without the promise, for onlookers.
func (m *Federate) PeekGALT() (Time, bool) { return m.defined(m.galt) }

// PeekLITS is LITS without the promise.
func (m *Federate) PeekLITS() (Time, bool) { return m.defined(min(m.galt, m.firstStamp())) }

func (m *Federate) tell(t Time, isDefined bool) (Time, bool) {
	if isDefined {
		m.told = max(m.told, t)
	}
	return t, isDefined
}

func (m *Federate) defined(t Time) (Time, bool) { return min(t, m.in.scale.Final()), t != never }

// Pending describes the call whose callback the federate waits for, or returns "".
func (m *Federate) Pending() string {
	switch {
	case m.constraining:
		return "enableTimeConstrained"
	case m.enabling:
		return "enableTimeRegulation"
	case m.request != 0:
		return fmt.Sprintf("%v(%s)", m.request, m.in.scale.Format(m.target))
	}
	return ""
}

// WaitsFor names the federates that have to move for the pending call to be answered. It leaves out
// those that are themselves waiting. At least one is always left, so there is no deadlock.
func (m *Federate) WaitsFor() (names []string) {
	if m.request == 0 && !m.constraining {
		return nil
	}
	for _, o := range m.in.federates {
		if o.request == 0 && !o.constraining && o.bound < m.request.passes(m.goal()) {
			names = append(names, o.Name)
		}
	}
	return names
}
