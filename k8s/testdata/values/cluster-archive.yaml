shape: cluster
ranks: 5
cluster: {expect: 3, archive: true, size: 100Gi, storageClass: fast, serviceType: NodePort}
security: {enabled: false}
