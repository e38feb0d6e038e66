//go:build !amd64 || purego

package spatial

func hasFastTrig() bool                { return false }
func sincosFast(_, _, _ []float64) int { return 0 }
func atan2Fast(_, _, _ []float64) int  { return 0 }
