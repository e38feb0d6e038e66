"""Writes random networks as GMNS and as a directed table, with the totals of their fastest routes.

Usage: peer_links.py DIRECTORY FIRST_SEED END_SEED
"""

import json
import random
import sys
from pathlib import Path

import networkx as nx
import pandas as pd
import pyproj

GEOD = pyproj.Geod(ellps="WGS84")
SIDE = 6


def write(folder: Path, rng: random.Random) -> None:
    grid = nx.convert_node_labels_to_integers(nx.grid_2d_graph(SIDE, SIDE))
    at = {
        n: (-71 + 0.01 * (n % SIDE) + rng.uniform(0, 0.003), 42 + 0.01 * (n // SIDE)) for n in grid
    }
    rows = []
    for edge in grid.edges:
        a, b = rng.sample(edge, 2)
        metres = GEOD.inv(*at[a], *at[b])[2] * rng.uniform(1, 1.2)
        kind = rng.choice(["undirected", "pair", "pair", "one-way", "path"])
        for u, v in [(a, b), (b, a)] if kind == "pair" else [(a, b)]:
            uses = "walk" if kind == "path" else "walk;auto"
            rows.append((u, v, kind != "undirected", metres, rng.uniform(12, 30), uses))
    links = pd.DataFrame(
        rows, columns=["from_node_id", "to_node_id", "directed", "metres", "speed", "allowed_uses"]
    )

    length, speed = rng.choice(
        [(1, 1 / 3.6), (1000, 1 / 3.6), (1609.344, 0.44704), (0.3048, 0.44704)]
    )
    gmns = links.assign(length=links.metres / length, free_speed=links.speed / speed)
    gmns.drop(columns=["metres", "speed"]).to_csv(folder / "link.csv", index_label="link_id")
    nodes = pd.DataFrame.from_dict(at, orient="index", columns=["x_coord", "y_coord"])
    if rng.random() < 0.5:  # the feet of Massachusetts
        to_feet = pyproj.Transformer.from_crs(4326, 2249, always_xy=True)
        nodes["x_coord"], nodes["y_coord"] = to_feet.transform(nodes.x_coord, nodes.y_coord)
        (folder / "config.csv").write_text("crs\nEPSG:2249\n")
    nodes.to_csv(folder / "node.csv", index_label="node_id")

    roads = links[links.allowed_uses != "walk"].drop(columns="allowed_uses")
    headings = {
        "from_node_id": "from",
        "to_node_id": "to",
        "metres": "length (m)",
        "speed": "speed (m/s)",
    }
    roads.rename(columns=headings).to_csv(folder / "table.csv", index=False)

    graph = nx.DiGraph()
    for r in roads.itertuples():
        for u, v in [(r.from_node_id, r.to_node_id), (r.to_node_id, r.from_node_id)][
            : 1 if r.directed else 2
        ]:
            graph.add_edge(u, v, metres=r.metres, seconds=r.metres / r.speed)
    want = {"metres": 0.0, "seconds": 0.0, "arrived": 0, "withoutRoute": 0}
    trips = [(1000 * i, *rng.sample(sorted(graph), 2)) for i in range(30)]
    for _, u, v in trips:
        if not nx.has_path(graph, u, v):
            want["withoutRoute"] += 1
            continue
        route = nx.shortest_path(graph, u, v, weight="seconds")
        want["arrived"] += 1
        for key in "metres", "seconds":
            want[key] += nx.path_weight(graph, route, key)
    pd.DataFrame(trips, columns=["depart (s)", "from", "to"]).to_csv(
        folder / "trips.csv", index=False
    )
    (folder / "want.json").write_text(json.dumps(want))
    for name, file in ("gmns", "link.csv"), ("table", "table.csv"):
        service = f"{{is: roads, file: {file}, trips: trips.csv, iterations: 1}}"
        (folder / f"{name}.yaml").write_text(
            f"model: platforms\nspace: {{kind: earth}}\nservices: {{city: {service}}}\n"
        )


for seed in range(int(sys.argv[2]), int(sys.argv[3])):
    directory = Path(sys.argv[1]) / str(seed)
    directory.mkdir()
    write(directory, random.Random(seed))
