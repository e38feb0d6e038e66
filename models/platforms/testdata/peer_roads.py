"""Writes random road networks, and prints the trips and lanes that networkx and PROJ find there.

Usage: peer_roads.py DIRECTORY FIRST_SEED END_SEED
"""

import json
import random
import sys
from pathlib import Path

import networkx as nx
import pandas as pd
from osgeo import gdal, ogr
from pyproj import Geod

gdal.UseExceptions()
SPHERE = Geod(a=6371008.8, b=6371008.8)
SPEED = 20  # m/s
TRIPS = 6


def draw_streets(rng):
    """Returns the nodes of a bent grid, and its streets as u, v, length and km/h by direction."""
    lon, lat = rng.choice([rng.uniform(-180, 180), 179.995]), rng.uniform(-80, 80)
    side, nodes, streets = rng.randint(2, 4), {}, []
    for i in range(side * side):
        east = SPHERE.fwd(lon, lat, 90, 400 * (i % side) + rng.uniform(0, 150))
        at = SPHERE.fwd(east[0], east[1], 0, 400 * (i // side) + rng.uniform(0, 150))
        nodes[9_000_000_000 + i] = (round(at[0], 7), round(at[1], 7))
    for i, j in nx.convert_node_labels_to_integers(nx.grid_2d_graph(side, side)).edges:
        if not streets or rng.random() < 0.9:
            u, v = rng.sample([9_000_000_000 + i, 9_000_000_000 + j], 2)
            length = SPHERE.inv(*nodes[u], *nodes[v])[2]
            streets.append((u, v, length, rng.choice([20, 30, 50, None]), rng.random() < 0.3))
    return nodes, streets


def list_rows(rng, form, streets):
    """Lists two-way streets once, twice as osmnx does, or as two one-way links."""
    rows = []
    for u, v, length, limit, one_way in streets:
        rows.append((u, v, length, limit, one_way or form == "links"))
        if form != "once" and not one_way:
            rows.append((v, u, length, limit, form == "links"))
    rng.shuffle(rows)
    return pd.DataFrame(rows, columns=["u", "v", "length", "maxspeed", "oneway"])


def write_geojson(path, nodes, rows):
    with ogr.GetDriverByName("GeoJSON").CreateDataSource(str(path)) as file:
        layer = file.CreateLayer("edges")
        one_way = ogr.FieldDefn("oneway", ogr.OFTInteger)
        one_way.SetSubType(ogr.OFSTBoolean)
        layer.CreateFields([one_way, ogr.FieldDefn("maxspeed", ogr.OFTReal)])
        for row in rows.itertuples():
            feature, line = ogr.Feature(layer.GetLayerDefn()), ogr.Geometry(ogr.wkbLineString)
            line.AddPoint_2D(*nodes[row.u])
            line.AddPoint_2D(*nodes[row.v])
            feature.SetGeometry(line)
            feature["oneway"] = int(row.oneway)
            if pd.notna(row.maxspeed):
                feature["maxspeed"] = row.maxspeed
            layer.CreateFeature(feature)


def draw_spot(rng, nodes, streets):
    """Returns a street, a share of the way along it, and that position as YAML."""
    k, share = rng.randrange(len(streets)), rng.choice([0, 1] + [rng.uniform(0.05, 0.95)] * 6)
    u, v, length = streets[k][:3]
    lon, lat, _ = SPHERE.fwd(*nodes[u], SPHERE.inv(*nodes[u], *nodes[v])[0], share * length)
    return k, share, f"{{lat: {lat:.12f} deg, lon: {lon:.12f} deg}}"


def cheapest(streets, start, end, weight):
    """Returns the cost between two spots in a graph that is split at them, or -1."""
    graph = nx.DiGraph()
    for k, (u, v, length, limit, one_way) in enumerate(streets):
        stops = [(0, u), (1, v)] + [(s[1], n) for n, s in [("s", start), ("e", end)] if s[0] == k]
        stops.sort(key=lambda stop: stop[0])
        speed = min(SPEED, limit / 3.6) if limit else SPEED
        for (a, first), (b, second) in nx.utils.pairwise(stops):
            cost = {"driven": (b - a) * length, "arrival": (b - a) * length / speed}
            graph.add_edge(first, second, **cost)
            if not one_way or a == b:
                graph.add_edge(second, first, **cost)
    if not nx.has_path(graph, "s", "e"):
        return -1
    return nx.shortest_path_length(graph, "s", "e", weight=weight)


def trips(rng, folder, nodes, streets, files):
    """Sends each van to a first spot, and measures its way from there to a second."""
    path, weight = rng.choice([("fastest", "arrival"), ("shortest", "driven")])
    value, unit = ("now", "s") if path == "fastest" else ("move.travelled", "m")
    places, templates, vans, results = [], [], [], {}
    for i in range(TRIPS):
        spots = [draw_spot(rng, nodes, streets) for _ in range(3)]
        costs = [cheapest(streets, a, b, weight) for a, b in nx.utils.pairwise(spots)]
        results[f"trip{i}.max"] = [-1 if min(costs) < 0 else sum(costs), 0.01]
        places += [f"via{i}: {spots[1][2]}", f"goal{i}: {spots[2][2]}"]
        vans.append(f"{{template: van{i}, at: {spots[0][2]}}}")
        templates.append(f"""
  van{i}:
    vars: {{legs: 0}}
    parts: {{move: {{is: driver, {files}, speed: {SPEED} m/s, path: {path}}}}}
    rules:
      - {{on: start, do: move.go(via{i})}}
      - {{on: move.no_way, do: "observe(trip{i}, -1 {unit})"}}
      - on: move.arrived
        do: |
          legs += 1
          if legs == 1: move.go(goal{i})
          if legs == 2: observe(trip{i}, {value})""")
    (folder / "vans.yaml").write_text(
        f"model: platforms\nend: 9 h\nspace: {{kind: earth}}\nplaces: {{{', '.join(places)}}}\n"
        f"platforms: [{', '.join(vans)}]\ntemplates:{''.join(templates)}\n"
    )
    return {"path": str(folder / "vans.yaml"), "results": results}


def lanes(folder, streets):
    """Counts the cells of the lanes from which a vehicle can drive on for ever."""
    graph = nx.DiGraph()
    for u, v, length, _, one_way in streets:
        graph.add_edges_from([(u, v)] if one_way else [(u, v), (v, u)], cells=round(length / 7.5))
    cyclic = {n for part in nx.strongly_connected_components(graph) if len(part) > 1 for n in part}
    alive = cyclic.union(*(nx.ancestors(graph, n) for n in cyclic))
    cells = sum(cells for _, v, cells in graph.edges(data="cells") if v in alive)
    (folder / "town.yaml").write_text(
        "model: traffic\nend: 30 s\nparams: {roads: edges.csv, earth_junctions: nodes.csv}\n"
    )
    return {
        "path": str(folder / "town.yaml"),
        "traffic": True,
        "results": {"cells": [cells, 0]},
        "warnings": ["dead end"] if len(alive) < len(graph) else [],
        "refusal": "" if cells else "dead ends",
    }


def scenarios(seed, folder):
    rng = random.Random(seed)
    nodes, streets = draw_streets(rng)
    form = rng.choice(["once", "osmnx", "links"])
    rows = list_rows(rng, form, streets)
    folder.mkdir()
    table = pd.DataFrame.from_dict(nodes, orient="index", columns=["x", "y"])
    table[["y", "x"]].to_csv(folder / "nodes.csv", index_label="osmid")
    rows.drop(columns=rng.choice([[], ["length"]])).to_csv(folder / "edges.csv", index=False)
    files = rng.choice(["roads: edges.csv, nodes: nodes.csv", "roads: edges.geojson"])
    if "geojson" in files:
        write_geojson(folder / "edges.geojson", nodes, rows)
    yield {"name": f"{seed}-{form}-vans"} | trips(rng, folder, nodes, streets, files)
    yield {"name": f"{seed}-{form}-town"} | lanes(folder, streets)


if __name__ == "__main__":
    seeds = range(int(sys.argv[2]), int(sys.argv[3]))
    json.dump([s for n in seeds for s in scenarios(n, Path(sys.argv[1], str(n)))], sys.stdout)
