# promtool test rules docs/observability/rollcall-alerts-test.yaml
rule_files:
  - rollcall-alerts.yaml
evaluation_interval: 15s
tests:
  - name: an instance that is not registered
    interval: 15s
    input_series:
      - series: rollcall_registration_registered{job="orders", instance="a:1", service="order-service", instance_id="o-1"}
        values: 1x8 0x20
    alert_rule_test:
      - alertname: RollcallInstanceNotRegistered
        eval_time: 2m
      - alertname: RollcallInstanceNotRegistered
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, job: orders, instance: "a:1", service: order-service, instance_id: o-1}
            exp_annotations:
              summary: "order-service: o-1 is not registered"
              description: "Callers do not find it. Does the registry answer a:1, and does it accept the token?"

  - name: an instance that finds itself unhealthy
    interval: 15s
    input_series:
      - series: rollcall_registration_healthy{job="orders", instance="a:1", service="order-service", instance_id="o-1"}
        values: 0x40
    alert_rule_test:
      - alertname: RollcallInstanceUnhealthy
        eval_time: 4m
      - alertname: RollcallInstanceUnhealthy
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: orders, instance: "a:1", service: order-service, instance_id: o-1}
            exp_annotations:
              summary: "order-service: o-1 finds itself unhealthy"
              description: "Its own health checks take it out of traffic. Its log has the reason."

  - name: heartbeats that fail, and what a registry in a test counts under the same name
    interval: 15s
    input_series:
      - series: rollcall_registry_heartbeats_total{job="orders", instance="a:1", service="order-service", outcome="success", error_type="none"}
        values: 0+2x20 40x20
      - series: rollcall_registry_heartbeats_total{job="orders", instance="a:1", service="order-service", outcome="failure", error_type="unavailable"}
        values: 0x20 0+2x20
      - series: rollcall_registry_heartbeats_total{job="mock", instance="m:1", outcome="failure"}
        values: 0+2x40
    alert_rule_test:
      - alertname: RollcallHeartbeatsFailing
        eval_time: 5m
      - alertname: RollcallHeartbeatsFailing
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: critical, job: orders, instance: "a:1", service: order-service}
            exp_annotations:
              summary: "order-service on a:1: 100% of its heartbeats fail"
              description: "Its lease runs out soon, or has. The tag error_type of rollcall_registry_heartbeats_total says why."

  - name: heartbeats that stop without a failure
    interval: 15s
    input_series:
      - series: rollcall_registration_registered{job="orders", instance="a:1", service="order-service", instance_id="o-1"}
        values: 1x80
      - series: rollcall_registry_heartbeats_total{job="orders", instance="a:1", service="order-service", outcome="success", error_type="none"}
        values: 0+1x20 20x60
    alert_rule_test:
      - alertname: RollcallHeartbeatsStopped
        eval_time: 9m
      - alertname: RollcallHeartbeatsStopped
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: critical, job: orders, instance: "a:1"}
            exp_annotations:
              summary: "a:1 of orders sends no heartbeat though it is registered"
              description: "A process that hangs. Take a thread dump and look for threads named rollcall-."

  - name: a snapshot that is stale, and a watch that is down
    interval: 15s
    input_series:
      - series: rollcall_discovery_snapshot_age_seconds{job="orders", instance="a:1", service="user-service"}
        values: 0+15x40
      - series: rollcall_discovery_watch_connected{job="orders", instance="a:1"}
        values: 0x40
    alert_rule_test:
      - alertname: RollcallSnapshotStale
        eval_time: 2m
      - alertname: RollcallWatchDown
        eval_time: 4m
      - alertname: RollcallSnapshotStale
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: orders, instance: "a:1", service: user-service}
            exp_annotations:
              summary: "a:1 heard of user-service 5m 0s ago"
              description: "Calls go on with what was known. Does the registry answer? Raise the limit with discoveryTtl."
      - alertname: RollcallWatchDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: orders, instance: "a:1"}
            exp_annotations:
              summary: "a:1 of orders gets no changes pushed"
              description: "It asks instead and hears later. Does a proxy in between cut long answers?"

  - name: instances that are retained or suspects, and none
    interval: 15s
    input_series:
      - series: rollcall_discovery_retained{job="orders", instance="a:1", service="user-service"}
        values: 0x8 2x20
      - series: rollcall_discovery_suspects{job="orders", instance="a:1", service="user-service"}
        values: 0x8 1x20
      - series: rollcall_discovery_retained{job="orders", instance="a:1", service="bill-service"}
        values: 0x28
      - series: rollcall_discovery_suspects{job="orders", instance="a:1", service="bill-service"}
        values: 0x28
    alert_rule_test:
      - alertname: RollcallInstancesNotHeardFrom
        eval_time: 2m
      - alertname: RollcallInstancesNotHeardFrom
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, job: orders, service: user-service}
            exp_annotations:
              summary: "orders calls 3 instances of user-service that the registry has not heard from"
              description: "Do their heartbeats reach the registry? They are kept for a while only; explain names them."

  - name: calls to a service without an instance, and one that is not called
    interval: 15s
    input_series:
      - series: rollcall_loadbalancer_misses_total{job="orders", instance="a:1", service="user-service"}
        values: 0x12 0+1x20
      - series: rollcall_loadbalancer_misses_total{job="orders", instance="a:1", service="bill-service"}
        values: 3x32
    alert_rule_test:
      - alertname: RollcallNoInstance
        eval_time: 3m
      - alertname: RollcallNoInstance
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: orders, service: user-service}
            exp_annotations:
              summary: "orders finds no instance of user-service: calls fail"
              description: "Is the name right? Are instances registered, up, and in the subset that the rules want?"

  - name: panic
    interval: 15s
    input_series:
      - series: rollcall_loadbalancer_panicking{job="orders", instance="a:1", service="user-service"}
        values: 0x8 1x20
    alert_rule_test:
      - alertname: RollcallPanic
        eval_time: 2m
      - alertname: RollcallPanic
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, job: orders, instance: "a:1", service: user-service}
            exp_annotations:
              summary: "a:1 calls ejected instances of user-service too"
              description: "The other instances are overloaded, or there are none. Fix the failing instances, or add capacity."

  - name: an instance that stays degraded, and one that recovers
    interval: 15s
    input_series:
      - series: rollcall_loadbalancer_degraded{job="orders", instance="a:1", service="user-service", instance_id="u-3"}
        values: 1x60
      - series: rollcall_loadbalancer_degraded{job="orders", instance="a:2", service="user-service", instance_id="u-3"}
        values: 1x60
      - series: rollcall_loadbalancer_degraded{job="orders", instance="a:1", service="user-service", instance_id="u-4"}
        values: 1x12 stale
    alert_rule_test:
      - alertname: RollcallInstanceDegraded
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: orders, service: user-service, instance_id: u-3}
            exp_annotations:
              summary: "orders avoids u-3 of user-service"
              description: "It fails, is slow or rejects every request for 2 callers. Their explain() says why."

  - name: retries that come near their budget, and others that do not
    interval: 15s
    input_series:
      - series: rollcall_client_attempts_seconds_count{job="orders", instance="a:1", service="user-service", kind="first", outcome="success"}
        values: 0+80x80
      - series: rollcall_client_attempts_seconds_count{job="orders", instance="a:1", service="user-service", kind="first", outcome="connection_error"}
        values: 0+20x80
      - series: rollcall_client_attempts_seconds_count{job="orders", instance="a:1", service="user-service", kind="retry", outcome="success"}
        values: 0+18x80
      - series: rollcall_client_attempts_seconds_count{job="bills", instance="b:1", service="user-service", kind="first", outcome="success"}
        values: 0+100x80
      - series: rollcall_client_attempts_seconds_count{job="bills", instance="b:1", service="user-service", kind="hedge", outcome="success"}
        values: 0+5x80
    alert_rule_test:
      - alertname: RollcallRetriesNearBudget
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: orders, service: user-service}
            exp_annotations:
              summary: "orders: 18% more attempts on user-service than calls"
              description: "The default budget ends at 20 %; failures reach callers from there on."

  - name: illegal entries
    interval: 15s
    input_series:
      - series: rollcall_discovery_refusals_total{job="orders", instance="a:1", service="user-service"}
        values: 0x8 2x20
      - series: rollcall_discovery_refusals_total{job="orders", instance="a:1", service="bill-service"}
        values: 0x28
    alert_rule_test:
      - alertname: RollcallEntriesRefused
        eval_time: 2m
      - alertname: RollcallEntriesRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: orders, service: user-service}
            exp_annotations:
              summary: "The registry lists illegal instances of user-service"
              description: "orders dropped them: a bad host, port or metadata. Its log has one of them. Who registers these?"
