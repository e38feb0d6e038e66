package script

// Memoryless describes an exponentially distributed value, or a multiple of such a value, whose
// mean never changes within a platform. If the value is the length of a wait, a fork can draw the
// wait again without knowing its age.
type Memoryless struct {
	// Mean is 0 unless the mean is known before the run.
	Mean float64
}

// times describes m multiplied by factor. It returns nil if m is nil or the factor may change.
func (m *Memoryless) times(factor *Expr) *Memoryless {
	if m == nil || !factor.lasts() {
		return nil
	}
	product := &Memoryless{}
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
