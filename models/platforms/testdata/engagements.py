"""Writes a random engagement for each seed, and when its targets fall according to SimPy.

Usage: engagements.py FIRST END. At each of its periods, an idle gun takes the nearest target in
reach that no other gun is working on. Times are in microseconds, which is also the lookahead.
"""

import json
import math
import random
import sys
from dataclasses import dataclass

import simpy

END = 60_000_000


@dataclass
class Target:
    at: tuple[int, int]
    strength: int
    taken: bool = False
    fell: int | None = None
    chosen: int | None = None


@dataclass
class Site:
    at: tuple[int, int]
    reach: int
    every: int
    takes: int
    platforms: int
    parts: int


def gun(env, site, targets, damage, choices):
    while True:
        yield env.timeout(-env.now % site.every or site.every)
        near = [t for t in targets if t.strength > 0 and math.dist(t.at, site.at) <= site.reach]
        free = [t for t in near if not t.taken]
        if free or any(t.chosen == env.now for t in near):
            choices.add((env.now, site.at))
        if not free:
            continue
        target = min(free, key=lambda t: math.dist(t.at, site.at))
        target.taken, target.chosen = True, env.now
        yield env.timeout(site.takes - 1)
        target.taken, target.strength = False, target.strength - damage
        if target.strength <= 0:
            target.fell = env.now


def template(site, action):
    part = {"is": "effector", "reach": f"{site.reach} m", "targets": "mark", **action}
    part |= {"every": f"{site.every} us", "takes": f"{site.takes} us"}
    return {"parts": {f"gun{i}": part for i in range(site.parts)}}


def case(seed):
    r = random.Random(seed)

    def spot():
        return r.randint(-2000, 2000), r.randint(-2000, 2000)

    def entry(name, at, **more):
        return {"template": name, "at": [f"{x} m" for x in at], **more}

    sites = []
    for _ in range(r.randint(1, 3)):
        every = r.choice([1_000_000, r.randint(500, 5000) * 1000])
        takes = r.choice([every * r.randint(1, 9), r.randint(100, 20_000) * 1000])
        reach = r.randint(1500, 6000)
        sites.append(Site(spot(), reach, every, takes, r.randint(1, 5), r.choice([1, 1, 2, 4])))
    targets = [Target(spot(), r.randint(1, 3)) for _ in range(r.randint(1, 30))]
    action, damage = {"effect": "hit", "removes": True}, 3
    if r.random() < 0.3:
        action, damage = {"effect": "hit", "damage": 1, "exclusive": True}, 1
    elif r.random() < 0.3:  # the parts of one platform need no common effect
        sites, sites[0].platforms, action = sites[:1], 1, {"removes": True}
    rule = {"on": "removed", "do": "observe(fell, now); observe(mixed, now * weight)"}
    scenario = {
        "end": f"{END} us",
        "lookahead": "1 us",
        "templates": {f"site{i}": template(s, action) for i, s in enumerate(sites)}
        | {"mark": {"vars": {"weight": 0}, "rules": [rule]}},
        "platforms": [entry(f"site{i}", s.at, count=s.platforms) for i, s in enumerate(sites)]
        + [
            entry("mark", t.at, strength=t.strength, vars={"weight": i + 1})
            for i, t in enumerate(targets)
        ],
    }
    env, choices = simpy.Environment(), set()
    for s in sites:
        for _ in range(s.platforms * s.parts):
            env.process(gun(env, s, targets, damage, choices))
    env.run(END)
    # A lot decides between different sites that choose at one instant.
    if len({time for time, _ in choices}) < len(choices):
        return None
    fallen = [(i + 1, t.fell / 1e6) for i, t in enumerate(targets) if t.fell is not None]
    return {
        "Seed": seed,
        "Scenario": "".join(f"{key}: {json.dumps(value)}\n" for key, value in scenario.items()),
        "Results": {
            "fell.count": len(fallen),
            "fell.sum": sum(time for _, time in fallen),
            "mixed.sum": sum(weight * time for weight, time in fallen),
        },
    }


cases = (case(seed) for seed in range(int(sys.argv[1]), int(sys.argv[2])))
json.dump([c for c in cases if c], sys.stdout)
