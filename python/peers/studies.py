"""Generates studies of queues, and writes them as scenarios."""

import random
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from simpy_queues import Rules

DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]
# In nanoseconds.
MINUTE = 60 * 10**9
# In minutes. All steps of tables are multiples of it.
STEP = 30


@dataclass(frozen=True)
class Timetable:
    """A step table, whose keys are minutes since midnight or since the beginning of Monday."""

    rows: dict[int, int]
    weekly: bool

    def at(self, clock: datetime) -> int:
        minute = 60 * clock.hour + clock.minute + (1440 * clock.weekday() if self.weekly else 0)
        passed = [key for key in self.rows if key <= minute]
        return self.rows[max(passed or self.rows)]

    def table(self, unit: str = "") -> dict[str, Any]:
        rows = {}
        for key, value in self.rows.items():
            day = DAYS[key // 1440] + " " if self.weekly else ""
            rows[f"{day}{key % 1440 // 60}:{key % 60:02}"] = f"{value}{unit}" if unit else value
        return {"repeat": "1 week" if self.weekly else "1 d", "rows": rows}


@dataclass(frozen=True)
class Empirical:
    """A distribution of minutes: observed ones if there are no shares, or a cumulative table."""

    minutes: list[int]
    shares: list[float] | None
    linear: bool

    def table(self) -> dict[str, Any]:
        between = {"between": "linear" if self.linear else "step"}
        values = [f"{value} min" for value in self.minutes]
        if self.shares is None:
            return between | {"observed": values}
        return between | {"rows": dict(zip(values, self.shares, strict=True))}


@dataclass(frozen=True)
class Site:
    name: str
    rota: Timetable
    closed_on: str | None
    rules: Rules

    def capacity(self, clock: datetime) -> int:
        return 0 if DAYS[clock.weekday()] == self.closed_on else self.rota.at(clock)

    def template(self) -> dict[str, Any]:
        staff: dict[str, Any] = {"is": "resource", "capacity": f"rota_{self.name}(now)"}
        staff["shift_end"] = self.rules.shift_end
        if self.rules.preemption is not None:
            staff["preemption"] = self.rules.preemption
        if self.rules.queue is not None:
            staff["queue"] = self.rules.queue
        rules = []
        if self.closed_on is not None:
            rules.append({"when": f"weekday == {self.closed_on}", "do": "staff.switch_off()"})
            rules.append({"when": f"weekday != {self.closed_on}", "do": "staff.switch_on()"})
        return {"parts": {"staff": staff}, "rules": rules}


@dataclass(frozen=True)
class Study:
    seed: int
    start: datetime
    # In minutes.
    warm_up: int
    end: int
    sites: list[Site]
    # Arrivals an hour, and their factor on each day of the week.
    demand: Timetable
    rush: list[float]
    # The weights of the priorities from 1, of the amounts from 1, and of the sites.
    mix: list[int]
    amounts: list[int]
    tastes: list[int]
    work: Empirical
    patience: Empirical | None
    # How a customer chooses a site: "shortest", "taste" or "fewest".
    choice: str
    # A customer goes away if so many wait at the chosen site.
    puts_off: int

    @property
    def lookahead(self) -> int:
        """In nanoseconds."""
        return 1000 * (self.seed % 2)

    def clock(self, nanoseconds: int) -> datetime:
        return self.start + timedelta(microseconds=nanoseconds // 1000)

    def draws(self) -> dict[str, str]:
        """Return what is drawn for each customer."""
        numbers = ", ".join(str(number) for number in range(len(self.tastes)))
        return {
            "grade": "choice(mix)",
            "size": f"choice(1, 2, 3, weights={self.amounts})",
            "taste": f"choice({numbers}, weights={self.tastes})" if self.tastes[1:] else "0",
            "work": "empirical(works)",
            "bears": "empirical(patiences)" if self.patience else "0 s",
        }

    def setting(self) -> dict[str, Any]:
        """Return the scenario without its platforms."""
        tables = {f"rota_{site.name}": site.rota.table() for site in self.sites}
        tables["demand"] = self.demand.table("/h")
        tables["rush"] = {"rows": dict(zip(DAYS, self.rush, strict=True))}
        tables["mix"] = {"rows": dict(enumerate(self.mix, 1))}
        tables["works"] = self.work.table()
        if self.patience:
            tables["patiences"] = self.patience.table()
        return {
            "model": "platforms",
            "seed": self.seed,
            "start": self.start.isoformat(),
            "end": f"{self.end} min",
            "lookahead": f"{self.lookahead} ns",
            "streams": "stable",
            "tables": tables,
        }

    def scenario(self) -> dict[str, Any]:
        street = {
            "vars": {"came": 0},
            "rules": [{"rate": RATE, "do": "came += 1; spawn(customer, number=came)"}],
        }
        templates = {f"{site.name}_site": site.template() for site in self.sites}
        sites = [{"template": f"{site.name}_site", "name": site.name} for site in self.sites]
        return self.setting() | {
            "warm_up": f"{self.warm_up} min",
            "templates": templates | {"street": street, "customer": self.customer()},
            "platforms": [*sites, {"template": "street"}],
        }

    def customer(self) -> dict[str, Any]:
        patience = "bears" if self.patience else "inf"
        arrival = ARRIVAL.format(puts_off=self.puts_off, patience=patience)
        columns = {name: name for name in ["number", *self.draws()]}
        rules: list[dict[str, Any]] = [
            {"on": "start", "record": "customers", "columns": columns},
            {"on": "start", "do": self.choosing() + arrival},
        ]
        for event in ["granted", "refused", "interrupted", "resumed", "released"]:
            what = "it.reason" if event in ["refused", "interrupted"] else f'"{event}"'
            columns = {"number": "number", "site": "it.owner.name", "what": what}
            rules.append({"on": f"turn.{event}", "record": "fates", "columns": columns})
        rules.append({"on": ["turn.released", "turn.refused"], "do": "remove()"})
        return {
            "vars": {"number": 0} | self.draws(),
            "parts": {"turn": {"is": "ticket", "for": "staff"}},
            "rules": rules,
        }

    def choosing(self) -> str:
        """Return a script that sets `best` to the chosen site."""
        if self.choice == "shortest":
            return "best = turn.shortest()\n"
        script = f"best = {self.sites[0].name}\n"
        for number, site in enumerate(self.sites[1:], 1):
            fewer = f"{site.name}.staff.waiting < best.staff.waiting"
            condition = fewer if self.choice == "fewest" else f"taste == {number}"
            script += f"if {condition}: best = {site.name}\n"
        return script


RATE = "demand(time_of_day) * rush(weekday)"

# At night the least urgent are promoted, and at the weekend work takes longer.
ARRIVAL = """\
count(hours, label=time_of_day // (1 h))
count(days, label=weekday)
rank = min(grade, 2) if time_of_day < 6 h else grade
needs = work * (1.5 if weekday in [Sat, Sun] else 1)
if best.staff.waiting >= {puts_off}:
  count(put_off); remove()
else:
  turn.request(at=best, priority=rank, amount=size, hold=needs, patience={patience})
"""


def draw_timetable(r: random.Random, weekly: bool, low: int, high: int) -> Timetable:
    keys = r.sample(range(0, 1440 * (7 if weekly else 1), STEP), r.randint(2, 12 if weekly else 4))
    rows = {key: r.randint(low, high) for key in keys}
    rows[keys[0]] = high
    return Timetable(rows, weekly)


def draw_empirical(r: random.Random, most: int) -> Empirical:
    linear = r.random() < 0.6
    values = range(5, most + 1, 5)
    if r.random() < 0.5:
        draw = r.sample if linear else r.choices
        return Empirical(draw(values, k=r.randint(2, 9)), None, linear)
    minutes = sorted(r.sample(values, r.randint(2, 6)))
    shares = [share / 100 for share in sorted(r.sample(range(1, 100), len(minutes) - 1))] + [1]
    if linear:
        shares[0] = 0
    return Empirical(minutes, shares, linear)


def draw_site(r: random.Random, name: str) -> Site:
    most = r.randint(1, 6)
    rules = Rules(
        shift_end=r.choice(["finish", "resume", "restart"]),
        preemption=r.choice([None, "resume", "restart"]),
        queue=r.choice([None, None, 0, 2, 6]),
        most=most,
    )
    rota = draw_timetable(r, r.random() < 0.4, r.choice([0, most // 2]), most)
    return Site(name, rota, r.choice([None, None, r.choice(DAYS)]), rules)


def draw_study(seed: int) -> Study:
    r = random.Random(seed)
    zone = timezone(timedelta(minutes=r.choice([0, 60, -300, 345])))
    start = datetime(2025, 1, 1, tzinfo=zone) + timedelta(days=r.randrange(365))
    sites = [draw_site(r, name) for name in ["north", "south", "west"][: r.randint(1, 3)]]
    servers = sum(site.rules.most for site in sites)
    return Study(
        seed=seed,
        start=start + timedelta(minutes=r.choice([0, r.randrange(1440)])),
        warm_up=r.choice([0, 1440, r.randrange(2880)]),
        end=r.randint(7, 9) * 1440,
        sites=sites,
        demand=draw_timetable(r, False, 1, 1 + servers * r.randint(1, 2)),
        rush=[r.choice([0.5, 1, 1.25]) for _ in DAYS],
        mix=[r.randint(1, 9) for _ in range(r.randint(2, 4))],
        amounts=r.choice([[1, 0, 0], [1, 0, 0], [6, 3, 1]]),
        tastes=[site.rules.most for site in sites],
        work=draw_empirical(r, 60),
        patience=r.choice([None, draw_empirical(r, 180)]),
        choice=r.choice(["shortest", "shortest", "taste", "fewest"]),
        puts_off=r.choice([4, 30]),
    )
