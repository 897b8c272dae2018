# Observes a secured Consul cluster from inside Kubernetes, with a read-only root, no capability and bounded memory.
#
# 1. Build the image with the Dockerfile next to this file, push it, and name it in `image`.
# 2. Name your cluster in `args`, and leave out the files that it doesn't need.
# 3. Put the other files into a folder. For alarms, add a file `webhook` with the address.
#    kubectl -n NAMESPACE create secret generic lanekeeper --from-file=FOLDER
# 4. kubectl -n NAMESPACE apply -f kubernetes.yaml
#
# To rotate the gossip key or the token, update the Secret first, and give the kubelet two minutes. Lanekeeper needs no restart.
# To accept what you know: kubectl -n NAMESPACE exec deploy/lanekeeper -- lanekeeper accept --state-dir /state consul-server:8301 web-7
#
# Tested: an API server of Kubernetes 1.34 accepts the Deployment, without its claim, under the Pod Security level "restricted", and its arguments
# were run against real agents, though not against a ring. It was not run by a kubelet.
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
          image: registry.example.com/lanekeeper:0.5.0
          args:
            - observe
            # The URL shows the leader and its followers. The gossip address shows the network, and the pods in --cidr.
            - https://consul-server:8501
            - consul-server:8301
            - --cidr=10.1.0.0/16
            - --key-file=/secret/key.txt
            - --token-file=/secret/token.txt
            - --ca-file=/secret/ca.pem
            - --client-cert-file=/secret/client.pem
            - --client-key-file=/secret/client.key
            - --tls-server-name=server.dc1.consul
            # For Loki, Tempo or Mimir, use the Service of their join_members instead, and their cluster_label if any:
            # - loki-memberlist:7946
            # - --ring
            # - --label=CLUSTER_LABEL
            # With webhook in the Secret; the format is json, alertmanager, slack or teams:
            # - --webhook
            # - --webhook-format=slack
            # - --cluster-name=NAME_OF_THIS_CLUSTER
            - --state-dir=/state
            - --metrics=[$(POD_IP)]:9461
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: LANEKEEPER_WEBHOOK
              valueFrom: { secretKeyRef: { name: lanekeeper, key: webhook, optional: true } }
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
          # With a subPath, the files would not follow the Secret.
          volumeMounts:
            [{ name: secret, mountPath: /secret, readOnly: true }, { name: state, mountPath: /state }]
      volumes:
        - name: secret
          secret: { secretName: lanekeeper, optional: true }
        - name: state
          persistentVolumeClaim: { claimName: lanekeeper }
---
# What the watcher remembers across restarts.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: lanekeeper
  labels: { app.kubernetes.io/name: lanekeeper }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
