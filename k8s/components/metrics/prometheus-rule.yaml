# The alerts; each has a page in docs/runbooks. src/test/prometheus tests them: it takes all lines below `spec:`, which must
# stay the last key, and removes two spaces of indentation.
#
# Each expression is aggregated without the labels pod and instance, so that an alert survives a restart of the daemon.
# `namespace` is the namespace of the daemon, which the scrape adds; that of an ensemble is `ensemble_namespace`.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: ensembled
  namespace: ensembled-system
  labels: {app.kubernetes.io/name: ensembled}
spec:
  groups:
    - name: ensembled.ensembles
      rules:
        - alert: EnsembleStalled
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="Stalled"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is stalled: a person must act"
            description: >-
              The condition Stalled of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True.
              {{ with query (printf "max by (gate) (ensembled_gate_stalled{ensemble_namespace=%q,ensemble=%q}) == 1" $labels.ensemble_namespace $labels.ensemble) }}Closed gate: {{ . | first | label "gate" }}.{{ else }}No gate waits for a person.{{ end }}
              {{ if query (printf "ensembled_ensemble_condition{type='ChangeRejected',ensemble_namespace=%q,ensemble=%q} == 1" $labels.ensemble_namespace $labels.ensemble) }}Its change is rejected; repairs continue. {{ end }}No healthy member is restarted until the cause is gone.
            runbook: docs/runbooks/EnsembleStalled.md

        # An ensemble that is being created never had a leader. The value is NaN while the daemon cannot read members that are ready.
        - alert: EnsembleNotAvailable
          expr: |-
            max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="Available"}) == 0
            and
            max by (ensemble_namespace, ensemble) (ensembled_ensemble_bootstrapped) == 1
            unless
            max by (ensemble_namespace, ensemble) (ensembled_ensemble_stopped) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} has no leader"
            description: >-
              The condition Available of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is False. Without a leader,
              ZooKeeper serves no client.
            runbook: docs/runbooks/EnsembleNotAvailable.md

        # A member that a rollout restarts is down only after its progress deadline.
        - alert: EnsembleMemberUnhealthy
          expr: max by (ensemble_namespace, ensemble) (ensembled_members_down) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} has unhealthy members"
            description: >-
              Unhealthy members of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }}: {{ $value }}. Expected: each
              member serves, and its pod is ready.
            runbook: docs/runbooks/EnsembleMemberUnhealthy.md

        # The gates window and soak open at a time that the spec states; the time before that does not count.
        - alert: EnsembleRolloutTakesLong
          expr: |-
            max by (ensemble_namespace, ensemble) (ensembled_unapplied_spec_active_seconds) > 7200
            unless
            max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="Stalled"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The rollout of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} takes long"
            description: >-
              The newest spec of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} has been rolled out for
              {{ $value | humanizeDuration }}, not counting windows and the soak period. Expected: less than 2 hours.
              {{ with query (printf "max by (gate) (ensembled_gate{ensemble_namespace=%q,ensemble=%q}) == 1" $labels.ensemble_namespace $labels.ensemble) }}Closed gate: {{ . | first | label "gate" }}.{{ else }}No gate is closed.{{ end }}
            runbook: docs/runbooks/EnsembleRolloutTakesLong.md

        # The time of the last success is NaN before the first one: then the start of the daemon counts.
        - alert: EnsembleReconcileFails
          expr: |-
            time() - max by (ensemble_namespace, ensemble) (
              ensembled_last_successful_reconcile_timestamp_seconds > 0
              or
              ensembled_leader_changes_total * 0 + on (job, instance) group_left () process_start_time_seconds
            ) > 300
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is not reconciled"
            description: >-
              No reconcile cycle of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} has succeeded for
              {{ $value | humanizeDuration }}. Expected: one every 15 seconds.
            runbook: docs/runbooks/EnsembleReconcileFails.md

        - alert: EnsembleDriftRepeats
          expr: sum by (ensemble_namespace, ensemble) (increase(ensembled_drift_repairs_total[1h])) > 5
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "Another manager keeps changing objects of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }}"
            description: >-
              Objects of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} that were restored in the last hour, after
              another manager had changed them: {{ $value | printf "%.0f" }}. Expected: none.
            runbook: docs/runbooks/EnsembleDriftRepeats.md

        - alert: EnsembleMemberLags
          expr: max by (ensemble_namespace, ensemble, member) (ensembled_member_zxid_lag) > 10000
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "Member {{ $labels.member }} of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} lags behind the leader"
            description: >-
              Member {{ $labels.member }} of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is {{ $value }}
              transactions behind the leader. Expected: at most 10000 for a short time.
            runbook: docs/runbooks/EnsembleMemberLags.md

        - alert: EnsembleCertificateExpires
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="CertificateExpiring"}) == 1
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "A certificate of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} has to be renewed"
            description: >-
              The condition CertificateExpiring of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. When the
              certificate has expired, servers that restart cannot join the others, and clients cannot connect.
            runbook: docs/runbooks/EnsembleCertificateExpires.md

        - alert: EnsembleQuorumAtRisk
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_quorum_at_risk) == 1
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} would not survive the loss of one node or zone"
            description: >-
              Too many voters of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} share a node or zone. The condition
              FaultTolerant names it, and says why no follower is moved.
            runbook: docs/runbooks/EnsembleQuorumAtRisk.md

        - alert: EnsembleVolumeFills
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="VolumeFilling"}) == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "A volume of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is almost full"
            description: >-
              The condition VolumeFilling of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. All members have the
              same data, so their volumes fill together, and a server ends when its volume is full.
            runbook: docs/runbooks/EnsembleVolumeFills.md

        # The daemon applies the thresholds of these findings (docs/troubleshooting.md, "Vital signs"), so the alerts wait only briefly.
        - alert: EnsembleDiskSlow
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="DiskSlow"}) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A disk of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is slow"
            description: >-
              The condition DiskSlow of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. Every write waits for an
              fsync on a quorum, and a stalled disk can cause an election.
            runbook: docs/runbooks/EnsembleDiskSlow.md

        - alert: EnsembleHeapFills
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="HeapFilling"}) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "The data of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is outgrowing the heap"
            description: >-
              The condition HeapFilling of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. All members hold the
              same data, so they run out of memory together.
            runbook: docs/runbooks/EnsembleHeapFills.md

        - alert: EnsembleRejectsConnections
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="ConnectionsRejected"}) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} rejects client connections"
            description: >-
              The condition ConnectionsRejected of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. A server has
              reached a connection limit, so new clients cannot connect.
            runbook: docs/runbooks/EnsembleRejectsConnections.md

        - alert: EnsembleRequestBacklog
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="RequestsBacklogged"}) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "Requests queue up in {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }}"
            description: >-
              The condition RequestsBacklogged of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. A server receives
              requests faster than it answers them.
            runbook: docs/runbooks/EnsembleRequestBacklog.md

        - alert: EnsembleElectionsRepeat
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="ElectionsRepeating"}) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} keeps electing leaders"
            description: >-
              The condition ElectionsRepeating of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. No client is
              served during an election.
            runbook: docs/runbooks/EnsembleElectionsRepeat.md

        - alert: EnsembleZxidNearRollover
          expr: max by (ensemble_namespace, ensemble) (ensembled_ensemble_condition{type="ZxidNearRollover"}) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "The zxid of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is near its rollover"
            description: >-
              The condition ZxidNearRollover of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} is True. ZooKeeper forces an
              election when the transaction counter of the leader runs out.
            runbook: docs/runbooks/EnsembleZxidNearRollover.md

        - alert: EnsembleBackupOverdue
          expr: max by (ensemble_namespace, ensemble) (ensembled_backup_overdue) == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} has no recent backup"
            description: >-
              Two backups in a row that the schedule of {{ $labels.ensemble_namespace }}/{{ $labels.ensemble }} asks for are
              missing. What was written since the last one would be lost with the disks.
            runbook: docs/runbooks/EnsembleBackupOverdue.md

    - name: ensembled.sources
      rules:
        # The time of the last success is NaN before the first one: then the start of the daemon counts. An interval of
        # fetches of 15 minutes or more needs a higher limit.
        - alert: SourceFetchFails
          expr: |-
            time() - max by (namespace, source) (
              ensembled_source_last_successful_fetch_timestamp_seconds > 0
              or
              ensembled_source_ensembles * 0 + on (job, instance) group_left () process_start_time_seconds
            ) > 900
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "The Git source {{ $labels.source }} cannot be fetched"
            description: >-
              No fetch of the source {{ $labels.source }} (daemon in {{ $labels.namespace }}) has succeeded for
              {{ $value | humanizeDuration }}. The last good commit stays in force, and no push has an effect.
            runbook: docs/runbooks/SourceFetchFails.md

        - alert: SourceFilesInvalid
          expr: max by (namespace, source) (ensembled_source_violations) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "Files of the Git source {{ $labels.source }} are invalid"
            description: >-
              Violations in the files of the source {{ $labels.source }} (daemon in {{ $labels.namespace }}): {{ $value }}.
              The ensembles of these files keep their last good specs.
            runbook: docs/runbooks/SourceFilesInvalid.md

        - alert: SourceEnsemblesUnsynced
          expr: max by (namespace, source) (ensembled_source_ensembles_unsynced) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "Ensembles of the Git source {{ $labels.source }} do not follow their files"
            description: >-
              Ensembles of the source {{ $labels.source }} (daemon in {{ $labels.namespace }}) that are held, orphaned, not
              stored, or whose removal waits for a confirmation: {{ $value }}. They keep their last good specs.
            runbook: docs/runbooks/SourceEnsemblesUnsynced.md

    - name: ensembled.daemon
      rules:
        - alert: EnsembledQueueDelayed
          expr: max by (namespace) (ensembled_queue_oldest_seconds) > 60
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The daemon in {{ $labels.namespace }} is late"
            description: >-
              An ensemble has been waiting for a worker of the daemon in {{ $labels.namespace }} for
              {{ $value | humanizeDuration }}. Expected: less than a second.
            runbook: docs/runbooks/EnsembledQueueDelayed.md

        - alert: EnsembledDown
          expr: absent(ensembled_queue_depth)
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "The daemon is down, or its metrics cannot be read"
            description: >-
              Prometheus has no metrics of ensembled. ZooKeeper keeps serving, but no rollout continues and no failed member
              is replaced.
            runbook: docs/runbooks/EnsembledDown.md

        - alert: EnsembledHasNoLeader
          expr: max by (namespace) (ensembled_leader) == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: "No replica of the daemon leads"
            description: >-
              Replicas of the daemon in {{ $labels.namespace }} run, and none of them leads and acts. Expected: a leader within 20 seconds.
              ZooKeeper keeps serving, but no rollout continues and no failed member is replaced.
            runbook: docs/runbooks/EnsembledHasNoLeader.md

        - alert: EnsembledForgeQueueGrows
          expr: max by (namespace, source) (ensembled_forge_queue_depth) > 0
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: "Comments and statuses cannot be written to the forge of the source {{ $labels.source }}"
            description: >-
              Comments and statuses of the source {{ $labels.source }} (daemon in {{ $labels.namespace }}) that wait to be
              written to its forge: {{ $value }}. Expected: 0 within seconds.
            runbook: docs/runbooks/EnsembledForgeQueueGrows.md

        - alert: EnsembledNotificationsNotDelivered
          expr: max by (namespace, receiver) (ensembled_notification_queue_depth) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "Notifications to the receiver {{ $labels.receiver }} are not delivered"
            description: >-
              Notifications for the receiver {{ $labels.receiver }} (daemon in {{ $labels.namespace }}) that are not delivered
              yet: {{ $value }}. Each is dropped after one hour.
            runbook: docs/runbooks/EnsembledNotificationsNotDelivered.md

        - alert: EnsembledNotificationsDropped
          expr: sum by (namespace, receiver) (increase(ensembled_notifications_dropped_total[1h])) > 0
          labels: {severity: warning}
          annotations:
            summary: "Notifications to the receiver {{ $labels.receiver }} were dropped"
            description: >-
              Notifications for the receiver {{ $labels.receiver }} (daemon in {{ $labels.namespace }}) were dropped in the last
              hour, and will never be delivered. The log of the daemon names them.
            runbook: docs/runbooks/EnsembledNotificationsDropped.md
