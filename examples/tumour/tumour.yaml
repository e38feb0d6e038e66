# A tumour that grows from one cell. Every ten days, all cells are written to Parquet files.
model: tumour
end: 60 d
record: {agents: 10 d}
