# The agent in the pod of a TSA that listens on 127.0.0.1:8080. Replace both images and the TSA's settings with yours.
#
# A StatefulSet gives each pod a volume of its own, and ends a pod before it starts the next. The rolling update of a Deployment would
# hang, because the new agent waits for the lock that the old one holds.
#
# docs/guides/containers.md says how to join.
apiVersion: v1
kind: ConfigMap
metadata: { name: taa-agent }
data:
  agent.yaml: |
    gate: { listen: 0.0.0.0:8318, tsa: 'http://127.0.0.1:8080/tsa' }
    status: 0.0.0.0:7410
---
apiVersion: v1
kind: Service
metadata: { name: tsa }
spec:
  selector: { app: tsa }
  ports: [{ name: gate, port: 8318 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: tsa }
spec:
  serviceName: tsa
  selector: { matchLabels: { app: tsa } }
  template:
    metadata: { labels: { app: tsa } }
    spec:
      automountServiceAccountToken: false
      # With the default policy, every start would make the private key readable for the group.
      securityContext: { fsGroup: 65532, fsGroupChangePolicy: OnRootMismatch }
      containers:
        - name: tsa
          image: registry.example.jp/tsa
        - name: agent
          image: registry.example.jp/taa-agent
          readinessProbe: { httpGet: { path: /healthz, port: 7410 }, periodSeconds: 2 }
          # Without the delay, a busy machine may end the agent while it starts.
          livenessProbe: { httpGet: { path: /livez, port: 7410 }, initialDelaySeconds: 60, timeoutSeconds: 5 }
          securityContext:
            { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: state, mountPath: /var/lib/taa-agent }
            - { name: configuration, mountPath: /etc/taa-agent }
            - { name: chrony, mountPath: /etc/chrony, readOnly: true }
        # It waits for input that never comes, so that there is a running container for kubectl exec.
        - name: join
          image: registry.example.jp/taa-agent
          args: [enrol, '-']
          stdin: true
          volumeMounts: [{ name: state, mountPath: /var/lib/taa-agent }]
      volumes:
        - { name: configuration, configMap: { name: taa-agent } }
        # The agent stays closed until the machine's chrony.conf has "maxslewrate 500" or less. Where pods may not mount this folder,
        # remove the volume; the tokens of an outage then stay unconfirmed.
        - { name: chrony, hostPath: { path: /etc/chrony, type: Directory } }
  volumeClaimTemplates:
    - metadata: { name: state }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 20Gi } } }
