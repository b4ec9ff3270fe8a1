# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# Alerts for eventd. Only EventdDown needs the job to be called "eventd". Give
# each cluster a job of its own, because the rules combine the nodes of a job.
groups:
- name: eventd
  rules:
  - alert: EventdDown
    expr: up{job="eventd"} == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: >-
        Prometheus cannot scrape {{ $labels.instance }}. Check that eventd runs,
        and that the token of Prometheus is valid.
  - alert: EventdNoLeader
    expr: count by (job) (max by (job, shard) (eventd_shard_has_leader) == 0)
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: >-
        Shards have no leader, so their channels take no events. Start the
        missing nodes or repair the network, until a majority is connected.
  - alert: EventdNotReady
    expr: eventd_ready == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: >-
        {{ $labels.instance }} refuses events. Its /readyz says why.
  - alert: EventdPeerUnreachable
    expr: min by (job, peer) (eventd_peer_connected) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        A node has no link to node {{ $labels.peer }}. Start it or repair the
        network, before another failure costs the majority.
  - alert: EventdNodeUnfit
    expr: eventd_node_unfit{reason!="cordoned"} == 1
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} is unfit to lead ({{ $labels.reason }}). Run
        eventctl cluster for the details, and repair it before another fails.
  - alert: EventdConnectionsRefused
    expr: rate(eventd_connections_refused_total[5m]) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} refuses connections ({{ $labels.reason }}). Raise
        the limit, or name your balancer with --trusted-proxy.
  - alert: EventdReplicaBehind
    expr: max by (job, peer) (eventd_replica_lag_entries) > 10000
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: >-
        Node {{ $labels.peer }} is far behind its leaders. Check its disk and
        its network.
  - alert: EventdFrequentElections
    expr: max by (job) (changes(eventd_shard_term[15m])) > 6
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        Leaders keep changing. Look for a slow disk or network, or raise
        --election-timeout-ms.
  - alert: EventdDiskLow
    expr: >-
      (eventd_disk_free_bytes - eventd_disk_reserve_bytes)
      / eventd_disk_size_bytes < 0.1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        Less than a tenth of the disk of {{ $labels.instance }} is left. Lower
        the retention of the largest channels, or enlarge the disk.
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
        channel that grows, and give its namespace a quota.
  - alert: EventdDiskDamaged
    expr: eventd_corrupt_records_total > 0 or eventd_damaged_families > 0
    labels: {severity: critical}
    annotations:
      summary: >-
        The disk of {{ $labels.instance }} has returned wrong data. Read the log
        of eventd, and replace the disk.
  - alert: EventdReclaimOverdue
    expr: time() - (eventd_reclaim_due_timestamp_seconds > 0) > 6 * 3600
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: >-
        Deleted data should have left the files of {{ $labels.instance }} hours
        ago. The log of eventd tells why it has not.
  # The range remembers the backup of a node that is away. The second half gives
  # a new installation one day for its first backup.
  - alert: EventdBackupOld
    expr: >-
      time() - max by (job) (max_over_time(eventd_backup_timestamp_seconds[26h]))
      > 26 * 3600 and max by (job)
      (max_over_time(eventd_backup_timestamp_seconds[1d] offset 26h))
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.job }} has had no good backup for 26 hours. Check the job
        that runs eventctl backup.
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
        More than 5 % of all publishes fail. Look at their status: 503 means no
        leader, and 507 a full disk or quota.
  - alert: EventdSubscriptionFailing
    expr: sum by (job, subscription) (eventd_subscription_failures_in_row) >= 3
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        The subscriber of {{ $labels.subscription }} takes no events. Its status
        has the last error. Repair the subscriber.
  # The reason is no label, because the alert would begin anew when it changes.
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
        unfinished events, the oldest for {{ humanizeDuration $value }}:
        {{- range query (printf "count by (reason) (eventd_subscription_waiting_reason%s)" $own) }}
        {{ .Labels.reason }}{{ end }}. Its status.eventd.oldestWaiting says more.
  - alert: EventdEventsOverdue
    expr: max by (job, channel) (eventd_channel_overdue_seconds) > 60
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: >-
        An event for later is due for {{ humanizeDuration $value }}, and has not
        entered {{ $labels.channel }}. Its status.eventd.overdue says why.
  - alert: EventdDedupWindowShort
    expr: max by (job, channel) (eventd_channel_dedup_shortfall_seconds) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: >-
        The dedup window of {{ $labels.channel }} is shorter than it is set, so
        duplicates may be stored. Its status.eventd.dedupWarning says why.
  - alert: EventdMessagesWait
    expr: max by (job, queue) (eventd_queue_oldest_waiting_seconds) > 300
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $own := printf "{job=%q,queue=%q}" $labels.job $labels.queue -}}
        The oldest message of the queue {{ $labels.queue }} has waited for
        {{ humanizeDuration $value }}:
        {{- range query (printf "count by (reason) (eventd_queue_waiting_reason%s)" $own) }}
        {{ .Labels.reason }}{{ end }}. Its status.eventd.oldestWaiting says more.
  - alert: EventdQueueFull
    expr: >-
      sum by (job, queue)
      (increase(eventd_queue_refused_total{queue!="other"}[15m])) > 0
    labels: {severity: warning}
    annotations:
      summary: >-
        The queue {{ $labels.queue }} has refused messages. Add consumers, or
        raise its limit.
  - alert: EventdFilterFails
    expr: >-
      sum by (job, subscription) (increase(
      eventd_subscription_filter_errors_total{subscription!="other"}[15m])) > 0
    labels: {severity: warning}
    annotations:
      summary: >-
        The filter of {{ $labels.subscription }} fails for some events, which are
        not delivered. Its status has the last error. Use EXISTS or TRY.
  - alert: EventdFailedEvents
    expr: sum by (job, subscription) (eventd_subscription_failed_events) > 0
    for: 15m
    labels: {severity: info}
    annotations:
      summary: >-
        {{ $labels.subscription }} has events that were not delivered. List them
        with eventctl failed list, and retry or drop them.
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
        {{ $labels.subscription }} is behind, and does not catch up. Check
        whether it is paused, and whether its subscriber is too slow.
  # The count moves to the next leader, where increase() would begin anew.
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
        Retention has removed events before {{ $labels.subscription }} delivered
        them. Raise the retention, or repair the subscriber.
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
        Their condition EngineReady says more.
  - alert: EventdSourceDown
    expr: min by (job, source, kind) (eventd_source_up) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        The {{ $labels.kind }} {{ $labels.source }} does not work. Its status
        says why.
  - alert: EventdObjectsNotReady
    expr: max by (job, kind) (eventd_objects_not_ready) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: >-
        A {{ $labels.kind }} is not ready. kubectl get {{ $labels.kind }} -A
        shows which, and why.
  - alert: EventdQuotaNearlyUsed
    expr: >-
      max by (job, quota, resource)
      (eventd_quota_used / (eventd_quota_hard > 0)) >= 0.9
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.quota }} has less than a tenth of {{ $labels.resource }}
        left. Make room in the namespace, or raise the quota.
  - alert: EventdMetricsIncomplete
    expr: eventd_metrics_complete == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} is too busy to report its subscriptions or
        sources, so their alerts cannot fire. Check its load.
  - alert: EventdActorRestarted
    expr: increase(eventd_actor_restarts_total[15m]) > 0
    labels: {severity: warning}
    annotations:
      summary: >-
        A part of eventd on {{ $labels.instance }} has crashed and was started
        again. That is a bug: report it with the log.
