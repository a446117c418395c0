/** Generated from the definitions in `commands/` by `npm run docs`. Do not edit. */

export type CommandName =
  | 'run'
  | 'soak'
  | 'soak merge'
  | 'plan'
  | 'report'
  | 'replay'
  | 'shrink'
  | 'check'
  | 'reproduce'
  | 'init'
  | 'list'
  | 'worker'
  | 'completion'
  | 'preflight'
  | 'export'
  | 'serve'
  | 'quota'
  | 'explain';

/** A flag, the kind of its value, and the commands that have it. */
// biome-ignore format: the file is generated
export type FlagDefinition =
  | ['accounts', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['async-commit', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['at', 'text', 'serve']
  | ['auth', 'text', 'serve']
  | ['base', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['bisect', 'text', 'replay']
  | ['budget', 'duration', 'shrink']
  | ['bug', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['chaos-mesh', 'text', 'export']
  | ['check-determinism', 'switch', 'soak' | 'soak merge']
  | ['cluster', 'text', 'export']
  | ['concurrency', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['config', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'report'
      | 'replay' | 'shrink' | 'check' | 'reproduce' | 'list'
      | 'preflight' | 'quota']
  | ['deterministic', 'switch', 'quota']
  | ['down-to', 'size', 'quota']
  | ['exclude-nemesis', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['executor-concurrency', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['expect-fixed', 'switch', 'replay']
  | ['expected-findings', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'quota']
  | ['failure', 'text', 'shrink']
  | ['folder', 'text', 'soak' | 'soak merge']
  | ['follower-read', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['for', 'duration', 'run' | 'soak' | 'soak merge']
  | ['force', 'switch', 'preflight']
  | ['from', 'size', 'quota']
  | ['gc-life-time', 'duration', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['host', 'text', 'serve']
  | ['hurry', 'duration', 'serve']
  | ['initial-value', 'text', 'check']
  | ['interval', 'duration', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['isolation', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['jobs', 'text', 'run' | 'soak' | 'soak merge' | 'shrink' | 'reproduce'
      | 'worker']
  | ['json', 'switch', 'run' | 'soak' | 'soak merge' | 'plan' | 'report'
      | 'replay' | 'shrink' | 'check' | 'reproduce' | 'preflight'
      | 'quota' | 'explain']
  | ['keep', 'switch', 'shrink']
  | ['keep-passing', 'switch', 'soak' | 'soak merge']
  | ['key-count', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['kill-timeout', 'duration', 'quota']
  | ['known-panic', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['last-passed', 'switch', 'report']
  | ['ledger-age', 'duration', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['log', 'switch', 'serve']
  | ['log', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'replay'
      | 'shrink' | 'preflight' | 'quota']
  | ['max-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['max-size', 'size', 'report']
  | ['max-store-down-time', 'duration', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['max-txn-length', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['max-unknown', 'text', 'soak' | 'soak merge']
  | ['max-writes-per-key', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['mem-quota', 'size', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['memory-mix', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['model', 'text', 'check']
  | ['namespace', 'text', 'export']
  | ['nemesis', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'reproduce'
      | 'preflight' | 'serve']
  | ['nemesis-mode', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['night', 'switch', 'soak' | 'soak merge' | 'report']
  | ['no-config', 'switch', 'run' | 'soak' | 'soak merge' | 'plan' | 'report'
      | 'replay' | 'shrink' | 'check' | 'reproduce' | 'list'
      | 'preflight' | 'quota']
  | ['no-open', 'switch', 'report']
  | ['no-remedies', 'switch', 'quota']
  | ['no-shrink', 'switch', 'soak' | 'soak merge']
  | ['on-cancel', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['on-panic', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['one-phase-commit', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['oom-action', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['out', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'report'
      | 'replay' | 'shrink' | 'check' | 'reproduce' | 'list'
      | 'preflight' | 'serve' | 'quota']
  | ['password', 'text', 'serve']
  | ['password-file', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'replay'
      | 'shrink' | 'reproduce' | 'preflight' | 'quota']
  | ['pd-port', 'text', 'serve']
  | ['pd-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['plan', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['port', 'text', 'serve']
  | ['preset', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['primary-key', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['prune', 'text', 'report']
  | ['queue', 'text', 'soak' | 'soak merge' | 'worker']
  | ['quick', 'switch', 'reproduce']
  | ['quiet', 'switch', 'run' | 'soak' | 'soak merge' | 'replay' | 'shrink'
      | 'reproduce' | 'worker' | 'preflight' | 'quota']
  | ['quota-probe', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['rate-limit-action', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['read-lock', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['require', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['resume', 'text', 'soak' | 'soak merge']
  | ['rounds', 'text', 'quota']
  | ['rows', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['run-time', 'duration', 'run' | 'plan' | 'reproduce' | 'preflight' | 'export'
      | 'serve']
  | ['run-time', 'text', 'soak' | 'soak merge']
  | ['scale', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'reproduce'
      | 'preflight' | 'serve']
  | ['scenario', 'text', 'run' | 'soak' | 'soak merge' | 'plan']
  | ['scripts', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['search', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['seed', 'text', 'run' | 'plan' | 'reproduce' | 'preflight' | 'serve']
  | ['seeds', 'text', 'soak' | 'soak merge']
  | ['server-limit-probe', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['server-memory-limit', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['shard', 'text', 'soak' | 'soak merge']
  | ['skip-unsupported', 'switch', 'export']
  | ['split-merge-interval', 'duration', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['status-address', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'replay'
      | 'shrink' | 'preflight' | 'quota']
  | ['stop-at', 'duration', 'run']
  | ['table-features', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['target', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'replay'
      | 'shrink' | 'reproduce' | 'init' | 'list' | 'preflight'
      | 'export' | 'quota']
  | ['think-time', 'duration', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['tidb-config', 'text', 'serve']
  | ['tidb-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['tidb-switches', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['tidb-version', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'replay'
      | 'shrink' | 'reproduce' | 'preflight' | 'serve' | 'quota']
  | ['tikv-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['timeout', 'duration', 'soak' | 'soak merge' | 'reproduce' | 'quota']
  | ['tmp-storage', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['tmp-storage-path', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'replay'
      | 'shrink' | 'preflight' | 'quota']
  | ['tmp-storage-quota', 'size', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight']
  | ['total', 'text', 'check']
  | ['transfers-per-second', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['txn-mode', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['txn-styles', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['until-failure', 'switch', 'soak' | 'soak merge']
  | ['up-to', 'size', 'quota']
  | ['user', 'text', 'serve']
  | ['verbose', 'switch', 'run' | 'soak' | 'soak merge' | 'report' | 'reproduce']
  | ['verify-from', 'text', 'run' | 'soak' | 'soak merge' | 'plan' | 'preflight'
      | 'serve']
  | ['workload', 'text', 'check']
  | ['yes', 'switch', 'run' | 'soak' | 'soak merge' | 'replay' | 'shrink'
      | 'quota']
  | ['help', 'switch', CommandName]
  | ['help-all', 'switch', CommandName];
