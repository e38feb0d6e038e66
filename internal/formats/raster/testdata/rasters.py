"""Has GDAL write rasters in many forms and systems, and says what GDAL and PROJ read from them.

rasters.py FIRST END DIR   writes a file for each seed into DIR, and prints a JSON list of cases
rasters.py samples SEED... writes small files and samples.json into testdata
"""

import gzip
import json
import random
import sys
import zipfile
from pathlib import Path

import numpy as np
import pyproj
from osgeo import gdal, gdal_array, osr

gdal.UseExceptions()
gdal.PushErrorHandler("CPLQuietErrorHandler")
osr.SetPROJSearchPath(pyproj.datadir.get_data_dir())
gdal.SetConfigOption("GDAL_PAM_ENABLED", "NO")
gdal.SetConfigOption("GTIFF_REPORT_COMPD_CS", "YES")

# Systems without a datum shift, or that give their own, each with a longitude and a latitude where it is used.
SYSTEMS = [
    ("EPSG:4326", 8.5, 47.2),
    ("EPSG:4326", 179.99, -16.5),
    ("EPSG:4269", -105, 40),
    ("EPSG:32632", 10.9, 60.1),
    ("EPSG:32760", 179.999, -16.8),
    ("EPSG:25832", 7.1, 51),
    ("EPSG:3857", 18.9, 69.6),
    ("EPSG:3395", -70, -33),
    ("EPSG:2263", -73.9, 40.7),
    ("EPSG:2263+6360", -73.9, 40.7),
    ("EPSG:2222+8228", -110.2, 33),
    ("EPSG:32618+5703", -74, 41),
    ("EPSG:2154", 2.3, 48.8),
    ("EPSG:2193", 174.7, -41.3),
    ("EPSG:3035", 23.7, 38),
    ("EPSG:5070", -120, 45),
    ("EPSG:3413", -40, 72),
    ("EPSG:3031", 30, -89.999),
    ("+proj=tmerc +lat_0=12 +lon_0=31.5 +k=0.9999 +x_0=70000 +y_0=-500 +datum=WGS84", 32, 14),
    ("+proj=tmerc +lon_0=-88.2 +k=0.99997 +x_0=300000 +ellps=GRS80 +units=us-ft", -88, 41),
    (
        "+proj=lcc +lat_1=33 +lat_2=45 +lat_0=39 +lon_0=-96 +x_0=1000 +datum=WGS84 +units=ft",
        -90,
        35,
    ),
    ("+proj=lcc +lat_1=18 +lat_0=18 +lon_0=-77 +k_0=0.9998 +x_0=250000 +datum=WGS84", -77.3, 18.1),
    ("+proj=aea +lat_1=-18 +lat_2=-36 +lat_0=-5 +lon_0=132 +y_0=300 +datum=WGS84", 145, -30),
    ("+proj=laea +lat_0=45 +lon_0=100 +datum=WGS84", 103, 43),
    ("+proj=sterea +lat_0=52 +lon_0=5 +k=0.9999 +x_0=155000 +y_0=463000 +datum=WGS84", 5.5, 52.2),
    ("+proj=stere +lat_0=90 +lat_ts=71 +lon_0=-39 +datum=WGS84", -45, 75),
    ("+proj=merc +lat_ts=41 +lon_0=100 +datum=WGS84", 102, 40),
    ("+proj=utm +zone=33 +south +ellps=GRS80", 14, -20),
    ("+proj=cass +lat_0=2 +lon_0=103.4 +x_0=-14810 +datum=WGS84", 103.6, 1.8),
    (
        "+proj=omerc +lat_0=4 +lonc=115 +alpha=53.3 +gamma=53.1 +k=0.99984 +x_0=500 +datum=WGS84",
        116,
        5,
    ),
    (
        "+proj=omerc +no_uoff +lat_0=4 +lonc=102 +alpha=323 +gamma=323.1 +k=0.99984 +datum=WGS84",
        101,
        3,
    ),
    (
        "+proj=tmerc +lon_0=9 +x_0=3500000 +ellps=bessel +towgs84=598.1,73.7,418.2,0.202,0.045,-2.455,6.7",
        8,
        50,
    ),
    ("+proj=longlat +ellps=intl +towgs84=-87,-98,-121", 3, 41),
]
TYPES = [
    "Byte",
    "Int8",
    "UInt16",
    "Int16",
    "UInt32",
    "Int32",
    "UInt64",
    "Int64",
    "Float16",
    "Float32",
    "Float64",
]
METRES = {"ft": 0.3048, "foot": 0.3048, "US survey foot": 1200 / 3937}


def draw_form(r: random.Random, kind: str) -> dict[str, object]:
    """Returns options of the driver GTiff."""
    form: dict[str, object] = {
        "COMPRESS": r.choice(["NONE", "LZW", "DEFLATE", "ZSTD", "PACKBITS"]),
        "BIGTIFF": r.choice(["YES", "NO"]),
        "ENDIANNESS": r.choice(["LITTLE", "BIG"]),
        "INTERLEAVE": r.choice(["PIXEL", "BAND"]),
        "SPARSE_OK": r.choice(["YES", "NO"]),
        "GEOTIFF_VERSION": r.choice(["AUTO", "1.1"]),
        "BLOCKYSIZE": r.choice([1, 7, 1000]),
    }
    if r.random() < 0.5:
        form |= {
            "TILED": "YES",
            "BLOCKXSIZE": r.choice([16, 48, 256]),
            "BLOCKYSIZE": r.choice([16, 32]),
        }
    narrow = {
        "Byte": range(1, 8),
        "UInt16": range(9, 16),
        "UInt32": [17, 24, 24, 31],
        "Float32": [16],
    }
    if kind in narrow and r.random() < 0.4:
        form["NBITS"] = r.choice(narrow[kind])
    elif form["COMPRESS"] in ("LZW", "DEFLATE", "ZSTD"):
        form["PREDICTOR"] = r.choice([1, 2, 3] if kind.startswith("Float") else [1, 2])
    return form


def place(r: random.Random, image: gdal.Dataset, name: str, lon: float, lat: float) -> None:
    system = osr.SpatialReference()
    system.SetFromUserInput(name)
    image.SetSpatialRef(system)
    x, y = pyproj.Transformer.from_crs(4326, pyproj.CRS(name).to_2d(), always_xy=True).transform(
        lon, lat
    )
    dx = 1 / 1200 if system.IsGeographic() else r.uniform(60, 90)
    dy = dx * r.choice([-1, -1, -0.7, 1])
    dx *= r.choice([1] * 9 + [-1])
    image.SetGeoTransform(
        [x - dx * image.RasterXSize / 2, dx, 0, y - dy * image.RasterYSize / 2, 0, dy]
    )
    image.SetMetadataItem("AREA_OR_POINT", r.choice(["Area", "Point"]))


def write_tiff(r: random.Random, path: Path, most: int) -> str:
    kind, bands, columns, rows = (
        r.choice(TYPES),
        r.choice([1, 1, 2, 3]),
        r.randint(1, most),
        r.randint(1, most),
    )
    form, system, code = draw_form(r, kind), r.choice(SYSTEMS), gdal.GetDataTypeByName(kind)
    holes = r.choice(["none", "mark", "mark", "mask", "alpha"])
    if holes == "alpha" and kind in ("Byte", "UInt16") and "NBITS" not in form:
        bands, form["ALPHA"] = 2, "YES"
    elif bands > 1:
        form["PHOTOMETRIC"] = "MINISBLACK"
    options = [f"{key}={value}" for key, value in form.items()]
    image = gdal.GetDriverByName("GTiff").Create(path, columns, rows, bands, code, options)
    place(r, image, *system)

    numbers, first = np.random.default_rng(r.getrandbits(32)), image.GetRasterBand(1)
    span = min(2 ** form.get("NBITS", 16), 250 if kind in ("Byte", "Int8") else 900)
    cells = numbers.random((bands, rows, columns)) * span - (0 if kind[0] in "BU" else 125)
    cells = cells if kind[0] == "F" else np.floor(cells)
    missing = numbers.random((rows, columns)) < 0.1
    missing[:32, :48] |= r.random() < 0.3  # Whole blocks, which a sparse file leaves out.
    if holes == "mark":
        marks = {
            "Float16": [np.nan, -1000],
            "Float32": [np.nan, -9999.9, -3.4028234663852886e38],
            "Float64": [np.nan, -1e300],
        }
        mark = r.choice(marks.get("Float16" if form.get("NBITS") == 16 else kind, [0, span // 2]))
        first.SetNoDataValue(mark)
        cells[:, missing] = mark
    elif "ALPHA" in form:
        cells[1] = np.where(missing, 0, 255 if kind == "Byte" else 65535)
    elif holes == "none":
        cells[:, missing] = 0
    if r.random() < 0.3:
        first.SetScale(0.25)
        first.SetOffset(-12.3)
    if r.random() < 0.2 and not image.GetSpatialRef().IsCompound():
        first.SetUnitType(r.choice(["m", "ft", "US survey foot"]))
    for band in range(bands):
        image.GetRasterBand(band + 1).WriteArray(
            cells[band].astype(gdal_array.GDALTypeCodeToNumericTypeCode(code))
        )
    if holes == "mask":
        image.CreateMaskBand(gdal.GMF_PER_DATASET)
        first.GetMaskBand().WriteArray(np.where(missing, 0, 255).astype(np.uint8))
    more = r.choice(["", "", "", "overviews", "COG"])
    image.Close()
    # GDAL may hang as it adds overviews to a big-endian file.
    if more == "overviews" and form["ENDIANNESS"] == "LITTLE":
        with gdal.Open(path, gdal.GA_Update) as image:
            image.BuildOverviews("NEAREST", [2, 4])
    elif more == "COG":
        plain = path.rename(path.with_suffix(".tmp"))
        gdal.Translate(
            path,
            plain,
            format="COG",
            creationOptions=["BLOCKSIZE=128", "OVERVIEW_COUNT=1", "OVERVIEW_RESAMPLING=NEAREST"],
        )
        plain.unlink()
    return f"{kind} {bands} {options} {system[0]} {holes} {more}"


def write_hgt(r: random.Random, directory: Path) -> tuple[Path, Path]:
    """Returns a tile, and the same as it may be downloaded."""
    side, lon, lat = r.choice([1201] * 9 + [3601]), r.randint(-180, 179), r.randint(-56, 59)
    path = directory / f"{'NS'[lat < 0]}{abs(lat):02}{'EW'[lon < 0]}{abs(lon):03}.hgt"
    cells = np.random.default_rng(r.getrandbits(32)).integers(-20, 20, (side, side), np.int16)
    image = gdal_array.OpenArray(np.where(cells == 7, -32768, cells).astype(np.int16))
    step = 1 / (side - 1)
    image.SetGeoTransform([lon - step / 2, step, 0, lat + 1 + step / 2, 0, -step])
    image.SetProjection("EPSG:4326")
    image.GetRasterBand(1).SetNoDataValue(-32768)
    gdal.GetDriverByName("SRTMHGT").CreateCopy(path, image).Close()
    packed = path.with_suffix(r.choice([".hgt", ".hgt.gz", ".SRTMGL3.hgt.zip"]))
    if packed.suffix == ".gz":
        packed.write_bytes(gzip.compress(path.read_bytes(), 1))
    elif packed.suffix == ".zip":
        with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
            archive.write(path, path.name)
    return path, packed


def describe(r: random.Random, path: Path, probes: int) -> dict[str, object]:
    """Returns the cells from the south-west, and heights at longitudes and latitudes."""
    image = gdal.Open(path)
    band, (x, dx, _, y, _, dy) = image.GetRasterBand(1), image.GetGeoTransform()
    cells = band.ReadAsArray(buf_type=gdal.GDT_Float64) * (band.GetScale() or 1) + (
        band.GetOffset() or 0
    )
    cells[band.GetMaskBand().ReadAsArray() == 0] = np.nan
    cells = cells[:: int(np.sign(dy)), :: int(np.sign(dx))] * METRES.get(band.GetUnitType(), 1)
    rows, columns = cells.shape
    x, y, dx, dy = min(x, x + columns * dx), min(y, y + rows * dy), abs(dx), abs(dy)
    system = pyproj.CRS(image.GetSpatialRef().ExportToWkt(["FORMAT=WKT2"])).to_2d()
    to_degrees = pyproj.Transformer.from_crs(
        system, 4326 if system.is_bound else system.geodetic_crs, always_xy=True
    )
    ground, heights = np.pad(np.nan_to_num(cells), 1, "edge"), []
    # GDAL garbles a few forms of odd bits as it writes them, to values that are no heights.
    for _ in range(probes if ground.max() < 30000 else 0):
        u, v = r.uniform(0.01, columns - 0.01), r.uniform(0.01, rows - 0.01)
        lon, lat = to_degrees.transform(x + u * dx, y + v * dy)
        (i, s), (j, t) = divmod(u + 0.5, 1), divmod(v + 0.5, 1)
        corners = ground[int(j) : int(j) + 2, int(i) : int(i) + 2]
        heights.append(
            [
                (lon + 180) % 360 - 180,
                lat,
                float(np.array([1 - t, t]) @ corners @ np.array([1 - s, s])),
            ]
        )
    every = 1 if cells.size < 100_000 else 997
    listed = [None if np.isnan(z) else float(z) for z in cells.ravel()[::every]]
    where = {"Size": [columns, rows], "Place": [x, y, dx, dy], "Shifted": system.is_bound}
    return where | {"Every": every, "Cells": listed, "Heights": heights}


def case(seed: int, directory: Path, most: int, probes: int) -> dict[str, object]:
    r = random.Random(seed)
    if seed % 50 == 49:
        directory /= str(seed)
        directory.mkdir()
        (path, packed), form = write_hgt(r, directory), "hgt"
    else:
        path = packed = directory / f"{seed}.tif"
        for left in reversed(range(5)):
            try:
                form = write_tiff(r, path, most)
                break
            except (
                RuntimeError
            ):  # GDAL cannot write a few of the forms, such as a COG of half floats.
                path.unlink(missing_ok=True)
                if not left:
                    raise
    return {"File": str(packed), "Form": form} | describe(r, path, probes)


if __name__ == "__main__":
    if sys.argv[1] == "samples":
        cases = [
            json.dumps(case(seed, Path("testdata"), 20, 3), separators=(",", ":"))
            for seed in map(int, sys.argv[2:])
        ]
        Path("testdata/samples.json").write_text("[\n" + ",\n".join(cases) + "\n]\n")
    else:
        json.dump(
            [
                case(seed, Path(sys.argv[3]), 70, 20)
                for seed in range(int(sys.argv[1]), int(sys.argv[2]))
            ],
            sys.stdout,
        )
