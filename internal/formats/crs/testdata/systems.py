"""Says what PROJ makes of coordinate systems.

systems.py table        prints codes.txt, from the EPSG and ESRI systems that PROJ knows
systems.py FIRST END    prints a system for each seed, with the files that GDAL writes in it
"""

import itertools
import json
import random
import sys

import numpy as np
import pyproj
from osgeo import gdal, ogr, osr
from pyproj.enums import PJType

GROUND = pyproj.Geod(ellps="WGS84")


def stretch(crs):
    """Returns the largest relative error of a length in the system's area of use."""
    west, south, east, north = crs.area_of_use.bounds
    east += 360 * (east < west)
    shares = np.linspace(0.01, 0.99, 5)
    lon, lat = np.meshgrid(west + shares * (east - west), south + shares * (north - south))
    lon, lat, project = lon.ravel(), lat.ravel(), pyproj.Proj(crs)
    here = np.array(project(lon, lat))
    steps = [GROUND.fwd(lon, lat, 0 * lon + course, 0 * lon + 10)[:2] for course in (90, 0)]
    scales = np.array([np.array(project(*step)) - here for step in steps]).T / 10
    return np.abs(np.linalg.svd(scales, compute_uv=False) - 1).max()


def kind(crs):
    crs = crs.sub_crs_list[0] if crs.is_compound else crs
    if crs.is_geographic:
        return "degrees"
    if abs(crs.axis_info[0].unit_conversion_factor - 1) > 0.01:
        return "feet"
    try:
        with np.errstate(invalid="ignore"):
            return "metres" if stretch(crs) <= 0.01 else "stretched"
    except (pyproj.exceptions.ProjError, np.linalg.LinAlgError, AttributeError):
        return "unknown"


def systems():
    types = [PJType.PROJECTED_CRS, PJType.GEOGRAPHIC_2D_CRS, PJType.GEOGRAPHIC_3D_CRS]
    found = pyproj.database.query_crs_info(
        pj_types=[*types, PJType.COMPOUND_CRS], allow_deprecated=True
    )
    return sorted({(int(s.code), s.auth_name) for s in found if s.auth_name in ("EPSG", "ESRI")})


def table():
    kinds = {code: kind(pyproj.CRS(f"{authority}:{code}")) for code, authority in systems()}
    for name in ("degrees", "metres", "stretched", "feet"):
        codes = [code for code in kinds if kinds[code] == name]
        runs = itertools.groupby(enumerate(codes), lambda pair: pair[1] - pair[0])
        ranges = [[code for _, code in run] for _, run in runs]
        print(name, *(f"{r[0]}-{r[-1]}" if len(r) > 1 else r[0] for r in ranges))


def content(path):
    file = gdal.VSIFOpenL(path, "rb")
    text = gdal.VSIFReadL(1, 1 << 16, file).decode()
    gdal.VSIFCloseL(file)
    gdal.Unlink(path)
    return text


def written(code, authority):
    system = osr.SpatialReference()
    system.SetFromUserInput(f"{authority}:{code}")
    features = ogr.GetDriverByName("GeoJSON").CreateDataSource("/vsimem/a.geojson")
    features.CreateLayer("a", system)
    features = None
    texts = {"wkt1": ["FORMAT=WKT1"], "esri": ["FORMAT=WKT1_ESRI"], "wkt2": ["FORMAT=WKT2"]}
    described = {}
    for form, options in texts.items():
        try:
            described[form] = system.ExportToWkt(options)
        except RuntimeError:
            pass  # The old forms cannot describe every system.
    member = json.loads(content("/vsimem/a.geojson")).get("crs")
    return {
        "Code": code,
        "Kind": kind(pyproj.CRS(f"{authority}:{code}")),
        "Name": member["properties"]["name"] if member else "",
        "Described": described,
    }


osr.SetPROJSearchPath(f"{sys.prefix}/share/proj")  # The environment need not be activated.
gdal.SetConfigOption("OSR_USE_NON_DEPRECATED", "NO")
gdal.UseExceptions()
gdal.PushErrorHandler("CPLQuietErrorHandler")
if sys.argv[1] == "table":
    table()
else:
    known = systems()
    seeds = range(int(sys.argv[1]), int(sys.argv[2]))
    json.dump([written(*random.Random(seed).choice(known)) for seed in seeds], sys.stdout)
