package arithmetic

import "testing"

func TestOnlyExportedMathFunctionsCanBeValues(t *testing.T) {
	for function, want := range map[string]bool{
		"math.Tanh":          true,
		"math/cmplx.Exp":     true,
		"math.archExp2":      false,
		"math.archExp2.abi0": false,
		"math/big.NewFloat":  false,
	} {
		if got := isExportedMath(function); got != want {
			t.Errorf("%s: got %t, want %t", function, got, want)
		}
	}
}
