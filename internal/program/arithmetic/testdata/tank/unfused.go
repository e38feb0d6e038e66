//go:build !fused

package main

func next(level, inflow float64) float64 { return float64(0.9*level) + inflow }
