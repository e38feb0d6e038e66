"""Compares generated ovens, which take what is there, with SimPy's Container, load by load."""

import random

import pytest
import simpy
from test_queues import SEEDS, rows_of

import simnode

END = 2000 * 10**9

pytestmark = pytest.mark.filterwarnings("ignore::simnode.SimnodeWarning")


class Rack(simpy.Container):
    """Each get takes up to the number that `most` holds for its process, also of blocked puts."""

    def __init__(self, env, capacity):
        super().__init__(env, capacity)
        self.most = {}

    def _do_get(self, event):
        if self.level < event.amount:
            return None
        self._trigger_put(None)
        most = self.most[event.proc]
        while self.put_queue and self.level + self.put_queue[0].amount <= most:
            blocked = self.put_queue.pop(0)
            self._level += blocked.amount
            blocked.succeed()
        event.amount = min(self.level, most)
        return super()._do_get(event)


def scenario(room, suppliers, ovens):
    def entry(template, who, span, least, most):
        values = {"who": who, "span": f"{span} ns", "least": least, "most": most}
        return {"template": template, "vars": values}

    user = {
        "vars": {"who": 0, "span": "0 s", "least": 1, "most": 1},
        "parts": {"hand": {"is": "porter", "for": "rack"}},
    }
    log = {"on": "hand.got", "record": "log", "columns": {"who": "who", "load": "hand.taken"}}
    supply = "while true: wait(span); wait(hand.put(amount=least))"
    bake = "while true: wait(span); wait(hand.get(amount=least, up_to=most))"
    return {
        "model": "platforms",
        "end": f"{END} ns",
        "templates": {
            "bakery": {"parts": {"rack": {"is": "buffer", "capacity": room}}},
            "supplier": user | {"process": supply},
            "oven": user | {"process": bake, "rules": [log]},
        },
        "platforms": [
            {"template": "bakery"},
            *(entry("supplier", 0, span, amount, amount) for span, amount in suppliers),
            *(entry("oven", who, *oven) for who, oven in enumerate(ovens)),
        ],
    }


def in_simpy(room, suppliers, ovens):
    env = simpy.Environment()
    rack = Rack(env, room)
    loads = []

    def supply(span, amount):
        while True:
            yield env.timeout(span)
            yield rack.put(amount)

    def bake(who, span, least, most):
        rack.most[env.active_process] = most
        while True:
            yield env.timeout(span)
            load = rack.get(least)
            yield load
            loads.append((env.now, who, load.amount))

    for supplier in suppliers:
        env.process(supply(*supplier))
    for who, oven in enumerate(ovens):
        env.process(bake(who, *oven))
    env.run(END)
    return loads


@pytest.mark.parametrize("seed", SEEDS)
def test_ovens_take_the_loads_that_they_take_in_simpy(seed):
    r = random.Random(seed)
    room = r.choice([6, 9, 1000])
    # The spans are drawn to the nanosecond, so that the order of ties hardly matters.
    suppliers = [(r.randint(10**9, 10**10), r.randint(1, 3)) for _ in range(r.randint(1, 3))]
    ovens = [
        (r.randint(10**9, 2 * 10**10), r.randint(1, 3), r.randint(4, 8))
        for _ in range(r.randint(1, 3))
    ]
    rows = rows_of(simnode.run(scenario(room, suppliers, ovens)), "log")
    loads = [(row["time_ns"], row["who"], row["load"]) for row in rows]
    assert sorted(loads) == sorted(in_simpy(room, suppliers, ovens))
    assert len(loads) > 20
