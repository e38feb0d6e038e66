shape: cluster
