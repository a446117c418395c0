# Settings of `wavetank run`. A flag overrides a line in this file, which overrides the default.
# Every uncommented line states its default and may be removed.
# Errors are reported with file, line, column and the expected value.

case: ledger            # see: wavetank list cases
run-time: 1h2m          # duration of the phase with faults, in virtual time
preset: oom             # oom: scale model of TiDB issue 32624; hot: few accounts, no pacing
target: sim             # the simulated cluster; local: real PD, TiKV and TiDB
out: store              # the results folder

# Faults to inject, in turn; see: wavetank list nemeses
# nemesis: [random_kill, partition_one]  # default: mix for a simulated or local ledger, otherwise random_kill
nemesis-mode: round-robin  # or overlap: all nemeses run concurrently

cluster:
  tidb: 2
  tikv: 3
  pd: 3
  tidb-version: v8.5.0  # see: wavetank list versions
  # scale: 1/64         # scale of data, memory and quotas: 1/N, N a power of two; default 1/64 for oom, 1 for hot

# Memory control uses the defaults of the TiDB version. To override them:
memory:
  # quota: 16MB             # tidb_mem_quota_query
  # oom-action: cancel      # or log
  # rate-limit-action: off  # on: throttle table readers first
  # executor-concurrency: 5
  # tmp-storage: on         # let operators spill to disk
  # tmp-storage-quota: 64MB # disk limit for all spills of a node
  # server-limit: 80%       # tidb_server_memory_limit: a percentage, a size, or 0 for no limit
  # on-panic: continue      # or finish: heal and check as soon as a session has panicked

# Each run gets a random seed, which is printed. To repeat a run, set its seed:
# seed: 7

# The ledger case takes its options from the preset. To override them:
ledger:
  # accounts: 20000       # exact number, not scaled
  # age: 5h               # start with the table that so many hours of transfers leave
  # concurrency: 200      # clients that run transfers
  # interval: 2s          # pause between two verifications
  # txn-mode: pessimistic # or optimistic, mixed
  # memory-mix: sort=1,join=2,aggregate=3,distinct=1  # adds three readers; weights of their queries
  # quota-probe: on       # exceed a session quota on purpose; off by default before TiDB v7.6
  # primary-key: nonclustered  # or clustered; default lets the TiDB version decide
  # verify-from: leader   # or follower, leader-and-follower, stale (any replica, 5 s behind)

# Other cases have other options; see: wavetank run --help-all

# Failures that are shown, but do not fail a run. Append the lines that a failed run prints:
expected-findings:
