"""Prints positions in coordinate systems, and where PROJ puts them.

positions.py FIRST END takes the systems of that range from a shuffled list of all.
"""

import functools
import json
import math
import random
import sys

import pyproj
from pyproj.enums import PJType


@functools.cache
def shift(datum):
    return pyproj.Transformer.from_crs(datum, 4326, always_xy=True)


def case(info, draw):
    crs = pyproj.CRS.from_authority(info.auth_name, info.code)
    west, south, east, north = info.area_of_use.bounds
    east += 360 * (east < west)
    datum = crs.geodetic_crs
    if datum.name.startswith("Unknown") or not 6.3e6 < crs.ellipsoid.semi_major_metre < 6.4e6:
        return None
    project = pyproj.Transformer.from_crs(datum, crs, always_xy=True)
    unit = math.degrees(datum.axis_info[0].unit_conversion_factor)
    meridian = crs.prime_meridian
    meridian = math.degrees(meridian.longitude * meridian.unit_conversion_factor)
    positions = []
    for _ in range(4):
        lon, lat = draw.uniform(west, east), draw.uniform(max(south, -89), min(north, 89))
        own = ((lon - meridian + 180) % 360 - 180) / unit, lat / unit
        position = [*project.transform(*own), lon, lat, *shift(datum.to_wkt()).transform(*own)]
        if all(map(math.isfinite, position)):
            positions.append(position)
    described = {}
    for form in ("WKT1_GDAL", "WKT1_ESRI", "WKT2_2019"):
        try:
            described[form] = crs.to_wkt(form)
        except pyproj.exceptions.CRSError:
            pass  # The old forms cannot describe every system.
    return {"Code": int(info.code), "Described": described, "Positions": positions}


types = [PJType.PROJECTED_CRS, PJType.GEOGRAPHIC_2D_CRS]
known = pyproj.database.query_crs_info(pj_types=types)
known = [s for s in known if s.auth_name in ("EPSG", "ESRI") and s.area_of_use]
random.Random(0).shuffle(known)
cases = []
for system in known[int(sys.argv[1]) : int(sys.argv[2])]:
    try:
        cases.append(case(system, random.Random(system.code)))
    except pyproj.exceptions.ProjError:
        pass  # PROJ lacks a few projections.
json.dump([c for c in cases if c], sys.stdout)
