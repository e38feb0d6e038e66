apiVersion: v2
name: simnode
description: A simulation run, a parameter sweep or a standing cluster of simnode
type: application
# Both versions are generated from internal/base/version.
version: "1.4.0"
appVersion: "1.4.0"
# Jobs use podFailurePolicy and podReplacementPolicy.
kubeVersion: ">=1.29.0-0"
keywords: [simulation, batch]
