# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# For `promtool test rules`. Each case has a series that fires its alert, and
# one that does not.
rule_files: [rules.yaml]
tests:
- interval: 1m
  input_series:
  - {series: 'up{job="eventd",instance="a"}', values: 0x40}
  - {series: 'up{job="eventd",instance="b"}', values: 1x40}
  alert_rule_test:
  - alertname: EventdDown
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: critical, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          Prometheus cannot scrape a. Check that eventd is running and that the
          scrape token is valid.
- interval: 1m
  input_series:
  - {series: 'eventd_shard_has_leader{job="eventd",instance="a",shard="0"}', values: 0x40}
  - {series: 'eventd_shard_has_leader{job="fine",instance="a",shard="0"}', values: 0x40}
  - {series: 'eventd_shard_has_leader{job="fine",instance="b",shard="0"}', values: 1x40}
  alert_rule_test:
  - alertname: EventdNoLeader
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: critical, job: eventd}
      exp_annotations:
        summary: >-
          Some shards have no leader, so their channels reject events. Start the
          missing nodes or repair the network to restore quorum.
- interval: 1m
  input_series:
  - {series: 'eventd_ready{job="eventd",instance="a"}', values: 0x40}
  - {series: 'eventd_ready{job="eventd",instance="b"}', values: 1x28 0x11}
  alert_rule_test:
  - alertname: EventdNotReady
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: critical, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          a is not accepting events. See its /readyz for the reason.
- interval: 1m
  input_series:
  - {series: 'eventd_peer_connected{job="eventd",instance="a",peer="2"}', values: 0x40}
  - {series: 'eventd_peer_connected{job="eventd",instance="a",peer="3"}', values: 1x40}
  alert_rule_test:
  - alertname: EventdPeerUnreachable
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, peer: "2"}
      exp_annotations:
        summary: >-
          Node 2 is unreachable from a peer. Start it or repair the network
          before another failure costs the quorum.
- interval: 1m
  input_series:
  - {series: 'eventd_node_unfit{job="eventd",instance="a",reason="clock"}', values: 1x40}
  - {series: 'eventd_node_unfit{job="eventd",instance="b",reason="cordoned"}', values: 1x40}
  alert_rule_test:
  - alertname: EventdNodeUnfit
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, instance: a, reason: clock}
      exp_annotations:
        summary: >-
          a is degraded (clock). Run eventctl cluster for details, and repair it
          before another node fails.
- interval: 1m
  input_series:
  - {series: 'eventd_connections_refused_total{job="eventd",instance="a",reason="address"}', values: 0+9x40}
  - {series: 'eventd_connections_refused_total{job="eventd",instance="b",reason="address"}', values: 9x40}
  alert_rule_test:
  - alertname: EventdConnectionsRefused
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, instance: a, reason: address}
      exp_annotations:
        summary: >-
          a is refusing connections (address). Raise the limit, or add your load
          balancer to --trusted-proxy.
- interval: 1m
  input_series:
  - {series: 'eventd_replica_lag_entries{job="eventd",instance="a",peer="2"}', values: 20000x40}
  - {series: 'eventd_replica_lag_entries{job="eventd",instance="a",peer="3"}', values: 50x40}
  alert_rule_test:
  - alertname: EventdReplicaBehind
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, peer: "2"}
      exp_annotations:
        summary: >-
          Node 2 has high replication lag. Check its disk and network.
- interval: 1m
  input_series:
  - {series: 'eventd_shard_term{job="eventd",instance="a"}', values: 1+1x40}
  - {series: 'eventd_shard_term{job="fine",instance="a"}', values: 1x20 2x19}
  alert_rule_test:
  - alertname: EventdFrequentElections
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd}
      exp_annotations:
        summary: >-
          Leader elections are frequent. Look for a slow disk or network, or
          raise --election-timeout-ms.
- interval: 1m
  input_series:
  - {series: 'eventd_disk_free_bytes{job="eventd",instance="a"}', values: 10x40}
  - {series: 'eventd_disk_reserve_bytes{job="eventd",instance="a"}', values: 1x40}
  - {series: 'eventd_disk_size_bytes{job="eventd",instance="a"}', values: 100x40}
  - {series: 'eventd_disk_free_bytes{job="eventd",instance="b"}', values: 12x40}
  - {series: 'eventd_disk_reserve_bytes{job="eventd",instance="b"}', values: 1x40}
  - {series: 'eventd_disk_size_bytes{job="eventd",instance="b"}', values: 100x40}
  alert_rule_test:
  - alertname: EventdDiskLow
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          a has less than 10% free disk space. Lower the retention of the
          largest channels, or enlarge the disk.
- interval: 1m
  input_series:
  - {series: 'eventd_disk_free_bytes{job="eventd",instance="a"}', values: 300-2x40}
  - {series: 'eventd_disk_reserve_bytes{job="eventd",instance="a"}', values: 1x40}
  - {series: 'eventd_disk_size_bytes{job="eventd",instance="a"}', values: 1000x40}
  - {series: 'eventd_disk_free_bytes{job="eventd",instance="b"}', values: 300x40}
  - {series: 'eventd_disk_reserve_bytes{job="eventd",instance="b"}', values: 1x40}
  - {series: 'eventd_disk_size_bytes{job="eventd",instance="b"}', values: 1000x40}
  alert_rule_test:
  - alertname: EventdDiskFillsUp
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: critical, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          The disk of a will be full within 4 hours. Find the growing channel,
          and give its namespace a quota.
- interval: 1m
  input_series:
  - {series: 'eventd_corrupt_records_total{job="eventd",instance="a"}', values: 0x20 1x19}
  - {series: 'eventd_corrupt_records_total{job="eventd",instance="b"}', values: 0x40}
  alert_rule_test:
  - alertname: EventdDiskDamaged
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: critical, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          The disk of a returned corrupt data. Check the eventd log, and replace
          the disk.
- interval: 1m
  input_series:
  - {series: 'eventd_reclaim_due_timestamp_seconds{job="eventd",instance="a"}', values: 60x400}
  - {series: 'eventd_reclaim_due_timestamp_seconds{job="eventd",instance="b"}', values: 7200x400}
  - {series: 'eventd_reclaim_due_timestamp_seconds{job="eventd",instance="c"}', values: 0x400}
  alert_rule_test:
  - alertname: EventdReclaimOverdue
    eval_time: 390m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          Erasure of deleted data on a is hours overdue. See the eventd log for
          the reason.
- interval: 1m
  input_series:
  - {series: 'eventd_certificate_expiry_timestamp_seconds{job="eventd",instance="a",certificate="server"}', values: 864000x40}
  - {series: 'eventd_certificate_expiry_timestamp_seconds{job="eventd",instance="a",certificate="cluster"}', values: 8640000x40}
  alert_rule_test:
  - alertname: EventdCertificateExpires
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, instance: a, certificate: server}
      exp_annotations:
        summary: >-
          The server certificate of a expires within 14 days, or has expired.
          Replace it.
- interval: 1m
  input_series:
  - {series: 'eventd_publish_total{job="eventd",instance="a",code="507"}', values: 0+10x40}
  - {series: 'eventd_publish_total{job="eventd",instance="a",code="202"}', values: 0+90x40}
  - {series: 'eventd_publish_total{job="fine",instance="a",code="400"}', values: 0+90x40}
  alert_rule_test:
  - alertname: EventdPublishesFail
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd}
      exp_annotations:
        summary: >-
          More than 5% of publishes are failing. Check the status codes: 503
          means no leader, and 507 a full disk or quota.
- interval: 1m
  input_series:
  - {series: 'eventd_subscription_failures_in_row{job="eventd",instance="a",subscription="shop/bad"}', values: 0+1x40}
  - {series: 'eventd_subscription_failures_in_row{job="eventd",instance="a",subscription="shop/good"}', values: 0x27 5 5 0x10}
  alert_rule_test:
  - alertname: EventdSubscriptionFailing
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, subscription: shop/bad}
      exp_annotations:
        summary: >-
          Deliveries for shop/bad keep failing. See its status for the last
          error, and fix the subscriber.
- interval: 1m
  input_series:
  - {series: 'eventd_subscription_oldest_waiting_seconds{job="eventd",instance="a",subscription="shop/bad"}', values: 0+60x40}
  - {series: 'eventd_subscription_pending_events{job="eventd",instance="a",subscription="shop/bad"}', values: 3x40}
  - {series: 'eventd_subscription_waiting_reason{job="eventd",instance="a",subscription="shop/bad",reason="NoMembers"}', values: 1x40}
  - {series: 'eventd_subscription_oldest_waiting_seconds{job="eventd",instance="a",subscription="shop/good"}', values: 20x27 900 900 900 900 0x10}
  - {series: 'eventd_subscription_pending_events{job="eventd",instance="a",subscription="shop/good"}', values: 500x40}
  alert_rule_test:
  - alertname: EventdEventsWait
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, subscription: shop/bad}
      exp_annotations:
        summary: >-
          shop/bad has 3 pending events, the oldest for 30m 0s: NoMembers. See
          status.eventd.oldestWaiting.
- interval: 1m
  input_series:
  - {series: 'eventd_channel_overdue_seconds{job="eventd",instance="a",channel="shop/bad"}', values: 0+60x40}
  - {series: 'eventd_channel_overdue_seconds{job="eventd",instance="a",channel="shop/good"}', values: 0x29 70 0x10}
  alert_rule_test:
  - alertname: EventdEventsOverdue
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, channel: shop/bad}
      exp_annotations:
        summary: >-
          A delayed event in shop/bad is overdue by 30m 0s. See
          status.eventd.overdue for the reason.
- interval: 1m
  input_series:
  - {series: 'eventd_channel_dedup_shortfall_seconds{job="eventd",instance="a",channel="shop/bad"}', values: 3600x40}
  - {series: 'eventd_channel_dedup_shortfall_seconds{job="eventd",instance="a",channel="shop/brief"}', values: _x30 5 stale}
  - {series: 'eventd_channel_dedup_shortfall_seconds{job="eventd",instance="a",channel="shop/recovered"}', values: 3600x28 stale}
  alert_rule_test:
  - alertname: EventdDedupWindowShort
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, channel: shop/bad}
      exp_annotations:
        summary: >-
          The dedup window of shop/bad is shorter than configured, so duplicates
          may be stored. See status.eventd.dedupWarning for the reason.
- interval: 1m
  input_series:
  - {series: 'eventd_channel_held_bytes{job="eventd",instance="a",channel="shop/bad"}', values: 2048x40}
  - {series: 'eventd_channel_holder{job="eventd",instance="a",channel="shop/bad",holder="the backlog of Subscription mail"}', values: 1x40}
  - {series: 'eventd_channel_hold_release{job="eventd",instance="a",channel="shop/bad",command="eventctl subscription seek shop/mail --since 7d"}', values: 1x40}
  - {series: 'eventd_channel_held_bytes{job="eventd",instance="a",channel="shop/brief"}', values: _x25 2048x10}
  alert_rule_test:
  - alertname: EventdRetentionHeld
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, channel: shop/bad}
      exp_annotations:
        summary: >-
          shop/bad keeps 2kiB beyond its default retention, for the backlog of
          Subscription mail. To release that, run: eventctl subscription seek
          shop/mail --since 7d
- interval: 1m
  input_series:
  - {series: 'eventd_queue_oldest_waiting_seconds{job="eventd",instance="a",queue="shop/bad"}', values: 0+60x40}
  - {series: 'eventd_queue_waiting_reason{job="eventd",instance="a",queue="shop/bad",reason="NoConsumers"}', values: 1x40}
  - {series: 'eventd_queue_oldest_waiting_seconds{job="eventd",instance="a",queue="shop/good"}', values: 20x27 900 900 900 900 0x10}
  - {series: 'eventd_queue_refused_total{job="eventd",instance="a",queue="shop/bad"}', values: 0x25 1x15}
  - {series: 'eventd_queue_refused_total{job="eventd",instance="a",queue="shop/good"}', values: 0 7x40}
  alert_rule_test:
  - alertname: EventdMessagesWait
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, queue: shop/bad}
      exp_annotations:
        summary: >-
          The oldest message in queue shop/bad has waited for 30m 0s:
          NoConsumers. See status.eventd.oldestWaiting.
  - alertname: EventdQueueFull
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, queue: shop/bad}
      exp_annotations:
        summary: >-
          Queue shop/bad has rejected messages. Add consumers, or raise its
          limit.
- interval: 1m
  input_series:
  - {series: 'eventd_subscription_filter_errors_total{job="eventd",instance="a",subscription="shop/bad"}', values: 0x25 1x15}
  - {series: 'eventd_subscription_filter_errors_total{job="eventd",instance="a",subscription="shop/good"}', values: 0 7x40}
  alert_rule_test:
  - alertname: EventdFilterFails
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, subscription: shop/bad}
      exp_annotations:
        summary: >-
          The filter of shop/bad fails on some events, which are not delivered.
          See its status for the last error. Use EXISTS or TRY.
- interval: 1m
  input_series:
  - {series: 'eventd_source_failed_events{job="eventd",instance="a",source="shop/bad",kind="FileSource"}', values: 2x40}
  - {series: 'eventd_source_failed_events{job="eventd",instance="a",source="shop/good",kind="FileSource"}', values: 0x40}
  alert_rule_test:
  - alertname: EventdSourceFailedEvents
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: info, job: eventd, source: shop/bad, kind: FileSource}
      exp_annotations:
        summary: >-
          FileSource shop/bad has failed events. List them with eventctl failed
          list, then retry or forget them.
- interval: 1m
  input_series:
  - {series: 'eventd_subscription_failed_events{job="eventd",instance="a",subscription="shop/bad"}', values: 2x40}
  - {series: 'eventd_subscription_failed_events{job="eventd",instance="a",subscription="shop/good"}', values: 0x40}
  alert_rule_test:
  - alertname: EventdFailedEvents
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: info, job: eventd, subscription: shop/bad}
      exp_annotations:
        summary: >-
          shop/bad has failed events. List them with eventctl failed list, then
          retry or drop them.
- interval: 1m
  input_series:
  - {series: 'eventd_subscription_lag_events{job="eventd",instance="a",subscription="shop/bad"}', values: 2000+10x40}
  - {series: 'eventd_subscription_lag_events{job="eventd",instance="a",subscription="shop/good"}', values: 9000-10x40}
  - {series: 'eventd_subscription_lag_events{job="eventd",instance="a",subscription="other"}', values: 2000x40}
  alert_rule_test:
  - alertname: EventdSubscriptionBehind
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, subscription: shop/bad}
      exp_annotations:
        summary: >-
          shop/bad is lagging and not catching up. Check whether it is paused or
          its subscriber is too slow.
- interval: 1m
  input_series:
  - {series: 'eventd_subscription_skipped_total{job="eventd",instance="a",subscription="shop/bad"}', values: 0x25 stale}
  - {series: 'eventd_subscription_skipped_total{job="eventd",instance="b",subscription="shop/bad"}', values: _x26 7x14}
  - {series: 'eventd_subscription_skipped_total{job="eventd",instance="a",subscription="shop/moved"}', values: 7x25 stale}
  - {series: 'eventd_subscription_skipped_total{job="eventd",instance="b",subscription="shop/moved"}', values: _x26 7x14}
  - {series: 'eventd_subscription_skipped_total{job="eventd",instance="a",subscription="other"}', values: 0x25 7x14}
  - {series: 'eventd_subscription_skipped_total{job="eventd",instance="a",subscription="shop/good"}', values: 7x40}
  alert_rule_test:
  - alertname: EventdEventsSkipped
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: critical, job: eventd, subscription: shop/bad}
      exp_annotations:
        summary: >-
          Retention removed events before shop/bad delivered them. Raise the
          retention, or fix the subscriber.
- interval: 1m
  input_series:
  - {series: 'eventd_engine_up{job="eventd",instance="a",engine="kafka",kind="Broker",name="shop/bad"}', values: 0x40}
  - {series: 'eventd_engine_up{job="eventd",instance="b",engine="kafka",kind="Broker",name="shop/bad"}', values: 0x40}
  - {series: 'eventd_engine_up{job="eventd",instance="a",engine="kafka",kind="Broker",name="shop/good"}', values: 1x40}
  - {series: 'eventd_engine_up{job="eventd",instance="a",engine="jetstream",kind="Broker",name="shop/brief"}', values: 1x29 0 1x9}
  - {series: 'eventd_engine_up{job="eventd",instance="a",engine="other",kind="other",name="other"}', values: 0x40}
  - {series: 'eventd_engine_down_reason{job="eventd",instance="a",engine="kafka",kind="Broker",name="shop/bad",reason="Unreachable"}', values: 1x40}
  alert_rule_test:
  - alertname: EventdEngineDown
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: critical, job: eventd, engine: kafka}
      exp_annotations:
        summary: >-
          Channels, Brokers or sinks cannot use kafka, such as the Broker
          shop/bad: Unreachable. See their EngineReady condition.
- interval: 1m
  input_series:
  - {series: 'eventd_source_up{job="eventd",instance="a",source="shop/bad",kind="PingSource"}', values: 0x40}
  - {series: 'eventd_source_up{job="eventd",instance="a",source="shop/good",kind="PingSource"}', values: 1x40}
  alert_rule_test:
  - alertname: EventdSourceDown
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, source: shop/bad, kind: PingSource}
      exp_annotations:
        summary: >-
          PingSource shop/bad is down. See its status for the reason.
- interval: 1m
  input_series:
  - {series: 'eventd_source_refused_requests_total{job="eventd",instance="a",source="shop/bad",kind="WebhookSource"}', values: 0+1x40}
  - {series: 'eventd_source_events_total{job="eventd",instance="a",source="shop/bad",kind="WebhookSource"}', values: 7x40}
  - {series: 'eventd_source_refused_requests_total{job="eventd",instance="a",source="shop/scanned",kind="WebhookSource"}', values: 0+1x40}
  - {series: 'eventd_source_events_total{job="eventd",instance="a",source="shop/scanned",kind="WebhookSource"}', values: 0+1x40}
  alert_rule_test:
  - alertname: EventdSourceRefusesAll
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, source: shop/bad, kind: WebhookSource}
      exp_annotations:
        summary: >-
          WebhookSource shop/bad has refused all webhooks in the last hour. See
          refusedRequests in its status, and check the secret.
- interval: 1m
  input_series:
  - {series: 'eventd_objects_not_ready{job="eventd",instance="a",kind="KafkaChannel"}', values: 1x40}
  - {series: 'eventd_objects_not_ready{job="eventd",instance="a",kind="Broker"}', values: 0x40}
  alert_rule_test:
  - alertname: EventdObjectsNotReady
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, kind: KafkaChannel}
      exp_annotations:
        summary: >-
          A KafkaChannel is not ready. Run kubectl get KafkaChannel -A for
          details.
- interval: 1m
  input_series:
  - {series: 'eventd_quota_used{job="eventd",instance="a",quota="shop/q",resource="secrets"}', values: 9x40}
  - {series: 'eventd_quota_hard{job="eventd",instance="a",quota="shop/q",resource="secrets"}', values: 10x40}
  - {series: 'eventd_quota_used{job="eventd",instance="a",quota="shop/q",resource="services"}', values: 1x40}
  - {series: 'eventd_quota_hard{job="eventd",instance="a",quota="shop/q",resource="services"}', values: 0x40}
  alert_rule_test:
  - alertname: EventdQuotaNearlyUsed
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, quota: shop/q, resource: secrets}
      exp_annotations:
        summary: >-
          Quota shop/q has reached 90% of its limit for secrets. Reduce the
          namespace's usage, or raise the quota.
- interval: 1m
  input_series:
  - {series: 'eventd_metrics_complete{job="eventd",instance="a"}', values: 0x40}
  - {series: 'eventd_metrics_complete{job="eventd",instance="b"}', values: 1x28 0x11}
  alert_rule_test:
  - alertname: EventdMetricsIncomplete
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          a is too busy to report subscription or source metrics, so their
          alerts cannot fire. Check its load.
- interval: 1m
  input_series:
  - {series: 'eventd_actor_restarts_total{job="eventd",instance="a"}', values: 0x25 1x14}
  - {series: 'eventd_actor_restarts_total{job="eventd",instance="b"}', values: 0x40}
  alert_rule_test:
  - alertname: EventdActorRestarted
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, job: eventd, instance: a}
      exp_annotations:
        summary: >-
          An eventd component on a crashed and was restarted. This is a bug:
          please report it with the log.
- interval: 1h
  input_series:
  - {series: 'eventd_backup_timestamp_seconds{job="old",instance="a"}', values: 60x28}
  - {series: 'eventd_backup_timestamp_seconds{job="good",instance="a"}', values: 0x28}
  - {series: 'eventd_backup_timestamp_seconds{job="good",instance="away"}', values: 0x9 36000}
  - {series: 'eventd_backup_timestamp_seconds{job="new",instance="a"}', values: _x20 0x8}
  alert_rule_test:
  - alertname: EventdBackupOld
    eval_time: 27h
    exp_alerts:
    - exp_labels: {severity: warning, job: old}
      exp_annotations:
        summary: >-
          old has had no successful backup for 26 hours. Check the job that runs
          eventctl backup.
