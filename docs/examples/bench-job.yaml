# Workers of a benchmark on Kubernetes (docs/benchmarks.md). Push clusterspec/bench to your registry, and then:
#
#   kubectl create configmap bench-plan --from-file=plan.yaml
#   sed "s/START/$(date -u -d '+2 minutes' +%FT%TZ)/" bench-job.yaml | kubectl create -f -
#   kubectl wait --for=condition=complete --timeout=10m job/bench
#   for i in 0 1; do
#     kubectl logs --tail=-1 -l "job-name=bench,batch.kubernetes.io/job-completion-index=$i" > worker-$i.json
#   done
#   clusterspec bench merge worker-*.json
#
# Without --out, a worker only writes its report, so the log of the pod is the report.
apiVersion: batch/v1
kind: Job
metadata: {name: bench}
spec:
  completionMode: Indexed
  completions: 2 # the plan's workers
  parallelism: 2 # all at once
  backoffLimit: 0 # a restarted worker would be late
  template:
    spec:
      restartPolicy: Never
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {job-name: bench}}}
      containers:
        - name: worker
          image: registry.example.com/clusterspec/bench
          args: [worker, /plan/plan.yaml, --start, START, --destructive]
          resources: {requests: {cpu: "1"}, limits: {cpu: "1"}}
          volumeMounts: [{name: plan, mountPath: /plan}]
      volumes:
        - {name: plan, configMap: {name: bench-plan}}
