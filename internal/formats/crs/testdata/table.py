"""Writes table.txt.gz from PROJ's copy of the EPSG Dataset, with ESRI's additions.

The EPSG Dataset belongs to the International Association of Oil & Gas Producers. Run this script
in the package's directory. Lengths are in metres and angles in degrees. The lines are:

CODE DATUM UNIT AXES METHOD NAME VALUE ...      a system; AXES and METHOD may be empty
@NAME@NAME@|AXIS INVERSE_FLATTENING MERIDIAN|SHIFT|...      a datum, with its best shift first

A SHIFT is ACCURACY WEST SOUTH EAST NORTH and the seven numbers of TOWGS84.
"""

import collections
import gzip
import itertools
import math
import re
import sqlite3
from pathlib import Path

import numpy as np
import pyproj

DB = sqlite3.connect(Path(pyproj.datadir.get_data_dir()) / "proj.db")
DB.row_factory = sqlite3.Row
UNITS = dict(DB.execute("select code, conv_factor from unit_of_measure where auth_name = 'EPSG'"))
SECOND = math.radians(1 / 3600)
UNKNOWN_ACCURACY = 999
DIRECTIONS = [("source", "target", 1), ("target", "source", -1)]


def squeeze(name: str) -> str:
    return re.sub("[^a-z0-9]", "", name.removeprefix("D_").lower())


def short_names() -> dict[str, str]:
    blocks = re.findall("Names = `(.*?)`", Path("methods.go").read_text(), re.DOTALL)
    lines = [line.split() for block in blocks for line in block.splitlines()]
    return {name: names[0] for names in lines for name in names}


def text(*numbers: float) -> str:
    return " ".join(f"{x + 0.0:.13g}" for x in numbers)


def systems() -> list[str]:
    short, lines = short_names(), []
    for authority, code in DB.execute(  # Where both have a code, EPSG comes first.
        """select min(auth_name), code from crs_view where auth_name in ('EPSG', 'ESRI')
        and type in ('projected', 'geographic 2D', 'geographic 3D', 'compound') group by code"""
    ).fetchall():
        crs = pyproj.CRS.from_authority(authority, code)
        crs = crs.sub_crs_list[0] if crs.is_compound else crs
        datum = crs.datum.to_json_dict()
        name, unit = squeeze(datum["name"]), crs.axis_info[0].unit_conversion_factor
        if crs.is_geographic:
            lines.append(f"{code} {name} {text(math.degrees(unit))}  ")
            continue
        method = short.get(squeeze(crs.coordinate_operation.method_name), "?")
        axes = "".join(axis.direction for axis in crs.axis_info[:2])
        if axes not in ("westsouth", "southwest"):
            method, axes = "?" if "west" in axes else method, ""
        words = [str(code), name, text(unit), axes, method]
        for p in crs.coordinate_operation.params if method != "?" else []:
            value = p.value * p.unit_conversion_factor
            value = math.degrees(value) if p.unit_category == "angular" else value
            words += [short.get(squeeze(p.name), "?"), text(value)]
        lines.append(" ".join(words))
    return lines


def seven(h: sqlite3.Row) -> list[float]:
    """Returns a shift by the position vector convention, about the centre of the earth."""
    move = np.array([h["tx"], h["ty"], h["tz"]]) * UNITS[h["translation_uom_code"]]
    if h["rx"] is None:
        return [*move, 0, 0, 0, 0]
    turn = np.array([h["rx"], h["ry"], h["rz"]]) * UNITS[h["rotation_uom_code"]]
    turn *= -1 if re.search("Coordinate Frame|CF", h["method_name"]) else 1
    scale = h["scale_difference"] * UNITS[h["scale_difference_uom_code"]]
    if h["px"] is not None:
        pivot = np.array([h["px"], h["py"], h["pz"]])
        move += pivot - (1 + scale) * (pivot + np.cross(turn, pivot))
    return [*move, *(turn / SECOND), scale * 1e6]


def shifts() -> dict[str, list[str]]:
    """Returns the shifts of each datum: to WGS 84, or else to a datum that equals WGS 84."""
    rows = DB.execute(
        """select h.*, s.datum_code source, t.datum_code target, e.west_lon, e.south_lat,
        e.east_lon + 360 * (e.east_lon < e.west_lon) east_lon, e.north_lat
        from helmert_transformation h
        join geodetic_crs s on (s.auth_name, s.code) = (h.source_crs_auth_name, h.source_crs_code)
        join geodetic_crs t on (t.auth_name, t.code) = (h.target_crs_auth_name, h.target_crs_code)
        join usage u on (u.object_auth_name, u.object_code) = (h.auth_name, h.code)
        and u.object_table_name = 'helmert_transformation'
        join extent e on (e.auth_name, e.code) = (u.extent_auth_name, u.extent_code)
        where h.auth_name in ('EPSG', 'ESRI') and (not h.deprecated or s.deprecated)
        and not (h.auth_name = 'ESRI' and s.auth_name = 'EPSG' and t.auth_name = 'EPSG'
        and abs(h.tx) + abs(h.ty) + abs(h.tz) < 10)
        and h.rate_tx is null and h.method_name not like '%full matrix%'
        and not exists (select 1 from supersession x where x.same_source_target_crs
        and x.superseded_table_name = 'helmert_transformation'
        and x.replacement_table_name = 'helmert_transformation'
        and (x.superseded_auth_name, x.superseded_code) = (h.auth_name, h.code))"""
    ).fetchall()
    equal = {h["source"]: h["accuracy"] for h in rows if h["target"] == 6326 and not any(seven(h))}
    equal = {datum: error for datum, error in equal.items() if error is not None and error <= 4}
    equal[6326] = 0
    ways = collections.defaultdict(list)
    for h, (start, end, sign) in itertools.product(rows, DIRECTIONS):
        if h[end] in equal:
            error = (UNKNOWN_ACCURACY if h["accuracy"] is None else h["accuracy"]) + equal[h[end]]
            box = [h["west_lon"], h["south_lat"], h["east_lon"], h["north_lat"]]
            newest = [-ord(letter) for letter in h["name"]]  # A name ends in a version, as (4).
            rank = (error, (box[2] - box[0]) * (box[3] - box[1]), any(seven(h)), newest)
            line = text(error, *box, *(round(sign * x, 7) for x in seven(h)))
            ways[h[start]].append(((h["auth_name"], h[end] != 6326), rank, line))
    # Like PROJ, take EPSG's shifts rather than ESRI's, and direct ones rather than others.
    found = {datum: [w[1:] for w in some if w[0] == min(some)[0]] for datum, some in ways.items()}
    for h in rows:  # A datum may equal another whose shift is known.
        if not any(seven(h)) and h["accuracy"] is not None and h["accuracy"] <= 1:
            for new, old in ((h["source"], h["target"]), (h["target"], h["source"])):
                if new not in found and old in found and old != 6326:
                    found[new] = found[old]
    return {datum: [line for _, line in sorted(ranked)] for datum, ranked in found.items()}


def datums() -> list[str]:
    known, lines, taken = shifts(), [], set()
    rows = DB.execute(
        """select * from geodetic_datum where auth_name in ('EPSG', 'ESRI')
        order by auth_name, deprecated, code"""
    ).fetchall()
    by_name = {d["name"]: d["code"] for d in reversed(rows)}
    for d in rows:
        key = (d["auth_name"], d["code"])
        aliases = DB.execute(
            """select alt_name from alias_name where table_name = 'geodetic_datum'
            and (auth_name, code) = (?1, ?2) and alt_name not in (select name from geodetic_datum)
            and alt_name glob '*[A-Za-z]*'
            union select code from geodetic_crs where (datum_auth_name, datum_code) = (?1, ?2)
            and (auth_name = 'EPSG' or code > 32767 and auth_name = 'ESRI')""",
            key,
        )
        names = [d["name"], d["name"].removesuffix(" ensemble"), f"datum {d['code']}"]
        names = sorted({squeeze(str(n)) for n in names + [a[0] for a in aliases]} - {""})
        names = [name for name in names if name not in taken]
        taken.update(names)
        shape = pyproj.crs.Ellipsoid.from_authority(d["ellipsoid_auth_name"], d["ellipsoid_code"])
        meridian = pyproj.crs.PrimeMeridian.from_authority(
            d["prime_meridian_auth_name"], d["prime_meridian_code"]
        )
        east = math.degrees(meridian.longitude * meridian.unit_conversion_factor)
        # A datum with a meridian of its own is shifted as its twin with that of Greenwich.
        twin = by_name.get(re.sub(r" \(\w+\)$", "", d["name"])) if east else None
        fields = [text(shape.semi_major_metre, shape.inverse_flattening, east)]
        fields += [] if d["code"] == 6326 else known.get(twin) or known.get(d["code"], [])
        lines.append("|".join(["@" + "@".join(names) + "@", *fields]))
    return lines


table = "\n".join(["", *datums(), *systems(), ""])
Path("table.txt.gz").write_bytes(gzip.compress(table.encode(), mtime=0))
