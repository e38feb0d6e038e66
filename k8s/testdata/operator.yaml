# Unlike those in the directory values, these need the Prometheus Operator in the cluster.
shape: cluster
labels: {team: a}
monitoring: {podMonitor: true, prometheusRule: true, dashboard: true, interval: 1m, labels: {release: prometheus, team: b}}
