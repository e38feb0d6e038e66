"""Writes a synthetic metropolitan area and a day of its trips, as a scenario of road traffic.

    python python/benchmarks/metro.py DIR --size 1/32
    simnode run DIR/metro.yaml

Size 1 has about 2.2 million links, 9.5 million trips and a side of 87 km. The area, the links and
the trips all grow in proportion to the size, so the density of the traffic stays about the same.

The streets lie on a warped lattice. Every tenth line is an arterial, with lights where two cross,
and the lines halfway between are collectors. Side streets form trees with a few loops. Motorways
run above every sixtieth line, and only they and every third arterial bridge the rivers.
"""

import argparse
import fractions
import pathlib
from typing import Any

import numpy as np
from numpy.random import Generator
from numpy.typing import NDArray

Array = NDArray[Any]

FULL_JUNCTIONS, FULL_TRIPS = 900_000, 9_500_000
STEP = 90  # the mean distance between the lines of the lattice, in metres
COLLECTOR, ARTERIAL, INTERCHANGE, BRIDGE, MOTORWAY, RIVER = 5, 10, 20, 30, 60, 300  # in lines
# The trips of each hour, and the share of them that lead away from home.
HOURS = np.array(
    [4, 2, 2, 3, 8, 22, 52, 86, 78, 50, 44, 48, 52, 52, 58, 72, 86, 90, 66, 44, 32, 24, 16, 9]
)
OUTWARD = np.interp(range(24), [0, 3, 5, 9, 12, 16, 23], [0.2, 0.5, 0.9, 0.8, 0.5, 0.25, 0.15])


class Roads:
    """Collects two-way roads between the junctions at x, y."""

    def __init__(self, x: Array, y: Array, rng: Generator) -> None:
        self.x, self.y, self.rng = x, y, rng
        self.rows: list[Array] = []

    def add_junctions(self, x: Array, y: Array) -> Array:
        first = len(self.x)
        self.x, self.y = np.append(self.x, x), np.append(self.y, y)
        return np.arange(first, len(self.x))

    def add(
        self,
        a: Array,
        b: Array,
        speed: Array | int,
        lanes: Array | int,
        per_lane: int,
        lights: Array | None = None,
        least: int = 8,
    ) -> None:
        length = np.hypot(self.x[a] - self.x[b], self.y[a] - self.y[b])
        length = np.maximum(length * self.rng.uniform(1, 1.15, len(a)), least)
        for start, end in (a, b), (b, a):
            signal = lights[end] if lights is not None else 0
            columns = start, end, length, speed, lanes, lanes * per_lane, signal
            self.rows.append(np.column_stack(np.broadcast_arrays(*columns)))


def lay_lattice(n: int, rng: Generator) -> tuple[Array, Array]:
    """Returns the positions of n by n junctions, with uneven blocks and bent streets."""

    def lines() -> Array:
        gaps = rng.lognormal(0, 0.45, n)
        return np.cumsum(gaps * STEP / gaps.mean())

    x, y = np.meshgrid(lines(), lines())
    x, y = (
        x + 250 * np.sin(y / 1700) + 60 * np.sin(y / 390),
        y + 250 * np.sin(x / 2100) + 60 * np.sin(x / 430),
    )
    return x.ravel() + rng.uniform(-18, 18, n * n) + 400, y.ravel() + rng.uniform(
        -18, 18, n * n
    ) + 400


def add_streets(roads: Roads, n: int, rng: Generator) -> None:
    row, column = np.divmod(np.arange(n * n), n)
    lights = (row % ARTERIAL == 0) & (column % ARTERIAL == 0)
    # Each junction within a block joins its neighbour towards the nearest edge, along one axis.
    axis_of = np.where(
        (row % COLLECTOR > 0) & (column % COLLECTOR > 0), rng.integers(0, 2, n * n), -1
    )
    for axis, (along, line, stride) in enumerate([(column, row, 1), (row, column, n)]):
        a = np.flatnonzero(along < n - 1)
        b, along, line = a + stride, along[a], line[a]
        in_tree = np.where(
            along % COLLECTOR < 2,
            axis_of[b] == axis,
            (along % COLLECTOR > 2) & (axis_of[a] == axis),
        )
        first_river = min(n // 2, RIVER // 2) // COLLECTOR * COLLECTOR + 2
        is_dry = (axis == 0) | (along % RIVER != first_river) | (line % BRIDGE == ARTERIAL)
        # A street keeps its speed for twenty links.
        luck = rng.integers(0, 3, (n, n // 20 + 1))[line, along // 20]
        arterial = is_dry & (line % ARTERIAL == 0)
        collector = is_dry & (line % ARTERIAL == COLLECTOR)
        side = is_dry & (line % COLLECTOR > 0) & (in_tree | (rng.random(len(a)) < 0.15))
        lanes = np.where(line % BRIDGE == ARTERIAL, 2, 1)
        roads.add(a[arterial], b[arterial], 50 + 5 * luck[arterial], lanes[arterial], 1200, lights)
        roads.add(a[collector], b[collector], 35 + 5 * luck[collector], 1, 900)
        roads.add(a[side], b[side], 20 + 5 * luck[side], 1, 600)


def add_motorways(roads: Roads, n: int, rng: Generator) -> None:
    along = np.arange(n)
    ramps = np.flatnonzero(along % INTERCHANGE == 0)
    lines = range(MOTORWAY // 2, n - ARTERIAL, MOTORWAY)
    built = {}
    for axis in 0, 1:
        for line in lines:
            below = line * n + along if axis == 0 else along * n + line
            above = built[axis, line] = roads.add_junctions(
                roads.x[below] + 30, roads.y[below] + 30
            )
            roads.add(above[:-1], above[1:], rng.choice([90, 100, 110]), 2, 1900)
            roads.add(above[ramps], below[ramps], 50, 1, 1500, least=250)
    for a in lines:
        for b in lines:
            roads.add(built[0, a][[b]], built[1, b][[a]], 70, 1, 1900, least=400)


def draw_trips(
    x: Array, y: Array, n: int, count: int, distance: float, rng: Generator
) -> tuple[Array, Array]:
    """Returns the homes and other ends of trips, by gravity between zones of 100 junctions."""
    zones = (n - 1) // ARTERIAL
    corner = (np.arange(zones)[:, None] * n + np.arange(zones)).ravel() * ARTERIAL
    zx, zy, side = x[corner], y[corner], n * STEP

    def hill(cx: float, cy: float, width: float) -> Array:
        return np.asarray(np.exp(-np.hypot(zx - cx, zy - cy) / width))

    downtown = 0.55 * side, 0.42 * side
    homes = rng.lognormal(0, 0.5, zones**2) * (0.4 + 1.5 * hill(*downtown, side / 4))
    jobs = 0.3 + hill(*downtown, side / 4) + 4 * hill(*downtown, 1500)
    for cx, cy in rng.uniform(0, side, (round(side**2 / 1e8), 2)):
        jobs += 3 * hill(cx, cy, 1000)
    jobs *= rng.lognormal(0, 0.5, zones**2)
    homes /= homes.sum()

    def choices(origins: Array | list[int], reach: float) -> tuple[Array, Array]:
        away = np.hypot(zx[origins, None] - zx, zy[origins, None] - zy)
        weights = jobs * np.exp(-away / reach)
        return weights / weights.sum(1, keepdims=True), away

    sample, low, high = rng.choice(zones**2, 200, p=homes), 100.0, 1e6
    for _ in range(20):  # find the reach that gives the mean distance, as far as the area allows
        reach = (low * high) ** 0.5
        shares, away = choices(sample, reach)
        low, high = (reach, high) if (shares * away).sum(1).mean() < distance else (low, reach)
    made = rng.multinomial(count, homes)
    ends = [rng.choice(zones**2, k, p=choices([zone], reach)[0][0]) for zone, k in enumerate(made)]

    def junction_in(zone: Array) -> Array:
        row = rng.integers(0, ARTERIAL, count)
        return np.asarray(corner[zone] + row * n + rng.integers(0, ARTERIAL, count))

    return junction_in(np.repeat(range(zones**2), made)), junction_in(np.concatenate(ends))


def write(path: pathlib.Path, heading: str, pattern: str, rows: Array) -> None:
    with open(path, "w") as file:
        file.write(heading + "\n")
        for first in range(0, len(rows), 100_000):
            some = rows[first : first + 100_000]
            file.write((pattern + "\n") * len(some) % tuple(some.ravel().tolist()))


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("dir", type=pathlib.Path)
    parser.add_argument("--size", type=fractions.Fraction, default="1/32")
    parser.add_argument("--demand", type=float, default=1, help="a factor for the number of trips")
    parser.add_argument(
        "--widen",
        type=int,
        default=1,
        help="a factor for the trips, the lanes and the capacities: "
        "a small network then has as many events in a second as a large one",
    )
    parser.add_argument(
        "--distance", type=float, default=7500, help="the mean beeline of a trip, in metres"
    )
    parser.add_argument(
        "--hours",
        type=float,
        nargs=2,
        default=(0, 24),
        metavar=("FROM", "TO"),
        help="keep only the trips that depart in this part of the day, and start the run there",
    )
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()
    rng = np.random.default_rng(args.seed)
    n = max(round(float(FULL_JUNCTIONS * args.size) ** 0.5 / ARTERIAL), 5) * ARTERIAL + 1
    roads = Roads(*lay_lattice(n, rng), rng)
    add_streets(roads, n, rng)
    add_motorways(roads, n, rng)
    links = np.concatenate(roads.rows)
    links = links[np.lexsort((links[:, 1], links[:, 0]))]
    links[:, 4:6] *= args.widen

    count = round(FULL_TRIPS * args.size * args.demand * args.widen)
    home, other = draw_trips(roads.x, roads.y, n, count, args.distance, rng)
    hour = rng.choice(24, count, p=HOURS / HOURS.sum())
    depart = hour * 3600 + rng.integers(0, 36000, count) / 10 - args.hours[0] * 3600
    outward = rng.random(count) < OUTWARD[hour]
    trips = np.column_stack(
        [depart, np.where(outward, home, other), np.where(outward, other, home)]
    )
    trips = trips[
        (home != other) & (depart >= 0) & (depart < (args.hours[1] - args.hours[0]) * 3600)
    ]

    args.dir.mkdir(parents=True, exist_ok=True)
    write(
        args.dir / "nodes.csv",
        "name,x (m),y (m)",
        "%d,%.1f,%.1f",
        np.column_stack([range(len(roads.x)), roads.x, roads.y]),
    )
    write(
        args.dir / "links.csv",
        "from,to,length (m),speed_limit (km/h),lanes,capacity (1/h),signal,one_way",
        "%d,%d,%.1f,%d,%d,%d,%d,1",
        links,
    )
    write(
        args.dir / "trips.csv",
        "depart (s),from,to",
        "%.1f,%d,%d",
        trips[np.argsort(trips[:, 0], kind="stable")],
    )
    (args.dir / "metro.yaml").write_text(
        "model: platforms\nservices:\n"
        "  city: {is: roads, file: links.csv, nodes: nodes.csv, trips: trips.csv, iterations: 1}\n"
    )
    print(f"{len(roads.x)} junctions, {len(links)} links, {len(trips)} trips")


if __name__ == "__main__":
    main()
