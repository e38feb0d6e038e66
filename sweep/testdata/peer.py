"""Draws sweeps for peer_test.go, and judges the answers by SALib, scipy and exact values."""

import collections
import itertools
import json
import sys
from typing import NamedTuple

import numpy as np
from SALib.analyze import morris, sobol
from scipy import optimize, stats

QUANTILES = (np.arange(20000) + 0.5) / 20000


class Factor(NamedTuple):
    type: str
    vary: object
    values: np.ndarray
    """Equally likely values, or many quantiles."""
    span: tuple[float, float]
    log: bool = False


def draw_range(rng):
    low, n = int(rng.integers(1, 20)), int(rng.choice([2, 3, 4, 5, 7, 12]))
    high = low + n - 1
    ends, wide = {"from": low, "to": high}, {"from": low, "to": low * 100}
    halves = low + (high - low) * np.linspace(0, 1, 20000)
    options = [
        ("real", ends, halves),
        ("real", wide | {"scale": "log"}, np.geomspace(low, low * 100, 20000)),
        ("real", wide | {"scale": "log", "count": n}, np.geomspace(low, low * 100, n)),
        ("real", ends | {"step": 0.75}, np.arange(low, high + 0.01, 0.75)),
        ("wait", {"from": f"{low} min", "to": "1 h"}, np.linspace(low, 60, 20000)),
        ("whole", ends, np.arange(low, high + 1)),
        ("whole", ends | {"scale": "log"}, np.floor(low * ((high + 1) / low) ** QUANTILES)),
        ("whole", wide, np.arange(low, low * 100 + 1)),
    ]
    kind, vary, values = options[rng.integers(len(options))]
    return Factor(kind, vary, values, (values[0], values[-1]), "scale" in vary)


def draw_list(rng):
    n = rng.integers(1, 7)
    numbers = rng.choice(40, n, replace=False)
    kind, vary, values = [
        ("real", (np.sort(numbers) / 4).tolist(), np.sort(numbers) / 4),
        ("whole", numbers.tolist(), numbers),
        ("wait", [f"{x + 1} s" for x in numbers], numbers + 1),
        ("text", list("abcdef"[:n]), np.arange(n)),
        ("flag", [False, True], np.arange(2)),
    ][rng.integers(5)]
    return Factor(kind, vary, values, (values.min(), values.max()))


def draw_distribution(rng):
    # No quantile of these lies halfway between whole numbers, where the last bit would decide.
    a, b = int(rng.integers(2, 9)), float(rng.choice([0.31, 0.57]))
    name, keys, law = [
        ("normal", {"mean": a, "sd": 2 * b}, stats.norm(a, 2 * b)),
        ("lognormal", {"median": a, "sigma": b}, stats.lognorm(b, scale=a)),
        ("exponential", {"mean": a}, stats.expon(scale=a)),
        ("weibull", {"scale": a, "shape": 1 / b}, stats.weibull_min(1 / b, scale=a)),
        ("triangular", {"from": 0, "mode": a * b, "to": a}, stats.triang(b, scale=a)),
    ][rng.integers(5)]
    values, span, kind = law.ppf(QUANTILES), law.ppf([1 / 8, 7 / 8]), "real"
    if rng.random() < 0.3:
        values, span, kind = np.floor(values + 0.5), np.floor(span + 0.5), "whole"
    return Factor(kind, {"distribution": name} | keys, values, tuple(span))


class Case:
    """A sweep of the function |matrix z - target|^2, where z is 0 to 1 over each factor's span."""

    def __init__(self, seed):
        rng = np.random.default_rng(seed)
        self.design = ["morris", "saltelli", "morris", "fit", "morris"][seed % 5]
        kinds = [draw_range, draw_range, draw_list, draw_list, draw_distribution]
        if self.design == "fit":
            kinds = [draw_range]
        self.k = k = int(rng.integers(1, 4 if self.design == "fit" else 7))
        self.factors = [kinds[rng.integers(len(kinds))](rng) for _ in range(k)]
        self.names = [f"params.{f.type}.{i}" for i, f in enumerate(self.factors)]
        spans = np.array([np.log(f.span) if f.log else f.span for f in self.factors], float)
        self.low, self.width = spans[:, 0], np.where(np.ptp(spans, 1) > 0, np.ptp(spans, 1), 1)
        self.matrix = np.diag(rng.uniform(0.5, 2, k)) + rng.normal(0, 0.2, (k, k))
        self.target = self.matrix @ rng.uniform(-0.2, 1.2, k)
        self.points = int(rng.integers(10, 30) if self.design == "morris" else 256)

    def question(self):
        vary = {name: f.vary for name, f in zip(self.names, self.factors, strict=True)}
        design = {"design": self.design, "points": self.points}
        if self.design == "fit":
            design = {"fit": {"minimize": "y"}}
        arrays = {key: getattr(self, key).tolist() for key in ("matrix", "target", "low", "width")}
        return {"section": json.dumps(design | {"vary": vary})[1:-1]} | arrays

    def z(self, i, x):
        return ((np.log(x) if self.factors[i].log else x) - self.low[i]) / self.width[i]

    def effects(self, answer):
        found = answer["findings"].get("sensitivity", [{"effects": []}])[0]["effects"]
        assert found or np.ptp(answer["y"]) == 0, "no effects"
        return [(self.names.index(e["parameter"]), e) for e in found]

    def problem(self):
        return {"num_vars": self.k, "names": self.names, "bounds": [[0, 1]] * self.k}


def near(what, got, want, tolerance=1e-6):
    got = np.array(got, float)
    assert np.allclose(got, want, tolerance, tolerance, True), f"{what} is {got}, want {want}"


def judge_morris(case, answer, count):
    x = np.reshape(answer["x"], (case.points, -1, case.k)).astype(float)
    y = np.reshape(answer["y"], (case.points, -1))
    for i, e in case.effects(answer):
        steps = np.ptp(case.z(i, x[:, :, i]), 1)
        moved = steps > 0
        if case.factors[i].type == "text":
            steps = moved * 1.0
        if moved.sum() < 2:
            assert moved.any() or e["mu_star"]["mean"] == 0, "an effect without a step"
            continue
        # SALib takes every step to be 2/3 of the range, so it gets outputs in that proportion.
        scaled = y[moved] * (2 / 3 / steps[moved, None])
        inputs = x[moved].reshape(-1, case.k)
        want = morris.analyze(case.problem(), inputs, scaled.ravel(), num_resamples=2, seed=1)
        mu, mu_star, sigma = (want[key][i] for key in ("mu", "mu_star", "sigma"))
        got = [e["mu"]["mean"], e["mu_star"]["mean"], e["sigma"]]
        near(f"mu, mu* and sigma of {case.names[i]}", got, [mu, mu_star, sigma])
        n = moved.sum()
        reach = stats.t.ppf(0.975, n - 1) / np.sqrt(n) * np.array([-1, 1])
        near("the interval of mu", e["mu"]["interval"], mu + reach * sigma)
        spread = np.sqrt(max(sigma**2 + (mu**2 - mu_star**2) * n / (n - 1), 0))
        ends = np.maximum(mu_star + reach * spread, 0)
        near("the interval of mu*", e["mu_star"]["interval"], ends, 1e-5)
        count["effects"] += 1


def exact_indices(case):
    """Return the first-order and total indices, from the moments of the factors."""
    z = [case.z(i, f.values) for i, f in enumerate(case.factors)]
    square, mean = case.matrix.T @ case.matrix, np.array([v.mean() for v in z])
    slope = 2 * case.matrix.T @ (case.matrix @ mean - case.target)
    z = [v - v.mean() for v in z]
    alone = np.array([np.var(square[i, i] * v**2 + slope[i] * v) for i, v in enumerate(z)])
    pairs = 4 * square**2 * np.outer(*[[v.var() for v in z]] * 2) * (1 - np.eye(case.k))
    return np.array([alone, alone + pairs.sum(1)]) / (alone.sum() + pairs.sum() / 2)


def judge_saltelli(case, answer, count):
    effects = case.effects(answer)
    if not effects:
        return
    y = np.reshape(answer["y"], (case.points, -1))
    y = np.column_stack([y[:, 0], y[:, 2:], y[:, 1]])  # SALib has B last.
    want = sobol.analyze(case.problem(), y.ravel(), calc_second_order=False, seed=1)
    exact, ends = exact_indices(case), y[:, [0, -1]]
    for i, e in effects:
        # SALib centres the outputs on the mean of all points, and simnode on that of A and B.
        shift = (y.mean() - ends.mean()) * np.mean(y[:, i + 1] - y[:, 0]) / ends.var()
        near(f"first of {case.names[i]}", e["first"]["mean"], want["S1"][i] + shift)
        near(f"total of {case.names[i]}", e["total"]["mean"], want["ST"][i])
        for key, truth, theirs in ("first", exact[0, i], "S1"), ("total", exact[1, i], "ST"):
            low, high = e[key]["interval"]
            count["indices"] += 1
            count["indices outside their interval"] += not low - 1e-9 <= truth <= high + 1e-9
            ratio = (high - e[key]["mean"] + 1e-9) / (want[theirs + "_conf"][i] + 1e-9)
            count["indices with an interval unlike SALib's"] += not 2 / 3 < ratio < 3 / 2
    if answer["lead"] == "clear":
        count["clear leads"] += 1
        count["clear leads that are wrong"] += effects[0][0] != exact[1].argmax()


def judge_fit(case, answer, count):
    values = [np.unique(case.z(i, f.values)) for i, f in enumerate(case.factors)]
    few = np.array([len(v) < 50 for v in values])
    lowest = np.inf
    for fixed in itertools.product(*itertools.compress(values, few)):
        rest = case.target - case.matrix[:, few] @ np.array(fixed)
        if not few.all():
            rest = optimize.lsq_linear(case.matrix[:, ~few], rest, (0, 1), "bvls").fun
        lowest = min(lowest, rest @ rest)
    fit, warnings = answer["findings"]["fit"], " ".join(answer["warnings"] or [])
    assert fit["objective"] == min(answer["y"]) >= lowest - 1e-6, "an impossible objective"
    for name, f, x in zip(case.names, case.factors, answer["x"][fit["point"]], strict=True):
        at_end = np.isclose(x, f.span, 1e-9).any()
        assert not at_end or f"best {name} is at an end" in warnings, f"{name} is at an end"
    doubted = any(text in warnings for text in ("elsewhere", "not settle"))
    missed = fit["objective"] > lowest + 1e-3
    kind = "stepped fits" if few.any() else "smooth fits"
    count[kind] += 1
    count[kind + " that miss without a warning"] += missed and not doubted
    if missed and not doubted:
        print(f"{fit['objective']:.4f} for {lowest:.4f} at {fit['params']}: {answer['section']}")


def main():
    step, seeds = sys.argv[1], range(int(sys.argv[2]), int(sys.argv[3]))
    if step == "draw":
        json.dump([Case(seed).question() for seed in seeds], sys.stdout)
        return 0
    count, wrong = collections.Counter(), []
    judges = {"morris": judge_morris, "saltelli": judge_saltelli, "fit": judge_fit}
    for seed, answer in zip(seeds, json.load(sys.stdin), strict=True):
        case = Case(seed)
        try:
            judges[case.design](case, answer, count)
        except AssertionError as error:
            wrong.append(f"seed {seed}: {error}: {answer['section']}")
    for name, whole, share in [
        ("indices outside their interval", "indices", 0.05),
        ("indices with an interval unlike SALib's", "indices", 0.05),
        ("clear leads that are wrong", "clear leads", 0.01),
        ("smooth fits that miss without a warning", "smooth fits", 0.01),
        ("stepped fits that miss without a warning", "stepped fits", 0.05),
    ]:
        if count[name] > 1 + share * count[whole]:
            wrong.append(f"too many {name}")
    print(*(f"{n} {name}" for name, n in sorted(count.items())), sep="\n")
    print(f"{len(wrong)} of {len(seeds)} sweeps are wrong", *wrong[:10], sep="\n")
    return 1 if wrong else 0


sys.exit(main())
