"""Usage: peer.py FIRST END. Prints, for each seed, random elements with what sgp4 and skyfield make of them."""

import json
import math
import random
import sys

import numpy as np
from sgp4.io import fix_checksum
from skyfield.api import EarthSatellite, load, wgs84

DAY = 86400
# With this difference between TT and UT1, UT1 is UTC in the years of the epochs.
timescale = load.timescale(delta_t=69.184)


def vec(values):
    return dict(zip("XYZ", map(float, values)))


def elements(r, day):
    """Returns low, resonant and other high orbits, with the perigee above the ground."""
    motion = r.choice(
        [
            r.uniform(11, 16),
            r.uniform(11, 16),
            r.uniform(0.9, 1.1),
            r.uniform(1.9, 2.1),
            r.uniform(0.5, 11),
        ]
    )
    axis = (398600.8 / (motion * 2 * math.pi / DAY) ** 2) ** (1 / 3)
    eccentricity = (1 - 6600 / axis) * r.choice([1e-4, r.random(), r.uniform(0.8, 1)])
    inclination = r.choice([r.uniform(0, 180), r.uniform(0, 180), r.uniform(0, 12), 0, 90])
    node, perigee, anomaly = (r.uniform(0, 360) for _ in range(3))
    drag = f"{r.choice(' -')}{r.randrange(100000):05d}-{r.randint(4, 6)}"
    return (
        fix_checksum(f"1 A0001U 20001A   23{day:012.8f}  .00000000  00000-0 {drag} 0  999"),
        fix_checksum(
            f"2 A0001 {inclination:8.4f} {node:8.4f} {int(eccentricity * 1e7):07d} {perigee:8.4f} {anomaly:8.4f} {motion:11.8f}    1"
        ),
    )


def case(seed):
    r = random.Random(seed)
    day = r.randint(30, 330)
    lines = elements(r, day + r.uniform(-20, 20))
    satellite = EarthSatellite(*lines, ts=timescale)
    site = (r.uniform(-180, 180), math.degrees(math.asin(r.uniform(-1, 1))), r.uniform(0, 4000))
    least = r.uniform(0, 25)
    seen = satellite - wgs84.latlon(site[1], site[0], site[2])

    def when(seconds):
        t = timescale.utc(2023, 1, day, 0, 0, seconds)
        t.gast, t.M = t.tt * 0, np.identity(3)  # they cancel, as in skyfield's own find_events
        return t

    def elevation(seconds):
        return seen.at(when(seconds)).altaz()[0].degrees

    positions = []
    for seconds in (r.randrange(30 * DAY) for _ in range(5)):
        t = timescale.utc(2023, 1, day, 0, 0, seconds)
        error, teme, _ = satellite.model.sgp4(2459944.5 + day, seconds / DAY)
        positions.append({"Time": seconds, "Failed": error != 0})
        if error == 0:
            at = wgs84.geographic_position_of(satellite.at(t))
            positions[-1] |= {
                "TEME": vec(np.array(teme) * 1000),
                "Geodetic": vec([at.longitude.degrees, at.latitude.degrees, at.elevation.m]),
            }

    # find_events is exact only to half a second, so the crossings of skyfield's elevation are bisected.
    grid = np.arange(0, DAY + 1, 10.0)
    elevations = elevation(grid)
    above = elevations >= least
    edges = np.flatnonzero(above[1:] != above[:-1])[int(above[0]) :]
    low, high = grid[edges], grid[edges + 1]
    for _ in range(16 if len(edges) else 0):
        middle = (low + high) / 2
        same = (elevation(middle) >= least) == above[edges]
        low, high = np.where(same, middle, low), np.where(same, high, middle)
    passes = []
    for k in range(0, len(edges) - 1, 2):
        top = grid[edges[k] + np.argmax(elevations[edges[k] : edges[k + 1] + 1])]
        passes.append(
            {
                "Rise": high[k],
                "Set": high[k + 1],
                "Highest": elevation(top + np.arange(-10, 10, 0.02)).max(),
            }
        )
    start = timescale.utc(2023, 1, day).utc_iso()
    return {
        "Lines": "\n".join(lines),
        "Start": start,
        "Site": vec(site),
        "Elevation": least,
        "Positions": positions,
        "Passes": passes,
    }


json.dump([case(seed) for seed in range(int(sys.argv[1]), int(sys.argv[2]))], sys.stdout)
