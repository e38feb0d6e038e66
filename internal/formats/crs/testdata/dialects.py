"""Prints common systems as various programs describe them, and where PROJ puts a position."""

import json
import re
import sys

import pyproj
from osgeo import gdal, osr

CODES = [
    *(3857, 3395, 32632, 32756, 25832, 26918, 27700, 28992, 2154, 27572, 31370, 2056, 21781),
    *(31467, 3035, 3034, 5070, 3577, 2193, 3006, 3067, 2263, 2227, 3031, 3413, 5514, 23700, 3068),
    *(3347, 3414, 2180, 4326, 4269, 4277),
]


def geotools(crs, system):
    """GeoTools uses EPSG's names, repeats the ellipsoid, and gives Paris in grads."""
    text = system.ExportToWkt(["FORMAT=WKT1"])
    text = re.sub(r",(AUTHORITY|EXTENSION)\[[^]]*\]", "", text).replace('"metre"', '"m"')
    text = text.replace('"Paris",2.33722917', '"Paris",2.5969213')
    if not crs.is_projected:
        return text
    major, minor = crs.ellipsoid.semi_major_metre, crs.ellipsoid.semi_minor_metre
    method = crs.coordinate_operation.method_name
    minor = major if "Pseudo" in method else minor
    axes = f'PARAMETER["semi_major", {major}], PARAMETER["semi_minor", {minor}]'
    return re.sub(r'PROJECTION\["[^"]*"\]', f'PROJECTION["{method}"], {axes}', text)


def mapinfo(system):
    """A layer that has been through MapInfo has lost its names and codes."""
    again = osr.SpatialReference()
    again.ImportFromMICoordSys(system.ExportToMICoordSys())
    return again


def case(code):
    crs, system = pyproj.CRS(code), osr.SpatialReference()
    system.ImportFromEPSG(code)
    west, south, east, north = crs.area_of_use.bounds
    lon, lat = (west + east + 360 * (east < west)) / 2, south + 0.7 * (north - south)
    lon, lat = (-100, 40) if code == 4269 else (lon, lat)
    described = {
        "GDAL": system.ExportToWkt(["FORMAT=WKT1"]),
        "ESRI and QGIS": system.ExportToWkt(["FORMAT=WKT1_ESRI"]),
        "WKT 2": system.ExportToWkt(["FORMAT=WKT2"]),
        "GeoTools": geotools(crs, system),
    }
    at = pyproj.Transformer.from_crs(4326, crs, always_xy=True).transform(lon, lat)
    cases = [(form, text, (lon, lat)) for form, text in described.items()]
    # MapInfo has its own datum shifts, and lacks some projections, so PROJ reads its text.
    try:
        text = mapinfo(system).ExportToWkt(["FORMAT=WKT1"])
        reader = pyproj.Transformer.from_crs(text, 4326, always_xy=True)
        cases.append(("MapInfo", text, reader.transform(*at)))
    except (RuntimeError, pyproj.exceptions.ProjError):
        pass
    return [{"Code": code, "Form": f, "Text": t, "At": at, "Degrees": d} for f, t, d in cases]


osr.SetPROJSearchPath(f"{sys.prefix}/share/proj")  # The environment need not be activated.
gdal.UseExceptions()
gdal.PushErrorHandler("CPLQuietErrorHandler")
json.dump([c for code in CODES for c in case(code)], sys.stdout)
