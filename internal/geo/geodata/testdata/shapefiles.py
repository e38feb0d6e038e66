"""shapefiles.py DIR FIRST END writes, with GDAL's ogr2ogr, three files for each seed.

SEED.shp or SEED.shp.zip and SEED.own.json hold random features in some system, and SEED.json holds
what ogr2ogr makes of the Shapefile in WGS 84.
"""

import json
import math
import os
import random
import sys

from osgeo import gdal, ogr, osr

# Each system has a place in it. Some have other units, meridians, axes or datums.
SYSTEMS = {
    4326: (179, -17), 4258: (10, 50), 4807: (2, 47), 4277: (-1, 52), 32631: (4.9, 52.4),
    32756: (151, -34), 25832: (9, 50), 3857: (25, 60), 3395: (25, 60), 27700: (-1, 52),
    28992: (5, 52), 2056: (8, 47), 21781: (8, 47), 31467: (9, 49), 2154: (2, 47), 27572: (2, 47),
    2263: (-74, 40.7), 2222: (-110, 33), 5070: (-100, 40), 3035: (10, 50), 3031: (100, -75),
    3413: (-40, 75), 2393: (25, 62), 5514: (14.4, 50), 2193: (175, -40), 3375: (102, 3),
    3068: (13.4, 52.5), 2048: (19, -34), 31370: (4.4, 50.8), 23030: (-3.7, 40.4),
}  # fmt: skip
NAMES = {
    "UTF-8": "東京 Ä",
    "CP1252": "Größe €",
    "CP1251": "Москва",
    "ISO-8859-2": "Łódź",
    "CP850": "Genève",
    "LDID/87": "Zürich",
}


def geometry(draw, kind, lon, lat):
    def at(x, y):
        return [lon + x / 100, lat + y / 100, draw.randint(-50, 900)]

    def ring(x, radius):
        angles = [k * math.tau / 7 + draw.uniform(0, 0.3) for k in range(7)]
        corners = [at(x + radius * math.cos(a), radius * math.sin(a)) for a in angles]
        return [*corners, corners[0]][:: draw.choice([1, -1])]

    def line():
        return [at(draw.random(), draw.random()) for _ in range(draw.randint(2, 5))]

    # An island with a pond lies in a lake, and a second polygon apart.
    nested = [[ring(0, 16), ring(0, 8)], [ring(0, 4), ring(0, 2)], [ring(40, 3)]]
    coordinates = {
        "Point": at(draw.random(), draw.random()),
        "MultiPoint": line(),
        "MultiLineString": [line() for _ in range(draw.randint(1, 3))],
        "MultiPolygon": draw.sample(nested, draw.randint(1, 3)),
    }
    return {"type": kind, "coordinates": coordinates[kind]}


def write(stem, draw):
    code, encoding = draw.choice(sorted(SYSTEMS)), draw.choice(sorted(NAMES))
    kind = draw.choice(["Point", "MultiPoint", "MultiLineString", "MultiPolygon"])
    features = [
        {
            "type": "Feature",
            "properties": {"name": f"{NAMES[encoding]} {i}", "n": i or None, "share": i / 4},
            "geometry": None if i == 3 else geometry(draw, kind, *SYSTEMS[code]),
        }
        for i in range(6)
    ]
    source = json.dumps({"type": "FeatureCollection", "features": features})
    path = stem + draw.choice([".shp", ".shp", ".shp.zip"])
    dimensions = draw.choice(["XY", "XYZ", "XYM", "XYZM"])
    options = f"-t_srs EPSG:{code} -dim {dimensions} -lco ENCODING={encoding}"
    if kind == "MultiPolygon" and dimensions == "XYZ":
        options += " -lco SHPT=MULTIPATCH"
    gdal.VectorTranslate(path, source, options=f'-f "ESRI Shapefile" {options}').Close()
    if path.endswith(".shp"):  # An editor deletes one feature, and moves one to the file's end.
        with gdal.OpenEx(path, gdal.OF_UPDATE, open_options=["AUTO_REPACK=NO"]) as file:
            layer = file.GetLayer(0)
            layer.DeleteFeature(1)
            moved = layer.GetFeature(0)
            if kind == "MultiLineString":
                moved.GetGeometryRef().Segmentize(moved.GetGeometryRef().Length() / 9)
            layer.SetFeature(moved)
    digits = "-f GeoJSON -lco COORDINATE_PRECISION=11"
    gdal.VectorTranslate(f"{stem}.json", path, options=f"{digits} -t_srs EPSG:4326").Close()
    gdal.VectorTranslate(f"{stem}.own.json", path, options=f"{digits} -a_srs EPSG:{code}").Close()


osr.SetPROJSearchPath(f"{sys.prefix}/share/proj")  # The environment need not be activated.
gdal.UseExceptions()
ogr.UseExceptions()
gdal.PushErrorHandler("CPLQuietErrorHandler")
for seed in range(int(sys.argv[2]), int(sys.argv[3])):
    write(os.path.join(sys.argv[1], str(seed)), random.Random(seed))
