"""Plots each policy's daily cases by age group: python plot.py out/policies-sweep cases.png"""

import sys
from pathlib import Path

import pandas as pd
from matplotlib.figure import Figure

AGE_GROUPS = ["young", "adult", "old"]


def plot(sweep: Path) -> Figure:
    curves = pd.read_parquet(sweep / "over_time.parquet")
    cases = curves[curves["series"] == "cases"]
    figure = Figure(figsize=(12, 4), layout="constrained")
    for axes, age_group in zip(figure.subplots(1, len(AGE_GROUPS)), AGE_GROUPS, strict=True):
        for policy, rows in cases[cases["label"] == age_group].groupby("params_policy"):
            day = rows["time_s"] / 86400
            axes.plot(day, rows["increase"], label=policy)
            axes.fill_between(day, rows["increase_low"], rows["increase_high"], alpha=0.3)
        axes.set(title=age_group, xlabel="day")
    figure.axes[0].set_ylabel("new cases: mean and confidence interval")
    figure.axes[0].legend()
    return figure


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    plot(Path(sys.argv[1])).savefig(sys.argv[2])
