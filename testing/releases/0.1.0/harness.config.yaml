# our nightly run
case: ledger
run-time: 15s
preset: hot
out: kept
nemesis:
  - random_kill
  - loss
nemesis-mode: overlap
cluster:
  tidb: 1
  tikv: 4
  scale: 1/64
memory:
  quota: 16MB
  oom-action: cancel
  rate-limit-action: "off"
  tmp-storage: "on"
  server-limit: 80%
bugs: [txn.conflictCheckIgnoresLockType]
ledger:
  accounts: 2
  concurrency: 8
  interval: 1s
  txn-mode: pessimistic
  memory-mix: sort=1,join=2,aggregate=3,distinct=1
