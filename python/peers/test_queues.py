"""Compares generated studies of queues with SimPy, and their draws with their laws.

SimPy gets the customers that simnode has drawn, so each must meet the same fate at the same time.
SIMNODE names the program, and SIMNODE_SEEDS=0-5000 chooses other seeds.
"""

import os
from collections import Counter, defaultdict

import numpy as np
import pytest
import simpy
from scipy import stats
from simpy_queues import Customer, SharedStaff, Station, StockStaff
from studies import DAYS, MINUTE, RATE, STEP, draw_study

import simnode

SEEDS = range(*map(int, (os.environ.get("SIMNODE_SEEDS") or "0-100").split("-")))
# A law is rejected below this p-value.
UNLIKELY = 1e-7

# Many of the studies are overloaded or lose customers, and say so.
pytestmark = pytest.mark.filterwarnings("ignore::simnode.SimnodeWarning")


def rows_of(result, table):
    columns = result.tables.arrays(table)
    values = zip(*(column.tolist() for column in columns.values()), strict=True)
    return [dict(zip(columns, row, strict=True)) for row in values]


def choose(study, stations, row):
    if study.choice == "taste":
        return stations[int(row["taste"])]
    if study.choice == "fewest":
        return min(stations, key=lambda station: station.record.levels["waiting"])
    return min(stations, key=Station.load)


def street(env, study, stations, rows, counts):
    for row in rows:
        yield env.timeout(row["time_ns"] + study.lookahead - env.now)
        clock = study.clock(row["time_ns"])
        station = choose(study, stations, row)
        is_put_off = station.record.levels["waiting"] >= study.puts_off
        if row["time_ns"] >= study.warm_up * MINUTE:
            counts["hours"][str(clock.hour)] += 1
            counts["days"][DAYS[clock.weekday()]] += 1
            counts["put_off"][is_put_off] += 1
        if is_put_off:
            continue
        customer = Customer(
            number=int(row["number"]),
            priority=min(row["grade"], 2) if clock.hour < 6 else row["grade"],
            amount=row["size"],
            work=round(row["work_s"] * (1.5 if clock.weekday() >= 5 else 1) * 1e9),
            patience=round(row["bears_s"] * 1e9) if study.patience else None,
        )
        env.process(station.visit(customer))


def in_simpy(study, rows, kind_of_staff):
    """Return the record of each site, and the counters of the street."""
    env = simpy.Environment()
    stations = []
    for site in study.sites:

        def rota(now, site=site):
            return site.capacity(study.clock(now))

        station = Station(env, kind_of_staff(env, site.rules), site.rules, rota)
        station.open((STEP - study.start.minute % STEP) * MINUTE, STEP * MINUTE)
        stations.append(station)
    counts = defaultdict(Counter)
    env.process(street(env, study, stations, rows, counts))
    env.run(study.end * MINUTE)
    return [station.record for station in stations], counts


def suits_stock_resource(study):
    """SimPy's own resource also takes simultaneous events one by one, so none may coincide."""
    overtime = any(s.rules.shift_end == "finish" and s.rules.preemption for s in study.sites)
    return study.work.linear and not any(study.amounts[1:]) and not overtime


def gauge_of(history, begin, end):
    times = np.clip([0, *(time for time, _ in history), end], begin, end)
    levels, lasted = np.array([0, *(level for _, level in history)]), np.diff(times)
    return {
        "mean": np.average(levels, weights=lasted.astype(float)),
        "min": levels[lasted > 0].min(),
        "max": levels[lasted > 0].max(),
        "last": levels[-1],
    }


def sample_of(values):
    if not values:
        return {"count": 0}
    return {"count": len(values), "mean": np.mean(values), "max": max(values)}


def statistics_of(study, record):
    begin, end = study.warm_up * MINUTE, study.end * MINUTE

    def values(series):
        return [value for time, value in record.history[series] if time >= begin]

    statistics = {name: len(values(name)) for name in ["refused", "interrupted"]}
    for name in ["wait", "delayed"]:
        statistics |= {f"{name}.{key}": x for key, x in sample_of(values(name)).items()}
    for name in ["waiting", "paused", "busy", "capacity"]:
        gauge = gauge_of(record.history[name], begin, end)
        statistics |= {f"{name}.{key}": x for key, x in gauge.items()}
    return statistics


def expect_statistics(site, results, wanted):
    if site.rules.shift_end == "finish" and site.rules.preemption is None:
        wanted = {k: x for k, x in wanted.items() if not k.startswith(("interrupted", "paused"))}
    got = {}
    for path in wanted:
        name, _, key = path.partition(".")
        got[path] = results[name][key] if key else results[name]
    assert got == pytest.approx(wanted, rel=1e-9, abs=1e-6), site


def expect_fates(study, rows, records):
    """Compare in the order of time, since the first difference causes the others."""
    got = [(r["time_ns"] - study.lookahead, int(r["number"]), r["site"], r["what"]) for r in rows]
    wanted = [
        (time, number, site.name, what)
        for site, record in zip(study.sites, records, strict=True)
        for number, fate in record.fates.items()
        for time, what in fate
    ]
    got.sort(key=lambda event: event[:2])
    wanted.sort(key=lambda event: event[:2])
    for ours, theirs in zip(got, wanted, strict=False):
        # Each side rounds a customer's work to nanoseconds.
        assert ours == pytest.approx(theirs, rel=0, abs=100)
    assert len(got) == len(wanted) > 100


@pytest.mark.parametrize("seed", SEEDS)
def test_customers_meet_the_same_fates_as_in_simpy(seed):
    study = draw_study(seed)
    result = simnode.run(study.scenario(), regions=1 + seed % 3)
    customers, fates = rows_of(result, "customers"), rows_of(result, "fates")
    kinds = [SharedStaff, StockStaff] if suits_stock_resource(study) else [SharedStaff]
    for kind_of_staff in kinds:
        records, counts = in_simpy(study, customers, kind_of_staff)
        expect_fates(study, fates, records)
        for site, record in zip(study.sites, records, strict=True):
            results = result.results[f"{site.name}_site"]["staff"]
            expect_statistics(site, results, statistics_of(study, record))
        assert Counter(result.results["hours"]["of"]) == counts["hours"]
        assert Counter(result.results["days"]["of"]) == counts["days"]
        assert result.results["put_off"] == counts["put_off"][True]


def expect_weights(drawn, values, weights):
    shares = Counter()
    for value, weight in zip(values, weights, strict=True):
        shares[value] += weight / sum(weights)
    assert set(drawn) == {value for value, share in shares.items() if share > 0}
    for value, share in shares.items():
        seen = int(np.sum(drawn == value))
        assert stats.binomtest(seen, len(drawn), min(share, 1)).pvalue > UNLIKELY, value


def expect_empirical(seconds, law):
    drawn, minutes = seconds / 60, sorted(law.minutes)
    if not law.linear:
        weights = np.diff([0, *law.shares]) if law.shares else [1] * len(minutes)
        expect_weights(drawn, minutes, weights)
        return
    shares = law.shares or np.linspace(0, 1, len(minutes))
    assert minutes[0] <= drawn.min() <= drawn.max() <= minutes[-1]
    assert stats.kstest(drawn, lambda x: np.interp(x, minutes, shares)).pvalue > UNLIKELY, law


def expect_arrivals(times, study, factor):
    """Given their number, the arrivals are uniform in the integral of the rate."""
    clocks = (study.clock(minute * MINUTE) for minute in range(study.end))
    rates = [factor * study.demand.at(c) * study.rush[c.weekday()] / 60 for c in clocks]
    expected = np.cumsum([0, *rates])
    assert UNLIKELY < stats.poisson.cdf(len(times), expected[-1]) < 1 - UNLIKELY
    shares = np.interp(times / MINUTE, range(study.end + 1), expected) / expected[-1]
    assert stats.kstest(shares, "uniform").pvalue > UNLIKELY


@pytest.mark.parametrize("seed", SEEDS[::5])
def test_draws_follow_their_laws(seed):
    study = draw_study(seed)
    factor = max(1, 300 // max(study.demand.rows.values()))
    rule = {"rate": f"{factor} * {RATE}", "record": "customers", "columns": study.draws()}
    platforms = {"templates": {"street": {"rules": [rule]}}, "platforms": [{"template": "street"}]}
    drawn = simnode.run(study.setting() | platforms).tables.arrays("customers")
    expect_arrivals(drawn["time_ns"], study, factor)
    expect_weights(drawn["grade"], range(1, len(study.mix) + 1), study.mix)
    expect_weights(drawn["size"], [1, 2, 3], study.amounts)
    expect_weights(drawn["taste"], range(len(study.tastes)), study.tastes)
    expect_empirical(drawn["work_s"], study.work)
    if study.patience:
        expect_empirical(drawn["bears_s"], study.patience)
