# A soak on Kubernetes: Redis, the soak coordinator, and any number of workers.
#
#   docker build -t wavetank .                          push it to a registry that the cluster uses
#   kubectl apply -f deploy/soak.yaml
#   kubectl scale deployment/wavetank-worker --replicas 20
#   kubectl logs -f job/wavetank-soak                   ends with the summary
#   kubectl delete job wavetank-soak                    before the next soak; change --seeds and --folder
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wavetank-redis
spec:
  replicas: 1
  selector:
    matchLabels: { app: wavetank-redis }
  template:
    metadata:
      labels: { app: wavetank-redis }
    spec:
      containers:
        - name: redis
          image: redis:7
          args: [--appendonly, 'yes']
          ports:
            - containerPort: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: wavetank-redis
spec:
  selector: { app: wavetank-redis }
  ports:
    - port: 6379
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: wavetank-soak
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 20Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: wavetank-soak
spec:
  # A rescheduled pod resumes the soak. A soak that exits with a verdict is not retried.
  backoffLimit: 20
  podFailurePolicy:
    rules:
      # A node drain interrupts the soak like Ctrl-C; it does not count towards backoffLimit.
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: 'True' }]
      - action: FailJob
        onExitCodes: { operator: In, values: [1, 2, 3, 4, 5] }
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 60
      securityContext: { fsGroup: 1000 }
      # The soak waits only 30 s for Redis, and pulling its image can take longer.
      initContainers:
        - name: wait-for-redis
          image: redis:7
          command: [sh, -c, 'until redis-cli -h wavetank-redis ping; do sleep 1; done']
      containers:
        - name: soak
          image: wavetank
          imagePullPolicy: IfNotPresent
          args:
            - soak
            - --queue=redis://wavetank-redis:6379
            - --seeds=1..100000
            - --for=8h
            - --max-unknown=0.1%
            - --out=/store
            - --folder=/store/soak/night
          volumeMounts:
            - { name: store, mountPath: /store }
      volumes:
        - name: store
          persistentVolumeClaim: { claimName: wavetank-soak }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wavetank-worker
spec:
  replicas: 3
  selector:
    matchLabels: { app: wavetank-worker }
  template:
    metadata:
      labels: { app: wavetank-worker }
    spec:
      terminationGracePeriodSeconds: 60
      containers:
        - name: worker
          image: wavetank
          imagePullPolicy: IfNotPresent
          args: [worker, --queue=redis://wavetank-redis:6379, --jobs=2]
          resources:
            requests: { cpu: '2', memory: 4Gi }
            limits: { memory: 6Gi }
