"""Stations with shifts, priorities and pre-emption in SimPy, as in docs/guides/queues.md.

Times are whole nanoseconds, so that what coincides in simnode coincides here.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Generator
from dataclasses import dataclass, field
from typing import Any, Protocol, cast

import simpy
from simpy.events import EventPriority
from simpy.resources.resource import Preempted, PriorityRequest

Steps = Generator[simpy.Event, Any, None]


@dataclass(frozen=True)
class Customer:
    number: int
    priority: int
    amount: int
    work: int
    patience: int | None

    @property
    def place(self) -> tuple[int, int]:
        """The order of the queue. Holders are interrupted in the opposite order."""
        return self.priority, self.number


@dataclass(frozen=True)
class Rules:
    shift_end: str
    preemption: str | None
    queue: int | None
    # The greatest capacity of the rota.
    most: int


class Late(simpy.Event):
    """Happens at this instant, after all ordinary events and after Late events of a lower rank."""

    def __init__(self, env: simpy.Environment, rank: int) -> None:
        super().__init__(env)
        self._ok, self._value = True, None
        env.schedule(self, EventPriority(2 + rank))


class Staff(Protocol):
    """Grants requests. It interrupts a holder's process with a Preempted as the cause."""

    def request(self, customer: Customer) -> simpy.Event: ...

    def release(self, request: Any) -> None:
        """Give back what the request holds, or take it out of the queue."""

    def resize(self, capacity: int) -> None: ...


class StockStaff:
    """SimPy's own resource, in which requests of the first priority stand for those off duty.

    It knows no amounts, and no pre-emption while somebody works beyond the end of a shift.
    """

    def __init__(self, env: simpy.Environment, rules: Rules) -> None:
        self.rules = rules
        self.resource = simpy.PreemptiveResource(env, rules.most)
        self.off_duty: list[PriorityRequest] = []

    def request(self, customer: Customer) -> simpy.Event:
        return self.resource.request(customer.place, preempt=self.rules.preemption is not None)

    def release(self, request: PriorityRequest) -> None:
        request.cancel()
        self.resource.release(request)

    def resize(self, capacity: int) -> None:
        while len(self.off_duty) > self.rules.most - capacity:
            self.release(self.off_duty.pop())
        while len(self.off_duty) < self.rules.most - capacity:
            preempt = self.rules.shift_end != "finish"
            self.off_duty.append(self.resource.request((-1, 0), preempt=preempt))


class Request(simpy.Event):
    def __init__(self, env: simpy.Environment, customer: Customer) -> None:
        super().__init__(env)
        self.customer = customer
        self.process = env.active_process


class SharedStaff:
    """A resource of which a request needs some amount, and whose capacity changes."""

    def __init__(self, env: simpy.Environment, rules: Rules) -> None:
        self.env = env
        self.rules = rules
        self.capacity = 0
        self.queue: list[Request] = []
        self.holders: list[Request] = []
        self.shifts: simpy.Process | None = None

    def request(self, customer: Customer) -> simpy.Event:
        request = Request(self.env, customer)
        self.queue.append(request)
        self.review_later()
        return request

    def release(self, request: Request) -> None:
        (self.holders if request in self.holders else self.queue).remove(request)
        self.review_later()

    def resize(self, capacity: int) -> None:
        self.capacity = capacity
        self.shifts = self.env.active_process
        self.review_later()

    def review_later(self) -> None:
        Late(self.env, 0).callbacks.append(self.review)

    def review(self, _: simpy.Event) -> None:
        """Take one step. The next comes when those whom it interrupts are back in the queue."""
        self.holders.sort(key=lambda request: request.customer.place)
        if self.free() < 0 and self.rules.shift_end != "finish":
            self.interrupt_last(self.shifts)
            return
        if not self.queue:
            return
        first = min(self.queue, key=lambda request: request.customer.place)
        if first.customer.amount > self.free() + self.held_by_lesser(first.customer):
            return
        while first.customer.amount > self.free():
            self.interrupt_last(first.process)
        self.queue.remove(first)
        self.holders.append(first)
        first.succeed()
        self.review_later()

    def free(self) -> int:
        return self.capacity - sum(holder.customer.amount for holder in self.holders)

    def held_by_lesser(self, customer: Customer) -> int:
        """Return how much a customer can take from others."""
        if self.rules.preemption is None:
            return 0
        others = (holder.customer for holder in self.holders)
        return sum(other.amount for other in others if other.priority > customer.priority)

    def interrupt_last(self, by: simpy.Process | None) -> None:
        process = self.holders.pop().process
        assert process is not None
        process.interrupt(Preempted(by, usage_since=None, resource=self))


@dataclass
class Record:
    """What has happened at a station. Each entry of a history has a time and a value."""

    levels: Counter[str] = field(default_factory=Counter)
    history: dict[str, list[tuple[int, float]]] = field(default_factory=lambda: defaultdict(list))
    fates: dict[int, list[tuple[int, str]]] = field(default_factory=lambda: defaultdict(list))


class Station:
    def __init__(
        self, env: simpy.Environment, staff: Staff, rules: Rules, rota: Callable[[int], int]
    ) -> None:
        self.env = env
        self.staff = staff
        self.rules = rules
        self.rota = rota
        self.record = Record()
        self.shifts: simpy.Process | None = None

    def open(self, first_step: int, between_steps: int) -> None:
        self.shifts = self.env.process(self.follow_rota(first_step, between_steps))

    def follow_rota(self, wait: int, between_steps: int) -> Steps:
        while True:
            capacity = self.rota(int(self.env.now))
            self.staff.resize(capacity)
            self.change("capacity", capacity - self.record.levels["capacity"])
            yield self.env.timeout(wait)
            wait = between_steps

    def load(self) -> float:
        """Return the number by which the shortest queue is chosen."""
        levels = self.record.levels
        present = levels["waiting"] + levels["paused"] + levels["busy"]
        return present / levels["capacity"] if levels["capacity"] else float("inf")

    def visit(self, customer: Customer) -> Steps:
        came = self.env.now
        if customer.amount > self.rules.most:
            self.refuse(customer, "amount")
            return
        request = self.staff.request(customer)
        self.change("waiting", 1)
        yield request | Late(self.env, 1)
        limit = self.rules.queue
        is_full = limit is not None and self.record.levels["waiting"] > limit
        if not request.triggered and not is_full:
            patience = customer.patience
            yield request if patience is None else request | self.env.timeout(patience)
            self.observe("delayed", 1)
        elif request.triggered:
            self.observe("delayed", 0)
        self.change("waiting", -1)
        if not request.triggered:
            self.staff.release(request)
            self.refuse(customer, "full" if is_full else "patience")
            return
        self.observe("wait", (self.env.now - came) / 1e9)
        self.note(customer, "granted")
        yield from self.be_served(customer, request)

    def be_served(self, customer: Customer, request: simpy.Event) -> Steps:
        left = customer.work
        while True:
            began = int(self.env.now)
            self.change("busy", customer.amount)
            try:
                yield self.env.timeout(left)
                break
            except simpy.Interrupt as interrupt:
                shift_ends = cast(Preempted, interrupt.cause).by is self.shifts
            rule = self.rules.shift_end if shift_ends else self.rules.preemption
            left = customer.work if rule == "restart" else left - (int(self.env.now) - began)
            self.note(customer, "capacity" if shift_ends else "priority")
            self.observe("interrupted", 1)
            self.change("busy", -customer.amount)
            self.change("paused", 1)
            request = self.staff.request(customer)
            yield request
            self.change("paused", -1)
            self.note(customer, "resumed")
        self.change("busy", -customer.amount)
        self.staff.release(request)
        self.note(customer, "released")

    def refuse(self, customer: Customer, reason: str) -> None:
        self.observe("refused", 1)
        self.note(customer, reason)

    def note(self, customer: Customer, what: str) -> None:
        self.record.fates[customer.number].append((int(self.env.now), what))

    def observe(self, series: str, value: float) -> None:
        self.record.history[series].append((int(self.env.now), value))

    def change(self, gauge: str, by: int) -> None:
        self.record.levels[gauge] += by
        self.observe(gauge, self.record.levels[gauge])
