"""Usage: peer.py DIR FIRST END. Writes random extracts, and what osmnx makes of them."""

import json
import random
import sys
import warnings
from pathlib import Path

import networkx as nx
import osmnx as ox
import pyproj

SIDE = 7
SPHERE = pyproj.Geod(a=6371008.8, b=6371008.8)


def extract(r: random.Random) -> str:
    lon, lat = r.uniform(-179, 179), r.uniform(-70, 70)
    text = '<osm version="0.6">'
    for i in range(SIDE * SIDE):
        x, y = lon + (i % SIDE + r.random() / 2) / 1000, lat + (i // SIDE + r.random() / 2) / 1000
        text += f'<node id="{i + 1}" lon="{x:.7f}" lat="{y:.7f}"/>'
    rows = [[SIDE * y + x + 1 for x in range(SIDE)] for y in range(SIDE)]
    lines = [*rows, *zip(*rows, strict=True)]
    pieces = [line[k : k + 3] for line in lines for k in range(0, SIDE - 1, 2)]
    for way, nodes in enumerate(r.sample(pieces, 34)):
        tags = {
            "highway": r.choice(["primary", "residential"]),
            "oneway": r.choice(["no", "no", "no", "yes", "-1"]),
            r.choice(["maxspeed", "ref"]): r.choice(["30", "50", "20 mph"]),
            "name": r.choice(["King's Road", "Töölö, north"]),
        }
        text += f'<way id="{way + 1}">' + "".join(f'<nd ref="{n}"/>' for n in nodes)
        text += "".join(f'<tag k="{k}" v="{v}"/>' for k, v in tags.items()) + "</way>"
    return text + "</osm>"


def write(prefix: str, r: random.Random) -> None:
    Path(prefix + ".osm").write_text(extract(r), encoding="utf-8")
    graph = ox.graph_from_xml(prefix + ".osm", simplify=False, retain_all=True)
    parts = [graph.subgraph(part) for part in nx.strongly_connected_components(graph)]
    graph = max(parts, key=lambda part: part.size("length")).copy()
    nodes, edges = ox.graph_to_gdfs(ox.simplify_graph(graph))
    nodes.to_csv(prefix + "nodes.csv")
    edges.to_csv(prefix + "edges.csv")
    edges.to_crs(3857).to_file(prefix + ".shp.zip", driver="ESRI Shapefile")
    for u, v, edge in graph.edges(data=True):
        a, b = graph.nodes[u], graph.nodes[v]
        edge["length"] = SPHERE.inv(a["x"], a["y"], b["x"], b["y"])[2]
    junctions = [n for n in graph if len(set(nx.all_neighbors(graph, n))) > 2]
    metres = nx.single_source_dijkstra_path_length(graph, junctions[0], weight="length")
    metres = {n: metres[n] for n in junctions}
    answer = {"from": str(junctions[0]), "total": graph.size("length"), "metres": metres}
    Path(prefix + ".json").write_text(json.dumps(answer))


warnings.simplefilter("ignore")
ox.settings.use_cache = False
for seed in range(int(sys.argv[2]), int(sys.argv[3])):
    write(f"{sys.argv[1]}/{seed}", random.Random(seed))
