"""Has pandas and GDAL write random tracks with flaws, and prints what is to be read from them.

Usage: peer_tracks.py DIRECTORY FIRST_SEED END_SEED
"""

import json
import random
import sys
from datetime import timedelta, timezone
from pathlib import Path

import pandas as pd
from osgeo import gdal

gdal.UseExceptions()
START = pd.Timestamp("2025-03-02T23:30:00Z")
NAN = float("nan")
# A float holds the seconds since 1970 to 0.2 microseconds.
TOLERANCE = {"seconds": 1e-6, "lat": 1e-9, "lon": 1e-9, "alt": 1e-9, "pace": 1e-9}
SCENARIO = """model: platforms
start: {start}
end: 3 h
space: {{kind: earth}}
templates:
  craft:
    vars: {{sog: 1 m/s}}
    rules:
      - on: position_reported
        do: |
          observe(seconds, now); observe(lat, position.lat); observe(lon, position.lon)
          observe(alt, position.alt); observe(pace, sog)
platforms: [{{template: craft, tracks: {file}}}]
"""
UNITS = "mappings: {{{file}: {{headings: {{ele: alt (m), SOG: sog (m/s)}}}}}}\n"


def draw_reports(rng):
    """Returns reports, of which at most every fourth has no usable time or position."""
    rows = []
    for mmsi in range(211000001, 211000001 + rng.randint(1, 4)):
        lat, lon, ms = rng.uniform(-55, 80), rng.choice([-1, 1]) * rng.uniform(95, 178), 0
        heights = rng.choice([0, 0.7, 1, 1])
        for i in range(rng.randint(3, 9)):
            lat, lon = lat + rng.uniform(-0.02, 0.02), lon + rng.uniform(-0.02, 0.02)
            ms += 1000 * rng.randint(60, 600) + rng.choice([0, rng.randrange(1000)])
            row = {
                "MMSI": mmsi,
                "time": START + pd.Timedelta(milliseconds=ms),
                "lat": round(lat, 6),
                "lon": round(lon, 6),
                "ele": rng.randint(-9, 12000) + 0.5 if rng.random() < heights else NAN,
                "SOG": rng.choice([NAN, 102.3] + [rng.randint(0, 300) / 10] * 5),
            }
            if i % 4 == 1 and rng.random() < 0.5:
                odd = [{"lat": 91}, {"lon": 181}, {"lat": 91, "lon": 181}, {"lat": -102.7}]
                row |= rng.choice([*odd, {"lat": NAN, "lon": NAN}, {"time": pd.NaT}])
            rows.append(row)
    return pd.DataFrame(rows)


def with_pandas(rng, folder, reports, zone):
    form = rng.choice(["aware", "naive", "seconds", "milliseconds", "go", "parquet"])
    local, since = reports.time.dt.tz_convert(zone), reports.time - pd.Timestamp(0, tz="UTC")
    times = {
        "naive": lambda: local.dt.tz_localize(None),
        "seconds": lambda: since / pd.Timedelta(seconds=1),
        "milliseconds": lambda: since // pd.Timedelta(milliseconds=1),
        "go": lambda: reports.time.dt.strftime("%Y-%m-%d %H:%M:%S.%f %z %Z"),
    }
    table = reports.assign(time=times.get(form, lambda: local)())
    table = table.sample(frac=1, random_state=rng.randrange(1000))
    if form == "parquet":
        table.to_parquet(folder / "t.parquet")
        return form, "t.parquet"
    sep, decimal = rng.choice([",.", "\t.", ";,"])
    missing = rng.choice(["", "", "NaN", "nan", "null", "NA", "None"])
    table.to_csv(folder / "t.csv", sep=sep, decimal=decimal, na_rep=missing, index=sep == ",")
    return form, "t.csv"


def with_gdal(rng, folder, reports, zone):
    """Converts the reports as ogr2ogr does: to CSV, in which dates have slashes, or to GPX."""
    form = rng.choice(["gdal-aware", "gdal-naive", "gdal-gpx"])
    local = reports.time.dt.tz_convert(zone)
    table = reports.assign(time=local.dt.tz_localize(None) if form == "gdal-naive" else local)
    types, name = "Integer,DateTime,Real,Real,Real,Real", "t.csv"
    options = "-f CSV -lco GEOMETRY=AS_XY -select MMSI,time,ele,SOG"
    if form == "gdal-gpx":  # GDAL writes no impossible positions there.
        table = table[table.lat.abs().le(90) & table.lon.le(180)]
        table = table.assign(track_fid=table.MMSI % 10, track_seg_id=table.index // 3)
        types, name = types + ",Integer,Integer", "t.gpx"
        options = "-f GPX -nln track_points -select track_fid,track_seg_id,time,ele"
    table.to_csv(folder / "in.csv", index=False)
    (folder / "in.csvt").write_text(types)
    axes = ["X_POSSIBLE_NAMES=lon", "Y_POSSIBLE_NAMES=lat"]
    source = gdal.OpenEx(str(folder / "in.csv"), gdal.OF_VECTOR, open_options=axes)
    gdal.VectorTranslate(str(folder / name), source, options=options).Close()
    return form, name


def expected(reports, is_gpx):
    """Returns the statistics of the usable reports, in which a gap keeps the last value."""
    placed = reports[reports.lat.abs().le(90) & reports.lon.le(180)]
    used = placed[placed.time.notna()]
    ordered = placed if is_gpx else used  # A GPX point has its place in the track without a time.
    alt = ordered.ele.groupby(ordered.MMSI).ffill().groupby(ordered.MMSI).bfill()[used.index]
    columns = {
        "seconds": (used.time - START) / pd.Timedelta(seconds=1),
        "lat": used.lat,
        "lon": used.lon,
        "alt": alt.fillna(0),
    }
    if not is_gpx:
        columns["pace"] = used.SOG.mask(used.SOG == 102.3).groupby(used.MMSI).ffill().fillna(1)
    results = {
        f"{name}.{statistic}": [float(getattr(column, statistic)()), TOLERANCE[name]]
        for name, column in columns.items()
        for statistic in ["count", "min", "max", "mean"]
    }
    named = alt.isna().any() and (not is_gpx or alt.notna().any())
    warnings = ["has no altitude in any report"] if named else []
    if not is_gpx and len(used) < len(reports):
        warnings.append("is not used")
    return {"results": results, "warnings": warnings}


def scenario(seed, folder):
    rng = random.Random(seed)
    reports = draw_reports(rng)
    zone = timezone(timedelta(minutes=rng.choice([0, 0, 60, 330, 345, -210, -480])))
    folder.mkdir()
    if rng.random() < 0.1:
        swapped = reports.rename(columns={"lat": "lon", "lon": "lat"})
        form, file = with_pandas(rng, folder, swapped, zone)
        outcome = {"refusal": "the coordinates look"}
    else:
        form, file = rng.choice([with_pandas, with_gdal])(rng, folder, reports, zone)
        outcome = expected(reports, is_gpx=form == "gdal-gpx")
    path = folder / "s.yaml"
    text = SCENARIO if form == "gdal-gpx" else SCENARIO + UNITS
    path.write_text(text.format(start=START.tz_convert(zone).isoformat(), file=file))
    return {"name": f"{seed}-{form}", "path": str(path)} | outcome


if __name__ == "__main__":
    seeds = range(int(sys.argv[2]), int(sys.argv[3]))
    json.dump([scenario(n, Path(sys.argv[1], str(n))) for n in seeds], sys.stdout)
