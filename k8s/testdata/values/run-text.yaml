# Text that YAML, templates or Kubernetes could take for something else.
scenario:
  name: town
  text: "  # {{ .Release.Name }}\n---\nmodel: phold\r\n\ttitle: \"Zürich\" \\ \U0001F30D\n\n"
  files:
    data/a b.csv: "x,y\n1,2"
    "no": ""
  seed: 123456789012
  set: ["title=$(HOME) $$ {{ x }}: #'\"\n- --insecure", "params.entities=1000"]
podAnnotations: {a: "yes", b: "1e3", c: "two\n---\nlines\n", d: "0x10", e: "", "y": "~"}
podLabels: {team: "007", app.kubernetes.io/name: other}
