# Observes gossip pools from inside a cluster, with a read-only root, no capability and bounded memory.
#
#   kubectl create secret generic lanekeeper --from-file=key.txt --from-literal=webhook=https://…
#   kubectl apply -f kubernetes.yaml
#
# `image` is one of your own: Node 20 with `npm install --global lanekeeper.tgz`, the package that `npm run package` writes.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lanekeeper
  labels: { app.kubernetes.io/name: lanekeeper }
spec:
  # Two would ask every pool twice.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: lanekeeper }
  template:
    metadata:
      labels: { app.kubernetes.io/name: lanekeeper }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9461" }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: lanekeeper
          image: registry.example.com/lanekeeper:0.1.0
          command: [lanekeeper, observe, consul-server:8301]
          args: [--key-file, /secret/key.txt, --metrics, "$(POD_IP):9461", --webhook]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: LANEKEEPER_WEBHOOK
              valueFrom: { secretKeyRef: { name: lanekeeper, key: webhook } }
          ports: [{ name: metrics, containerPort: 9461 }]
          livenessProbe:
            httpGet: { path: /metrics, port: metrics }
            initialDelaySeconds: 10
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: secret, mountPath: /secret, readOnly: true }]
      volumes:
        - name: secret
          secret: { secretName: lanekeeper, items: [{ key: key.txt, path: key.txt }] }
