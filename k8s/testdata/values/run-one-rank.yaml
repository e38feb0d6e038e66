ranks: 1
scenario: {location: inputs/town.simnode, seed: 0}
security: {enabled: false}
storage: {accessMode: ReadWriteOnce, size: 1Gi, storageClass: fast}
networkPolicy: {enabled: false}
topologySpreadConstraints: []
resources: null
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
