shape: sweep
workers: 2
scenario: {location: "s3://inputs/queue.simnode?region=eu-west-1", seed: 7}
sweep: {parts: 200, parallelism: 10, replications: 1000000, vary: ["params.servers=1,2,3"], allowManyPoints: true}
storage: {url: "s3://bucket", credentialsSecret: s3}
queueName: batch
