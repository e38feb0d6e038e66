"""Compares generated production lines with SimPy's Store, piece by piece.

SimPy gets the times of work, wear and repair that simnode has drawn, in whole nanoseconds.
"""

import random
from collections import defaultdict
from dataclasses import dataclass

import pytest
import simpy
from test_queues import SEEDS, rows_of

import simnode

HOUR = 3600 * 10**9
END = 100 * HOUR

pytestmark = pytest.mark.filterwarnings("ignore::simnode.SimnodeWarning")


@dataclass(frozen=True)
class Stage:
    """Machines that take their pieces from one buffer. Times are means in minutes."""

    room: int
    machines: int
    work: int
    life: int
    repair: int
    on_failure: str
    shift_end: str
    # The hour at which work stops until midnight.
    closes: int
    # The part that times the work.
    part: str


def draw_stage(r):
    return Stage(
        room=r.choice([1, 1, 2, 5, 40]),
        machines=r.choice([1, 1, 1, 2, 3]),
        work=r.randint(3, 12),
        life=r.choice([45, 120, 600]),
        repair=r.randint(3, 25),
        on_failure=r.choice(["resume", "resume", "restart", "finish"]),
        shift_end=r.choice(["resume", "restart", "finish"]),
        closes=r.choice([16, 20, 23]),
        part=r.choice(["tool", "resource"]),
    )


def noted(on, what, do="pass", value="0 s"):
    columns = {"who": "who", "what": f'"{what}"', "piece": "number", "value": value}
    return {"on": on, "do": do, "record": "log", "columns": columns}


def machine_template(index, stage):
    hours = f"1 if time_of_day < {stage.closes} h else 0"
    tool = {"is": stage.part, "on_failure": stage.on_failure, "shift_end": stage.shift_end}
    if stage.part == "tool":
        parts = {"tool": tool | {"open": hours}}
        begin, done = "tool.work(span)", "tool.done"
    else:
        parts = {"tool": tool | {"capacity": hours}, "work": {"is": "ticket", "for": "tool"}}
        begin, done = "work.request(hold=span)", "work.released"
    number = "hand.item.number" if index else "number + 100"
    work = f"span = uniform(0 min, {2 * stage.work} min); {begin}"
    repair = f"span = exponential({stage.repair} min); fitter.request(hold=span)"
    return {
        "vars": {"who": 0, "number": "who", "span": "0 s"},
        "parts": {
            "hand": {"is": "porter", "for": "stock"},
            **parts,
            "wear": {"is": "failure", "after": f"exponential({stage.life} min)", "parts": ["tool"]},
            "fitter": {"is": "ticket", "for": "fitters"},
        },
        "rules": [
            {"on": "start", "do": f"hand.get(at=at_{index})"},
            noted("hand.got", "got", f"number = {number}; {work}", "span"),
            noted(done, "made", f"hand.put(piece(number), at=at_{index + 1})"),
            noted("hand.delivered", "delivered", f"hand.get(at=at_{index})"),
            noted("wear.down", "down", repair, "span"),
            noted("fitter.released", "up", "wear.mend()"),
        ],
    }


def scenario(seed, stages, fitters):
    """A single machine owns its buffer, and several share one at another platform."""
    stock = {"is": "buffer", "item": "piece"}
    crew = {"is": "resource", "capacity": fitters}
    templates = {"yard": {"parts": {"fitters": crew, "stock": stock}}}
    platforms = []
    for index, stage in enumerate(stages):
        name = f"machine_{index}"
        templates[name] = machine_template(index, stage)
        for k in range(stage.machines):
            platforms.append({"template": name, "vars": {"who": 10 * index + k}})
        if stage.machines > 1:
            name = f"shelf_{index}"
            templates[name] = {"parts": {}}
            platforms.append({"template": name})
        size = {"capacity": stage.room} if index else {"level": "inf"}
        templates[name]["parts"]["stock"] = stock | size
        platforms[-1]["name"] = f"at_{index}"
    return {
        "model": "platforms",
        "seed": seed,
        "end": f"{END // HOUR} h",
        "lookahead": 0,
        "messages": {"piece": {"number": "number"}},
        "templates": templates,
        "platforms": [*platforms, {"template": "yard", "name": f"at_{len(stages)}"}],
    }


class Machine:
    def __init__(self, env, stage, who, rows):
        self.env = env
        self.stage = stage
        self.rows = rows
        self.piece = who
        self.log = []
        self.stops = 0
        self.ready = env.event()
        # The process, while it is working on a piece.
        self.working = None

    def drawn(self, what):
        return [round(row["value_s"] * 1e9) for row in self.rows if row["what"] == what]

    def times(self, what):
        return [row["time_ns"] for row in self.rows if row["what"] == what]

    def note(self, what):
        self.log.append((self.env.now, what, self.piece))

    def produce(self, source, target):
        for work in [*self.drawn("got"), END]:
            self.piece = (yield source.get()) if source else self.piece + 100
            self.note("got")
            yield from self.work(work)
            self.note("made")
            yield target.put(self.piece)
            self.note("delivered")

    def work(self, whole):
        left = whole
        while left:
            while self.stops:
                yield self.ready
            began = self.env.now
            self.working = self.env.active_process
            try:
                yield self.env.timeout(left)
                left = 0
            except simpy.Interrupt as stop:
                left = whole if stop.cause == "restart" else left - (self.env.now - began)
            self.working = None

    def stop(self, manner):
        self.stops += 1
        if self.working and manner != "finish":
            self.working.interrupt(manner)

    def start(self):
        self.stops -= 1
        self.ready.succeed()
        self.ready = self.env.event()

    def wear(self, fitters):
        ups = [0, *self.times("up")]
        for up, down, repair in zip(ups, self.times("down"), self.drawn("down"), strict=False):
            yield self.env.timeout(down - up)
            self.note("down")
            self.stop(self.stage.on_failure)
            with fitters.request() as fitter:
                yield fitter
                yield self.env.timeout(repair)
            self.note("up")
            self.start()

    def shifts(self):
        while True:
            yield self.env.timeout(self.stage.closes * HOUR)
            self.stop(self.stage.shift_end)
            yield self.env.timeout((24 - self.stage.closes) * HOUR)
            self.start()


def in_simpy(stages, fitters, rows):
    env = simpy.Environment()
    crew = simpy.Resource(env, fitters)
    stores = [None, *(simpy.Store(env, stage.room) for stage in stages[1:]), simpy.Store(env)]
    machines = []
    for index, stage in enumerate(stages):
        for who in range(10 * index, 10 * index + stage.machines):
            machine = Machine(env, stage, who, rows[who])
            env.process(machine.produce(stores[index], stores[index + 1]))
            env.process(machine.wear(crew))
            env.process(machine.shifts())
            machines.append(machine)
    env.run(END)
    return machines, len(stores[-1].items)


@pytest.mark.parametrize("seed", SEEDS)
def test_pieces_pass_each_machine_when_they_do_in_simpy(seed):
    r = random.Random(seed)
    stages = [draw_stage(r) for _ in range(r.randint(2, 6))]
    fitters = r.randint(1, 3)
    result = simnode.run(scenario(seed, stages, fitters))
    rows = defaultdict(list)
    for row in rows_of(result, "log"):
        rows[row["who"]].append(row)
    machines, made = in_simpy(stages, fitters, rows)
    for machine in machines:
        for row, (time, what, piece) in zip(machine.rows, machine.log, strict=True):
            assert (row["what"], row["piece"]) == (what, piece)
            # Each side rounds the drawn times to nanoseconds.
            assert abs(row["time_ns"] - time) <= 100
    assert result.results["yard"]["stock"]["level"]["last"] == made > 20
    assert not [warning for warning in result.warnings if "deadlock" in warning]
