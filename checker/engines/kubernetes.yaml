# Grades a class on Kubernetes: an Indexed Job grades five shards, and a second Job merges them.
#
#   kubectl create namespace grading
#   kubectl -n grading create secret generic course-secret --from-file=secret=SECRET
#   kubectl -n grading apply -f checker/engines/kubernetes.yaml
#   kubectl -n grading wait --for=condition=ready pod/files
#   kubectl -n grading cp SUBMISSIONS files:/class/submissions
#   kubectl -n grading patch job grade --patch '{"spec":{"suspend":false}}'
#   kubectl -n grading wait --for=condition=complete --timeout=4h job/grade
#   kubectl -n grading patch job grade-merge --patch '{"spec":{"suspend":false}}'
#   kubectl -n grading wait --for=condition=complete --timeout=1h job/grade-merge
#   kubectl -n grading cp files:/class/grades grades
#
# SUBMISSIONS is a folder with one folder or zip archive per student. Both Jobs start suspended, because Kubernetes cannot run
# Jobs in order.
# Build the image with checker/engines/Containerfile. Fields: https://kubernetes.io/docs/concepts/workloads/controllers/job/
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: class
spec:
  # Shards run on several nodes. On a cluster with one node, ReadWriteOnce is enough.
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 10Gi
---
# `kubectl cp` needs a running pod that mounts the volume.
apiVersion: v1
kind: Pod
metadata:
  name: files
spec:
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: files
      image: REGISTRY/faultline
      command: [sleep, infinity]
      resources:
        requests: {cpu: 100m, memory: 64Mi}
        limits: {memory: 256Mi}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
      volumeMounts:
        - {name: class, mountPath: /class}
  volumes:
    - name: class
      persistentVolumeClaim:
        claimName: class
---
apiVersion: batch/v1
kind: Job
metadata:
  name: grade
spec:
  suspend: true
  completionMode: Indexed
  # The number of shards. SHARDS below must be the same.
  completions: 5
  parallelism: 5
  # If the pod of a shard is evicted or some result has no verdict, the shard is restarted, up to three times. It continues
  # where it stopped, because its folder is on the volume. Other shards are not affected. Generally available since 1.33, on
  # by default since 1.29:
  # https://kubernetes.io/blog/2025/05/13/kubernetes-v1-33-jobs-backoff-limit-per-index-goes-ga
  backoffLimitPerIndex: 3
  template:
    spec:
      # Required by backoffLimitPerIndex.
      restartPolicy: Never
      # The pods do not need access to the cluster.
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        # Lets the group of the checker's user read the volume and the secret.
        fsGroup: 1000
        seccompProfile:
          # The runtime's default profile. It must allow the landlock_* calls, as containerd and Docker do. See README.md.
          type: RuntimeDefault
      containers:
        - name: grade
          image: REGISTRY/faultline
          # Indexes start at 0, shards at 1.
          command:
            - bash
            - -euc
            - |
              shard=$((JOB_COMPLETION_INDEX + 1))
              exec cargo checker grade /class/submissions/* --course-secret /secret/secret \
                --shard "$shard/$SHARDS" --jobs 2 --out "/class/grades/shard-$shard"
          env:
            - name: SHARDS
              value: "5"
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: class, mountPath: /class}
            - {name: course-secret, mountPath: /secret, readOnly: true}
      volumes:
        - name: class
          persistentVolumeClaim:
            claimName: class
        - name: course-secret
          secret:
            secretName: course-secret
            # With fsGroup, the group can read it, too.
            defaultMode: 0400
---
apiVersion: batch/v1
kind: Job
metadata:
  name: grade-merge
spec:
  suspend: true
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: merge
          image: REGISTRY/faultline
          command:
            - bash
            - -euc
            - exec cargo checker grade merge /class/grades/shard-* --course-secret /secret/secret --out /class/grades
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: class, mountPath: /class}
            - {name: course-secret, mountPath: /secret, readOnly: true}
      volumes:
        - name: class
          persistentVolumeClaim:
            claimName: class
        - name: course-secret
          secret:
            secretName: course-secret
            defaultMode: 0400
