# The faults of one run. Times count from the start of the safety phase.
# Run it again, changed or not: wavetank run <case> --plan <this file>
# target: one node, several (tikv-0,tikv-1), pd-leader or pd-follower.
# every: 10m repeats a fault until the run time is over.
# after: { event: split, nth: 2 } begins to count at the second split of a region.
# during: commit (or spill) delays a fault until one is in flight.
faults:
  - after:
      event: copr.next-page
      nth: 3
      from: 3s
      until: 30s
    at: 0s
    until: 6ms456us
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: move-region
      pick: 2
  - after:
      event: gc.drops-delete
      nth: 2
      from: 3s
      until: 30s
    at: 0s
    until: 7ms588us
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: merge-with-sibling
      pick: 5
  - after:
      event: mvcc.collapsed-rollback
      nth: 4
      from: 3s
      until: 30s
    at: 0s
    until: 8ms80us
    nemesis: mix
    fault: point
    target: raft.abdication
    parameters:
      percent: 100
  - after:
      event: tikv.proposal-overwritten
      nth: 1
      from: 3s
      until: 30s
    at: 0s
    until: 18ms405us
    nemesis: mix
    fault: point
    target: raft.abdication
    parameters:
      percent: 100
  - after:
      event: tikv.tombstone
      nth: 2
      from: 3s
      until: 30s
    at: 0s
    until: 37ms36us
    nemesis: mix
    fault: kill
    target: there
  - after:
      event: raft.snapshot-skips-change
      nth: 1
      from: 3s
      until: 30s
    at: 0s
    until: 61ms656us
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: move-region
      pick: 5
  - after:
      event: gc.resolves-lock
      nth: 1
      from: 3s
      until: 30s
    at: 0s
    until: 86ms422us
    nemesis: mix
    fault: point
    target: raft.abdication
    parameters:
      percent: 100
  - after:
      event: txn.commit.delay
      nth: 2
      from: 3s
      until: 30s
    at: 0s
    until: 149ms704us
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: merge-with-sibling
      pick: 0
  - after:
      event: txn.resolve-pessimistic
      nth: 4
      from: 3s
      until: 30s
    at: 0s
    until: 170ms249us
    nemesis: mix
    fault: kill
    target: there
  - after:
      event: gc.resolves-lock
      nth: 1
      from: 3s
      until: 4m3s
    at: 0s
    until: 200ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: split
      pick: 4
  - after:
      event: txn.slow-gc
      nth: 3
      from: 3s
      until: 4m3s
    at: 0s
    until: 200ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: merge-with-sibling
      pick: 0
  - after:
      event: txn.slow-gc
      nth: 11
      from: 3s
      until: 4m3s
    at: 0s
    until: 200ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: merge-with-sibling
      pick: 1
  - after:
      event: copr.slow-scan
      nth: 3
      from: 3s
      until: 30s
    at: 0s
    until: 200ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: split
      pick: 5
  - after:
      event: sql.slow-backfill
      nth: 2
      from: 3s
      until: 30s
    at: 0s
    until: 200ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: move-region
      pick: 3
  - after:
      event: prewrite
      nth: 3
      from: 3s
      until: 30s
    at: 0s
    until: 200ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: split
      pick: 5
  - after:
      event: prewrite
      nth: 3
      from: 3s
      until: 30s
    at: 0s
    until: 4s
    nemesis: mix
    fault: kill
    target: tikv-1
  - after:
      event: prewrite
      nth: 3
      from: 3s
      until: 30s
    at: 0s
    until: 4s
    nemesis: mix
    fault: point
    target: raft.early-compaction
    parameters:
      percent: 100
  - after:
      event: gc-round
      nth: 1
      from: 3s
      until: 4m3s
    at: 0s
    until: 10s
    nemesis: mix
    fault: point
    target: txn.slow-gc
    parameters:
      percent: 100
      delayUs: 200000
  - after:
      event: copr.locked
      nth: 3
      from: 3s
      until: 30s
    at: 61us
    until: 9ms50us
    nemesis: mix
    fault: point
    target: raft.abdication
    parameters:
      percent: 100
  - after:
      event: pd.operator-cancelled
      nth: 2
      from: 3s
      until: 30s
    at: 114us
    until: 1s22ms317us
    nemesis: mix
    fault: point
    target: pd.resign
    parameters:
      percent: 100
  - after:
      event: pd-operator
      nth: 8
      from: 3s
      until: 30s
    at: 531us
    until: 6ms653us
    nemesis: mix
    fault: power_cut
    target: there
  - after:
      event: txn.undetermined-commit
      nth: 2
      from: 3s
      until: 30s
    at: 5ms437us
    until: 168ms25us
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: move-region
      pick: 4
  - after:
      event: mvcc.prewrite-after-commit
      nth: 4
      from: 3s
      until: 30s
    at: 5ms689us
    until: 37ms678us
    nemesis: mix
    fault: kill
    target: there
  - after:
      event: gc-round
      nth: 2
      from: 3s
      until: 30s
    at: 9ms192us
    until: 51ms470us
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: move-region
      pick: 1
  - after:
      event: prewrite
      nth: 3
      from: 3s
      until: 30s
    at: 100ms
    until: 300ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: split
      pick: 1
  - after:
      event: prewrite
      nth: 3
      from: 3s
      until: 30s
    at: 200ms
    until: 400ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: merge-with-sibling
      pick: 1
  - after:
      event: prewrite
      nth: 3
      from: 3s
      until: 30s
    at: 300ms
    until: 500ms
    nemesis: mix
    fault: region_operation
    target: there
    parameters:
      operation: merge-with-sibling
      pick: 2
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: txn.tiny-batch
    parameters:
      percent: 50
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: txn.two-phase
    parameters:
      percent: 50
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: txn.tiny-lock-scan
    parameters:
      percent: 100
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: copr.tiny-page
    parameters:
      percent: 7
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: copr.tiny-task
    parameters:
      percent: 50
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: tikv.no-lease
    parameters:
      percent: 25
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: tikv.early-stale-check
    parameters:
      percent: 100
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: raft.early-compaction
    parameters:
      percent: 50
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: txn.commit.delay
    parameters:
      percent: 3
      delayUs: 13500000
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: tikv.early-report
    parameters:
      percent: 20
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: copr.slow-scan
    parameters:
      percent: 10
      delayUs: 200000
  - at: 3s
    until: 30s
    nemesis: mix
    fault: point
    target: sql.slow-backfill
    parameters:
      percent: 100
      delayUs: 200000
  - at: 3s896ms14us
    until: 4s493ms8us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-neighbour-in
      pick: 52
      region: 45
  - at: 4s493ms8us
    until: 5s90ms3us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: merge-with-sibling
      pick: 17
      region: 48
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.short-ttl
    parameters:
      percent: 100
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.skip-cleanup
    parameters:
      percent: 5
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.no-retry
    parameters:
      percent: 30
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.prewrite.delay-response
    parameters:
      percent: 10
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.prewrite.lose-response
    parameters:
      percent: 8
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.lock.late
    parameters:
      percent: 5
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.rollback.delay
    parameters:
      percent: 7
      delayUs: 4000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.rollback.late
    parameters:
      percent: 25
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.resolve.delay
    parameters:
      percent: 10
      delayUs: 4000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.resolve.delay-response
    parameters:
      percent: 40
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: txn.heartbeat.delay
    parameters:
      percent: 23
      delayUs: 1000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.slow-apply
    parameters:
      percent: 3
      delayUs: 4000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.slow-change
    parameters:
      percent: 25
      delayUs: 4000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.append.duplicate
    parameters:
      percent: 5
      delayUs: 1000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.append-response.delay
    parameters:
      percent: 20
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.heartbeat.drop
    parameters:
      percent: 50
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.heartbeat.duplicate
    parameters:
      percent: 50
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.vote.delay
    parameters:
      percent: 50
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.vote.duplicate
    parameters:
      percent: 45
      delayUs: 100000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.snapshot.duplicate
    parameters:
      percent: 12
      delayUs: 5000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.timeout-now.delay
    parameters:
      percent: 23
      delayUs: 1000000
  - at: 4s789ms919us
    until: 28s414ms919us
    nemesis: mix
    fault: point
    target: raft.timeout-now.drop
    parameters:
      percent: 15
  - at: 5s90ms3us
    until: 5s686ms997us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: merge-with-sibling
      pick: 20
      region: 51
  - at: 5s686ms997us
    until: 6s283ms992us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-region
      pick: 43
      region: 58
  - at: 5s734ms968us
    until: 6s72ms468us
    nemesis: mix
    fault: scheduler
    target: pd
    parameters:
      scheduler: shuffle-leader-scheduler
  - at: 6s283ms992us
    until: 6s880ms986us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-neighbour-in
      pick: 45
      region: 46
  - at: 6s880ms986us
    until: 7s477ms981us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: transfer-leader
      pick: 9
      region: 19
  - at: 7s477ms981us
    until: 8s74ms975us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: merge-with-sibling
      pick: 29
      region: 51
  - at: 7s692ms405us
    until: 7s729ms976us
    nemesis: mix
    fault: stall_disk
    target: tikv-2
  - at: 7s711ms190us
    until: 10s716ms924us
    nemesis: mix
    fault: power_cut
    target: tikv-2
  - at: 8s74ms975us
    until: 8s671ms970us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-region
      pick: 25
      region: 25
  - at: 8s671ms970us
    until: 9s268ms964us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-region
      pick: 47
      region: 8
  - at: 9s268ms964us
    until: 9s865ms959us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-neighbour-in
      pick: 43
      region: 12
  - at: 9s865ms959us
    until: 10s462ms953us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-region
      pick: 3
      region: 10
  - at: 10s462ms953us
    until: 11s59ms948us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: split
      pick: 2
      region: 24
  - at: 11s59ms948us
    until: 11s656ms942us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: split
      pick: 13
      region: 30
  - at: 11s656ms942us
    until: 12s253ms937us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: split
      pick: 47
      region: 1
  - at: 12s253ms937us
    until: 12s850ms931us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: split
      pick: 34
      region: 46
  - at: 12s850ms931us
    until: 13s447ms926us
    nemesis: mix
    fault: region_operation
    target: pd
    parameters:
      operation: move-neighbour-in
      pick: 15
      region: 22
  - during: commit
    at: 14s845ms937us
    until: 16s753ms475us
    nemesis: mix
    fault: delay
    target: pd-0
    parameters:
      latencyUs: 116000
      jitterUs: 0
      correlation: 0
