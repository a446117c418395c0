/** Generated from the definitions in `commands/` by `npm run docs`. Do not edit. */

export type CommandName =
  | 'run'
  | 'soak'
  | 'soak merge'
  | 'preflight'
  | 'plan'
  | 'report'
  | 'replay'
  | 'shrink'
  | 'check'
  | 'mutants'
  | 'reproduce'
  | 'quota'
  | 'serve'
  | 'init'
  | 'list'
  | 'explain'
  | 'export'
  | 'worker'
  | 'completion';

/** A flag, the kind of its value, and the commands that have it. */
// biome-ignore format: the file is generated
export type FlagDefinition =
  | ['accounts', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['async-commit', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['at', 'text', 'serve']
  | ['auth', 'text', 'serve']
  | ['blind', 'switch', 'mutants']
  | ['budget', 'duration', 'shrink']
  | ['bug', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['chaos-mesh', 'text', 'export']
  | ['check-determinism', 'switch', 'soak' | 'soak merge']
  | ['cluster', 'text', 'export']
  | ['concurrency', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['config', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'report' | 'replay' | 'shrink' | 'check' | 'mutants'
      | 'reproduce' | 'quota' | 'list']
  | ['cpu', 'duration', 'mutants']
  | ['deterministic', 'switch', 'quota']
  | ['down-to', 'size', 'quota']
  | ['exclude-nemesis', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['executor-concurrency', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['expect-fixed', 'switch', 'replay']
  | ['expected-findings', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'quota']
  | ['folder', 'text', 'soak' | 'soak merge']
  | ['follower-read', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['for', 'duration', 'run' | 'soak' | 'soak merge']
  | ['force', 'switch', 'preflight']
  | ['from', 'size', 'quota']
  | ['gc-life-time', 'duration', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['host', 'text', 'serve']
  | ['hurry', 'duration', 'serve']
  | ['initial-value', 'text', 'check']
  | ['interval', 'duration', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['isolation', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['jobs', 'text', 'soak' | 'soak merge' | 'shrink' | 'mutants' | 'reproduce'
      | 'worker']
  | ['json', 'switch', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'report' | 'replay' | 'shrink' | 'check' | 'mutants'
      | 'reproduce' | 'quota' | 'explain']
  | ['keep-passing', 'switch', 'soak' | 'soak merge']
  | ['key-count', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['kill-timeout', 'duration', 'quota']
  | ['known-panic', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['ledger-age', 'duration', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['log', 'switch', 'serve']
  | ['log', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'replay' | 'shrink' | 'quota']
  | ['markdown', 'text', 'mutants']
  | ['max-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['max-store-down-time', 'duration', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['max-txn-length', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['max-unknown', 'text', 'soak' | 'soak merge']
  | ['max-writes-per-key', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['mem-quota', 'size', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['memory-mix', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['model', 'text', 'check']
  | ['namespace', 'text', 'export']
  | ['nemesis', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'reproduce' | 'serve']
  | ['nemesis-mode', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['no-config', 'switch', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'report' | 'replay' | 'shrink' | 'check' | 'mutants'
      | 'reproduce' | 'quota' | 'list']
  | ['no-open', 'switch', 'report']
  | ['no-remedies', 'switch', 'quota']
  | ['no-shrink', 'switch', 'soak' | 'soak merge']
  | ['on-panic', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['one-phase-commit', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['oom-action', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['out', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'report' | 'replay' | 'shrink' | 'check' | 'mutants'
      | 'reproduce' | 'quota' | 'serve' | 'list']
  | ['password', 'text', 'serve']
  | ['password-file', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'replay' | 'shrink' | 'reproduce' | 'quota']
  | ['pd-port', 'text', 'serve']
  | ['pd-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['plan', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['port', 'text', 'serve']
  | ['preset', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['primary-key', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['queue', 'text', 'soak' | 'soak merge' | 'worker']
  | ['quick', 'switch', 'reproduce']
  | ['quiet', 'switch', 'run' | 'soak' | 'soak merge' | 'preflight' | 'replay'
      | 'shrink' | 'mutants' | 'reproduce' | 'quota' | 'worker']
  | ['quota-probe', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['rate-limit-action', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['read-lock', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['resume', 'text', 'soak' | 'soak merge']
  | ['rounds', 'text', 'quota']
  | ['run-time', 'duration', 'run' | 'preflight' | 'plan' | 'reproduce' | 'serve'
      | 'export']
  | ['run-time', 'text', 'soak' | 'soak merge']
  | ['scale', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'reproduce' | 'serve']
  | ['search', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['seed', 'text', 'run' | 'preflight' | 'plan' | 'reproduce' | 'serve']
  | ['seeds', 'text', 'soak' | 'soak merge']
  | ['server-memory-limit', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['shard', 'text', 'soak' | 'soak merge']
  | ['skip-unsupported', 'switch', 'export']
  | ['split-merge-interval', 'duration', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['status-address', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'replay' | 'shrink' | 'quota']
  | ['stop-at', 'duration', 'run']
  | ['table-features', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['target', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'replay' | 'shrink' | 'reproduce' | 'quota' | 'init'
      | 'list' | 'export']
  | ['think-time', 'duration', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['tidb-config', 'text', 'serve']
  | ['tidb-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['tidb-switches', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['tidb-version', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'replay' | 'shrink' | 'reproduce' | 'quota' | 'serve']
  | ['tikv-replicas', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['timeout', 'duration', 'soak' | 'soak merge' | 'mutants' | 'reproduce' | 'quota']
  | ['tmp-storage', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['tmp-storage-path', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'replay' | 'shrink' | 'quota']
  | ['tmp-storage-quota', 'size', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan']
  | ['total', 'text', 'check']
  | ['transfers-per-second', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['txn-mode', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['txn-styles', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['until-failure', 'switch', 'soak' | 'soak merge']
  | ['up-to', 'size', 'quota']
  | ['user', 'text', 'serve']
  | ['verbose', 'switch', 'run' | 'soak' | 'soak merge' | 'report' | 'reproduce']
  | ['verify-from', 'text', 'run' | 'soak' | 'soak merge' | 'preflight' | 'plan'
      | 'serve']
  | ['workload', 'text', 'check']
  | ['yes', 'switch', 'run' | 'soak' | 'soak merge' | 'replay' | 'shrink'
      | 'quota']
  | ['help', 'switch', CommandName]
  | ['help-all', 'switch', CommandName];
