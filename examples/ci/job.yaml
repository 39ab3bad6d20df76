# A Kubernetes job for a sweep. examples/ci/README.md in dst's repository explains it.
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 0 # a failed seed would fail again
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: sweep
          image: $IMAGE
          command: ["./store.test", "-dst.seeds=100000", "-dst.shrink=0", "-dst.json=-"]
          resources:
            limits: { cpu: "2", memory: 10Gi }
          env:
            - name: DST_PARTS
              value: "8"
            - name: DST_WORKERS
              valueFrom: { resourceFieldRef: { resource: limits.cpu } }
