# One node, in the Kubernetes of its site. Sites must not share a Kubernetes: they would share its failures and its administrators.
# Change what is marked CHANGE, and follow docs/guides/containers.md.
#
# Keys, data and backups are directories of the machine, so deleting these objects or their namespace deletes none of them.
#
# WHAT TIME NEEDS. A container has no clock of its own, so all that docs/guides/operator.md asks of a host holds for the machine below it:
# - Its chronyd runs with deploy/chrony.conf, and has settled before the first start. Where you cannot configure it, as in most managed
#   services, nothing bounds the rate of the clock that taad measures by, and the intervals that it certifies may be false.
# - The machine is neither paused nor migrated while it runs, and the container is never checkpointed.
# - The runtime is one that shares the host's kernel (runc, crun). A sandbox or a small virtual machine has another clock.
# The rest is said below, where it is set.

apiVersion: v1
kind: Namespace
metadata:
  name: taa
  labels:
    # For the network, the loopback and the paths of the host. In everything else the pods keep to "restricted".
    pod-security.kubernetes.io/enforce: privileged
---
# A local disk, which also ties the node to its machine: with that go its address and its oscillator.
apiVersion: v1
kind: PersistentVolume
metadata: { name: taad-data }
spec:
  local: { path: /var/lib/taad } # CHANGE: a directory that exists
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [tokyo-1] }] # CHANGE
  capacity: { storage: 100Gi }
  accessModes: [ReadWriteOnce]
  claimRef: { namespace: taa, name: taad-data }
  # Evidence outlives everything in this file.
  persistentVolumeReclaimPolicy: Retain
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: taad-data, namespace: taa }
spec:
  volumeName: taad-data
  storageClassName: ''
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 100Gi } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: taad, namespace: taa }
spec:
  # Never more: a copy would vote a second time.
  replicas: 1
  serviceName: taad
  selector: { matchLabels: { app.kubernetes.io/name: taad } }
  # A new image restarts nothing. When the other sites are ready: kubectl -n taa delete pod taad-0
  updateStrategy: { type: OnDelete }
  template:
    metadata: { labels: { app.kubernetes.io/name: taad } }
    spec:
      # Every proxy, tunnel and address translation on the way to a source or a TSA adds delay, and so widens each interval. And chronyd
      # answers on the host's loopback only. The addresses under "listen" in taad.yaml are those of the machine.
      hostNetwork: true
      dnsPolicy: Default
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: taad
          image: localhost/taad:0.18.0 # CHANGE: where you have pushed it, with its digest
          args: [--config, /etc/taad/taad.yaml]
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            # Not even SYS_TIME: taad never sets the host's clock.
            capabilities: { drop: [ALL] }
          # No limit on processors: it would freeze the node for the rest of each 100 ms, also in the middle of a measurement. A pod
          # cannot raise its priority as the systemd unit does, so request processors that are really free.
          resources:
            requests: { cpu: 2, memory: 2Gi }
          # No probe that restarts: a node that is not ready mostly waits for others, or for time, and each start uses up questions
          # that a public time server allows. One that cannot go on ends by itself.
          readinessProbe:
            # Asks /readyz wherever "listen.metrics" is: on loopback at first, and on an address that Prometheus reaches once you use that.
            exec: { command: [taad, ready, --config, /etc/taad/taad.yaml] }
            periodSeconds: 30
            timeoutSeconds: 10
          volumeMounts:
            - { name: data, mountPath: /var/lib/taad }
            - { name: site, mountPath: /etc/taad }
            - { name: machine-id, mountPath: /etc/machine-id, readOnly: true }
            - { name: chrony, mountPath: /etc/chrony, readOnly: true }
            - { name: backup, mountPath: /var/backups/taad }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: taad-data } }
        # Not a Secret, which would vanish with the namespace, and in which taad could neither make a new key nor destroy an old one.
        - { name: site, hostPath: { path: /etc/taad, type: Directory } }
        # taad remembers the rate of the oscillator only on the machine where it measured it. The file of the image is empty: with
        # that the host is unknown, and every start begins with the widest bound.
        - { name: machine-id, hostPath: { path: /etc/machine-id, type: File } }
        # taad checks how fast chronyd may slew, in chrony.conf and conf.d. Also mount whatever they include from elsewhere; otherwise
        # taad reports that the slew bound is not known.
        - { name: chrony, hostPath: { path: /etc/chrony, type: Directory } }
        # CHANGE: on another disk.
        - { name: backup, hostPath: { path: /var/backups/taad, type: Directory } }
        - { name: tmp, emptyDir: {} }
---
# Draining the machine waits until somebody has looked at the other sites, and deleted the pod.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: taad, namespace: taa }
spec:
  maxUnavailable: 0
  selector: { matchLabels: { app.kubernetes.io/name: taad } }
