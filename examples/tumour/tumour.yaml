# A tumour that grows from one cell. Every nine days, all cells are written to Parquet files.
model: tumour
end: 54 d
record: {agents: 9 d}
