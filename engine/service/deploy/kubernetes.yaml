# Serves the dashboard, and sends alerts, from inside Kubernetes, with a read-only root, no capability and bounded memory.
#
# 1. Build the image with the Dockerfile next to this file, push it, and name it in `image`.
# 2. Put a clusters.yaml into a folder, with the files that it names. For alerts, add a file `webhook` with the address,
#    and for PagerDuty a file `pagerduty-key`. A file `heartbeat` has the address of a dead man's switch.
#
#      prod:
#        addresses: [https://consul-server:8501, consul-server:8301]
#        cidr: [10.1.0.0/16]
#        key-file: key.txt
#        token-file: token.txt
#        ca-file: ca.pem
#        client-cert-file: client.pem
#        client-key-file: client.key
#        tls-server-name: server.dc1.consul
#
# 3. kubectl -n NAMESPACE create secret generic lanekeeper --from-file=FOLDER
# 4. kubectl -n NAMESPACE apply -f kubernetes.yaml
# 5. kubectl -n NAMESPACE exec deploy/lanekeeper -- cat /state/dashboard-login
# 6. kubectl -n NAMESPACE port-forward deploy/lanekeeper 9460, or point an Ingress at the Service, and add --public-url.
#
# To rotate a gossip key or a token, update the Secret first, and give the kubelet two minutes. Lanekeeper needs no restart.
# To accept what you know: kubectl -n NAMESPACE exec deploy/lanekeeper -- lanekeeper accept --state-dir /state prod web-7
#
# Tested: an API server of Kubernetes 1.34 accepts the Deployment under the Pod Security level "restricted", and its arguments
# were run against real agents. It was not run by a kubelet.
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
          image: registry.example.com/lanekeeper:0.7.0
          args:
            - dashboard
            - --all
            - --clusters-file=/secret/clusters.yaml
            # With webhook in the Secret; the format is json, alertmanager, pagerduty, slack or teams:
            # - --webhook
            # - --webhook-format=slack
            # With heartbeat in the Secret:
            # - --heartbeat
            # - --public-url=https://lanekeeper.example.com
            - --state-dir=/state
            # In a cluster with only IPv6: [::]:9460
            - --listen=0.0.0.0:9460
            - --metrics=[$(POD_IP)]:9461
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: LANEKEEPER_WEBHOOK
              valueFrom: { secretKeyRef: { name: lanekeeper, key: webhook, optional: true } }
            - name: LANEKEEPER_PAGERDUTY_KEY
              valueFrom: { secretKeyRef: { name: lanekeeper, key: pagerduty-key, optional: true } }
            - name: LANEKEEPER_HEARTBEAT
              valueFrom: { secretKeyRef: { name: lanekeeper, key: heartbeat, optional: true } }
          ports: [{ name: page, containerPort: 9460 }, { name: metrics, containerPort: 9461 }]
          livenessProbe:
            httpGet: { path: /healthz, port: page }
            initialDelaySeconds: 10
            # A service that is only busy says so itself, and a restart would make that worse.
            timeoutSeconds: 10
            failureThreshold: 6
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
          secret: { secretName: lanekeeper }
        - name: state
          persistentVolumeClaim: { claimName: lanekeeper }
---
apiVersion: v1
kind: Service
metadata:
  name: lanekeeper
  labels: { app.kubernetes.io/name: lanekeeper }
spec:
  selector: { app.kubernetes.io/name: lanekeeper }
  ports: [{ name: page, port: 9460, targetPort: page }]
---
# The login, and what is remembered across restarts.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: lanekeeper
  labels: { app.kubernetes.io/name: lanekeeper }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
