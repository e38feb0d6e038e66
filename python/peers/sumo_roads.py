"""Gives the links and trips of a run to SUMO, and iterates its mesoscopic model with duaIterate."""

import math
import os
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

HOME = Path(os.environ.get("SUMO_HOME", "/usr/share/sumo"))
# The length of SUMO's default car with its gap, in metres.
SPACING = 7.5


def call(folder, *command):
    done = subprocess.run(
        command,
        cwd=folder,
        env=os.environ | {"SUMO_HOME": str(HOME)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr


def add(parent, tag, attributes):
    return ElementTree.SubElement(parent, tag, {k: str(v) for k, v in attributes.items()})


def save(folder, root):
    ElementTree.ElementTree(root).write(folder / f"{root.tag}.xml")


def nodes_of(links):
    places = {}
    for link in links:
        places[link["from"]] = link["course"][0]
        places[link["to"]] = link["course"][-1]
    west, south = links[0]["course"][0]
    nodes = ElementTree.Element("nodes")
    for name, (lon, lat) in places.items():
        x = (lon - west) * 111_000 * math.cos(math.radians(south))
        add(nodes, "node", {"id": name, "x": x, "y": (lat - south) * 111_000})
    return nodes


def connections_of(links):
    connections = ElementTree.Element("connections")
    for link in links:
        exits = [other["link"] for other in links if other["from"] == link["to"]]
        allowed = [number for number in exits if number not in link.get("no_turn_into", [])]
        for number in allowed:
            add(connections, "connection", {"from": link["link"], "to": number})
        if not allowed:
            add(connections, "connection", {"from": link["link"]})
    return connections


def build_network(folder, links):
    """Write net.xml, and additional.xml with the headway that gives each link its capacity."""
    edges = ElementTree.Element("edges")
    types = ElementTree.Element("types")
    additional = ElementTree.Element("additional")
    for link in links:
        # A link that holds only one or two cars would not reach its capacity in SUMO.
        length = max(link["length_m"], link["room"] * SPACING / link["lanes"])
        speed = length / link["free_time_s"]
        edge = {
            "id": link["link"],
            "type": link["link"],
            "from": link["from"],
            "to": link["to"],
            "numLanes": link["lanes"],
            "length": length,
            "speed": speed,
        }
        add(edges, "edge", edge)
        add(types, "type", {"id": link["link"]})
        headway = max(3600 * link["lanes"] / link["capacity_per_h"] - SPACING / speed, 0.1)
        own = add(additional, "type", {"id": link["link"]})
        add(own, "meso", dict.fromkeys(["tauff", "taufj", "taujf"], headway))
    for root in nodes_of(links), connections_of(links), edges, types, additional:
        save(folder, root)
    files = ["-n", "nodes.xml", "-e", "edges.xml", "-x", "connections.xml", "-t", "types.xml"]
    call(folder, "netconvert", *files, "--no-internal-links", "-X", "never", "-o", "net.xml")


def write_trips(folder, trips):
    routes = ElementTree.Element("routes")
    add(routes, "vType", {"id": "DEFAULT_VEHTYPE", "speedDev": 0})
    for i, (depart, origin, destination) in enumerate(trips):
        trip = {"id": i, "depart": depart, "fromJunction": origin, "toJunction": destination}
        add(routes, "trip", trip)
    save(folder, routes)


def mean_trip_times(folder, links, trips, interval, iterations):
    """Return the mean seconds of a trip in each iteration. trips is in order of departure."""
    folder.mkdir()
    build_network(folder, [link for link in links if link["from"] != link["to"]])
    write_trips(folder, trips)
    options = [
        "--net-file=net.xml",
        "--trips=routes.xml",
        "--additional=additional.xml",
        f"--last-step={iterations}",
        f"--aggregation={interval}",
        "--mesosim",
        # With the default of 0.5, many trips still take much slower routes at the end.
        "--gA=4",
        "--routing-algorithm=astar",
        "--disable-summary",
    ]
    for program in "sumo", "duarouter":
        options += [f"{program}--junction-taz", "true", f"{program}--xml-validation", "never"]
    call(folder, sys.executable, HOME / "tools" / "assign" / "duaIterate.py", *options)
    means = []
    for path in sorted(folder.rglob("tripinfo_*.xml"), key=lambda path: path.name):
        arrived = ElementTree.parse(path).findall("tripinfo")
        assert len(arrived) == len(trips)
        times = [float(trip.get("duration")) + float(trip.get("departDelay")) for trip in arrived]
        means.append(sum(times) / len(times))
    return means
