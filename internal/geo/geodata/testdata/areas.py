"""For each seed from FIRST to END, prints an area as GDAL writes it, and what is in it.

GEOS decides what is inside, for the geometry that GDAL reads back. PROJ gives the great circles.
"""

import json
import sys

import numpy as np
import pyproj
import shapely
from osgeo import gdal, ogr, osr

SPHERE = pyproj.Geod(a=6371008.8, b=6371008.8)
SAMPLES = 400
FORMS = [
    ("GeoJSON", []),
    ("GeoJSON", ["RFC7946=YES"]),
    ("GeoJSON", ["COORDINATE_PRECISION=3", "WRITE_BBOX=YES"]),
    ("GeoJSONSeq", ["RS=YES"]),
]


def star(r, x, y, width, height):
    angles = np.sort(r.uniform(0, 2 * np.pi, r.integers(3, 25)))
    reach = r.uniform(0.2, 1, len(angles))
    ring = np.c_[x + width * reach * np.cos(angles), y + height * reach * np.sin(angles)]
    return shapely.make_valid(shapely.Polygon(ring))


def geometry(r):
    size = 10 ** r.uniform(-2.5, 2.5)
    x, y, west = r.choice([r.uniform(-180, 360), 180, 0]), r.uniform(-90, 90), r.choice([-180, 0])
    match r.integers(5):
        case 0:
            shape = shapely.box(x - size, y - size / 3, x + size, y + size / 3)
        case 1:  # All that is beyond a coast, as maps have Antarctica.
            pole, xs = r.choice([-90, 90]), np.linspace(west, west + 360, r.integers(2, 40))
            coast = np.c_[xs, pole * r.uniform(r.uniform(-0.5, 0.99), 0.999, len(xs))]
            shape = shapely.Polygon([*coast, (west + 360, pole), (west, pole)])
        case 2:
            shape = shapely.box(west, -90, west + 360, 90) - star(r, x, y, size, size)
        case 3:
            shape = star(r, x, y, size, size / 2) - star(r, x, y, size / 4, size / 8)
        case _:
            shape = star(r, x, y, size, size) | star(r, x + size, y, size, size / 2)
    shape = shapely.segmentize(shape & shapely.box(-360, -90, 360, 90), size * r.uniform(0.1, 400))
    return shapely.reverse(shape) if r.random() < 0.5 else shape


def write(shape, driver, options):
    """Returns the text of the file, and its polygons."""
    path, system = "/vsimem/area", osr.SpatialReference()
    system.SetFromUserInput("OGC:CRS84")
    with ogr.GetDriverByName(driver).CreateDataSource(path) as file:
        layer = file.CreateLayer("area", system, options=options)
        feature = ogr.Feature(layer.GetLayerDefn())
        feature.SetGeometry(ogr.CreateGeometryFromWkb(shape.wkb))
        layer.CreateFeature(feature)
    text = bytes(gdal.VSIGetMemFileBuffer_unsafe(path)).decode()
    with ogr.Open(path) as file:
        read = [f.GetGeometryRef().ExportToWkb() for f in file.GetLayer() if f.GetGeometryRef()]
    gdal.Unlink(path)
    parts = shapely.get_parts(shapely.get_parts([shapely.from_wkb(bytes(g)) for g in read]))
    return text, [p for p in parts if p.geom_type == "Polygon" and not p.is_empty]


def case(seed):
    r = np.random.default_rng(seed)
    polygons = []
    while not polygons or not all(shapely.is_valid(polygons)):
        shape = geometry(r)
        if not shape.is_empty:
            text, polygons = write(shape, *FORMS[r.integers(len(FORMS))])
    shapely.prepare(polygons)

    def inside(lon, lat):
        turns = (-360, 0, 360)
        return np.any([shapely.intersects_xy(p, lon + t, lat) for p in polygons for t in turns], 0)

    def near_border(n, metres):
        rings = r.choice(shapely.get_rings(polygons), n)
        on = shapely.line_interpolate_point(rings, r.random(n), normalized=True)
        return SPHERE.fwd(*shapely.get_coordinates(on).T, r.uniform(0, 360, n), metres)[:2]

    lon, lat = near_border(100, 10 ** r.uniform(-3, 7, 100))
    points = np.c_[lon, lat, inside(lon, lat)].tolist()

    reach = min(shapely.length(polygons).sum() * 1e5, 4.5e7)
    lon, lat = near_border(4, reach * r.uniform(0.001, 0.1, 4))
    courses = [0, 90, *SPHERE.inv(lon, lat, *near_border(4, np.full(4, 10.0)))[0][2:]]
    paths = [path(inside, *start, reach) for start in zip(lon, lat, courses)]
    return {"Seed": seed, "Text": text, "Points": points, "Paths": paths}


def path(inside, lon, lat, course, length):
    """Returns a great circle, and the distances at which samples find it crossing the border."""

    def within(way):
        return inside(*SPHERE.fwd(0 * way + lon, 0 * way + lat, 0 * way + course, way)[:2])

    ways = np.linspace(0, length, SAMPLES)
    states = within(ways)
    changes = np.flatnonzero(states[1:] != states[:-1])
    low, high = ways[changes], ways[changes + 1]
    while len(changes) and (high - low).max() > 1e-4:
        middle = (low + high) / 2
        same = within(middle) == states[changes]
        low, high = np.where(same, middle, low), np.where(same, high, middle)
    start = {"Lon": lon, "Lat": lat, "Course": float(course)}
    return {**start, "Length": length, "Crossings": high.tolist()}


osr.SetPROJSearchPath(f"{sys.prefix}/share/proj")  # The environment need not be activated.
gdal.UseExceptions()
gdal.PushErrorHandler("CPLQuietErrorHandler")
json.dump([case(seed) for seed in range(int(sys.argv[1]), int(sys.argv[2]))], sys.stdout)
