# Unit tests of the alerts in k8s/components/metrics/prometheus-rule.yaml, for promtool; run `check`, which extracts
# rules.yaml. Each alert has a case in which it fires and a case in which it does not. Time begins at 0.
rule_files: [rules.yaml]
evaluation_interval: 30s
tests:
  - name: a stalled ensemble, with the gate that stalls it
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x4 1x20
      - series: ensembled_gate_stalled{gate="member-crashing",waits_for="people",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x4 1x20
      - series: ensembled_gate_stalled{gate="settle",waits_for="servers",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x24
      - series: ensembled_ensemble_condition{type="Reconciling",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 1x24
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 0x24
    alert_rule_test:
      - alertname: EnsembleStalled # For 30 seconds only.
        eval_time: 3m
        exp_alerts: []
      - alertname: EnsembleStalled
        eval_time: 3m30s
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: "streaming/kafka is stalled: a person must act"
              description: >-
                The condition Stalled of streaming/kafka is True. Closed gate: member-crashing. No healthy member is restarted
                until the cause is gone.
              runbook: docs/runbooks/EnsembleStalled.md

  - name: an ensemble that is stalled without a gate
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x20
    alert_rule_test:
      - alertname: EnsembleStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: "streaming/kafka is stalled: a person must act"
              description: >-
                The condition Stalled of streaming/kafka is True. No gate waits for a person. No healthy member is
                restarted until the cause is gone.
              runbook: docs/runbooks/EnsembleStalled.md

  - name: a rejected change, and a member that is down meanwhile - both are reported
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x40
      - series: ensembled_ensemble_condition{type="ChangeRejected",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x40
      - series: ensembled_members_down{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x40
    alert_rule_test:
      - alertname: EnsembleStalled
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: "streaming/kafka is stalled: a person must act"
              description: >-
                The condition Stalled of streaming/kafka is True. No gate waits for a person. Its change is rejected; repairs
                continue. No healthy member is restarted until the cause is gone.
              runbook: docs/runbooks/EnsembleStalled.md
      - alertname: EnsembleMemberUnhealthy
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka has unhealthy members
              description: "Unhealthy members of streaming/kafka: 1. Expected: each member serves, and its pod is ready."
              runbook: docs/runbooks/EnsembleMemberUnhealthy.md

  - name: a stalled ensemble while the daemon restarts - one alert, without the label of a pod
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x10 stale
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="kafka",instance="b",pod="b"}
        values: _x9 1x20
    alert_rule_test:
      - alertname: EnsembleStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: "streaming/kafka is stalled: a person must act"
              description: >-
                The condition Stalled of streaming/kafka is True. No gate waits for a person. No healthy member is
                restarted until the cause is gone.
              runbook: docs/runbooks/EnsembleStalled.md

  - name: an ensemble that loses its leader, and elections
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x20 0x40
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 1x20 0 1x40
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x60
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 1x60
    alert_rule_test:
      - alertname: EnsembleNotAvailable
        eval_time: 10m
        exp_alerts: []
      - alertname: EnsembleNotAvailable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka has no leader
              description: >-
                The condition Available of streaming/kafka is False. Without a leader, ZooKeeper
                serves no client.
              runbook: docs/runbooks/EnsembleNotAvailable.md

  - name: a stopped ensemble, whose servers do not come back after its start
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x4 0x80
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x84
      - series: ensembled_ensemble_stopped{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x4 1x60 0x20
    alert_rule_test:
      - alertname: EnsembleNotAvailable
        eval_time: 30m
        exp_alerts: []
      - alertname: EnsembleNotAvailable
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka has no leader
              description: >-
                The condition Available of streaming/kafka is False. Without a leader, ZooKeeper
                serves no client.
              runbook: docs/runbooks/EnsembleNotAvailable.md

  - name: a new ensemble that never was available
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x60
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 1x60
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x60
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 1x60
    alert_rule_test:
      - alertname: EnsembleNotAvailable
        eval_time: 30m
        exp_alerts: []

  - name: an outage that began before a restart of the daemon, and lasts for hours
    interval: 5m
    input_series:
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x4 0x4 stale
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="kafka",instance="b",pod="b"}
        values: _x9 0x160
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x8 stale
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="kafka",instance="b",pod="b"}
        values: _x9 1x160
    alert_rule_test:
      - alertname: EnsembleNotAvailable
        eval_time: 12h
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka has no leader
              description: >-
                The condition Available of streaming/kafka is False. Without a leader, ZooKeeper
                serves no client.
              runbook: docs/runbooks/EnsembleNotAvailable.md

  - name: availability that is unknown
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="Available",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x4 NaN+0x40
      - series: ensembled_ensemble_bootstrapped{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x44
    alert_rule_test:
      - alertname: EnsembleNotAvailable
        eval_time: 20m
        exp_alerts: []

  - name: members that are down, also while a change is blocked
    interval: 30s
    input_series:
      - series: ensembled_members_down{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x4 1x56
      - series: ensembled_unapplied_spec_age_seconds{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1+30x60
      # Not for 15 minutes.
      - series: ensembled_members_down{ensemble_namespace="streaming",ensemble="hbase",instance="a",pod="a"}
        values: 1x20 0 1x20 0x20
    alert_rule_test:
      - alertname: EnsembleMemberUnhealthy
        eval_time: 14m
        exp_alerts: []
      - alertname: EnsembleMemberUnhealthy
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka has unhealthy members
              description: "Unhealthy members of streaming/kafka: 1. Expected: each member serves, and its pod is ready."
              runbook: docs/runbooks/EnsembleMemberUnhealthy.md

  - name: rollouts of 2 hours and more
    interval: 1m
    input_series:
      - series: ensembled_unapplied_spec_active_seconds{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0+60x180
      - series: ensembled_gate{gate="budget",waits_for="controllers",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1x180
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x180
      # Stalled: EnsembleStalled fires.
      - series: ensembled_unapplied_spec_active_seconds{ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 0+60x180
      - series: ensembled_ensemble_condition{type="Stalled",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 1x180
      # Waits for its maintenance window.
      - series: ensembled_unapplied_spec_age_seconds{ensemble_namespace="streaming",ensemble="hbase",instance="a",pod="a"}
        values: 0+60x180
      - series: ensembled_unapplied_spec_active_seconds{ensemble_namespace="streaming",ensemble="hbase",instance="a",pod="a"}
        values: 0x180
      # Done after an hour.
      - series: ensembled_unapplied_spec_active_seconds{ensemble_namespace="streaming",ensemble="pulsar",instance="a",pod="a"}
        values: 0+60x60 0x120
    alert_rule_test:
      - alertname: EnsembleRolloutTakesLong
        eval_time: 2h
        exp_alerts: []
      - alertname: EnsembleRolloutTakesLong
        eval_time: 2h50m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: The rollout of streaming/kafka takes long
              description: >-
                The newest spec of streaming/kafka has been rolled out for 2h 50m 0s, not counting windows and the soak period.
                Expected: less than 2 hours. Closed gate: budget.
              runbook: docs/runbooks/EnsembleRolloutTakesLong.md

  - name: a rollout that does not end in a daily window of 90 minutes
    interval: 5m
    input_series:
      - series: ensembled_unapplied_spec_active_seconds{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0+300x18 5400x269 5700+300x17 10800x24
      - series: ensembled_gate{gate="window",waits_for="people",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x17 1x269 0x17 1x24
    alert_rule_test:
      - alertname: EnsembleRolloutTakesLong
        eval_time: 23h
        exp_alerts: []
      - alertname: EnsembleRolloutTakesLong
        eval_time: 26h
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: The rollout of streaming/kafka takes long
              description: >-
                The newest spec of streaming/kafka has been rolled out for 3h 0m 0s, not counting windows and the soak period.
                Expected: less than 2 hours. Closed gate: window.
              runbook: docs/runbooks/EnsembleRolloutTakesLong.md

  - name: reconcile cycles that fail
    interval: 30s
    input_series:
      - series: process_start_time_seconds{job="ensembled",instance="a",pod="a"}
        values: 0x40
      - series: ensembled_last_successful_reconcile_timestamp_seconds{ensemble_namespace="streaming",ensemble="kafka",job="ensembled",instance="a",pod="a"}
        values: 0+30x10 300x30
      - series: ensembled_leader_changes_total{ensemble_namespace="streaming",ensemble="kafka",job="ensembled",instance="a",pod="a"}
        values: 0x40
      - series: ensembled_last_successful_reconcile_timestamp_seconds{ensemble_namespace="streaming",ensemble="solr",job="ensembled",instance="a",pod="a"}
        values: 0+30x40
      - series: ensembled_leader_changes_total{ensemble_namespace="streaming",ensemble="solr",job="ensembled",instance="a",pod="a"}
        values: 7x40
    alert_rule_test:
      - alertname: EnsembleReconcileFails
        eval_time: 10m
        exp_alerts: []
      - alertname: EnsembleReconcileFails
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka is not reconciled
              description: >-
                No reconcile cycle of streaming/kafka has succeeded for 10m 0s. Expected: one every 15 seconds.
              runbook: docs/runbooks/EnsembleReconcileFails.md

  - name: an ensemble that was never reconciled since the daemon started
    interval: 30s
    input_series:
      - series: process_start_time_seconds{job="ensembled",instance="b",pod="b"}
        values: _x4 120x40
      - series: ensembled_last_successful_reconcile_timestamp_seconds{ensemble_namespace="streaming",ensemble="kafka",job="ensembled",instance="b",pod="b"}
        values: _x4 NaN+0x40
      - series: ensembled_leader_changes_total{ensemble_namespace="streaming",ensemble="kafka",job="ensembled",instance="b",pod="b"}
        values: _x4 500x40
    alert_rule_test:
      - alertname: EnsembleReconcileFails
        eval_time: 7m
        exp_alerts: []
      - alertname: EnsembleReconcileFails
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka is not reconciled
              description: >-
                No reconcile cycle of streaming/kafka has succeeded for 10m 0s. Expected: one every 15 seconds.
              runbook: docs/runbooks/EnsembleReconcileFails.md

  - name: drift
    interval: 1m
    input_series:
      # One repair every 6 minutes, of two kinds together.
      - series: ensembled_drift_repairs_total{kind="StatefulSet",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1+0x11 2+0x11 3+0x11 4+0x11 5+0x11 6+0x11
      - series: ensembled_drift_repairs_total{kind="Service",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 1+0x11 2+0x11 3+0x11 4+0x11 5+0x11 6+0x11
      # Someone tries twice.
      - series: ensembled_drift_repairs_total{kind="StatefulSet",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 1+0x29 2+0x20 3+0x20
    alert_rule_test:
      - alertname: EnsembleDriftRepeats
        eval_time: 20m
        exp_alerts: []
      - alertname: EnsembleDriftRepeats
        eval_time: 1h2m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: Another manager keeps changing objects of streaming/kafka
              description: >-
                Objects of streaming/kafka that were restored in the last hour, after another manager had changed them: 10.
                Expected: none.
              runbook: docs/runbooks/EnsembleDriftRepeats.md

  - name: a member that lags
    interval: 30s
    input_series:
      - series: ensembled_member_zxid_lag{member="2",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 50000x60
      - series: ensembled_member_zxid_lag{member="3",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x60
      # It catches up within 10 minutes.
      - series: ensembled_member_zxid_lag{member="1",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 50000x15 10x45
      # There is no leader.
      - series: ensembled_member_zxid_lag{member="2",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: NaN+0x60
    alert_rule_test:
      - alertname: EnsembleMemberLags
        eval_time: 9m
        exp_alerts: []
      - alertname: EnsembleMemberLags
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka, member: "2"}
            exp_annotations:
              summary: Member 2 of streaming/kafka lags behind the leader
              description: >-
                Member 2 of streaming/kafka is 50000 transactions behind the leader. Expected: at most 10000 for a short time.
              runbook: docs/runbooks/EnsembleMemberLags.md

  - name: a certificate that has to be renewed
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="CertificateExpiring",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x20 1x40
      - series: ensembled_ensemble_condition{type="CertificateExpiring",ensemble_namespace="streaming",ensemble="solr",instance="a",pod="a"}
        values: 0x60
    alert_rule_test:
      - alertname: EnsembleCertificateExpires
        eval_time: 10m
        exp_alerts: []
      - alertname: EnsembleCertificateExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: A certificate of streaming/kafka has to be renewed
              description: >-
                The condition CertificateExpiring of streaming/kafka is True. When the certificate has expired, servers that
                restart cannot join the others, and clients cannot connect.
              runbook: docs/runbooks/EnsembleCertificateExpires.md

  - name: voters that share a node, beside an ensemble that is rebalanced in time and a single voter
    interval: 1m
    input_series:
      - series: ensembled_ensemble_quorum_at_risk{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x10 1x60
      - series: ensembled_ensemble_quorum_at_risk{ensemble_namespace="search",ensemble="solr",instance="a",pod="a"}
        values: 0x30 1x20 0x20
      - series: ensembled_ensemble_quorum_at_risk{ensemble_namespace="dev",ensemble="single",instance="a",pod="a"}
        values: 0x70
      - series: ensembled_ensemble_condition{type="FaultTolerant",ensemble_namespace="dev",ensemble="single",instance="a",pod="a"}
        values: 0x70
    alert_rule_test:
      - alertname: EnsembleQuorumAtRisk
        eval_time: 35m
        exp_alerts: []
      - alertname: EnsembleQuorumAtRisk
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka would not survive the loss of one node or zone
              description: >-
                Too many voters of streaming/kafka share a node or zone. The condition FaultTolerant names it, and says why no
                follower is moved.
              runbook: docs/runbooks/EnsembleQuorumAtRisk.md

  - name: a volume that fills
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="VolumeFilling",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x20 1x60
    alert_rule_test:
      - alertname: EnsembleVolumeFills
        eval_time: 15m
        exp_alerts: []
      - alertname: EnsembleVolumeFills
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: A volume of streaming/kafka is almost full
              description: >-
                The condition VolumeFilling of streaming/kafka is True. All members have the same data, so their volumes fill
                together, and a server ends when its volume is full.
              runbook: docs/runbooks/EnsembleVolumeFills.md

  - name: the finding DiskSlow comes and goes
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="DiskSlow",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x9 1x9 0x9
      - series: ensembled_ensemble_condition{type="DiskSlow",ensemble_namespace="search",ensemble="solr",instance="a",pod="a"}
        values: 0x29
    alert_rule_test:
      - alertname: EnsembleDiskSlow
        eval_time: 5m
        exp_alerts: []
      - alertname: EnsembleDiskSlow
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: A disk of streaming/kafka is slow
              description: >-
                The condition DiskSlow of streaming/kafka is True. Every write waits for an fsync on a quorum, and a stalled disk
                can cause an election.
              runbook: docs/runbooks/EnsembleDiskSlow.md
      - alertname: EnsembleDiskSlow
        eval_time: 11m
        exp_alerts: []

  - name: the finding HeapFilling comes and goes
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="HeapFilling",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x9 1x9 0x9
      - series: ensembled_ensemble_condition{type="HeapFilling",ensemble_namespace="search",ensemble="solr",instance="a",pod="a"}
        values: 0x29
    alert_rule_test:
      - alertname: EnsembleHeapFills
        eval_time: 5m
        exp_alerts: []
      - alertname: EnsembleHeapFills
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: The data of streaming/kafka is outgrowing the heap
              description: >-
                The condition HeapFilling of streaming/kafka is True. All members hold the same data, so they run out of memory
                together.
              runbook: docs/runbooks/EnsembleHeapFills.md
      - alertname: EnsembleHeapFills
        eval_time: 11m
        exp_alerts: []

  - name: the finding ConnectionsRejected comes and goes
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="ConnectionsRejected",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x9 1x9 0x9
      - series: ensembled_ensemble_condition{type="ConnectionsRejected",ensemble_namespace="search",ensemble="solr",instance="a",pod="a"}
        values: 0x29
    alert_rule_test:
      - alertname: EnsembleRejectsConnections
        eval_time: 5m
        exp_alerts: []
      - alertname: EnsembleRejectsConnections
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka rejects client connections
              description: >-
                The condition ConnectionsRejected of streaming/kafka is True. A server has reached a connection limit, so new
                clients cannot connect.
              runbook: docs/runbooks/EnsembleRejectsConnections.md
      - alertname: EnsembleRejectsConnections
        eval_time: 11m
        exp_alerts: []

  - name: the finding RequestsBacklogged comes and goes
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="RequestsBacklogged",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x9 1x9 0x9
      - series: ensembled_ensemble_condition{type="RequestsBacklogged",ensemble_namespace="search",ensemble="solr",instance="a",pod="a"}
        values: 0x29
    alert_rule_test:
      - alertname: EnsembleRequestBacklog
        eval_time: 5m
        exp_alerts: []
      - alertname: EnsembleRequestBacklog
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: Requests queue up in streaming/kafka
              description: >-
                The condition RequestsBacklogged of streaming/kafka is True. A server receives requests faster than it answers them.
              runbook: docs/runbooks/EnsembleRequestBacklog.md
      - alertname: EnsembleRequestBacklog
        eval_time: 11m
        exp_alerts: []

  - name: the finding ElectionsRepeating comes and goes
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="ElectionsRepeating",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x9 1x9 0x9
      - series: ensembled_ensemble_condition{type="ElectionsRepeating",ensemble_namespace="search",ensemble="solr",instance="a",pod="a"}
        values: 0x29
    alert_rule_test:
      - alertname: EnsembleElectionsRepeat
        eval_time: 5m
        exp_alerts: []
      - alertname: EnsembleElectionsRepeat
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka keeps electing leaders
              description: >-
                The condition ElectionsRepeating of streaming/kafka is True. No client is served during an election.
              runbook: docs/runbooks/EnsembleElectionsRepeat.md
      - alertname: EnsembleElectionsRepeat
        eval_time: 11m
        exp_alerts: []

  - name: the finding ZxidNearRollover comes and goes
    interval: 30s
    input_series:
      - series: ensembled_ensemble_condition{type="ZxidNearRollover",ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x9 1x9 0x9
      - series: ensembled_ensemble_condition{type="ZxidNearRollover",ensemble_namespace="search",ensemble="solr",instance="a",pod="a"}
        values: 0x29
    alert_rule_test:
      - alertname: EnsembleZxidNearRollover
        eval_time: 5m
        exp_alerts: []
      - alertname: EnsembleZxidNearRollover
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: The zxid of streaming/kafka is near its rollover
              description: >-
                The condition ZxidNearRollover of streaming/kafka is True. ZooKeeper forces an election when the transaction counter
                of the leader runs out.
              runbook: docs/runbooks/EnsembleZxidNearRollover.md
      - alertname: EnsembleZxidNearRollover
        eval_time: 11m
        exp_alerts: []

  - name: a backup that is overdue
    interval: 30s
    input_series:
      - series: ensembled_backup_overdue{ensemble_namespace="streaming",ensemble="kafka",instance="a",pod="a"}
        values: 0x20 1x60
    alert_rule_test:
      - alertname: EnsembleBackupOverdue
        eval_time: 15m
        exp_alerts: []
      - alertname: EnsembleBackupOverdue
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, ensemble_namespace: streaming, ensemble: kafka}
            exp_annotations:
              summary: streaming/kafka has no recent backup
              description: >-
                Two backups in a row that the schedule of streaming/kafka asks for are missing. What was written since the
                last one would be lost with the disks.
              runbook: docs/runbooks/EnsembleBackupOverdue.md

  - name: fetches that fail, after a success and from the start
    interval: 30s
    input_series:
      - series: process_start_time_seconds{job="ensembled",instance="a",pod="a",namespace="ensembled-system"}
        values: 0x100
      - series: ensembled_source_last_successful_fetch_timestamp_seconds{source="default",job="ensembled",instance="a",pod="a",namespace="ensembled-system"}
        values: 0+30x20 600x80
      - series: ensembled_source_ensembles{source="default",job="ensembled",instance="a",pod="a",namespace="ensembled-system"}
        values: 2x100
      - series: ensembled_source_last_successful_fetch_timestamp_seconds{source="team-a",job="ensembled",instance="a",pod="a",namespace="ensembled-system"}
        values: NaN+0x100
      - series: ensembled_source_ensembles{source="team-a",job="ensembled",instance="a",pod="a",namespace="ensembled-system"}
        values: 0x100
      - series: ensembled_source_last_successful_fetch_timestamp_seconds{source="team-b",job="ensembled",instance="a",pod="a",namespace="ensembled-system"}
        values: 0+30x100
      - series: ensembled_source_ensembles{source="team-b",job="ensembled",instance="a",pod="a",namespace="ensembled-system"}
        values: 1x100
    alert_rule_test:
      - alertname: SourceFetchFails
        eval_time: 15m
        exp_alerts: []
      - alertname: SourceFetchFails
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system, source: team-a}
            exp_annotations:
              summary: The Git source team-a cannot be fetched
              description: >-
                No fetch of the source team-a (daemon in ensembled-system) has succeeded for 20m 0s. The last good commit
                stays in force, and no push has an effect.
              runbook: docs/runbooks/SourceFetchFails.md
      - alertname: SourceFetchFails
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system, source: team-a}
            exp_annotations:
              summary: The Git source team-a cannot be fetched
              description: >-
                No fetch of the source team-a (daemon in ensembled-system) has succeeded for 30m 0s. The last good commit
                stays in force, and no push has an effect.
              runbook: docs/runbooks/SourceFetchFails.md
          - exp_labels: {severity: warning, namespace: ensembled-system, source: default}
            exp_annotations:
              summary: The Git source default cannot be fetched
              description: >-
                No fetch of the source default (daemon in ensembled-system) has succeeded for 20m 0s. The last good commit
                stays in force, and no push has an effect.
              runbook: docs/runbooks/SourceFetchFails.md

  - name: files with violations, and ensembles that do not follow their files
    interval: 30s
    input_series:
      - series: ensembled_source_violations{source="default",instance="a",pod="a",namespace="ensembled-system"}
        values: 3x60
      - series: ensembled_source_ensembles_unsynced{source="default",instance="a",pod="a",namespace="ensembled-system"}
        values: 2x60
      # Repaired by the next push.
      - series: ensembled_source_violations{source="team-a",instance="a",pod="a",namespace="ensembled-system"}
        values: 1x20 0x40
      - series: ensembled_source_ensembles_unsynced{source="team-a",instance="a",pod="a",namespace="ensembled-system"}
        values: 1x20 0x40
    alert_rule_test:
      - alertname: SourceFilesInvalid
        eval_time: 14m
        exp_alerts: []
      - alertname: SourceFilesInvalid
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system, source: default}
            exp_annotations:
              summary: Files of the Git source default are invalid
              description: >-
                Violations in the files of the source default (daemon in ensembled-system): 3. The ensembles of these files
                keep their last good specs.
              runbook: docs/runbooks/SourceFilesInvalid.md
      - alertname: SourceEnsemblesUnsynced
        eval_time: 14m
        exp_alerts: []
      - alertname: SourceEnsemblesUnsynced
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system, source: default}
            exp_annotations:
              summary: Ensembles of the Git source default do not follow their files
              description: >-
                Ensembles of the source default (daemon in ensembled-system) that are held, orphaned, not stored, or whose
                removal waits for a confirmation: 2. They keep their last good specs.
              runbook: docs/runbooks/SourceEnsemblesUnsynced.md

  - name: a queue that is late
    interval: 30s
    input_series:
      - series: ensembled_queue_oldest_seconds{instance="a",pod="a",namespace="ensembled-system"}
        values: 0x4 90x30
      - series: ensembled_queue_oldest_seconds{instance="b",pod="b",namespace="other"}
        values: 0x4 90x4 0x26
    alert_rule_test:
      - alertname: EnsembledQueueDelayed
        eval_time: 4m
        exp_alerts: []
      - alertname: EnsembledQueueDelayed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system}
            exp_annotations:
              summary: The daemon in ensembled-system is late
              description: >-
                An ensemble has been waiting for a worker of the daemon in ensembled-system for 1m 30s. Expected: less than a
                second.
              runbook: docs/runbooks/EnsembledQueueDelayed.md

  - name: a daemon that is down
    interval: 30s
    input_series:
      - series: ensembled_queue_depth{instance="a",pod="a",namespace="ensembled-system"}
        values: 0x10 stale
    alert_rule_test:
      - alertname: EnsembledDown
        eval_time: 5m
        exp_alerts: []
      - alertname: EnsembledDown
        eval_time: 9m
        exp_alerts: []
      - alertname: EnsembledDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The daemon is down, or its metrics cannot be read
              description: >-
                Prometheus has no metrics of ensembled. ZooKeeper keeps serving, but no rollout continues and no failed
                member is replaced.
              runbook: docs/runbooks/EnsembledDown.md

  - name: a daemon that restarts, in one minute
    interval: 30s
    input_series:
      - series: ensembled_queue_depth{instance="a",pod="a",namespace="ensembled-system"}
        values: 0x10 stale
      - series: ensembled_queue_depth{instance="b",pod="b",namespace="ensembled-system"}
        values: _x12 0x30
    alert_rule_test:
      - alertname: EnsembledDown
        eval_time: 6m
        exp_alerts: []
      - alertname: EnsembledDown
        eval_time: 12m
        exp_alerts: []

  - name: replicas of which none leads for a while, and others that take over
    interval: 15s
    input_series:
      - series: ensembled_leader{instance="a",pod="a",namespace="ensembled-system"}
        values: 1x8 0x40
      - series: ensembled_leader{instance="b",pod="b",namespace="ensembled-system"}
        values: 0x60
      - series: ensembled_leader{instance="a",pod="a",namespace="another"}
        values: 1x8 0x40
      - series: ensembled_leader{instance="b",pod="b",namespace="another"}
        values: 0x10 1x50
    alert_rule_test:
      - alertname: EnsembledHasNoLeader
        eval_time: 4m
        exp_alerts: []
      - alertname: EnsembledHasNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: ensembled-system}
            exp_annotations:
              summary: No replica of the daemon leads
              description: >-
                Replicas of the daemon in ensembled-system run, and none of them leads and acts. Expected: a leader within 20 seconds.
                ZooKeeper keeps serving, but no rollout continues and no failed member is replaced.
              runbook: docs/runbooks/EnsembledHasNoLeader.md

  - name: writes to a forge, and notifications, that wait
    interval: 30s
    input_series:
      - series: ensembled_forge_queue_depth{source="default",instance="a",pod="a",namespace="ensembled-system"}
        values: 4x80
      - series: ensembled_forge_queue_depth{source="team-a",instance="a",pod="a",namespace="ensembled-system"}
        values: 9x40 0x40
      - series: ensembled_notification_queue_depth{receiver="ops",instance="a",pod="a",namespace="ensembled-system"}
        values: 2x80
      - series: ensembled_notification_queue_depth{receiver="bus",instance="a",pod="a",namespace="ensembled-system"}
        values: 2x20 0x60
    alert_rule_test:
      - alertname: EnsembledForgeQueueGrows
        eval_time: 29m
        exp_alerts: []
      - alertname: EnsembledForgeQueueGrows
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system, source: default}
            exp_annotations:
              summary: Comments and statuses cannot be written to the forge of the source default
              description: >-
                Comments and statuses of the source default (daemon in ensembled-system) that wait to be written to its
                forge: 4. Expected: 0 within seconds.
              runbook: docs/runbooks/EnsembledForgeQueueGrows.md
      - alertname: EnsembledNotificationsNotDelivered
        eval_time: 14m
        exp_alerts: []
      - alertname: EnsembledNotificationsNotDelivered
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system, receiver: ops}
            exp_annotations:
              summary: Notifications to the receiver ops are not delivered
              description: >-
                Notifications for the receiver ops (daemon in ensembled-system) that are not delivered yet: 2. Each is dropped
                after one hour.
              runbook: docs/runbooks/EnsembledNotificationsNotDelivered.md

  - name: a notification that its receiver rejects at once
    interval: 1m
    input_series:
      - series: ensembled_notifications_dropped_total{receiver="ops",instance="a",pod="a",namespace="ensembled-system"}
        values: 0x9 1x90
    alert_rule_test:
      - alertname: EnsembledNotificationsDropped
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ensembled-system, receiver: ops}
            exp_annotations:
              summary: Notifications to the receiver ops were dropped
              description: >-
                Notifications for the receiver ops (daemon in ensembled-system) were dropped in the last hour, and will never be
                delivered. The log of the daemon names them.
              runbook: docs/runbooks/EnsembledNotificationsDropped.md
      - alertname: EnsembledNotificationsDropped
        eval_time: 80m
        exp_alerts: []
