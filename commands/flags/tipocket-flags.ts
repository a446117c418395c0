import { NONE } from '../../runner/settings/options.ts';
import { SWITCH } from '../../runner/settings/scalar.ts';
import { splitList } from '../../runner/settings/settings.ts';
import { followFlags, isFlag } from './follow-flags.ts';

/**
 * tipocket's flags are followed, or reported as ignored. Source: tipocket
 * `pkg/test-infra/fixture/fixture.go`, and `main.go` of the cases that Wavetank also has.
 */

/** A command line without tipocket's own flags. */
export interface Translated {
  readonly args: readonly string[];
  /** Flags that were removed because they have no effect here, in tipocket's spelling. */
  readonly ignored: readonly string[];
  /** A line for each flag that is followed only in part. */
  readonly notes: readonly string[];
}

/** Ignored boolean flags. */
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

/** Flags of every case: Kubernetes, images, logs, metrics. */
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
  'chaos-ns',
  'ticdc-replicas',
  'tidb-configmap',
  'tikv-configmap',
  'pd-configmap',
];

/** Flags of the cases bank, bank2, pbank, vbank, ledger, list-append and rw-register. */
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

const WITH_VALUE = new Set([...CLUSTER_FLAGS, ...CASE_FLAGS]);

/** `failpoint.tidb`, `cdc.log-file`, `dm.mysql.version`: components that Wavetank lacks. */
const COMPONENT_FLAG = /^[a-z]+\.[a-z.-]+$/;

/** Boolean flags that have an equivalent. */
const FOLLOWED_SWITCHES = ['pessimistic', 'read_committed', 'one-pc'];

/** Switches of Wavetank that Jepsen or tipocket give without a value. */
const BARE_SWITCHES = ['follower-read', 'async-commit'];

/** Flags that both programs have. */
const SHARED_FLAGS = [
  'accounts',
  'case',
  'concurrency',
  'interval',
  'nemesis',
  'pd-replicas',
  'read-lock',
  'run-time',
  'tidb-replicas',
  'tikv-replicas',
  'txn-mode',
];

/** Whether an argument is one of tipocket's flags, with its one dash. */
export function isTipocketFlag(arg: string): boolean {
  const name = /^-(\w[^=]*)/.exec(arg)?.[1] ?? '';
  const isListed = [SHARED_FLAGS, SWITCHES, FOLLOWED_SWITCHES].some((all) => all.includes(name));
  return isListed || WITH_VALUE.has(name) || COMPONENT_FLAG.test(name);
}

/** Removes tipocket's own flags from a command line whose flags have two dashes. */
export function withoutTipocketFlags(given: readonly string[]): Translated {
  const end = given.includes('--') ? given.indexOf('--') : given.length;
  const args: string[] = [];
  const foreign: [name: string, value: string][] = [];
  for (let i = 0; i < end; i++) {
    const arg = given[i] ?? '';
    const [, name = '', inline] = /^--([\w.-]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (BARE_SWITCHES.includes(name) && inline === undefined) {
      args.push(SWITCH.parse(given[i + 1] ?? '') === undefined ? `${arg}=on` : arg);
    } else if (SWITCHES.includes(name) || FOLLOWED_SWITCHES.includes(name)) {
      const hasValue = inline === undefined && SWITCH.parse(given[i + 1] ?? '') !== undefined;
      foreign.push([name, inline ?? (hasValue ? (given[++i] ?? '') : 'true')]);
    } else if (WITH_VALUE.has(name) || COMPONENT_FLAG.test(name)) {
      foreign.push([name, inline ?? given[++i] ?? '']);
    } else args.push(arg);
  }
  const { flags, ignored, notes } = followFlags(foreign, args);
  return { args: [...args, ...flags, ...given.slice(end)], ignored, notes };
}

/** What an empty value means to tipocket. It refuses an empty number or duration too. */
const IF_EMPTY: ReadonlyMap<string, string> = new Map([
  ['nemesis', NONE],
  ['read-lock', 'none'],
  ['txn-mode', 'pessimistic'],
]);

/** tipocket's nemeses that delay the file operations of a component. */
const DISK_DELAY = /^delay_(?:tikv|pd)$/;
const SLOW_DISK = 'slow_disk';

/**
 * Handles the flags that both programs have, where tipocket accepts more than Wavetank. Only the
 * spelling with one dash is translated: with two, these values remain usage errors.
 */
export function translateTipocketValues(given: readonly string[]): Translated {
  const args: string[] = [];
  const ignored: string[] = [];
  const notes: string[] = [];
  // The banks of tipocket verify at an interval; those of Wavetank mix reads into the workload.
  const isBank = given.includes('bank') || given.includes('bank2');
  for (let i = 0; i < given.length; i++) {
    const arg = given[i] ?? '';
    if (arg === '--') return { args: [...args, ...given.slice(i)], ignored, notes };
    const [, name = '', inline] = /^-([a-z][\w-]+)(?:=(.*))?$/s.exec(arg) ?? [];
    const value = inline ?? given[i + 1];
    const items = splitList(value ?? '');
    const delays = name === 'nemesis' ? items.filter((item) => DISK_DELAY.test(item)) : [];
    if (IF_EMPTY.has(name) && value !== undefined && items.length === 0) {
      // Users add their own flag to a command that has the empty one.
      const isRepeated = given.some((other, at) => at !== i && isFlag(other, name));
      if (!isRepeated) args.push(`--${name}=${IF_EMPTY.get(name)}`);
    } else if (delays.length > 0) {
      const nemeses = new Set(items.map((item) => (DISK_DELAY.test(item) ? SLOW_DISK : item)));
      args.push(`--${name}=${[...nemeses].join()}`);
      notes.push(`-nemesis: ${SLOW_DISK}, on a store or a PD member, replaces ${delays.join()}`);
    } else if (name === 'interval' && isBank) ignored.push('-interval');
    else {
      args.push(arg);
      continue;
    }
    if (inline === undefined) i++;
  }
  return { args, ignored, notes };
}
