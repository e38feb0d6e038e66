"""Prints random terrains with enclosed voids, and what gdal_fillnodata makes of them.

filled.py FIRST END makes a terrain for each seed.
"""

import json
import sys

import numpy as np
from osgeo import gdal

NO_DATA = -9999


def case(seed):
    draw = np.random.default_rng(seed)
    rows, columns = (int(n) for n in draw.integers(40, 80, 2))
    waves = np.hypot(*np.meshgrid(np.fft.fftfreq(columns), np.fft.fftfreq(rows)))
    spectrum = np.fft.fft2(draw.normal(size=waves.shape)) / np.maximum(waves, 0.02) ** 2
    truth = np.fft.ifft2(spectrum).real
    truth = (500 + 1000 * (truth - truth.min()) / np.ptp(truth)).round(1)
    j, i = np.indices(truth.shape)
    void = np.zeros(truth.shape, bool)
    for _ in range(draw.integers(1, 8)):
        width, height = draw.uniform(1, 9, 2)
        east, north = i - draw.integers(10, columns - 10), j - draw.integers(10, rows - 10)
        void |= np.hypot(east / width, north / height) < 1
    image = gdal.GetDriverByName("MEM").Create("", columns, rows, 1, gdal.GDT_Float32)
    band = image.GetRasterBand(1)
    band.SetNoDataValue(NO_DATA)
    band.WriteArray(np.where(void, NO_DATA, truth))
    gdal.FillNodata(band, None, 100, 0, ["TEMP_FILE_DRIVER=MEM"])  # the program's defaults
    return {
        "Columns": columns,
        "Truth": truth.ravel().tolist(),
        "GDAL": band.ReadAsArray().ravel().tolist(),
        "Voids": np.flatnonzero(void).tolist(),
    }


gdal.UseExceptions()
json.dump([case(seed) for seed in range(int(sys.argv[1]), int(sys.argv[2]))], sys.stdout)
