# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# Alerts for eventd. Only EventdDown needs the job to be named "eventd". Give
# each cluster its own job, because the rules aggregate the nodes of a job.
groups:
- name: eventd
  rules:
  - alert: EventdDown
    expr: up{job="eventd"} == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: >-
        Prometheus cannot scrape {{ $labels.instance }}. Check that eventd is
        running and that the scrape token is valid.
  - alert: EventdNoLeader
    expr: count by (job) (max by (job, shard) (eventd_shard_has_leader) == 0)
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: >-
        Some shards have no leader, so their channels reject events. Start the
        missing nodes or repair the network to restore quorum.
  - alert: EventdNotReady
    expr: eventd_ready == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: >-
        {{ $labels.instance }} is not accepting events. See its /readyz for the
        reason.
  - alert: EventdPeerUnreachable
    expr: min by (job, peer) (eventd_peer_connected) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        Node {{ $labels.peer }} is unreachable from a peer. Start it or repair
        the network before another failure costs the quorum.
  - alert: EventdNodeUnfit
    expr: eventd_node_unfit{reason!="cordoned"} == 1
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} is degraded ({{ $labels.reason }}). Run eventctl
        cluster for details, and repair it before another node fails.
  - alert: EventdConnectionsRefused
    expr: rate(eventd_connections_refused_total[5m]) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} is refusing connections ({{ $labels.reason }}).
        Raise the limit, or add your load balancer to --trusted-proxy.
  - alert: EventdReplicaBehind
    expr: max by (job, peer) (eventd_replica_lag_entries) > 10000
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: >-
        Node {{ $labels.peer }} has high replication lag. Check its disk and
        network.
  - alert: EventdFrequentElections
    expr: max by (job) (changes(eventd_shard_term[15m])) > 6
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        Leader elections are frequent. Look for a slow disk or network, or raise
        --election-timeout-ms.
  - alert: EventdDiskLow
    expr: >-
      (eventd_disk_free_bytes - eventd_disk_reserve_bytes)
      / eventd_disk_size_bytes < 0.1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} has less than 10% free disk space. Lower the
        retention of the largest channels, or enlarge the disk.
  - alert: EventdDiskFillsUp
    expr: >-
      predict_linear(eventd_disk_free_bytes[1h], 4 * 3600)
      < eventd_disk_reserve_bytes
      and eventd_disk_free_bytes / eventd_disk_size_bytes < 0.4
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: >-
        The disk of {{ $labels.instance }} will be full within 4 hours. Find the
        growing channel, and give its namespace a quota.
  - alert: EventdDiskDamaged
    expr: eventd_corrupt_records_total > 0 or eventd_damaged_families > 0
    labels: {severity: critical}
    annotations:
      summary: >-
        The disk of {{ $labels.instance }} returned corrupt data. Check the
        eventd log, and replace the disk.
  - alert: EventdReclaimOverdue
    expr: time() - (eventd_reclaim_due_timestamp_seconds > 0) > 6 * 3600
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: >-
        Erasure of deleted data on {{ $labels.instance }} is hours overdue. See
        the eventd log for the reason.
  # The range keeps the backup time of a node that is down. The second half
  # gives a new installation one day for its first backup.
  - alert: EventdBackupOld
    expr: >-
      time() - max by (job) (max_over_time(eventd_backup_timestamp_seconds[26h]))
      > 26 * 3600 and max by (job)
      (max_over_time(eventd_backup_timestamp_seconds[1d] offset 26h))
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.job }} has had no successful backup for 26 hours. Check the
        job that runs eventctl backup.
  - alert: EventdCertificateExpires
    expr: eventd_certificate_expiry_timestamp_seconds - time() < 14 * 86400
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        The {{ $labels.certificate }} certificate of {{ $labels.instance }}
        expires within 14 days, or has expired. Replace it.
  - alert: EventdPublishesFail
    expr: >-
      sum by (job) (rate(eventd_publish_total{code=~"5.."}[5m]))
      / sum by (job) (rate(eventd_publish_total[5m])) > 0.05
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        More than 5% of publishes are failing. Check the status codes: 503 means
        no leader, and 507 a full disk or quota.
  - alert: EventdSubscriptionFailing
    expr: sum by (job, subscription) (eventd_subscription_failures_in_row) >= 3
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        Deliveries for {{ $labels.subscription }} keep failing. See its status
        for the last error, and fix the subscriber.
  # The reason is not a label, because a change would restart the alert.
  - alert: EventdEventsWait
    expr: >-
      max by (job, subscription)
      (eventd_subscription_oldest_waiting_seconds) > 300
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $own := printf "{job=%q,subscription=%q}" $labels.job $labels.subscription -}}
        {{ $labels.subscription }} has
        {{ range query (printf "sum(eventd_subscription_pending_events%s)" $own) }}{{ .Value }}{{ end }}
        pending events, the oldest for {{ humanizeDuration $value }}:
        {{- range query (printf "count by (reason) (eventd_subscription_waiting_reason%s)" $own) }}
        {{ .Labels.reason }}{{ end }}. See status.eventd.oldestWaiting.
  - alert: EventdEventsOverdue
    expr: max by (job, channel) (eventd_channel_overdue_seconds) > 60
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: >-
        A delayed event in {{ $labels.channel }} is overdue by
        {{ humanizeDuration $value }}. See status.eventd.overdue for the reason.
  - alert: EventdDedupWindowShort
    expr: max by (job, channel) (eventd_channel_dedup_shortfall_seconds) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: >-
        The dedup window of {{ $labels.channel }} is shorter than configured, so
        duplicates may be stored. See status.eventd.dedupWarning for the reason.
  - alert: EventdRetentionHeld
    expr: max by (job, channel) (eventd_channel_held_bytes) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $own := printf "{job=%q,channel=%q}" $labels.job $labels.channel -}}
        {{ $labels.channel }} keeps {{ humanize1024 $value }}B beyond its
        default retention, for
        {{- range query (printf "count by (holder) (eventd_channel_holder%s)" $own) }}
        {{ .Labels.holder }}{{ end }}. To release that, run:
        {{- range query (printf "count by (command) (eventd_channel_hold_release%s)" $own) }}
        {{ .Labels.command }}{{ end }}
  - alert: EventdMessagesWait
    expr: max by (job, queue) (eventd_queue_oldest_waiting_seconds) > 300
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $own := printf "{job=%q,queue=%q}" $labels.job $labels.queue -}}
        The oldest message in queue {{ $labels.queue }} has waited for
        {{ humanizeDuration $value }}:
        {{- range query (printf "count by (reason) (eventd_queue_waiting_reason%s)" $own) }}
        {{ .Labels.reason }}{{ end }}. See status.eventd.oldestWaiting.
  - alert: EventdQueueFull
    expr: >-
      sum by (job, queue)
      (increase(eventd_queue_refused_total{queue!="other"}[15m])) > 0
    labels: {severity: warning}
    annotations:
      summary: >-
        Queue {{ $labels.queue }} has rejected messages. Add consumers, or raise
        its limit.
  - alert: EventdFilterFails
    expr: >-
      sum by (job, subscription) (increase(
      eventd_subscription_filter_errors_total{subscription!="other"}[15m])) > 0
    labels: {severity: warning}
    annotations:
      summary: >-
        The filter of {{ $labels.subscription }} fails on some events, which are
        not delivered. See its status for the last error. Use EXISTS or TRY.
  - alert: EventdFailedEvents
    expr: sum by (job, subscription) (eventd_subscription_failed_events) > 0
    for: 15m
    labels: {severity: info}
    annotations:
      summary: >-
        {{ $labels.subscription }} has failed events. List them with eventctl
        failed list, then retry or drop them.
  - alert: EventdSubscriptionBehind
    expr: >-
      sum by (job, subscription)
      (eventd_subscription_lag_events{subscription!="other"}) > 1000
      and sum by (job, subscription)
      (deriv(eventd_subscription_lag_events[10m])) >= 0
      unless sum by (job, subscription)
      (eventd_subscription_pending_events) <= 1000
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.subscription }} is lagging and not catching up. Check whether
        it is paused or its subscriber is too slow.
  # The count moves to the next leader, where increase() would restart.
  - alert: EventdEventsSkipped
    expr: >-
      count by (job, subscription) (
      max by (job, subscription, partition)
      (eventd_subscription_skipped_total{subscription!="other"})
      > min by (job, subscription, partition)
      (min_over_time(eventd_subscription_skipped_total[15m])))
    labels: {severity: critical}
    annotations:
      summary: >-
        Retention removed events before {{ $labels.subscription }} delivered
        them. Raise the retention, or fix the subscriber.
  # One alert for each engine, because its objects usually fail together.
  - alert: EventdEngineDown
    expr: min by (job, engine) (eventd_engine_up{engine!="other"}) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: >-
        {{ $own := printf "{job=%q,engine=%q}" $labels.job $labels.engine -}}
        Channels, Brokers or sinks cannot use {{ $labels.engine }}
        {{- with query (printf "eventd_engine_down_reason%s" $own) }}
        {{- with sortByLabel "name" . | first }}, such as the
        {{ .Labels.kind }} {{ .Labels.name }}: {{ .Labels.reason }}{{ end }}{{ end }}.
        See their EngineReady condition.
  - alert: EventdSourceDown
    expr: min by (job, source, kind) (eventd_source_up) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.kind }} {{ $labels.source }} is down. See its status for the
        reason.
  - alert: EventdSourceFailedEvents
    expr: sum by (job, source, kind) (eventd_source_failed_events) > 0
    for: 15m
    labels: {severity: info}
    annotations:
      summary: >-
        {{ $labels.kind }} {{ $labels.source }} has failed events. List them with
        eventctl failed list, then retry or forget them.
  - alert: EventdSourceRefusesAll
    expr: >-
      sum by (job, source, kind)
      (increase(eventd_source_refused_requests_total{source!="other"}[1h])) >= 3
      unless sum by (job, source, kind) (increase(eventd_source_events_total[1h])) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.kind }} {{ $labels.source }} has refused all webhooks in the
        last hour. See refusedRequests in its status, and check the secret.
  - alert: EventdObjectsNotReady
    expr: max by (job, kind) (eventd_objects_not_ready) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: >-
        A {{ $labels.kind }} is not ready. Run kubectl get {{ $labels.kind }} -A
        for details.
  - alert: EventdQuotaNearlyUsed
    expr: >-
      max by (job, quota, resource)
      (eventd_quota_used / (eventd_quota_hard > 0)) >= 0.9
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        Quota {{ $labels.quota }} has reached 90% of its limit for
        {{ $labels.resource }}. Reduce the namespace's usage, or raise the
        quota.
  - alert: EventdMetricsIncomplete
    expr: eventd_metrics_complete == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} is too busy to report subscription or source
        metrics, so their alerts cannot fire. Check its load.
  - alert: EventdActorRestarted
    expr: increase(eventd_actor_restarts_total[15m]) > 0
    labels: {severity: warning}
    annotations:
      summary: >-
        An eventd component on {{ $labels.instance }} crashed and was restarted.
        This is a bug: please report it with the log.
