scenario: {location: inputs/town.simnode}
storage: {url: "s3://bucket/runs/?region=eu-west-1&endpoint=http://minio:9000", credentialsSecret: s3}
security: {existingSecret: keys}
podDisruptionBudget: {enabled: false}
