"""Compares the processor time in which simnode and pandas read a population.

    go test -c -o scenario.test ./scenario
    python scenario/testdata/population.py ./scenario.test DIRECTORY [ROWS]

It writes the tables to DIRECTORY. Each time is the least of five, in milliseconds.
"""

import os
import re
import subprocess
import sys
import time
import timeit
from functools import partial
from pathlib import Path

import numpy as np
import pandas as pd

program = sys.argv[1]
directory = Path(sys.argv[2]).resolve()
rows = int(sys.argv[3]) if len(sys.argv) > 3 else 250_000

random = np.random.default_rng(1)
index = np.arange(rows)
plain = {
    "x": random.uniform(0, 300e3, rows).round(3),
    "y": random.uniform(0, 300e3, rows).round(3),
    "age": random.integers(0, 90, rows),
    "household": index // 3,
    "work": np.where(random.random(rows) < 0.6, random.integers(0, rows // 20, rows), -1),
    "town": index // 5000,
}
role = random.choice(["pupil", "worker", "retired"], rows)
tables = {
    "plain": plain,
    "int-key": {"id": index, **plain, "role": role},
    "text-key": {"id": [f"p{i}" for i in index], **plain, "role": role},
}

directory.mkdir(parents=True, exist_ok=True)
for kind in "csv", "parquet":
    for name, columns in tables.items():
        path = directory / f"{name}.{kind}"
        getattr(pd.DataFrame(columns), f"to_{kind}")(path, index=False)
        read = partial(getattr(pd, f"read_{kind}"), path)
        seconds = min(timeit.repeat(read, timer=time.process_time, number=1, repeat=5))
        flags = ["-test.run=XXX", f"-test.bench=Population/{path.name}", "-test.benchtime=5x"]
        environment = {**os.environ, "POPULATION": str(directory)}
        output = subprocess.check_output([program, *flags], env=environment, text=True)
        times = re.findall(r"/(load|iterate|slice)\b.*\s(\S+) cpu-ms", output)
        print(f"{path.name:17} pandas {1000 * seconds:.0f}", *map(" ".join, times), sep="  ")
