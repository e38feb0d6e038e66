"""Writes radars whose range_for must give the ratios that SciPy finds by integration.

Usage: peer_swerling.py DIR FIRST END
"""

import json
import math
import pathlib
import random
import sys

from scipy import integrate, stats


def detection(swerling: int, pulses: int, pfa: float, snr: float) -> float:
    threshold = stats.chi2.isf(pfa, 2 * pulses)

    def steady(total: float) -> float:
        return float(stats.ncx2.sf(threshold, 2 * pulses, 2 * total))

    if swerling == 0:
        return steady(pulses * snr)
    shape = [1, pulses, 2, 2 * pulses][swerling - 1]
    fluctuation = stats.gamma(shape, scale=pulses * snr / shape)
    return float(
        integrate.quad(lambda u: steady(fluctuation.ppf(u)), 0, 1, epsabs=1e-10, limit=200)[0]
    )


def scenario(directory: pathlib.Path, seed: int) -> dict[str, object]:
    r = random.Random(seed)
    swerling, pulses, pfa = seed % 5, r.choice([1, 2, 10, 64, 1000]), 10 ** r.uniform(-12, -2)
    probability = 0.0
    while not 0.05 < probability < 0.995:
        snr = 10 ** r.uniform(-1.5, 2.5)
        probability = detection(swerling, pulses, pfa, snr)
    wavelength, noise = 299792458 / 1e9, 1.380649e-23 * 290 * 1e6
    distance = (1e6 * wavelength**2 / ((4 * math.pi) ** 3 * noise * snr)) ** 0.25
    path = directory / f"{seed}.yaml"
    path.write_text(f"""model: platforms
end: 1 s
templates:
  site:
    parts:
      radar: {{is: sensor, power: 1 MW, frequency: 1 GHz, bandwidth: 1 MHz, every: 2 s,
        swerling: {swerling}, pulses: {pulses}, pfa: {pfa:.15e}}}
    rules: [{{on: start, do: "observe(design, radar.range_for(1 m2, {probability:.15f}))"}}]
platforms: [{{template: site}}]
""")
    return {
        "Name": str(seed),
        "Path": str(path),
        "Results": {"design.mean": [distance, distance * 1e-6]},
    }


if __name__ == "__main__":
    json.dump(
        [
            scenario(pathlib.Path(sys.argv[1]), seed)
            for seed in range(int(sys.argv[2]), int(sys.argv[3]))
        ],
        sys.stdout,
    )
