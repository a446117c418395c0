# What `wavetank run` does when it is not told otherwise. A flag wins over a line here; a line here wins
# over the default. Every line that is not commented out states its default and may be left out.
# A mistake is answered with file, line and column, and with what was expected.

case: ledger            # see: wavetank list cases
run-time: 1h2m          # how long faults happen, in virtual time
preset: oom             # oom: TiDB issue 32624 to scale; hot: few accounts, no pacing
target: sim             # the simulated cluster
out: store              # where the folders of runs are kept

nemesis:                # one after the other, again and again; see: wavetank list nemeses
  - random_kill
nemesis-mode: round-robin  # or overlap: each on its own, all at once

cluster:
  tidb: 2
  tikv: 3
  pd: 3
  tidb-version: v8.5.0  # see: wavetank list profiles
# scale: 1/64           # the preset’s: 1/64 for oom, 1 for hot; what memory is made of, 1/N, N a power of two

# Memory control is what the version ships with. To set it by hand:
# memory:
#   quota: 16MB             # tidb_mem_quota_query
#   oom-action: cancel      # or log
#   rate-limit-action: off  # on: slow readers down first
#   executor-concurrency: 5
#   tmp-storage: on         # let operators spill to disk
#   tmp-storage-quota: 64MB # what all statements of a node may have on disk
#   server-limit: 80%       # tidb_server_memory_limit: a part, a size, or 0 for no limit
#   on-panic: continue      # or finish: heal and check as soon as a session has panicked

# The seed is drawn anew for each run, and printed. To run one run again, name it:
# seed: 7

# The other cases run transactions with these options:
# transactions:
#   isolation: repeatable-read  # or read-uncommitted, read-committed, serializable
#   read-lock: for-update       # none: read by plain SELECT what is then written
#   key-count: 5                # list-append, rw-register: keys in use at the same time
#   max-txn-length: 4           # reads and writes of a transaction
#   max-writes-per-key: 32      # then a key gives way to a new one

# The ledger case takes its options from the preset. To set them by hand:
# ledger:
#   accounts: 20000       # exactly as many
#   concurrency: 200      # workers that post
#   interval: 2s          # pause between two verifications
#   txn-mode: pessimistic # or optimistic
#   memory-mix: sort=1,join=2,aggregate=3,distinct=1  # three readers, and how often each kind
#   quota-probe: on       # exceed a session quota on purpose; off by default before TiDB v7.6
#   primary-key: default  # what the version makes of it; or clustered, nonclustered
#   verify-from: leader   # or follower, leader-and-follower, stale (any replica, five seconds back)
