# Alerts on the metrics of `lanekeeper observe … --metrics`, for Prometheus and compatible tools. Adjust the thresholds.
# The severities are those of the webhook: trouble of single clients is a warning, and all other trouble is critical. The
# other warnings are doubts, for which the webhook sends nothing.
# Alerts keep the labels of your targets, such as `namespace`. To keep clusters apart, the rules name only Lanekeeper's own
# labels, with `without` and `ignoring`. Prometheus calls ours `exported_dc` if your target has a `dc` too.
# Tested: promtool fires these rules on made-up series, and Prometheus 2.42 ran them on a secured Consul federation.
groups:
  - name: lanekeeper
    rules:
      - alert: GossipPoolsMixed
        # A firewall or a dead server ends the finding, but not the merge. The second part keeps the alert until it is undone.
        expr: |
          max without (kind, certainty) (lanekeeper_findings{kind=~"[PRWMHB]", certainty=~"certain|likely"}) > 0
          or lanekeeper_mixed == 1
            and ignoring (alertname, alertstate, severity) ALERTS{alertname="GossipPoolsMixed", alertstate="firing"}
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.pool }} is mixed with another gossip pool."
          description: >-
            If both sides have servers of one datacenter name or Nomad region, copy Raft's folder on every server, now: minutes
            count. Stop deployments that write join addresses, and don't force-leave any member yet. `lanekeeper observe` names the members, the
            evidence and the first safe step; `lanekeeper unmix plan` the whole way.
      - alert: GossipPoolsPerhapsMixed
        expr: >-
          lanekeeper_mixed == 1
          unless ignoring (alertname, alertstate, severity) ALERTS{alertname="GossipPoolsMixed", alertstate="firing"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.pool }} may be mixed with another gossip pool."
          description: The finding says what would make it certain.
      - alert: GossipPoolsMayMerge
        # No `for`: the pools may merge within a minute.
        expr: max without (certainty) (lanekeeper_findings{kind=~"reusedAddress|foreignEndpoint", certainty=~"certain|likely"}) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.pool }} may merge with the pool of another release at any moment ({{ $labels.kind }})."
          description: Its gossip or its Service leads to a pod of that release. `lanekeeper observe --kube` names the pod and what to do.
      - alert: GossipQuorumLost
        expr: max without (kind, certainty) (lanekeeper_findings{kind=~"quorumLost|noLeader", certainty=~"certain|likely"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The servers of {{ $labels.pool }} probably have no leader."
          description: >-
            Run `lanekeeper check-pool`: it names the missing servers, and says when they may start with their data. Don't
            force-leave a server or delete its data.
      - alert: GossipWritesFail
        expr: max without (kind, certainty) (lanekeeper_findings{kind=~"leaderUnreachable|forwardingFails|commitsStalled|repeatedElections", certainty=~"certain|likely"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Writes through {{ $labels.pool }} probably fail, although a leader is named."
          description: The output of `lanekeeper observe` names the path or the servers. Don't force-leave a server or delete its data.
      - alert: GossipServerDown
        expr: max without (kind, certainty) (lanekeeper_findings{kind=~"serversDown|notFollowing", certainty=~"certain|likely"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "A server of {{ $labels.pool }} is down, or doesn't follow the leader."
          description: Don't restart another server until it is back. `lanekeeper observe` names it.
      - alert: GossipPoolSplit
        expr: >-
          max without (certainty) (lanekeeper_findings{certainty=~"certain|likely",
          kind=~"split|cutOff|networkDown|wanUnreachable|notJoined|viewsDiffer"}) > 0
          unless ignoring (check, severity)
            (lanekeeper_error{severity="warning"} unless ignoring (check, severity) lanekeeper_error{severity="critical"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Parts of {{ $labels.pool }} can't reach each other ({{ $labels.kind }})."
          description: Don't force-leave the failed members, which may be running. `lanekeeper observe` names them.
      - alert: GossipRingUnusable
        expr: max without (kind, certainty) (lanekeeper_findings{kind="ringUnusable"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Writes to {{ $labels.pool }} fail for lack of replicas."
          description: Start the ingesters again, with their data. `lanekeeper observe --kube` names them.
      - alert: GossipPartitionOwnerless
        expr: max without (kind, certainty) (lanekeeper_findings{kind="ownerlessPartition", certainty="certain"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Queries to {{ $labels.pool }} fail: a partition has no running owner."
          description: Start its ingester or live-store again. `lanekeeper observe` names it.
      - alert: GossipRingUnhealthy
        expr: >-
          max without (certainty) (lanekeeper_findings{kind=~"strayInstance|goneInstance|wrongEndpoints", certainty=~"certain|likely"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The ring or the Service of {{ $labels.pool }} doesn't match what runs ({{ $labels.kind }})."
          description: The output of `lanekeeper observe` names the instance or the pod, and what to do.
      - alert: GossipMemberSick
        # The same trouble of a server, or of many clients, is GossipCheckFails.
        expr: max without (check, severity) (lanekeeper_error{severity="warning"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A client of {{ $labels.pool }} is unhealthy ({{ $labels.kind }})."
          description: The output of `lanekeeper observe` names the member, the evidence and what to do.
      - alert: GossipMembersFailed
        # The report says when so many have failed that it is an error. For Serf, it does so without a finding.
        expr: |
          max without (check, status, subject) (lanekeeper_problem{check="members", status="error", subject="members"})
          and ignoring (dc, exported_dc, kind, certainty) (
            lanekeeper_findings{kind="clientsDown"}
            or lanekeeper_up unless ignoring (kind, certainty, check, status)
              (lanekeeper_check{check="servers"} or lanekeeper_findings{certainty=~"certain|likely"})
          )
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Many members of {{ $labels.pool }} have failed."
          description: Run `lanekeeper check-pool`. It names them, and says how to remove or accept old failures.
      - alert: GossipMembersFlap
        expr: increase(lanekeeper_flaps_total[10m]) > 5
        labels: { severity: warning }
        annotations:
          summary: Members of {{ $labels.pool }} fail and come back.
          description: Often one slow machine or link that accuses others. The dashboard's Timeline says who accuses whom.
      - alert: GossipCertificateExpires
        expr: lanekeeper_certificate_expiry_timestamp_seconds{state="expiring"}
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ or $labels.server `Lanekeeper` }} for {{ $labels.pool }} expires at {{ $value | humanizeTimestamp }}."
          description: Renew it. Then reload the server, or replace Lanekeeper's files.
      - alert: GossipPoolUnwatched
        expr: lanekeeper_up == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No member of {{ $labels.pool }} that is asked answers.
          description: Until one does, nothing is known of its members, and no alert about them can fire.
      - alert: GossipPoolSeenInPart
        expr: lanekeeper_seen_whole == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.pool }} is seen only in part, so a merge or the warning before it may raise no alert."
          description: >-
            `lanekeeper observe` says what is hidden. For Consul's ACLs, give it a token that may read all of agent, node and
            operator. In Kubernetes, give it the right that it names.
      # The rows of the report for which a critical alert above fires. Trouble with the servers of another datacenter
      # stands in the row `wan`.
      - record: lanekeeper:check:alerted
        expr: |
          lanekeeper_check{status="error"} == 1 and (
            lanekeeper_check{check="merges"} and ignoring (alertname, alertstate, severity, kind, check, status)
              ALERTS{alertstate="firing", alertname=~"GossipPoolsMixed|GossipPoolsMayMerge"}
            or lanekeeper_check{check="members"} and ignoring (alertname, alertstate, severity, kind, check, status, dc, exported_dc) (
              ALERTS{alertstate="firing", alertname="GossipMembersFailed"}
              or ALERTS{alertstate="firing", alertname=~"GossipPoolSplit|GossipRingUnhealthy", kind=~"notJoined|viewsDiffer|wrongEndpoints"})
            or lanekeeper_check{check="servers"} and ignoring (alertname, alertstate, severity, kind, check, status)
              ALERTS{alertstate="firing", alertname=~"GossipQuorumLost|GossipServerDown"}
              and ignoring (kind, certainty, check, status)
                lanekeeper_findings{kind=~"quorumLost|serversDown|notFollowing"}
            or lanekeeper_check{check="leader"} and ignoring (alertname, alertstate, severity, kind, check, status)
              ALERTS{alertstate="firing", alertname=~"GossipQuorumLost|GossipWritesFail"}
              and ignoring (kind, certainty, check, status)
                lanekeeper_findings{kind=~"quorumLost|noLeader|leaderUnreachable|commitsStalled|repeatedElections"}
            or lanekeeper_check{check="wan"} and ignoring (alertname, alertstate, severity, kind, check, status) (
              ALERTS{alertstate="firing", alertname="GossipPoolSplit", kind="wanUnreachable"}
              or ALERTS{alertstate="firing", alertname="GossipPoolSplit"}
                and ignoring (alertname, alertstate, severity, kind, plane, attach, environment, exported_environment)
                  lanekeeper_pool_info{plane="wan"}
              or ALERTS{alertstate="firing", alertname=~"GossipQuorumLost|GossipWritesFail|GossipServerDown"}
                unless ignoring (alertname, alertstate, severity, kind, check, status)
                  lanekeeper_check{check=~"servers|leader", status="error"} == 1)
            or lanekeeper_check{check="rings"} and ignoring (alertname, alertstate, severity, kind, check, status)
              ALERTS{alertstate="firing", alertname=~"GossipRingUnusable|GossipPartitionOwnerless|GossipRingUnhealthy", kind!="wrongEndpoints"}
            or lanekeeper_check{check="network"} and ignoring (alertname, alertstate, severity, kind, check, status)
              ALERTS{alertstate="firing", alertname="GossipPoolSplit", kind=~"split|cutOff|networkDown"}
          )
      - alert: GossipCheckFails
        # Every other error, unless it is only of single clients. The last part leaves out a pool that has found nothing itself, and only repeats the problem of
        # an alerted row, as a WAN pool does for a server.
        expr: |
          max without (status) (lanekeeper_check{status="error"} == 1)
          unless ignoring (status) lanekeeper:check:alerted
          unless ignoring (kind, severity)
            (lanekeeper_error{severity="warning"} unless ignoring (kind, severity) lanekeeper_error{severity="critical"})
          unless ignoring (status, subject, dc, exported_dc) (
            lanekeeper_problem{status="error", dc!=""}
            and ignoring (pool) (lanekeeper_problem and ignoring (subject, dc, exported_dc) lanekeeper:check:alerted)
            unless ignoring (kind, certainty, check, status, subject, dc, exported_dc) lanekeeper_findings{certainty=~"certain|likely"}
          )
        # Longer than any critical alert above waits.
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "The {{ $labels.check }} check of {{ $labels.pool }} fails."
          description: Run `lanekeeper check-pool`. It says what is wrong, and what to do first.
      - alert: LanekeeperAlertsUndelivered
        # It keeps the label `severity` of the alerts that wait.
        expr: lanekeeper_alerts_undelivered > 0
        for: 2m
        annotations:
          summary: "Lanekeeper's alerts don't reach {{ $labels.receiver }}."
          description: Check that receiver and its address. Lanekeeper's log has its answer.
      - alert: LanekeeperGone
        # One that is still a target doesn't answer, or none is left. If Prometheus finds several by service discovery, add
        # an `absent` for each, with its job.
        expr: |
          up == 0 and on (job, instance) last_over_time(lanekeeper_up[7d])
          or on () absent(lanekeeper_up)
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: Lanekeeper is gone, so no alert about its clusters can fire.
          description: Start it again, and read its log. Until then, check the clusters with `lanekeeper check-pool`.
