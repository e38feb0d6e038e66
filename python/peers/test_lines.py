"""Compares generated production lines with SimPy's Store, piece by piece.

SimPy gets the times of work, wear and repair that simnode has drawn, in whole nanoseconds. It
adds up on its own how each machine spends its time.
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
SHARES = ["working", "blocked", "starved", "broken", "off_shift", "waiting", "other"]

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
    # An operator first loads each piece, for the time of its work divided by this, unless it is 0.
    loading: int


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
        loading=r.choice([0, 0, 3, 8]),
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
    rules = []
    if stage.loading:
        parts["operator"] = {"is": "ticket", "for": "operators"}
        # The delay keeps two machines from asking at one instant, in no defined order.
        load = f"operator.request(hold=span / {stage.loading})"
        rules.append({"on": "hand.got", "after": "span / 16", "do": load})
        rules.append({"on": "operator.released", "do": begin})
        begin = "pass"
    number = "hand.item.number" if index else "number + 100"
    work = f"span = uniform(0 min, {2 * stage.work} min); {begin}"
    repair = f"outage = exponential({stage.repair} min); fitter.request(hold=outage)"
    return {
        "vars": {"who": 0, "number": "who", "span": "0 s", "outage": "0 s"},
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
            noted("wear.down", "down", repair, "outage"),
            noted("fitter.released", "up", "wear.mend()"),
            *rules,
        ],
    }


def name_of(who, stage):
    return f"at_{who // 10}" if stage.machines == 1 else f"unit_{who}"


def scenario(seed, stages, fitters, warm_up):
    """A single machine owns its buffer, and several share one at another platform."""
    stock = {"is": "buffer", "item": "piece"}
    crew = {"is": "resource", "capacity": fitters}
    templates = {"yard": {"parts": {"fitters": crew, "stock": stock}}}
    if any(stage.loading for stage in stages):
        templates["yard"]["parts"]["operators"] = {"is": "resource"}
    platforms = []
    for index, stage in enumerate(stages):
        name = f"machine_{index}"
        templates[name] = machine_template(index, stage)
        for k in range(stage.machines):
            who = 10 * index + k
            platforms.append({"template": name, "name": name_of(who, stage), "vars": {"who": who}})
        if stage.machines > 1:
            name = f"shelf_{index}"
            templates[name] = {"parts": {}}
            platforms.append({"template": name, "name": f"at_{index}"})
        size = {"capacity": stage.room} if index else {"level": "inf"}
        templates[name]["parts"]["stock"] = stock | size
    return {
        "model": "platforms",
        "seed": seed,
        "end": f"{END // HOUR} h",
        "warm_up": f"{warm_up // HOUR} h",
        "messages": {"piece": {"number": "number"}},
        "templates": templates,
        "platforms": [*platforms, {"template": "yard", "name": f"at_{len(stages)}"}],
    }


class Machine:
    def __init__(self, env, stage, who, rows, warm_up):
        self.env = env
        self.name = name_of(who, stage)
        self.stage = stage
        self.rows = rows
        self.piece = who
        self.log = []
        self.ready = env.event()
        # The process, while it is working on a piece.
        self.working = None
        # What the process is about, and which of "off_shift" and "broken" hold.
        self.step = "starved"
        self.troubles = set()
        self.spent = dict.fromkeys(SHARES, 0)
        self.counted_until = warm_up

    def account(self):
        """Is called before each change, and books the time since the last."""
        if self.working:
            share = "working"
        elif self.troubles:
            share = "off_shift" if "off_shift" in self.troubles else "broken"
        else:
            share = self.step
        self.spent[share] += max(self.env.now - self.counted_until, 0)
        self.counted_until = max(self.env.now, self.counted_until)

    def begin(self, step):
        self.account()
        self.step = step

    def drawn(self, what):
        return [round(row["value_s"] * 1e9) for row in self.rows if row["what"] == what]

    def times(self, what):
        return [row["time_ns"] for row in self.rows if row["what"] == what]

    def note(self, what):
        self.log.append((self.env.now, what, self.piece))

    def produce(self, source, target, operators):
        for work in [*self.drawn("got"), END]:
            self.begin("starved")
            self.piece = (yield source.get()) if source else self.piece + 100
            self.note("got")
            if self.stage.loading:
                self.begin("other")
                yield self.env.timeout(round(work / 16))
                self.begin("waiting")
                with operators.request() as operator:
                    yield operator
                    self.begin("other")
                    yield self.env.timeout(round(work / self.stage.loading))
            yield from self.work(work)
            self.note("made")
            self.begin("blocked")
            yield target.put(self.piece)
            self.note("delivered")

    def work(self, whole):
        left = whole
        while left:
            while self.troubles:
                yield self.ready
            self.account()
            began = self.env.now
            self.working = self.env.active_process
            try:
                yield self.env.timeout(left)
                left = 0
            except simpy.Interrupt as stop:
                left = whole if stop.cause == "restart" else left - (self.env.now - began)
            self.account()
            self.working = None

    def stop(self, trouble, manner):
        self.account()
        self.troubles.add(trouble)
        if self.working and manner != "finish":
            self.working.interrupt(manner)

    def start(self, trouble):
        self.account()
        self.troubles.remove(trouble)
        self.ready.succeed()
        self.ready = self.env.event()

    def wear(self, fitters):
        ups = [0, *self.times("up")]
        for up, down, repair in zip(ups, self.times("down"), self.drawn("down"), strict=False):
            yield self.env.timeout(down - up)
            self.note("down")
            self.stop("broken", self.stage.on_failure)
            with fitters.request() as fitter:
                yield fitter
                yield self.env.timeout(repair)
            self.note("up")
            self.start("broken")

    def shifts(self):
        while True:
            yield self.env.timeout(self.stage.closes * HOUR)
            self.stop("off_shift", self.stage.shift_end)
            yield self.env.timeout((24 - self.stage.closes) * HOUR)
            self.start("off_shift")


def in_simpy(stages, fitters, rows, warm_up):
    env = simpy.Environment()
    crew = simpy.Resource(env, fitters)
    operators = simpy.Resource(env)
    stores = [None, *(simpy.Store(env, stage.room) for stage in stages[1:]), simpy.Store(env)]
    machines = []
    for index, stage in enumerate(stages):
        for who in range(10 * index, 10 * index + stage.machines):
            machine = Machine(env, stage, who, rows[who], warm_up)
            env.process(machine.produce(stores[index], stores[index + 1], operators))
            env.process(machine.wear(crew))
            env.process(machine.shifts())
            machines.append(machine)
    env.run(END)
    for machine in machines:
        machine.account()
    return machines, len(stores[-1].items)


@pytest.mark.parametrize("seed", SEEDS)
def test_pieces_pass_each_machine_when_they_do_in_simpy(seed):
    r = random.Random(seed)
    stages = [draw_stage(r) for _ in range(r.randint(2, 6))]
    fitters = r.randint(1, 3)
    warm_up = r.choice([0, 7, 22]) * HOUR
    result = simnode.run(scenario(seed, stages, fitters, warm_up))
    rows = defaultdict(list)
    for row in rows_of(result, "log"):
        rows[row["who"]].append(row)
    machines, made = in_simpy(stages, fitters, rows, warm_up)
    for machine in machines:
        for row, (time, what, piece) in zip(machine.rows, machine.log, strict=True):
            assert (row["what"], row["piece"]) == (what, piece)
            # Each side rounds the drawn times to nanoseconds.
            assert abs(row["time_ns"] - time) <= 100
        shares = result.results["time_shares"]["of"][machine.name]
        expected = {share: time / (END - warm_up) for share, time in machine.spent.items()}
        assert shares == pytest.approx(expected, abs=1e-9)
        assert sum(shares.values()) == pytest.approx(1, abs=1e-14)
    assert result.results["time_shares"]["order"] == [machine.name for machine in machines]
    assert result.results["yard"]["stock"]["level"]["last"] == made > 20
    assert not [warning for warning in result.warnings if "deadlock" in warning]
