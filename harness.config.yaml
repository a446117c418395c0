# What Wavetank tests. `wavetank soak` runs every scenario, and `wavetank run --scenario <name>`
# makes one run of one. A flag overrides this file.

# A key at the top applies to every run, and a scenario can replace it. These are the most common
# ones; `wavetank run --help-all` lists all.
#
# nemesis: [random_kill, partition_one]  # see: wavetank list nemeses
# cluster:
#   tikv: 3
#   tidb-version: v8.5.0                 # see: wavetank list versions
# memory:
#   quota: 16MB                          # tidb_mem_quota_query
#   oom-action: cancel                   # or log

scenarios:
  # The command of TiDB issue 32624. It is unknown unless a query spills and another is cancelled.
  issue-32624:
    case: ledger
    run-time: 6h
    cluster: { tikv: 4 }
    nemesis:
      - random_kill
      - kill_tikv_1node_5min
      - shuffle-leader-scheduler
      - shuffle-region-scheduler
      - random-merge-scheduler
      - subcritical_skews
    require: [spill, cancel]  # see: wavetank list situations
    for: 7m                   # wall time
    max-unknown: 5%

  # Each seed chooses its own faults. The verification spills for hours before it is cancelled.
  long-ledger:
    case: ledger
    run-time: 6h
    ledger: { age: 0s }
    memory: { executor-concurrency: 5 }
    require: [spill, cancel]
    for: 12m
    max-unknown: 5%  # outages can leave 15 minutes without a verification

  # Each seed chooses a case, a cluster and faults for a short run.
  all-cases:
    case: all
    for: 8m
    max-unknown: 0.1%

  # A small ledger that starts just below its quota. Its verification spills, and is then cancelled.
  small-ledger:
    case: ledger
    run-time: 8m
    nemesis: mix
    cluster: { scale: 1/1024 }
    ledger: { accounts: 1500, transfers-per-second: 5, age: 200s }

  # Each mechanism of TiDB's memory control must act and hold, under kills, shuffles and skews.
  memory-control:
    case: ledger
    run-time: 90s
    runs: 3  # seeds of each combination
    cluster: { tidb: 1, scale: 1/256 }
    ledger:
      accounts: 3000
      concurrency: 4
      transfers-per-second: 4
      memory-mix: sort=1,join=1,merge-join=3,aggregate=1,distinct=1,write=1
      server-limit-probe: on
    memory: { quota: 2MB, tmp-storage-quota: 512KB, rate-limit-action: on }
    matrix:
      memory.oom-action: [cancel, log]
      memory.executor-concurrency: [2, 1]  # with one worker, TiDB uses other operators
    plan:
      - { at: 0s, until: 90s, fault: scheduler, target: pd, parameters: { scheduler: shuffle-leader-scheduler } }
      - { at: 5s, until: 8s, every: 40s, fault: kill, target: random-tikv }
      - { at: 10s, until: 30s, every: 40s, fault: skew, target: tidb-0, parameters: { offsetUs: 150ms } }
      - { at: 35s, until: 36s, fault: pause, target: tidb-0 }
      - { at: 80s, until: 82s, during: spill, fault: kill, target: tidb-0 }
    require: [cancel, log, rate-limit, sort-spill, merge-join-spill, hash-join-spill, hash-agg-spill,
      tmp-storage-limit, server-limit, victim-choice, gc-trigger, memory-alarm, memory-usage, ops-history]

  # The version of that issue must panic, which shows that a panic would be noticed.
  known-panic:
    case: ledger
    run-time: 1m
    nemesis: none
    cluster: { tidb-version: v5.5.0-nightly }
    memory: { known-panic: expect }
    ledger: { quota-probe: on }
    require: [panic]

  # New seeds hide most changes of a figure. For the trend, this run is the same every night.
  reference:
    case: ledger
    seed: 2
    run-time: 2h
    nemesis: [short_kill_tikv_1node, short_kill_pd_leader]
    cluster: { scale: 1/256 }
    ledger: { interval: 2m, quota-probe: off }

# Failures that are shown, but do not fail a run. Append the lines that a failed run prints:
expected-findings:
