package script

// Memoryless describes a value that is an exponential draw, or a multiple of one, whose mean never
// changes in one platform. A fork can draw a wait of such a length anew.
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

// times describes the product with a factor. It returns nil if m is nil or the factor may change.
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

// over describes the quotient by a divisor, as times does a product.
func (m *Memoryless) over(divisor *Expr) *Memoryless {
	if m != nil && divisor.Const && divisor.Number(nil) != 0 {
		divisor = Constant(divisor.Type, 1/divisor.Number(nil))
	}
	return m.times(divisor)
}
