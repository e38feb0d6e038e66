package streets

// signalReach is how many metres before a junction its traffic lights may be mapped.
const signalReach = 40

// signal is a set of traffic lights at a vertex. It is zero if there are none.
type signal struct {
	// faces is set for the traffic along a line (0), and against the line (1).
	faces [2]bool
	// isMeter is set for a ramp meter, which holds only its own road.
	isMeter bool
}

// signalOf returns the lights at a node, unless they have no cycle.
func (b *builder) signalOf(tag tags) signal {
	if tag("highway") != "traffic_signals" {
		return signal{}
	}
	facing := first(tag, "traffic_signals:direction", "direction")
	s := signal{faces: [2]bool{facing != "backward", facing != "forward"}}
	switch tag("traffic_signals") {
	case "no", "emergency", "blinker", "blink_mode", "continuous_green", "bridge", "tunnel",
		"lane_control", "level_crossing", "train_priority", "tram_priority", "bus_priority":
		return signal{}
	case "ramp_meter":
		s.isMeter = true
	}
	return s
}

// light marks the junction to which the traffic lights at a vertex belong: the nearest junction
// after the lights. Lights far from any junction, as at a pedestrian crossing, become a junction.
// So do the lights of a slip road, which never stop the motorway ahead.
func (b *builder) light(m *mesh, v *vertex) {
	const mostSteps = 32
	if v.signal.isMeter {
		v.lit = v.lit || !m.isOnMotorway(v)
		return
	}
	best := v
	least := float64(signalReach)
	for _, s := range v.exits {
		if len(v.exits) > 2 || !v.signal.faces[s&1] {
			continue
		}
		from, metres := v, 0.0
		for i := 0; i < mostSteps && m.lane(s).speed > 0; i, s = i+1, m.after(s) {
			to := &m.vertices[m.steps[s].to]
			metres += b.length(from.at, to.at)
			from = to
			if len(to.exits) > 2 && metres < least && (m.road(s).motorway || !m.isOnMotorway(to)) {
				best, least = to, metres
			}
			if len(to.exits) != 2 {
				break
			}
		}
	}
	best.lit = true
}

// isOnMotorway reports whether a motorway passes through a vertex, rather than ending there.
func (m *mesh) isOnMotorway(v *vertex) bool {
	const mostExits = 16
	steps := 0
	for _, s := range v.exits[:min(len(v.exits), mostExits)] {
		if m.road(s).motorway {
			steps++
		}
	}
	return steps >= 2
}
