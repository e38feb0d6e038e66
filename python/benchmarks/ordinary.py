"""Measures what ordinary models gain from more cores. They are in the folder beside this script.

    python python/benchmarks/ordinary.py DIR --size 10 --end 5min drones

It writes the scenarios and their tables to DIR, at --size times their population and the same
density. Above size 1, parcels and taxis begin in their busy hours, so that a short run is typical.
For each model that is named, it then runs one region and the default layout in turn, and prints the
ratio of their best times. Without --workers, those are computed for 16 workers with --scaling, and
leave out the setup and the results.
"""

import argparse
import csv
import json
import math
import pathlib
import random
import subprocess
import tempfile
from collections.abc import Iterable, Sequence
from typing import Any

RUNNING = {"time slices", "scheduler's lock", "cuts", "merging", "recording"}
QUEUES = {"parcels", "taxis", "shipping"}


def write(path: pathlib.Path, head: Sequence[str], rows: Iterable[Sequence[object]]) -> None:
    with path.open("w", newline="") as file:
        csv.writer(file).writerows([head, *rows])


def sites(
    rng: random.Random, prefix: str, count: int, size: int, box: tuple[int, int], apart: int
) -> list[tuple[str, float, float, float]]:
    """Draws count sites for each unit of size, at least `apart` km from each other."""
    found: list[tuple[float, float]] = []
    cells: dict[tuple[int, int], list[tuple[float, float]]] = {}
    while len(found) < count * size:
        x, y = (round(rng.uniform(0, side * math.sqrt(size)), 1) for side in box)
        column, row = int(x // apart), int(y // apart)
        near = [(column + i, row + j) for i in (-1, 0, 1) for j in (-1, 0, 1)]
        if all(math.dist((x, y), site) >= apart for cell in near for site in cells.get(cell, ())):
            found.append((x, y))
            cells.setdefault((column, row), []).append((x, y))
    weights = [(i + 2) ** -0.6 for i in range(count)]  # they repeat, so the largest does not grow
    total = sum(weights)
    return [
        (f"{prefix}{i + 1}", x, y, round(weights[i % count] * count / total, 2))
        for i, (x, y) in enumerate(found)
    ]


def write_models(folder: pathlib.Path, size: int) -> None:
    rng, side = random.Random(1), math.sqrt(size)
    head = ["name", "x (km)", "y (km)", "size"]
    write(folder / "depots.csv", head, sites(rng, "depot", 100, size, (600, 800), 30))
    write(folder / "towns.csv", head, sites(rng, "town", 20, size, (300, 300), 40))
    write(folder / "ports.csv", head, sites(rng, "port", 300, size, (16000, 8000), 150))
    relays, gateways = range(round(50 * side)), range(round(10 * side))
    mesh = [[400 * i + rng.randint(-50, 50) for i in (x, y)] for x in relays for y in relays]
    write(folder / "relays.csv", ["x (m)", "y (m)"], mesh)
    masts = [[2000 * i + 800 for i in (x, y)] for x in gateways for y in gateways]
    write(folder / "gateways.csv", ["x (m)", "y (m)"], masts)

    def lengths(*kilometres: float) -> dict[str, str]:
        return {f": {km} km": f": {km * side:.0f} km" for km in kilometres}

    def counts(*numbers: int) -> dict[str, str]:
        return {f"count: {n},": f"count: {n * size}," for n in numbers}

    changes = {
        "drones": lengths(100) | counts(250),
        "sensors": {"19.6 km": f"{0.4 * relays[-1]:.1f} km"} | counts(10000),
        "rangers": lengths(60) | counts(8000, 2000),
        "boats": lengths(200) | counts(6000, 400),
        "parcels": {
            '"0:00": 30/h': '"0:00": 150/h',
            "time_of_day >= 6 h and time_of_day < 7 h": "time_of_day < 1 h",
        },
        "taxis": {'"0:00": 150/h': '"0:00": 550/h'},
        "shipping": {},
    }
    for name, pairs in changes.items():
        text = (pathlib.Path(__file__).with_suffix("") / f"{name}.yaml").read_text()
        for old, new in pairs.items() if size > 1 else ():
            text = text.replace(old, new)
        (folder / f"{name}.yaml").write_text(text)


def run(command: list[str]) -> dict[str, Any]:
    with tempfile.TemporaryDirectory() as out:
        done = subprocess.run([*command, "--out", out], stdout=subprocess.PIPE, check=True)
    summary: dict[str, Any] = json.loads(done.stdout)
    return summary


def seconds(summary: dict[str, Any]) -> float:
    if "scaling" not in summary:
        return float(summary["wall_s"])
    stages = summary["scaling"]["stages"]
    return float(sum(stage["computed_s"][-1] for stage in stages if stage["name"] in RUNNING))


def measure(name: str, args: argparse.Namespace) -> str:
    command = [args.program, "run", str(args.dir / f"{name}.yaml"), "--no-progress", "-o", "json"]
    command += ["--end", args.end] if args.end else []
    command += ["--set", "lookahead=1s"] if name in QUEUES else []
    if args.workers:
        layouts = [["--workers", "1"], ["--workers", str(args.workers)]]
    else:
        layouts = [["--scaling", "16", "--regions", "1"], ["--scaling", "16"]]
    pairs = [[run(command + layout) for layout in layouts] for _ in range(args.repeat)]
    if len({summary["digest"] for pair in pairs for summary in pair}) > 1:
        raise SystemExit(f"{name}: the digests differ")
    one, many = (min(runs, key=seconds) for runs in zip(*pairs, strict=True))
    return (
        f"{name}: gain {seconds(one) / seconds(many):.2f}, "
        f"{seconds(one):.3f} s over {seconds(many):.3f} s in {many['regions']} regions, "
        f"{many['limit'].get('sync', {}).get('mode', 'conservative')}; "
        f"{one['peak_rss_bytes'] / 1e6:.0f} and {many['peak_rss_bytes'] / 1e6:.0f} MB"
    )


def main() -> None:
    parser = argparse.ArgumentParser(description="Measures what ordinary models gain from cores.")
    parser.add_argument("dir", type=pathlib.Path)
    parser.add_argument("models", nargs="*")
    parser.add_argument("--size", type=int, default=1)
    parser.add_argument("--end", help="instead of the scenario's")
    parser.add_argument("--workers", type=int, help="measure on so many real workers")
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("--program", default="simnode")
    args = parser.parse_intermixed_args()
    args.dir.mkdir(parents=True, exist_ok=True)
    write_models(args.dir, args.size)
    for name in args.models:
        print(measure(name, args), flush=True)


if __name__ == "__main__":
    main()
