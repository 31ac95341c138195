# Prometheus alerting rules for Converge, each with a runbook link. Load them with rule_files: [ converge.rules.yml ]
# The rules assume the job name "converge", as in docs/monitoring.md. converge.test.yml tests each rule.
groups:
  - name: converge
    rules:
      - alert: ConvergeNodeDown
        expr: up{job="converge"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is down"
          runbook: docs/troubleshooting.md#nodes-are-unreachable
      - alert: ConvergeClusterAbsent
        # With service discovery, a pod that does not run is no target, so it has no "up" of 0.
        expr: absent(up{job="converge"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus finds no Converge node; check that the pods run, and that the job is named converge"
          runbook: docs/troubleshooting.md#nodes-are-unreachable
      - alert: ConvergeAlarm
        # Covers every alarm of the status, also those of later releases. The delay outlasts a rolling restart.
        expr: converge_alarms > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has the alarm {{ $labels.kind }}; run converge status for the details"
          runbook: docs/monitoring.md#alarms
      - alert: ConvergeNodeNotReady
        expr: converge_node_ready == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          runbook: docs/monitoring.md#health
      - alert: ConvergePartitionUnavailable
        expr: converge_partition_accepts_writes == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Partition {{ $labels.partition }} on {{ $labels.instance }} is closed or rejects writes; run converge status for the cause"
          runbook: docs/regions.md#when-a-partition-is-unavailable
      - alert: ConvergeWorkerUnreachable
        expr: max by (region) (converge_region_workers{state="unreachable"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} workers of the region {{ $labels.region }} are unreachable and have not been removed"
          runbook: docs/troubleshooting.md#a-worker-is-unreachable
      - alert: ConvergePartitionWithoutHost
        # The minimum, because a worker that is starting or cut off sees no host for any partition.
        expr: min by (region) (converge_region_partitions{state="unhosted"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions of the region {{ $labels.region }} have no host; run converge status for the cause"
          runbook: docs/troubleshooting.md#a-partition-has-no-host
      - alert: ConvergePartitionsMoveTooOften
        # The limit leaves room for a rolling restart, which moves each partition a few times.
        expr: |
          sum by (region) (increase(converge_region_partition_openings_total[30m]))
            / max by (region) (sum by (region, instance) (converge_region_partitions)) > 6
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Each partition of the region {{ $labels.region }} was opened {{ $value | humanize }} times in 30 minutes on average"
          runbook: docs/troubleshooting.md#partitions-move-too-often
      - alert: ConvergeDiskLow
        expr: converge_disk_low == 1 or predict_linear(converge_disk_free_bytes[1h], 4 * 3600) < 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} is almost full or will be full within four hours"
          runbook: docs/troubleshooting.md#the-disk-is-full
      - alert: ConvergeCannotCommit
        expr: converge_node_not_ready{cause=~"disk-full|database-unavailable|clock-ahead|memory-exhausted"} == 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot commit writes: {{ $labels.cause }}"
          runbook: docs/monitoring.md#health
      - alert: ConvergeRequestsFail
        expr: |
          sum by (instance) (rate(converge_http_request_duration_seconds_count{status=~"5.."}[5m]))
            / sum by (instance) (rate(converge_http_request_duration_seconds_count[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of requests to {{ $labels.instance }} return 5xx"
          runbook: docs/monitoring.md#status
      - alert: ConvergeRequestsSlow
        expr: |
          histogram_quantile(0.99, sum by (instance, le)
            (rate(converge_http_request_duration_seconds_bucket{route!~"/v1/sync|/v1/stream"}[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The p99 request latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          runbook: docs/troubleshooting.md#a-node-is-overloaded
      - alert: ConvergeNobodySignsIn
        expr: |
          sum by (instance) (rate(converge_http_request_duration_seconds_count{status="401"}[5m]))
            / sum by (instance) (rate(converge_http_request_duration_seconds_count[5m])) > 0.5
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "More than half of the requests to {{ $labels.instance }} fail authentication"
          runbook: docs/troubleshooting.md#authentication-fails
      - alert: ConvergeRequestsWait
        expr: converge_http_requests_under_way > 2000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} requests in flight; the limit is 3,072"
          runbook: docs/troubleshooting.md#a-node-is-overloaded
      - alert: ConvergeOverloaded
        expr: sum by (instance) (rate(converge_admission_refused_total[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is overloaded and rejects {{ $value | humanize }} requests per second"
          runbook: docs/troubleshooting.md#a-node-is-overloaded
      - alert: ConvergeGatewayOverloaded
        expr: sum by (instance) (rate(converge_sync_deferred_total[5m])) > 0.1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is overloaded and is deferring device sync"
          runbook: docs/troubleshooting.md#a-node-is-overloaded
      - alert: ConvergeStreamsNearLimit
        expr: converge_http_streams > 0.85 * 4096   # converge.http.max-streams
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} open streams, close to converge.http.max-streams"
          runbook: docs/configuration.md#convergehttp
      - alert: ConvergeClusterIncomplete
        expr: converge_cluster_unreachable_members + converge_cluster_absent_nodes > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} nodes"
          runbook: docs/troubleshooting.md#nodes-are-unreachable
      - alert: ConvergePeerLinkDown
        expr: converge_peer_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The link from {{ $labels.instance }} to {{ $labels.peer }} is down"
          runbook: docs/troubleshooting.md#nodes-are-unreachable
      - alert: ConvergePeerFallsBehind
        expr: |
          (converge_peer_rows_behind > 1000 and deriv(converge_peer_rows_behind[10m]) > 0)
            or (converge_peer_rows_missing > 1000 and deriv(converge_peer_rows_missing[10m]) > 0)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Replication lag between {{ $labels.instance }} and {{ $labels.peer }} is growing"
          runbook: docs/troubleshooting.md#nodes-are-unreachable
      - alert: ConvergePeerSlow
        expr: converge_peer_round_trip_seconds > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.peer }} takes {{ $value | humanizeDuration }} to acknowledge rows from {{ $labels.instance }}; check its disk and the network"
          runbook: docs/monitoring.md#metrics
      - alert: ConvergeNetworkLoses
        expr: rate(converge_peer_resends_total[10m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} often has to send rows to {{ $labels.peer }} again; check for an overloaded peer or broken connections"
          runbook: docs/security.md#ports-and-the-link-secret
      - alert: ConvergeLinkNarrow
        expr: converge_peer_link_narrow == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The link from {{ $labels.instance }} to {{ $labels.peer }} carries less than is written; add bandwidth or write less"
          runbook: docs/troubleshooting.md#a-link-is-too-narrow
      - alert: ConvergeClockOff
        expr: converge_peer_clock_off == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.instance }} and {{ $labels.peer }} are skewed"
          runbook: docs/troubleshooting.md#clocks-are-skewed
      - alert: ConvergeLinkReport
        expr: converge_link_reports > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reports a replication fault ({{ $labels.kind }}) that needs an operator"
          runbook: docs/troubleshooting.md#a-link-reports-a-fault
      - alert: ConvergeCommitsLost
        expr: time() - (converge_lost_commits_timestamp_seconds > 0) < 7 * 86400
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.instance }} has, or may have, lost acknowledged commits {{ $value | humanizeDuration }} ago"
          runbook: docs/postgresql.md#the-alarm-for-lost-commits
      - alert: ConvergeFinalityHeldBack
        expr: converge_finality_lag_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Finality on {{ $labels.instance }} lags by {{ $value | humanizeDuration }} and its journal is growing; reconnect or retire the missing node"
          runbook: docs/troubleshooting.md#the-journal-keeps-growing
      - alert: ConvergeReplicaGone
        expr: |
          converge_replica_promise_age_seconds > 172800
            and on (instance) converge_finality_lag_seconds > 3600
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The watermark of {{ $labels.replica }} is more than two days old and blocks finality"
          runbook: docs/operations.md#retire-a-node
      - alert: ConvergeReplicasDisagree
        expr: max by (job) (converge_replicas_epoch) > min by (job) (converge_replicas_epoch)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Nodes are in different epochs of the replica set"
          runbook: docs/monitoring.md#status
      - alert: ConvergeReplicasUndecided
        expr: converge_replicas_undecided > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A change of the replica set is stalled because too few nodes respond"
          runbook: docs/operations.md#retire-a-node
      - alert: ConvergeReplicaSuspended
        expr: converge_replica_suspended > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.replica }} is suspended; compaction and expiry wait until it returns, is released or is retired"
          runbook: docs/node-down.md#if-the-node-does-not-return
      - alert: ConvergeWritesRefused
        expr: converge_replica_accepts_writes == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} rejects writes; run converge status for the cause"
          runbook: docs/monitoring.md#health
      - alert: ConvergeEntitiesAtLimit
        expr: converge_entities_live > 0.95 * converge_entities_live_limit
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is near its limit of live entities; requests for other entities may be slow or fail"
          runbook: docs/configuration.md#convergeentities
      - alert: ConvergeEntitiesDamaged
        expr: converge_entities_damaged > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} entities on {{ $labels.instance }} are damaged and return 503"
          runbook: docs/troubleshooting.md#an-entity-is-damaged
      - alert: ConvergeEventsSetAside
        expr: converge_events_set_aside > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} acknowledged events on {{ $labels.instance }} did not fit their entities and await a decision"
          runbook: docs/entity-types.md#events-that-do-not-fit
      - alert: ConvergeEntitiesIncompatible
        expr: converge_entities_incompatible > 0
        labels: { severity: critical }
        annotations:
          summary: "The code deployed on {{ $labels.instance }} cannot rebuild {{ $value }} entities"
          runbook: docs/changing-types.md#an-entity-responds-with-503
      - alert: ConvergeTypesDiffer
        expr: converge_types_differing > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Compaction on {{ $labels.instance }} is paused because nodes define entity types differently"
          runbook: docs/changing-types.md#deploying
      - alert: ConvergeLinearizableMismatch
        expr: converge_types_linearizable_mismatches > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses the commands of a type that is linearizable on only some nodes"
          runbook: docs/linearizable.md#changing-the-option
      - alert: ConvergeEntitiesParked
        expr: converge_entities_parked > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has events that only a newer version can read"
          runbook: docs/changing-types.md#deploying
      - alert: ConvergeStatesDiffer
        expr: converge_entities_differing + converge_entities_too_late > 0
        labels: { severity: critical }
        annotations:
          summary: "Replicas of an entity have diverged, which indicates a bug in a handler or in Converge"
          runbook: docs/troubleshooting.md#replicas-diverge
      - alert: ConvergeHooksFail
        expr: converge_final_hooks_failing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Hooks fail for {{ $value }} entities on {{ $labels.instance }}; run converge hooks for the errors"
          runbook: docs/troubleshooting.md#a-hook-fails
      - alert: ConvergeTimersStuck
        expr: converge_timer_failing > 0 or converge_timer_overdue_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Timers fail or are overdue on {{ $labels.instance }}; run converge status for the entities"
          runbook: docs/troubleshooting.md#a-timer-is-stuck
      - alert: ConvergeTimersPaused
        expr: converge_timer_paused > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} fires no timers in {{ $value }} partitions; check its clock"
          runbook: docs/troubleshooting.md#a-timer-is-stuck
      - alert: ConvergeProjectionStuck
        expr: converge_projection_failing > 0 or converge_projection_lag_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Projection {{ $labels.projection }} fails or lags on {{ $labels.instance }}; run converge status for the entity"
          runbook: docs/troubleshooting.md#a-projection-is-stuck
      - alert: ConvergeDeviceWritesRefused
        expr: |
          sum by (instance) (rate(converge_sync_failures_total[10m]))
            / sum by (instance) (rate(converge_sync_verdicts_total[10m])) > 0.02
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of device writes to {{ $labels.instance }} are rejected or fail"
          runbook: docs/fleets.md#monitoring
      - alert: ConvergeDeviceBacklogGrows
        expr: deriv(converge_sync_backlog_writes[15m]) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The write backlog of devices connected to {{ $labels.instance }} is growing"
          runbook: docs/fleets.md#monitoring
      - alert: ConvergeLeasesExpired
        expr: converge_lease_age_seconds > 8
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot renew its leases at {{ $labels.server }}"
          runbook: docs/postgresql.md#monitoring
      - alert: ConvergeLeaseRenewalsFail
        expr: increase(converge_lease_failures_total[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} repeatedly fails to renew its leases at {{ $labels.server }}"
          runbook: docs/postgresql.md#monitoring
      - alert: ConvergePoolExhausted
        expr: avg_over_time(converge_pool_waiting[5m]) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.pool }} of {{ $labels.instance }} wait for connections to {{ $labels.server }}"
          runbook: docs/postgresql.md#monitoring
      - alert: ConvergeScopeIndexLags
        expr: converge_sync_index_lag_seconds > 5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The scope index on {{ $labels.instance }} is lagging, which slows device catch-up"
          runbook: docs/fleets.md#monitoring
      - alert: ConvergeDeviceMessagesRefused
        expr: rate(converge_sync_problems_total[10m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is rejecting device messages: {{ $labels.code }}"
          runbook: docs/fleets.md#monitoring
      - alert: ConvergeBrokerDisconnected
        expr: converge_sync_mqtt_connected == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not connected to its MQTT broker"
          runbook: docs/monitoring.md#metrics
      - alert: ConvergeCertificateEnds
        expr: converge_tls_certificate_expires_seconds - time() < 7 * 86400
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/troubleshooting.md#a-certificate-expires
      - alert: ConvergeCertificateNotTaken
        expr: increase(converge_tls_reload_failures_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} failed to reload its certificate files; see its log"
          runbook: docs/troubleshooting.md#a-certificate-expires
      - alert: ConvergeHeapNearLimit
        expr: |
          jvm_memory_pool_collection_used_bytes{pool=~".*(Old|Tenured).*"}
            / jvm_memory_pool_max_bytes > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The heap of {{ $labels.instance }} is over 80% full after GC; at 85% the store rejects writes that need memory"
          runbook: docs/troubleshooting.md#memory-is-exhausted
      - alert: ConvergeFilesNearLimit
        expr: process_open_fds / process_max_fds > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is using over 80% of its file descriptors"
          runbook: docs/monitoring.md#metrics
