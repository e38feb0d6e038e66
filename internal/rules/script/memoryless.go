package script

// Memoryless describes an exponentially distributed value, or a multiple of such a value, whose
// mean never changes within a platform. If the value is the length of a wait, a fork can draw the
// wait again.
type Memoryless struct {
	// Draw is the call of the distribution.
	Draw Place
	// Mean is 0 unless the mean is known before the run.
	Mean float64
}

// exponentialDraw notes the call of an exponential distribution. It returns nil if the mean may
// change.
func exponentialDraw(c *Call, mean *Expr) *Memoryless {
	if mean.Type == NumberOf("s") && c.unit.Guard != Unreachable {
		c.unit.ExponentialTimes = append(c.unit.ExponentialTimes, c.Place)
	}
	standard := &Memoryless{Draw: c.Place, Mean: 1}
	return standard.times(mean)
}

// times describes m multiplied by factor. It returns nil if m is nil or the factor may change.
func (m *Memoryless) times(factor *Expr) *Memoryless {
	if m == nil || !factor.lasts() {
		return nil
	}
	product := &Memoryless{Draw: m.Draw}
	if factor.Const {
		product.Mean = m.Mean * factor.Number(nil)
	}
	return product
}

// over is like times, but describes m divided by divisor.
func (m *Memoryless) over(divisor *Expr) *Memoryless {
	if m != nil && divisor.Const && divisor.Number(nil) != 0 {
		divisor = Constant(divisor.Type, 1/divisor.Number(nil))
	}
	return m.times(divisor)
}
