# Run with: promtool test rules converge.test.yml. Each case has a "bad" instance, job or region that must trigger
# the alert and a "good" one that must not.
rule_files: [ converge.rules.yml ]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="converge",instance="bad"}', values: '0x30' }
      - { series: 'up{job="converge",instance="good"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeNodeDown",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'up{job="converge",instance="good"}', values: '1x10 stale' }
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="ConvergeClusterAbsent",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (job) (ALERTS{alertname="ConvergeClusterAbsent",alertstate="firing"})
        eval_time: 13m
        exp_samples: [ { labels: '{job="converge"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_alarms{kind="foreign-peer",instance="bad"}', values: '1x30' }
      - { series: 'converge_alarms{kind="member-suspended",instance="good"}', values: '0x25 1x5' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeAlarm",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_node_ready{instance="bad"}', values: '0x30' }
      - { series: 'converge_node_ready{instance="good"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeNodeNotReady",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_partition_accepts_writes{partition="0",instance="bad"}', values: '1x30' }
      - { series: 'converge_partition_accepts_writes{partition="1",instance="bad"}', values: '0x30' }
      - { series: 'converge_partition_accepts_writes{partition="1",instance="good"}', values: '0x5 1x25' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergePartitionUnavailable",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_http_request_duration_seconds_count{status="200",instance="bad"}', values: '0+90x30' }
      - { series: 'converge_http_request_duration_seconds_count{status="503",instance="bad"}', values: '0+10x30' }
      - { series: 'converge_http_request_duration_seconds_count{status="200",instance="good"}', values: '0+990x30' }
      - { series: 'converge_http_request_duration_seconds_count{status="503",instance="good"}', values: '0+10x30' }
      - { series: 'converge_http_request_duration_seconds_count{status="409",instance="good"}', values: '0+500x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeRequestsFail",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_http_request_duration_seconds_bucket{le="1",instance="bad"}', values: '0+90x30' }
      - { series: 'converge_http_request_duration_seconds_bucket{le="2.5",instance="bad"}', values: '0+100x30' }
      - { series: 'converge_http_request_duration_seconds_bucket{le="+Inf",instance="bad"}', values: '0+100x30' }
      - { series: 'converge_http_request_duration_seconds_bucket{le="1",instance="good"}', values: '0+100x30' }
      - { series: 'converge_http_request_duration_seconds_bucket{le="2.5",instance="good"}', values: '0+100x30' }
      - { series: 'converge_http_request_duration_seconds_bucket{le="+Inf",instance="good"}', values: '0+100x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeRequestsSlow",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_http_request_duration_seconds_count{status="200",instance="bad"}', values: '0+10x30' }
      - { series: 'converge_http_request_duration_seconds_count{status="401",instance="bad"}', values: '0+90x30' }
      - { series: 'converge_http_request_duration_seconds_count{status="200",instance="good"}', values: '0+90x30' }
      - { series: 'converge_http_request_duration_seconds_count{status="401",instance="good"}', values: '0+10x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeNobodySignsIn",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_http_requests_under_way{instance="bad"}', values: '2500x30' }
      - { series: 'converge_http_requests_under_way{instance="good"}', values: '20x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeRequestsWait",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_admission_refused_total{reason="queue-time",instance="bad"}', values: '0+600x30' }
      - { series: 'converge_admission_refused_total{reason="queue-time",instance="good"}', values: '0x20 600x10' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeOverloaded",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_sync_deferred_total{what="writes",instance="bad"}', values: '0+600x30' }
      - { series: 'converge_sync_deferred_total{what="writes",instance="good"}', values: '0x20 600x10' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeGatewayOverloaded",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_http_streams{instance="bad"}', values: '4000x30' }
      - { series: 'converge_http_streams{instance="good"}', values: '100x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeStreamsNearLimit",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_cluster_unreachable_members{instance="bad"}', values: '0x30' }
      - { series: 'converge_cluster_absent_nodes{instance="bad"}', values: '1x30' }
      - { series: 'converge_cluster_unreachable_members{instance="good"}', values: '0x30' }
      - { series: 'converge_cluster_absent_nodes{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeClusterIncomplete",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_peer_up{peer="b",instance="bad"}', values: '0x30' }
      - { series: 'converge_peer_up{peer="b",instance="good"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergePeerLinkDown",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_peer_rows_behind{peer="b",instance="bad"}', values: '0+500x30' }
      - { series: 'converge_peer_rows_behind{peer="b",instance="good"}', values: '5000-100x30' }
      - { series: 'converge_peer_rows_missing{peer="b",instance="good"}', values: '3x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergePeerFallsBehind",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_peer_round_trip_seconds{peer="b",instance="bad"}', values: '3x30' }
      - { series: 'converge_peer_round_trip_seconds{peer="b",instance="good"}', values: '0.02x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergePeerSlow",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_peer_resends_total{peer="b",instance="bad"}', values: '0+30x30' }
      - { series: 'converge_peer_resends_total{peer="b",instance="good"}', values: '0x10 1x20' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeNetworkLoses",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_peer_link_narrow{peer="b",instance="bad"}', values: '1x30' }
      - { series: 'converge_peer_link_narrow{peer="b",instance="good"}', values: '0x25 1x5' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeLinkNarrow",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_peer_clock_off{peer="b",instance="bad"}', values: '1x30' }
      - { series: 'converge_peer_clock_off{peer="b",instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeClockOff",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_link_reports{kind="damaged",instance="bad"}', values: '1x30' }
      - { series: 'converge_link_reports{kind="damaged",instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeLinkReport",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_lost_commits_timestamp_seconds{instance="bad"}', values: '60x30' }
      - { series: 'converge_lost_commits_timestamp_seconds{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeCommitsLost",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_finality_lag_seconds{instance="bad"}', values: '0+60x30' }
      - { series: 'converge_finality_lag_seconds{instance="good"}', values: '2x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeFinalityHeldBack",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_replica_promise_age_seconds{replica="b",instance="bad"}', values: '200000x30' }
      - { series: 'converge_finality_lag_seconds{instance="bad"}', values: '200000x30' }
      - { series: 'converge_replica_promise_age_seconds{replica="b",instance="good"}', values: '200000x30' }
      - { series: 'converge_finality_lag_seconds{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeReplicaGone",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_replicas_epoch{job="bad",instance="1"}', values: '3x30' }
      - { series: 'converge_replicas_epoch{job="bad",instance="2"}', values: '4x30' }
      - { series: 'converge_replicas_epoch{job="good",instance="1"}', values: '4x30' }
      - { series: 'converge_replicas_epoch{job="good",instance="2"}', values: '4x30' }
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="ConvergeReplicasDisagree",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{job="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_replicas_undecided{instance="bad"}', values: '1x30' }
      - { series: 'converge_replicas_undecided{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeReplicasUndecided",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_replica_suspended{instance="bad"}', values: '1x30' }
      - { series: 'converge_replica_suspended{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeReplicaSuspended",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_replica_accepts_writes{instance="bad"}', values: '0x30' }
      - { series: 'converge_replica_accepts_writes{instance="good"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeWritesRefused",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_entities_live{instance="bad"}', values: '99x30' }
      - { series: 'converge_entities_live_limit{instance="bad"}', values: '100x30' }
      - { series: 'converge_entities_live{instance="good"}', values: '9x30' }
      - { series: 'converge_entities_live_limit{instance="good"}', values: '100x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeEntitiesAtLimit",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_entities_damaged{instance="bad"}', values: '1x30' }
      - { series: 'converge_entities_damaged{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeEntitiesDamaged",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_events_set_aside{instance="bad"}', values: '1x30' }
      - { series: 'converge_events_set_aside{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeEventsSetAside",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_entities_incompatible{instance="bad"}', values: '1x30' }
      - { series: 'converge_entities_incompatible{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeEntitiesIncompatible",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_types_differing{instance="bad"}', values: '1x90' }
      - { series: 'converge_types_differing{instance="good"}', values: '1x50 0x40' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeTypesDiffer",alertstate="firing"})
        eval_time: 88m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_types_linearizable_mismatches{instance="bad"}', values: '1x10' }
      - { series: 'converge_types_linearizable_mismatches{instance="good"}', values: '1x3 0x7' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeLinearizableMismatch",alertstate="firing"})
        eval_time: 8m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_entities_parked{instance="bad"}', values: '1x90' }
      - { series: 'converge_entities_parked{instance="good"}', values: '1x50 0x40' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeEntitiesParked",alertstate="firing"})
        eval_time: 85m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_entities_differing{instance="bad"}', values: '1x30' }
      - { series: 'converge_entities_too_late{instance="bad"}', values: '0x30' }
      - { series: 'converge_entities_differing{instance="good"}', values: '0x30' }
      - { series: 'converge_entities_too_late{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeStatesDiffer",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_timer_failing{instance="bad"}', values: '1x30' }
      - { series: 'converge_timer_failing{instance="good"}', values: '0x30' }
      - { series: 'converge_timer_overdue_seconds{instance="bad"}', values: '3600x30' }
      - { series: 'converge_timer_overdue_seconds{instance="good"}', values: '2x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeTimersStuck",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_timer_paused{instance="bad"}', values: '1x30' }
      - { series: 'converge_timer_paused{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeTimersPaused",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_projection_failing{instance="bad",projection="orders.all"}', values: '0x30' }
      - { series: 'converge_projection_failing{instance="good",projection="orders.all"}', values: '0x30' }
      - { series: 'converge_projection_lag_seconds{instance="bad",projection="orders.all"}', values: '900x30' }
      - { series: 'converge_projection_lag_seconds{instance="good",projection="orders.all"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeProjectionStuck",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_final_hooks_failing{instance="bad"}', values: '1x30' }
      - { series: 'converge_final_hooks_failing{instance="good"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeHooksFail",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_sync_backlog_writes{instance="bad"}', values: '0+10x80' }
      - { series: 'converge_sync_backlog_writes{instance="good"}', values: '0+10x20 200-3x59' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeDeviceBacklogGrows",alertstate="firing"})
        eval_time: 75m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_sync_index_lag_seconds{instance="bad"}', values: '0+60x30' }
      - { series: 'converge_sync_index_lag_seconds{instance="good"}', values: '0x20 30 0x9' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeScopeIndexLags",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_sync_failures_total{instance="bad"}', values: '0+3x30' }
      - { series: 'converge_sync_failures_total{instance="good"}', values: '0+1x30' }
      - { series: 'converge_sync_verdicts_total{is="refused",instance="bad"}', values: '0+10x30' }
      - { series: 'converge_sync_verdicts_total{is="applied",instance="bad"}', values: '0+90x30' }
      - { series: 'converge_sync_verdicts_total{is="refused",instance="good"}', values: '0+1x30' }
      - { series: 'converge_sync_verdicts_total{is="applied",instance="good"}', values: '0+99x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeDeviceWritesRefused",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_sync_problems_total{code="x",instance="bad"}', values: '0+30x30' }
      - { series: 'converge_sync_problems_total{code="x",instance="good"}', values: '0x10 1x20' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeDeviceMessagesRefused",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_tls_certificate_expires_seconds{instance="bad"}', values: '500000x30' }
      - { series: 'converge_tls_certificate_expires_seconds{instance="good"}', values: '5000000x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeCertificateEnds",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_tls_reload_failures_total{instance="bad"}', values: '0+6x30' }
      - { series: 'converge_tls_reload_failures_total{instance="good"}', values: '0x10 2x20' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeCertificateNotTaken",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'jvm_memory_pool_collection_used_bytes{pool="Tenured Gen",instance="bad"}', values: '90x30' }
      - { series: 'jvm_memory_pool_max_bytes{pool="Tenured Gen",instance="bad"}', values: '100x30' }
      - { series: 'jvm_memory_pool_collection_used_bytes{pool="Tenured Gen",instance="good"}', values: '40x30' }
      - { series: 'jvm_memory_pool_max_bytes{pool="Tenured Gen",instance="good"}', values: '100x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeHeapNearLimit",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'process_open_fds{instance="bad"}', values: '900x30' }
      - { series: 'process_max_fds{instance="bad"}', values: '1000x30' }
      - { series: 'process_open_fds{instance="good"}', values: '90x30' }
      - { series: 'process_max_fds{instance="good"}', values: '1000x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeFilesNearLimit",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_disk_low{instance="bad"}', values: '1x30' }
      - { series: 'converge_disk_low{instance="filling"}', values: '0x30' }
      - { series: 'converge_disk_low{instance="good"}', values: '0x30' }
      - { series: 'converge_disk_free_bytes{instance="filling"}', values: '1000-10x30' }
      - { series: 'converge_disk_free_bytes{instance="good"}', values: '1000-1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeDiskLow",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 }, { labels: '{instance="filling"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_node_not_ready{instance="bad",cause="disk-full"}', values: '1x30' }
      - { series: 'converge_node_not_ready{instance="good",cause="disk-full"}', values: '0x30' }
      - { series: 'converge_node_not_ready{instance="good",cause="draining"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeCannotCommit",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_lease_age_seconds{server="a",instance="bad"}', values: '0+60x30' }
      - { series: 'converge_lease_age_seconds{server="a",instance="good"}', values: '1x27 12 1 1' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeLeasesExpired",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_lease_failures_total{server="a",instance="bad"}', values: '0+1x30' }
      - { series: 'converge_lease_failures_total{server="a",instance="good"}', values: '0x24 9x5' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeLeaseRenewalsFail",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_pool_waiting{server="a",instance="bad"}', values: '4x30' }
      - { series: 'converge_pool_waiting{server="a",instance="good"}', values: '0x26 40 0 0 0' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergePoolExhausted",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_sync_mqtt_connected{instance="bad"}', values: '0x30' }
      - { series: 'converge_sync_mqtt_connected{instance="good"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConvergeBrokerDisconnected",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{instance="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_region_workers{region="bad",state="unreachable",instance="a"}', values: '1x30' }
      - { series: 'converge_region_workers{region="bad",state="unreachable",instance="b"}', values: '0x30' }
      - { series: 'converge_region_workers{region="good",state="unreachable",instance="c"}', values: '0x27 1 0 0' }
      - { series: 'converge_region_workers{region="good",state="up",instance="c"}', values: '2x30' }
    promql_expr_test:
      - expr: count by (region) (ALERTS{alertname="ConvergeWorkerUnreachable",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{region="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_region_partitions{region="bad",state="unhosted",instance="a"}', values: '1x30' }
      - { series: 'converge_region_partitions{region="bad",state="unhosted",instance="b"}', values: '1x30' }
      - { series: 'converge_region_partitions{region="good",state="unhosted",instance="c"}', values: '0x30' }
      - { series: 'converge_region_partitions{region="good",state="remote",instance="c"}', values: '2x30' }
      - { series: 'converge_region_partitions{region="good",state="unhosted",instance="d"}', values: '4x30' }
    promql_expr_test:
      - expr: count by (region) (ALERTS{alertname="ConvergePartitionWithoutHost",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{region="bad"}', value: 1 } ]
  - interval: 1m
    input_series:
      - { series: 'converge_region_partitions{region="bad",state="local",instance="a"}', values: '2x30' }
      - { series: 'converge_region_partitions{region="bad",state="remote",instance="a"}', values: '2x30' }
      - { series: 'converge_region_partitions{region="bad",state="local",instance="b"}', values: '2x30' }
      - { series: 'converge_region_partitions{region="bad",state="remote",instance="b"}', values: '2x30' }
      - { series: 'converge_region_partitions{region="good",state="local",instance="c"}', values: '2x30' }
      - { series: 'converge_region_partitions{region="good",state="remote",instance="c"}', values: '2x30' }
      - { series: 'converge_region_partition_openings_total{region="bad",instance="a"}', values: '0+1x30' }
      - { series: 'converge_region_partition_openings_total{region="bad",instance="b"}', values: '0+1x30' }
      - { series: 'converge_region_partition_openings_total{region="good",instance="c"}', values: '0+2x6 12x23' }
    promql_expr_test:
      - expr: count by (region) (ALERTS{alertname="ConvergePartitionsMoveTooOften",alertstate="firing"})
        eval_time: 28m
        exp_samples: [ { labels: '{region="bad"}', value: 1 } ]
