# Prometheus rules for processes that use Rollcall. See ../observability.md.
# Labels job and instance are Prometheus' own: the process. service is the service that it registers or calls.
groups:
  - name: rollcall
    rules:
      - alert: RollcallInstanceNotRegistered
        expr: rollcall_registration_registered == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.service }}: {{ $labels.instance_id }} is not registered"
          description: "Callers do not find it. Does the registry answer {{ $labels.instance }}, and does it accept the token?"

      - alert: RollcallInstanceUnhealthy
        expr: rollcall_registration_healthy == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.service }}: {{ $labels.instance_id }} finds itself unhealthy"
          description: "Its own health checks take it out of traffic. Its log has the reason."

      - alert: RollcallHeartbeatsFailing
        expr: |
          sum by (job, instance, service) (rate(rollcall_registry_heartbeats_total{error_type!="", outcome="failure"}[2m]))
            /
          sum by (job, instance, service) (rate(rollcall_registry_heartbeats_total{error_type!=""}[2m]))
            > 0.3
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }}: {{ $value | humanizePercentage }} of its heartbeats fail"
          description: "Its lease runs out soon, or has. The tag error_type of rollcall_registry_heartbeats_total says why."

      - alert: RollcallHeartbeatsStopped
        expr: |
          sum by (job, instance) (rollcall_registration_registered) > 0
            unless
          sum by (job, instance) (increase(rollcall_registry_heartbeats_total{error_type!=""}[5m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} sends no heartbeat though it is registered"
          description: "A process that hangs. Take a thread dump and look for threads named rollcall-."

      - alert: RollcallSnapshotStale
        expr: rollcall_discovery_snapshot_age_seconds > 120
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} heard of {{ $labels.service }} {{ $value | humanizeDuration }} ago"
          description: "Calls go on with what was known. Does the registry answer? Raise the limit with discoveryTtl."

      - alert: RollcallWatchDown
        expr: rollcall_discovery_watch_connected == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} gets no changes pushed"
          description: "It asks instead and hears later. Does a proxy in between cut long answers?"

      - alert: RollcallInstancesNotHeardFrom
        expr: max by (job, service) (rollcall_discovery_retained + rollcall_discovery_suspects) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} calls {{ $value }} instances of {{ $labels.service }} that the registry has not heard from"
          description: "Do their heartbeats reach the registry? They are kept for a while only; explain names them."

      - alert: RollcallNoInstance
        expr: sum by (job, service) (rate(rollcall_loadbalancer_misses_total[2m])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} finds no instance of {{ $labels.service }}: calls fail"
          description: "Is the name right? Are instances registered, up, and in the subset that the rules want?"

      - alert: RollcallPanic
        expr: rollcall_loadbalancer_panicking == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} calls ejected instances of {{ $labels.service }} too"
          description: "The other instances are overloaded, or there are none. Fix the failing instances, or add capacity."

      - alert: RollcallInstanceDegraded
        expr: count by (job, service, instance_id) (max_over_time(rollcall_loadbalancer_degraded[2m]))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} avoids {{ $labels.instance_id }} of {{ $labels.service }}"
          description: "It fails, is slow or rejects every request for {{ $value }} callers. Their explain() says why."

      - alert: RollcallRetriesNearBudget
        expr: |
          sum by (job, service) (rate(rollcall_client_attempts_seconds_count{kind=~"retry|hedge"}[5m]))
            /
          sum by (job, service) (rate(rollcall_client_attempts_seconds_count{kind="first"}[5m]))
            > 0.15
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanizePercentage }} more attempts on {{ $labels.service }} than calls"
          description: "The default budget ends at 20 %; failures reach callers from there on."

      - alert: RollcallEntriesRefused
        expr: sum by (job, service) (increase(rollcall_discovery_refusals_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The registry lists illegal instances of {{ $labels.service }}"
          description: "{{ $labels.job }} dropped them: a bad host, port or metadata. Its log has one of them. Who registers these?"
