/**
 * What to type for the cases and flags of tipocket and of Jepsen's TiDB suite that Wavetank does
 * not follow. Sources: tipocket's `fixture.go` and cases; Jepsen's `cli.clj` and `tidb/core.clj`.
 */

import { type Flags, formatCommand, formatFlags } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { CASES, kindNamed } from '../../cases/index.ts';
import { CLIENT_POINTS, termsOf } from '../../nemesis/faults/client-failpoints.ts';
import { isCodeFile } from '../../runner/settings/case-name.ts';
import { SWITCH } from '../../runner/settings/scalar.ts';
import { SETTINGS } from '../../runner/settings/settings.ts';
import { unknownName } from '../../runner/settings/suggest.ts';
import { caseNamed } from './tipocket-cases.ts';

const NEAREST: ReadonlyMap<string, readonly [name: string, flags: Flags<'run'>, lacks: string]> =
  new Map([
    [
      'vbank',
      [
        'bank2',
        {
          'txn-mode': 'mixed',
          'txn-styles': 'read-committed,delete-insert',
          'table-features': 'partitions',
        },
        'new accounts and other key types',
      ],
    ],
    [
      'ondup',
      [
        'register',
        { 'txn-styles': 'autocommit,replace,delete-insert' },
        "ondup's rule that racing upserts never fail",
      ],
    ],
    [
      'txn-rand-pessimistic',
      [
        'rw-register',
        {
          'txn-styles': 'prepared,update,replace,delete-insert',
          'table-features': 'index,unique-index',
        },
        'contention on more than one table',
      ],
    ],
    [
      'stale-read',
      [
        'ledger',
        { 'verify-from': 'stale' },
        'the comparison of AS OF TIMESTAMP with tidb_snapshot',
      ],
    ],
    ['follower-read', ['register', { 'txn-styles': 'follower-read,autocommit' }, 'sequences']],
    ['bank-multitable', ['bank', {}, 'a table for each account']],
    ['set', ['list-append', {}, 'a row for each element']],
  ]);

const SOAK = formatCommand('soak');
const EXISTING = 'use --target=mysql://user@host:port, or --target=processes:<file> for faults';
const OWN_BUILD = 'use --target=local, with the binaries on the PATH or with --tidb-version';
const OWN_CONFIG =
  'the simulated servers read no such file: edit the servers.yaml of a run with --target=local, and use --target=processes:<file>';
const OWN_TIMES = 'set the times of faults in a --plan';
const NONE = 'leave it out: Wavetank has no such choice';

type Advice = string | ((value: string) => string | undefined);
/** The flags are separated by spaces. One that ends with `*` stands for all that begin like it. */
type AdviceTable = readonly (readonly [flags: string, advice: Advice])[];

/** A run without these would test something else. */
const REFUSED: AdviceTable = [
  ['tidb-server tikv-server pd-server n node nodes nodes-file', EXISTING],
  [
    'username strict-host-key-checking ssh-private-key o os',
    'put your ssh commands into the file of --target=processes:<file>',
  ],
  ['v tarball tarball-url', OWN_BUILD],
  ['w workload case', caseFor],
  ['time-limit', runTimeFor],
  ['concurrency', clientsFor],
  ['test-count', seedsFor],
  ['only-workloads-expected-to-pass', `to run all cases, use ${SOAK}`],
  ['nemesis-interval nemesis-schedule', OWN_TIMES],
  ['nemesis-long-recovery', 'use --nemesis=mix, which has long rests'],
  ['recovery-time', 'leave it out: a run waits until the cluster has recovered'],
  [
    'auto-retry auto-retry-limit',
    "set TiDB's variables under set-up in the file of --target=processes:<file>",
  ],
  ['update-in-place', NONE],
  ['i use-index', 'use --table-features=index, or the case pbank'],
];

/** `tipocket-flags.ts` removes these. The others concern only Kubernetes and its own logs. */
const IGNORED: AdviceTable = [
  ['failpoint.tidb', pointsFor],
  ['client', 'use --concurrency'],
  ['round', (count) => (count === '1' ? undefined : seedsFor(count))],
  ['request-count', 'a run ends after a time, not after a number of requests: use --run-time'],
  ['history log-path', 'use --out'],
  ['namespace cluster-name', 'use --target=kubernetes:<namespace>/<cluster>'],
  ['image-version tidb-image tikv-image pd-image', OWN_BUILD],
  ['tidb-config* tikv-config* pd-config*', OWN_CONFIG],
  ['matrix-config', `to vary the settings, use ${SOAK}`],
  ['replica-read tidb-replica-read', 'use --follower-read, or for the ledger --verify-from'],
  ['partition', ifOn('use --table-features=partitions')],
  ['long-txn', ifOn('use --think-time')],
  ['contention', 'use --accounts'],
  ['dbname', 'name the database in --target'],
  ['tiflash*', ifOn('Wavetank has no TiFlash')],
  ['cdc.* ticdc-*', ifOn('Wavetank has no TiCDC')],
  ['dm.*', ifOn('Wavetank has no DM')],
  ['binlog* relay-log', ifOn('Wavetank has no TiDB Binlog')],
  ['abtest.*', ifOn('Wavetank has no second cluster to compare with')],
  ['table-count tables', (n) => (n === '1' ? undefined : 'the case has one table for its keys')],
  ['min-value-length max-value-length', "the case has no choice of its values' length"],
  ['retry-limit', 'the case has no limit of retries'],
  ['conn_params', 'the case takes no session variables'],
  ['checkers', 'a run applies all checks of its case'],
];

/** Throws one `UsageError` that says what to type for each such case and flag. */
export function rejectUnfollowed(args: readonly string[]): void {
  const nearest = nearestTo(args[1] ?? '');
  const lines = nearest === undefined ? adviceFor(args, REFUSED) : [nearest];
  if (lines.length > 0) throw new UsageError(lines.join('\n'));
}

/** A line for each ignored flag that has an equivalent. */
export function equivalentsOf(args: readonly string[], ignored: readonly string[]): string[] {
  // tipocket's workflows pass every flag, most of them empty.
  const given = args.filter((arg) => !arg.endsWith('='));
  return adviceFor(given, IGNORED, (name) => ignored.includes(`-${name}`));
}

function adviceFor(
  args: readonly string[],
  table: AdviceTable,
  applies: (name: string) => boolean = () => true,
): string[] {
  const flags = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  return flags.flatMap((arg, at) => {
    const [, flag, name = '', value = flags[at + 1] ?? ''] =
      /^(--?([\w.-]+))(?:=(.*))?$/s.exec(arg) ?? [];
    const advice = table.find(([names]) => isAmong(name, names))?.[1];
    const text = typeof advice === 'function' ? advice(value) : advice;
    return text !== undefined && applies(name) ? `${flag}: ${text}` : [];
  });
}

function isAmong(name: string, flags: string): boolean {
  return flags
    .split(' ')
    .some((flag) => (flag.endsWith('*') ? name.startsWith(flag.slice(0, -1)) : name === flag));
}

/** Nothing is missing if a flag turns its subject off. */
function ifOn(advice: string): Advice {
  return (value) => (SWITCH.parse(value) === 'off' ? undefined : advice);
}

function nearestTo(missing: string): string | undefined {
  const [name, flags, lacks] = NEAREST.get(missing) ?? [];
  return (
    name &&
    `there is no case ${missing}; the nearest lacks ${lacks}: ${formatCommand('run', [name], flags)}`
  );
}

function caseFor(workload: string): string {
  const name = caseNamed(workload);
  if (kindNamed(name) || isCodeFile(name))
    return `name the case first: ${formatCommand('run', [name])}`;
  return nearestTo(name) ?? unknownName('case', name, Object.keys(CASES)).message;
}

/** Jepsen's limit is a number of seconds. */
function runTimeFor(limit: string): string {
  const time = /^[\d.]+$/.test(limit) ? `${limit}s` : limit;
  const isValid = SETTINGS.runTimeUs.scalar.parse(time) !== undefined;
  return `use ${formatFlags({ 'run-time': isValid ? time : { placeholder: '<duration>' } })}`;
}

function seedsFor(count: string): string {
  const seeds = /^[1-9]\d{0,8}$/.test(count) ? `1..${count}` : { placeholder: '<a..b>' };
  return `use ${formatCommand('soak', [], { seeds })}`;
}

const JEPSEN_NODES = 5;

function clientsFor(value: string): string | undefined {
  const perNode = /^(\d+)n$/.exec(value)?.[1];
  if (perNode === undefined) return undefined;
  const clients = SETTINGS.concurrency.scalar.parse(String(Number(perNode) * JEPSEN_NODES));
  const flag = formatFlags({ concurrency: clients ?? { placeholder: '<n>' } });
  return `give the number of all clients: ${flag} for Jepsen's ${JEPSEN_NODES} nodes`;
}

function pointsFor(failpoints: string): string | undefined {
  // tipocket's default only opens the port on which it sets other failpoints.
  if (/^[^;]*\/enableTestAPI=[^;]*$/.test(failpoints)) return undefined;
  const points = [...CLIENT_POINTS.keys()].filter((point) =>
    termsOf(point, 0, 0).some(([name]) => failpoints.includes(`/${name}=`)),
  );
  return `use --nemesis=fault_points${points.length > 0 ? `, or a --plan with the point ${points.join(' or ')}` : ''}`;
}
