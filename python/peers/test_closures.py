"""Compares the delays of closures in the centre of Helsinki with SUMO's iterated assignment.

Both programs get the same links, turns and trips. Lights are off, and streets for residents are
closed, because SUMO's mesoscopic model treats those differently.
"""

import json
import os
import subprocess
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
import sumo_roads

DATA = Path(__file__).resolve().parents[2] / "scenarios" / "data" / "city"
# A way of OpenStreetMap in each of five busy streets.
CLOSURES = {
    "Pohjoisesplanadi": 194850767,
    "Unioninkatu": 30288183,
    "Fabianinkatu": 36730332,
    "Kaivokatu": 30259739,
    "Yrjönkatu": 36726223,
}
# The trips start within PEAK seconds, and delays are learned for each INTERVAL.
PEAK = 900
INTERVAL = 300
LIGHT, BUSY, JAMMED = 500, 2500, 3500
SUMO_ITERATIONS = {LIGHT: 4, BUSY: 12, JAMMED: 24}


def simnode(folder, command, roads, **sections):
    """Run a command on a scenario with some settings of the roads, and return its output."""
    city = {"is": "roads", "file": str(DATA / "helsinki.osm.pbf"), "signals": "none"} | roads
    scenario = {"model": "platforms", "space": {"kind": "earth"}, "services": {"city": city}}
    folder.mkdir()
    (folder / "town.yaml").write_text(json.dumps(scenario | sections))
    arguments = [os.environ["SIMNODE"], command, "town.yaml", "--out", "out"]
    done = subprocess.run(arguments, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return folder / "out"


def close_local(links):
    return {"link": [link["key"] for link in links if link.get("local")], "closed": True}


@pytest.fixture(scope="module")
def links(tmp_path_factory):
    out = simnode(tmp_path_factory.mktemp("links") / "run", "run", {"trips": 1})
    features = json.loads((out / "city_links.geojson").read_text())["features"]
    return [f["properties"] | {"course": f["geometry"]["coordinates"]} for f in features]


@pytest.fixture(scope="module")
def pairs(tmp_path_factory, links):
    """Return the ends of the trips of the scenario city that have a route despite all closures."""
    roads = {
        "zones": str(DATA / "zones.csv"),
        "matrix": str(DATA / "trips.csv"),
        "profile": [1] * 12,
        "iterations": 1,
        "changes": [close_local(links), {"way": list(CLOSURES.values()), "closed": True}],
    }
    out = simnode(tmp_path_factory.mktemp("pairs") / "run", "run", roads)
    return pd.read_csv(out / "city_trips.csv").sort_values("trip")[["from", "to"]]


def delays_in_simnode(folder, links, roads):
    """Return the delay of each closure, and whether its verdict is marked."""
    changes = [close_local(links)]
    for point, way in enumerate(CLOSURES.values(), 1):
        changes.append({"way": way, "closed": True, "enabled": f"params.closed == {point}"})
    sweep = {
        "vary": {"params.closed": list(range(len(changes)))},
        "baseline": 0,
        "common": True,
        "replications": 3,
        "outputs": ["city.trip_time"],
    }
    roads = roads | {"changes": changes, "interval": f"{INTERVAL} s"}
    out = simnode(folder, "sweep", roads, params={"closed": 0}, sweep=sweep)
    rows = pd.read_csv(out / "compare.csv").query("point > 0")
    return zip(rows.difference, rows.warned + rows.baseline_warned > 0, strict=True)


def delays_in_sumo(folder, links, trips):
    """Return the mean time of a trip without closures, and the quartiles of each closure's delay.

    SUMO's drivers choose at random, so in a jam its iterations keep varying, and some have a
    gridlock. The quartiles are over all pairs from the second half of the iterations.
    """
    rows = list(trips[["depart (s)", "from", "to"]].itertuples(index=False))
    iterations = SUMO_ITERATIONS[len(rows)]
    times = []
    for way in [None, *CLOSURES.values()]:
        kept = [link for link in links if not link.get("local") and way not in link["ways"]]
        own = folder / f"sumo-{way}"
        means = sumo_roads.mean_trip_times(own, kept, rows, INTERVAL, iterations)
        times.append(means[iterations // 2 :])
    delays = [np.quantile(np.subtract.outer(each, times[0]), [0.25, 0.75]) for each in times[1:]]
    return np.median(times[0]), delays


def agree(ours, quartiles, trip_time):
    """Report whether a delay is within a factor of 2 of SUMO's, or 2 % of the time of a trip."""
    theirs = np.clip(ours, *quartiles)
    return abs(ours - theirs) <= 0.02 * trip_time or 0.5 <= ours / theirs <= 2


@pytest.mark.parametrize("demand", [LIGHT, BUSY, JAMMED])
def test_closures_agree_with_sumo_or_are_marked(tmp_path, links, pairs, demand):
    trips = pairs.sample(demand, random_state=1)
    trips["depart (s)"] = [i * PEAK // demand for i in range(demand)]
    trips.to_csv(tmp_path / "trips.csv", index=False)
    trip_time, theirs = delays_in_sumo(tmp_path, links, trips)
    print(f"\n{demand} trips of {trip_time:.0f} s in SUMO")
    wrong = []
    marks = {}
    for recipe, roads in {"once": {"iterations": 1}, "converged": {"until_gap": 0.02}}.items():
        table = {"trips": str(tmp_path / "trips.csv")}
        ours = delays_in_simnode(tmp_path / recipe, links, roads | table)
        marks[recipe] = 0
        for street, (delay, marked), wanted in zip(CLOSURES, ours, theirs, strict=True):
            line = (
                f"{recipe}, {street}: {delay:+.1f} s, SUMO {wanted[0]:+.1f} to {wanted[1]:+.1f} s"
            )
            print(line + ", marked" * marked)
            marks[recipe] += marked
            if not marked and not agree(delay, wanted, trip_time):
                wrong.append(line)
    assert not wrong
    # Marking every verdict must not pass.
    assert demand == JAMMED or marks["converged"] == 0
    assert demand != LIGHT or marks["once"] == 0
    assert demand != JAMMED or marks["once"] == len(CLOSURES), "the demand causes no jam"
