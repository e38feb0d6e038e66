package scenario

// LoadVariant is Load for a scenario that is run many times. The Variant sets it up again with any
// seed, without parsing its files again. A sweep section is ignored, as by Load.
func LoadVariant(path string, o Options) (*Scenario, *Variant, error) {
	f, err := find(path, o)
	if err != nil {
		return nil, nil, err
	}
	l := newLoader(f.files, f.path, o.withCache())
	if err := l.load(f.text); err != nil {
		return nil, nil, err
	}
	l.factors = nil
	again := l.atPoint(nil)
	again.readParams() // the setup may have changed them
	if err := again.err(); err != nil {
		return nil, nil, err
	}
	return l.scenario, newVariant(again), nil
}
