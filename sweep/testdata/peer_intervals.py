"""Judges the intervals that peer_intervals_test.go sends, by SciPy."""

import json
import sys
from collections import Counter

import numpy as np
from scipy import optimize, stats


def reach(values: np.ndarray, side: int, freedom: int) -> float:
    """Return one side of Willink's interval, by solving his transformation numerically."""
    t = stats.t.ppf(0.975, freedom)
    a = side * stats.skew(values, bias=False) / (6 * np.sqrt(len(values)))

    def transformed(r: float) -> float:
        return a - r + 2 * a * r**2 - 4 / 3 * a**2 * r**3

    root = optimize.brentq(lambda r: transformed(r) + t, -1e3, 1e3, xtol=1e-12)
    return float(stats.sem(values) * np.clip(root, t, 1.6 * t))


def interval(values: np.ndarray) -> list[float]:
    n, mean = len(values), values.mean()
    if set(values) == {0, 1}:
        return list(stats.binomtest(int(values.sum()), n).proportion_ci(method="wilson"))
    differing = n - max(Counter(values).values())
    of_tail = differing if differing < min(30, n / 3) else n - 1
    tail = -1 if stats.skew(values) < 0 else 1
    return [mean + s * reach(values, s, of_tail if s == tail else n - 1) for s in (-1, 1)]


def main() -> int:
    wrong = 0
    cases = json.load(sys.stdin)
    for case in cases:
        values, weights = np.array(case["values"], float), np.array(case["weights"], float)
        # The delta method, from the covariance of the two means.
        ratio = values.mean() / weights.mean()
        slope = np.array([1, -ratio]) / weights.mean()
        error = np.sqrt(slope @ np.cov(values, weights) @ slope / len(values))
        got = [*case["mean"]["interval"], case["ratio"]["mean"], case["ratio"]["stderr"]]
        want = [*interval(values), ratio, error]
        if not np.allclose(got, want, 1e-7, 1e-9):
            wrong += 1
            print(f"seed {case['seed']}: got {got}, want {want}")
    print(f"{wrong} of {len(cases)} points are wrong")
    return 1 if wrong or not cases else 0


sys.exit(main())
