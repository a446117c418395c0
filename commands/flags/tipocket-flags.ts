import { UsageError } from '../../base/usage-error.ts';
import { PROFILE_NAMES } from '../../cluster/shared/profiles.ts';
import { SWITCH } from '../../runner/settings/scalar.ts';

/**
 * tipocket's flags are followed, or reported as ignored. Source: tipocket
 * `pkg/test-infra/fixture/fixture.go`, and `main.go` of the cases that Wavetank also has.
 */

/** A command line without tipocket's own flags. */
export interface Translated {
  readonly args: readonly string[];
  /** Flags that were removed because they have no effect here, in tipocket's spelling. */
  readonly ignored: readonly string[];
}

/** Ignored boolean flags: they never take the next argument as their value. */
const SWITCHES = [
  'purge',
  'delNS',
  'enable-hint',
  'relay-log',
  'no-cleanup-matrix',
  'long-txn',
  'partition',
  'range',
  'update_in_place',
  'abtest.general-log',
  'cdc.enable-kafka',
  'dm.mysql.enable-binlog',
  'dm.mysql.enable-gtid',
  'plugin.leak.silent',
  'plugin.panic.silent',
];

/** Ignored flags for what a simulated cluster lacks: Kubernetes, images, logs, metrics. */
const CLUSTER_FLAGS = [
  'client',
  'round',
  'request-count',
  'mode',
  'history',
  'mysql-version',
  'mysql-proxy',
  'namespace',
  'repository',
  'storage-class',
  'pd-storage-class',
  'tikv-storage-class',
  'tiflash-storage-class',
  'log-storage-class',
  'monitor-svc',
  'wait-duration',
  'pprof',
  'hub',
  'tidb-hub',
  'tikv-hub',
  'pd-hub',
  'tiflash-hub',
  'image-version',
  'tidb-image',
  'tikv-image',
  'pd-image',
  'tiflash-image',
  'ticdc-image',
  'binlog-image',
  'tidb-config',
  'tikv-config',
  'pd-config',
  'matrix-config',
  'matrix-tidb',
  'matrix-tikv',
  'matrix-pd',
  'matrix-sql',
  'prepare-sql',
  'tiflash-replicas',
  'cluster-name',
  'replica-read',
  'loki-addr',
  'loki-username',
  'loki-password',
  'log-path',
];

/** Ignored flags of the cases bank, bank2, pbank, vbank, ledger, list-append and rw-register. */
const CASE_FLAGS = [
  'checkers',
  'conn_params',
  'contention',
  'dbname',
  'max-value-length',
  'min-value-length',
  'pk_type',
  'retry-limit',
  'table-count',
  'tables',
  'tidb-replica-read',
  'tiflash-data-replicas',
];

const IGNORED = new Set([...SWITCHES, ...CLUSTER_FLAGS, ...CASE_FLAGS]);

/** `failpoint.tidb`, `cdc.log-file`, `dm.mysql.version`: components that Wavetank lacks. */
const COMPONENT_FLAG = /^[a-z]+\.[a-z.-]+$/;

const CASES_WITH_REPLICA_READS = ['ledger', 'bank', 'bank2', 'pbank', 'list-append', 'rw-register'];

/** Flags that select the TiDB version, if it is one that can be simulated. */
const VERSION_FLAGS = ['image-version', 'tidb-image'];

/** Removes tipocket's own flags from a command line whose flags have two dashes. */
export function withoutTipocketFlags(given: readonly string[]): Translated {
  const args: string[] = [];
  const ignored: string[] = [];
  const hasReplicaReads = given.some((arg) => CASES_WITH_REPLICA_READS.includes(arg));
  const isFollower = (value?: string): boolean => hasReplicaReads && value === 'follower';
  for (let i = 0; i < given.length; i++) {
    const arg = given[i] ?? '';
    const [, name = '', inline] = /^--([\w.-]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (arg === '--') return { args: [...args, ...given.slice(i)], ignored };
    if (name === 'pessimistic') {
      args.push(`--txn-mode=${goBoolean(name, inline) ? 'pessimistic' : 'optimistic'}`);
    } else if (name === 'follower-read' && inline === undefined) {
      // Jepsen's flag has no value.
      args.push(SWITCH.parse(given[i + 1] ?? '') === undefined ? `${arg}=on` : arg);
    } else if (/^(?:tidb-)?replica-read$/.test(name) && isFollower(inline ?? given[i + 1])) {
      args.push(given.includes('ledger') ? '--verify-from=follower' : '--follower-read=on');
      if (inline === undefined) i++;
    } else if (name === 'read_committed') {
      if (goBoolean(name, inline)) args.push('--isolation=read-committed');
    } else if (IGNORED.has(name) || COMPONENT_FLAG.test(name)) {
      const value = inline ?? (SWITCHES.includes(name) ? 'true' : given[++i]) ?? '';
      const isVersion = VERSION_FLAGS.includes(name);
      const version = PROFILE_NAMES.find((known) => isVersion && value.endsWith(known));
      if (version === undefined) ignored.push(`-${name}`);
      else args.push(`--tidb-version=${version}`);
    } else args.push(arg);
  }
  return { args, ignored };
}

/** Parses a boolean flag as Go does. */
function goBoolean(name: string, value = 'true'): boolean {
  if (/^(1|t|true)$/i.test(value)) return true;
  if (/^(0|f|false)$/i.test(value)) return false;
  throw new UsageError(`-${name}: expected true or false, got "${value}"`);
}

/**
 * Handles the flags that both programs have, where tipocket accepts more than Wavetank. Only the
 * spelling with one dash is translated: with two, these values remain usage errors.
 */
export function translateTipocketValues(given: readonly string[]): Translated {
  const args: string[] = [];
  const ignored: string[] = [];
  // The banks of tipocket verify at an interval; those of Wavetank mix reads into the workload.
  const isBank = given.includes('bank') || given.includes('bank2');
  for (let i = 0; i < given.length; i++) {
    const arg = given[i] ?? '';
    if (arg === '--') return { args: [...args, ...given.slice(i)], ignored };
    const [, name, inline] = /^-(read-lock|interval)(?:=(.*))?$/s.exec(arg) ?? [];
    const value = inline ?? given[i + 1];
    if (name === 'read-lock' && value === '') args.push('--read-lock=none');
    else if (name === 'interval' && isBank) ignored.push('-interval');
    else {
      args.push(arg);
      continue;
    }
    if (inline === undefined) i++;
  }
  return { args, ignored };
}
