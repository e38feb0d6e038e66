# A tumour that grows from one cell. Every nine days, all cells and the oxygen are written to Parquet files.
model: tumour
title: A tumour grows from one cell
end: 54 d
record: {agents: 9 d}

titles:
  cells: {title: Cells at the end, rank: 1, doc: The living and the dead cells together.}
  dead: {title: Dead cells, rank: 2, doc: The cells that have lacked oxygen for too long.}
  radius_mm: {title: Radius, unit: mm, rank: 3, doc: The distance of the farthest cell from the first.}
  series.cells: Cells
