# Alerts for Prometheus; "Alerts and a dashboard" in docs/OPERATIONS.md says how to load them. The headings named below are
# there, too. critical is to wake somebody, warning to write to somebody. Each waits long enough for an election (a second) and
# the restart of a node (ten) to pass unnoticed.
groups:
  - name: raftmq
    rules:
      - alert: RaftmqHalfDown
        expr: avg by (job) (up{job=~"raftmq.*"}) <= 0.5
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Half of the nodes of {{ $labels.job }} or more are down
          description: >-
            Partitions that lack a majority of their replicas serve nobody. Start the nodes again with their data directories;
            if one ends again, its log says why. See "A node that is down".

      - alert: RaftmqNodeDown
        expr: up{job=~"raftmq.*"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is down
          description: >-
            The others serve its partitions, but may not be able to miss another node. Start it again with its data directory. If
            it runs, it has not entered the cluster yet, and its /health/ready says what it waits for. See "A node that is down".

      - alert: RaftmqPartitionsWithoutLeader
        expr: max by (job) (raftmq_partitions_leaderless) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.job }} have no leader'
          description: >-
            Nobody can send to them or receive from them. "raftmq cluster describe" shows which nodes are down: start them. If
            none is, one is cut off from the others on the Raft port; the metric raftmq_partitions_leaderless says which. See
            "A node that is down".

      - alert: RaftmqPartitionsLackReplica
        expr: sum by (job) (raftmq_partitions_under_replicated) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.job }} lack a replica'
          description: >-
            Stop no other node now: these partitions may not work without it. A replica is missing, down or far behind. If all nodes
            are up, one cannot keep pace, or partitions are being moved. See "Restarting nodes one by one".

      - alert: RaftmqOverReplicaLimit
        expr: raftmq_partitions_over_limit > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} replicas on {{ $labels.instance }} are not started because of its replica limit'
          description: >-
            Their partitions lack a replica, or are down. Do not stop another node. Delete a topic, move partitions away, or
            restart the node with a larger heap. See docs/operations/sizing.md.

      - alert: RaftmqReplicaQuarantined
        expr: raftmq_partitions_quarantined > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} replicas on {{ $labels.instance }} are out of action'
          description: >-
            /health/ready of the node names them and says why. A corrupt one is rebuilt once all other replicas of its partition
            are alive and a majority; look at the disk, too. For one that failed, the node's log has the cause. See "A replica in quarantine".

      - alert: RaftmqStateMismatch
        expr: increase(raftmq_state_mismatches_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Replicas of a group on {{ $labels.instance }} have different states at the same index
          description: >-
            A replica that differs from a majority is quarantined and rebuilt; without a majority nothing is changed. Search the
            nodes' logs for "state mismatch". See docs/operations/state-check.md.

      - alert: RaftmqCorruptionNotRepaired
        expr: raftmq_entries_unrepairable > 0 or raftmq_scrub_corrupt_files > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has corrupt data that it cannot repair
          description: >-
            /health/ready of the node names it and says why. Bring back any node that is down, and replace no disk
            meanwhile. See docs/operations/scrub.md.

      - alert: RaftmqDamagedReads
        expr: increase(raftmq_damaged_reads_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: Consumers were refused corrupt messages by {{ $labels.instance }}
          description: >-
            No other replica supplied a good copy in time. /health/ready of the node names the entries that are still corrupt.
            See docs/operations/scrub.md.

      - alert: RaftmqEntriesRepaired
        expr: increase(raftmq_entries_repaired_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} corrupted log entries, which were repaired from other replicas
          description: >-
            Nothing was lost. Check the disk's health, and run `raftmq node scrub`. See docs/operations/scrub.md.

      - alert: RaftmqScrubOverdue
        expr: raftmq_scrub_age_seconds > 7 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has not finished a scrub pass for a week
          description: >-
            Corruption may be going unseen. Raise scrub.rate if the node holds more than it reads in that time, and look for
            "scrub" in its log. See docs/operations/scrub.md.

      # Between disk.trim.percent (85) and disk.refuse.percent (92): who changes those changes this.
      - alert: RaftmqDiskNearlyFull
        expr: raftmq_disk_used_percent > 88
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has used {{ $value }} % of its disk, or of log.max.bytes
          description: >-
            From 92 % on sends are refused. Old messages are being deleted before their time already, and that is not enough.
            Delete what else lies on the disk, or make room. Do not restart the node meanwhile. See "A full disk".

      - alert: RaftmqDiskHangs
        expr: raftmq_disk_stalled_seconds > 10
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} has not completed a write for {{ $value | humanizeDuration }}
          description: >-
            Its replicas store nothing, and other nodes lead its partitions where they are a majority. Stop no other node. Look
            at the kernel's log and at the volume. See "A hung disk" in docs/operations/disk-and-clock.md.

      - alert: RaftmqClockOffset
        expr: abs(raftmq_clock_offset_seconds) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} differs from the other nodes' by {{ $value | humanizeDuration }}
          description: >-
            One wrong clock of three does no harm; a second one shifts timers, leases and retention. Check time synchronization
            (NTP) on this machine. See "A wrong clock" in docs/operations/disk-and-clock.md.

      - alert: RaftmqLogWritesSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(raftmq_log_write_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One in a hundred log writes on {{ $labels.instance }} takes {{ $value | humanizeDuration }} or longer
          description: >-
            Every send waits for such writes. Look for what else uses the disk, and whether it is failing. See
            "How long sends take".

      - alert: RaftmqGroupFallsBehind
        expr: >-
          sum by (job, group) (raftmq_group_lag) > 10000
          and deriv(sum by (job, group) (raftmq_group_lag)[30m:1m]) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} is {{ $value | humanize }} messages behind, and falls further behind
          description: >-
            Its consumers are gone, fail, or are too slow: "raftmq group describe {{ $labels.group }}" shows members and progress.
            Start more of them; for those that read by offset see "Readers that catch up". Delete a group that nobody uses.

      - alert: RaftmqGroupLosesMessages
        expr: sum by (job, group) (increase(raftmq_group_skipped_messages_total[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Messages are deleted that group {{ $labels.group }} has not consumed
          description: >-
            It is further behind than the topic's retention, or the disk, allows. Keep messages for longer ("raftmq topic alter"),
            or have it consume faster. Delete a group that nobody uses. See "A full disk".

      - alert: RaftmqDeadLetters
        expr: sum by (job) (increase(raftmq_dead_letters_buried_total[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Consumers of {{ $labels.job }} have given up messages
          description: >-
            They failed at every attempt, or were rejected, and are kept for three days. "raftmq dlq list GROUP" shows them with
            their reasons, and "raftmq dlq resend GROUP --all" sends them again once the consumer is mended. See
            docs/semantics/retry.md.

      - alert: RaftmqRequestsRefused
        expr: rate(raftmq_net_refused_total[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has no room for all requests or connections
          description: >-
            Clients try again, and are slow. If raftmq_net_request_bytes is near net.max-request-memory (an eighth of the heap),
            give the node a larger heap: see "Flags of the JVM". Else look at raftmq_net_connections and who opens so many.

      - alert: RaftmqTimersLate
        expr: >-
          sum by (job) (rate(raftmq_timers_late_ms_total[5m]))
          / sum by (job) (rate(raftmq_timers_fired_total[5m])) / 1000 > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Timed messages of {{ $labels.job }} are late by {{ $value | humanizeDuration }} on average
          description: >-
            The nodes cannot keep pace with what is due. If sends are slow as well, see "How long sends take". Else too many
            are due at once in too few partitions: spread their times, or give the topic more partitions.
