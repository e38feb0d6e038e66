"""The other simulator of peer_test.go: PDUs by open-dis, coordinates by PROJ, motion by scipy.

`write FIRST END` prints exercises, with an entity and a platform for each seed. `check FIRST END`
reads what the runs made of those, and prints the faults. Times are seconds of wall time.
"""

import json
import subprocess
import sys

import numpy as np
from pyproj import Transformer
from scipy.spatial.transform import Rotation

SECONDS, STEP, LOOKAHEAD, BATCH = 16, 0.1, 0.1, 25
DEACTIVATED = 1 << 23
ECEF = Transformer.from_crs("EPSG:4979", "EPSG:4978", always_xy=True)
GAUSS, ANGLES = np.polynomial.legendre.leggauss(12), ("psi", "theta", "phi")
norm = np.linalg.norm


def open_dis(items):
    done = subprocess.run(
        ["node", "codec.js"], input=json.dumps(items), stdout=subprocess.PIPE, text=True, check=True
    )
    return json.loads(done.stdout)


def xyz(v):
    return dict(zip("xyz", map(float, v)))


def vector(fields):
    return np.array([fields[axis] for axis in "xyz"])


def reckon(pdu, t):
    """Returns position and velocity. The algorithms in body axes are integrated numerically."""
    at, v = vector(pdu["entityLocation"]), vector(pdu["entityLinearVelocity"])
    rates = pdu["deadReckoningParameters"]
    algorithm, spin = rates["deadReckoningAlgorithm"], vector(rates["entityAngularVelocity"])
    a = vector(rates["entityLinearAcceleration"]) * (algorithm in (4, 5, 8, 9))
    if algorithm <= 5:
        moves = algorithm != 1
        return at + moves * (v * t + a * t * t / 2), moves * (v + a * t)
    a = a - np.cross(spin, v) * (algorithm >= 8)
    nodes, weights = GAUSS
    times = np.append((nodes + 1) * t / 2, t)[:, None]
    body = Rotation.from_euler("ZYX", [pdu["entityOrientation"][k] for k in ANGLES])
    velocities = (body * Rotation.from_rotvec(times * spin)).apply(v + times * a)
    return at + weights @ velocities[:-1] * t / 2, velocities[-1]


def place(r, x):
    """Returns a longitude and latitude, often at the date line or near a pole."""
    if x["origin"]:
        return np.add(x["origin"], r.uniform(-0.5, 0.5, 2))
    lon = r.choice([r.uniform(-180, 180), 179.999, -179.999], p=[0.8, 0.1, 0.1])
    return lon, r.choice([r.uniform(-89, 89), 89.9, -89.9], p=[0.9, 0.05, 0.05])


def entity(r, x, number):
    """Draws an entity that sends one PDU or two, and the PDU by which it may leave."""
    lon, lat = place(r, x)
    at = np.array(ECEF.transform(lon, lat, r.choice([0, 9e3, 9e4]) * r.random()))
    algorithm, speed = int(r.integers(1, 10)), r.choice([0, 10, 300, 3000]) * r.random()
    direction = Rotation.random(rng=r).apply([1, 0, 0])
    if algorithm <= 5 and r.random() < 0.7:  # nearly level
        direction -= at * (direction @ at) / (at @ at)
    v, moves = speed * direction, speed > 0
    spin = r.normal(size=3) * min(0.1, 10 / max(speed, 1)) * moves
    a = r.normal(size=3) * 3 * moves + np.cross(spin, v) * (algorithm >= 8)
    header = {
        "protocolVersion": int(r.integers(4, 8)),
        "exerciseID": 1,
        "entityID": {"site": 2, "application": 3, "entity": number},
        "numberOfArticulationParameters": int(r.choice([0, 0, 1, 5])),
        "entityLocation": xyz(at),
        "entityLinearVelocity": xyz(v),
        "entityOrientation": dict(zip(ANGLES, r.uniform(-1, 1, 3) * [3.1, 1.5, 3.1])),
    }
    state = header | {
        "forceId": int(r.integers(3)),
        "deadReckoningParameters": {
            "deadReckoningAlgorithm": algorithm,
            "entityLinearAcceleration": xyz(a),
            "entityAngularVelocity": xyz(spin),
        },
    }
    first = {"type": "EntityStatePdu", "hasLength": r.random() < 0.8, "fields": state}
    e = {"state": state, "pdus": [(0, first)], "heard": 0, "leaves": np.inf}
    e["stands"] = algorithm == 1 or not moves
    e["bend"] = norm(a) + 2 * norm(np.cross(spin, v)) + 2 * norm(spin) * norm(a) * SECONDS
    e["bend"] += (speed + norm(a) * SECONDS) ** 2 / 6.3e6
    fate = r.choice(["silent", "damaged", "destroyed", "deactivated"])
    if fate == "silent" or fate == "damaged" and algorithm > 5:
        return e
    t = int(r.integers(2, 10)) + 0.03
    at, v = reckon(state, t)
    news = {"entityLocation": xyz(at), "entityLinearVelocity": xyz(v), "timestamp": 1000}
    news["entityAppearance"] = DEACTIVATED * int(fate == "deactivated")
    kind, fields = [("EntityStatePdu", state), ("EntityStateUpdatePdu", header)][r.integers(2)]
    damage = {"damaged": int(r.integers(3)), "destroyed": 3}.get(fate, 0)
    e["pdus"].append((t, first | {"type": kind, "fields": fields | news, "damage": damage}))
    return e | {"heard" if fate == "damaged" else "leaves": t}


def platform(r, x, name):
    """Returns a template and its platform, which heads or orbits, climbs, and may be destroyed."""
    speed = r.choice([10, 300, 3000]) * r.uniform(0.1, 1)
    lon, lat = place(r, x)
    at = {"lon": f"{lon} deg", "lat": f"{lat} deg", "alt": "100 m"}
    if x["origin"]:
        at = [f"{metres} m" for metres in (*r.uniform(-5e4, 5e4, 2), 100)]
    order = r.choice(
        [f"move.head({r.uniform(0, 360)} deg)", f"move.orbit(position, {20 * speed} m)"]
        + ["move.stop()"]
    )
    move = {"is": "mover", "speed": f"{speed} m/s", "climb": f"{speed / 10} m/s"}
    rules = [{"on": "start", "do": f"{order}; move.set_altitude({r.uniform(0, 3000)} m)"}]
    falls = r.choice([5, 2 * SECONDS])
    rules.append({"at": f"{falls * x['pace']} s", "do": "strength = 0"})
    template = {"side": "red", "parts": {"move": move}, "rules": rules}
    return template, {"template": name, "name": name, "at": at}, falls


def exercise(seeds):
    r = np.random.default_rng([seeds[0], 0])
    x = {
        "pace": r.choice([0.5, 1, 1, 4, 20]),
        "threshold": r.choice([1.0, 1.0, 5.0, 50.0]),
        "geoid": r.choice([0, r.uniform(-107, 86)]),
        "version": int(r.integers(4, 8)),
        "origin": list(r.uniform(-80, 80, 2)) if r.random() < 0.25 else None,
        "entities": {},
        "falls": {},
    }
    x["options"] = "".join(f",{k}={x[k]}" for k in ("threshold", "geoid", "version"))
    x["options"] += ",rate=10000"
    space = {"kind": "earth"}
    if x["origin"]:
        x["options"] += ",origin={1}:{0}".format(*x["origin"])
        space = {"kind": "plane", "min": ["-2000 km"] * 3, "max": ["2000 km"] * 3}
    templates = {
        "centre": {"accepts": ["all.update"], "parts": {"all": {"is": "traffic", "of": "other"}}},
        "other": {"parts": {"move": {"is": "reckoner", "max_speed": "20 km/s"}}},
    }
    platforms = [{"template": "centre"}]
    for seed in seeds:
        r, name = np.random.default_rng([seed, 1]), f"p{seed}"
        x["entities"][seed] = entity(r, x, seed % 60000 + 1)
        templates[name], one, x["falls"][name] = platform(r, x, name)
        platforms.append(one)
    sides = {"blue": {}, "red": {}}
    scenario = {"model": "platforms", "space": space, "sides": sides, "templates": templates}
    x["scenario"] = json.dumps(scenario | {"platforms": platforms})
    return x


def write(exercises):
    timed = [
        sorted((p for e in x["entities"].values() for p in e["pdus"]), key=lambda p: p[0])
        for x in exercises
    ]
    encoded = iter(open_dis([pdu for pdus in timed for _, pdu in pdus]))
    (fire,) = open_dis([{"type": "FirePdu", "hasLength": True, "fields": {"exerciseID": 1}}])
    for x, pdus in zip(exercises, timed):
        datagrams = []
        for i, (t, _) in enumerate(pdus):
            if i % 4 == 0 or datagrams[-1]["time"] != t:
                datagrams.append({"time": t, "hex": fire * (i % 3 == 0)})
            datagrams[-1]["hex"] += next(encoded)
        yield {k: x[k] for k in ("pace", "options", "scenario")} | {"datagrams": datagrams}


def centred(x):
    """Returns the function that makes a position of the run earth-centred."""
    if not x["origin"]:
        return lambda p: np.array(ECEF.transform(p["X"], p["Y"], p["Z"] + x["geoid"]))
    flat = Transformer.from_pipeline(
        "+proj=topocentric +ellps=WGS84 +lon_0={} +lat_0={} +h_0={}".format(
            *x["origin"], x["geoid"]
        )
    )
    return lambda p: np.array(flat.transform(p["X"], p["Y"], p["Z"], direction="INVERSE"))


def received(x, run):
    """Yields what each sample shows of each entity: its error and what is allowed."""
    world, delay = centred(x), STEP + LOOKAHEAD / x["pace"]
    for sample in run["samples"]:
        t, held = sample["time"], {e["Key"] % 100000: e for e in sample["entities"] if e["Key"]}
        for seed, e in x["entities"].items():
            leaves = min(e["leaves"], e["heard"] + (144 if e["stands"] else 12))
            what, has = f"entity {seed} at {t} s", held.get(seed % 60000 + 1)
            if t > leaves + delay + STEP:
                yield what + " stays", has is not None, 0.5
            elif t < leaves and not has:
                yield what + " is missing", 1, 0.5
            elif t < leaves:
                yield what, has["Side"] != ["", "blue", "red"][e["state"]["forceId"]], 0.5
                at, v = reckon(e["state"], t)
                # A course is used a lookahead late, and near a pole north has turned by then.
                bend = e["bend"] + 2 * (v @ v) / norm(at[:2]) * (not x["origin"])
                error = norm(world(has["Position"]) - at)
                yield what, error, max(x["threshold"], bend * delay**2 / 2)


def sent(x, run, pdus):
    """Does the same for a receiver's reckoning of the run's platforms."""
    world, heard = centred(x), {}
    for datagram, pdu in zip(run["sent"], pdus):
        heard.setdefault(pdu["name"], []).append((datagram["time"], pdu))
        yield "a header", (pdu["protocolVersion"], pdu["pduLength"]) != (x["version"], 144), 0.5
    for name in x["falls"]:
        yield name + " is silent", np.diff([t for t, _ in heard[name]]).max(), 5.5
        yield name + " stays", not heard[name][-1][1]["entityAppearance"] & DEACTIVATED, 0.5
    for sample in run["samples"]:
        for e in (e for e in sample["entities"] if e["Name"] in x["falls"]):
            t, pdus = sample["time"], heard[e["Name"]]
            i = max(i for i, (when, _) in enumerate(pdus) if when <= t)
            (when, pdu), (soon, following) = pdus[i : i + 2]
            what, falls = f"platform {e['Name']} at {t} s", x["falls"][e["Name"]]
            at, v = reckon(pdu, t - when)
            # A mover turns at once, which the gateway cannot know before the next step.
            turn = norm(reckon(following, 0)[1] - v) * (soon - t < 2 * STEP)
            yield what, norm(at - world(e["Position"])), x["threshold"] + turn * 2 * STEP
            if abs(t - falls) > 2 * STEP:
                yield what, (pdu["forceId"], pdu["damage"]) != (2, 3 * (t > falls)), 0.5


def check(exercises, runs):
    pdus = iter(open_dis([d["hex"] for run in runs for d in run["sent"]]))
    faults, worst, checks = [], {"received": 0, "sent": 0}, 0
    for x, run in zip(exercises, runs, strict=True):
        for way, found in ("received", received(x, run)), ("sent", sent(x, run, pdus)):
            for what, error, allowed in found:
                worst[way], checks = max(worst[way], error / allowed), checks + 1
                if not error <= allowed:
                    faults.append(f"{what}: {error:.3g} > {allowed:.3g}, pace {x['pace']}")
    return {"faults": faults, "checks": checks, "worst": worst}


if __name__ == "__main__":
    first, end = map(int, sys.argv[2:])
    drawn = [exercise(range(i, min(i + BATCH, end))) for i in range(first, end, BATCH)]
    result = list(write(drawn)) if sys.argv[1] == "write" else check(drawn, json.load(sys.stdin))
    json.dump(result, sys.stdout)
