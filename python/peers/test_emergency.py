"""Compares the built-in emergency department with one in SimPy that has its own random numbers."""

import random

import numpy as np
import pytest
import simpy
from scipy import stats

import simnode

# In minutes, like all times here.
HOUR = 60
DAY = 24 * HOUR
WARM_UP, END = 7 * DAY, 63 * DAY
REPLICATIONS = 40
# The most patients an hour.
PEAK = 8
TREATMENT = {1: 90, 2: 55, 3: 35}


def patients_an_hour(now):
    hour = now % DAY / HOUR
    return 2.5 if hour < 8 else 8 if hour < 18 else 6 if hour < 22 else 3


class Department:
    def __init__(self, seed, day_doctors, night_doctors, nurses, demand):
        self.env = simpy.Environment()
        self.random = random.Random(seed)
        self.nurses = simpy.Resource(self.env, nurses)
        self.doctors = simpy.PriorityResource(self.env, day_doctors)
        self.seen = {name: [] for name in ["nurse", "doctor", "in_time", "left", "stay", "urgent"]}
        for _ in range(day_doctors - night_doctors):
            self.env.process(self.day_doctor())
        self.env.process(self.arrivals(demand))

    def day_doctor(self):
        """A request before all patients takes the first doctor who finishes off duty."""
        morning = 8 * HOUR
        while True:
            with self.doctors.request(priority=0):
                yield self.env.timeout(morning - self.env.now)
            yield self.env.timeout(14 * HOUR)
            morning += DAY

    def arrivals(self, demand):
        while True:
            yield self.env.timeout(self.random.expovariate(PEAK * demand / HOUR))
            if self.random.random() < patients_an_hour(self.env.now) / PEAK:
                self.env.process(self.patient())

    def patient(self):
        came = self.env.now
        grade = self.random.choices([1, 2, 3], [10, 35, 55])[0]
        with self.nurses.request() as nurse:
            yield nurse
            self.observe("nurse", self.env.now - came)
            yield self.env.timeout(self.random.uniform(4, 12))
        graded = self.env.now
        with self.doctors.request(priority=grade) as doctor:
            bears = self.random.uniform(2 * HOUR, 8 * HOUR) if grade == 3 else END
            yield doctor | self.env.timeout(bears)
            if not doctor.triggered:
                self.observe("left", 1)
                self.observe("in_time", 0)
                return
            self.observe("doctor", self.env.now - graded)
            yield self.env.timeout(self.random.expovariate(1 / TREATMENT[grade]))
        stay = self.env.now - came
        self.observe("left", 0)
        self.observe("in_time", stay <= 4 * HOUR)
        self.observe("stay", stay)
        if grade == 1:
            self.observe("urgent", stay)

    def observe(self, name, value):
        if self.env.now >= WARM_UP:
            self.seen[name].append(value)

    def results(self):
        """Return them under the names and in the units of the columns of a sweep."""
        self.env.run(END)
        return {
            "within_four_hours": 100 * np.mean(self.seen["in_time"]),
            "left_unseen": 100 * np.mean(self.seen["left"]),
            "stay_p90": np.quantile(self.seen["stay"], 0.9),
            "urgent_stay": np.mean(self.seen["urgent"]),
            "in_time_count": len(self.seen["in_time"]),
            "department_nurses_wait_mean": 60 * np.mean(self.seen["nurse"]),
            "department_doctors_wait_mean": 60 * np.mean(self.seen["doctor"]),
        }


@pytest.mark.filterwarnings("ignore::simnode.SimnodeWarning")
@pytest.mark.parametrize(
    "changes", [{}, {"day_doctors": 7, "night_doctors": 2, "nurses": 3, "demand": 1.15}]
)
def test_the_emergency_department_agrees_with_simpy(changes):
    params = {"day_doctors": 6, "night_doctors": 3, "nurses": 2, "demand": 1} | changes
    vary = {name: [value] for name, value in params.items()}
    ours = simnode.sweep("emergency", vary, replications=REPLICATIONS).runs
    theirs = [Department(seed, **params).results() for seed in range(REPLICATIONS)]
    for name in theirs[0]:
        wanted = [results[name] for results in theirs]
        difference = stats.ttest_ind(ours[name], wanted, equal_var=False)
        low, high = difference.confidence_interval(0.999)
        print(f"{name}: {np.mean(ours[name]):.2f}, SimPy {np.mean(wanted):.2f}", end=", ")
        print(f"difference from {low:.2f} to {high:.2f}")
        assert low < 0 < high, name
