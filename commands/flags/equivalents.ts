/**
 * What to type for the cases and flags of tipocket and of Jepsen's TiDB suite that Wavetank does
 * not follow. Sources: tipocket's `fixture.go` and cases; Jepsen's `cli.clj` and `tidb/core.clj`.
 */

import { UsageError } from '../../base/usage-error.ts';
import { CLIENT_POINTS, termsOf } from '../../runner/servers/fault/failpoints/client-points.ts';

const NEAREST: ReadonlyMap<string, readonly [command: string, lacks: string]> = new Map([
  [
    'vbank',
    [
      'bank2 --txn-mode=mixed --txn-styles=read-committed,delete-insert --table-features=partitions',
      'new accounts and other key types',
    ],
  ],
  [
    'ondup',
    [
      'register --txn-styles=autocommit,replace,delete-insert',
      "ondup's rule that racing upserts never fail",
    ],
  ],
  [
    'txn-rand-pessimistic',
    [
      'rw-register --txn-styles=prepared,update,replace,delete-insert --table-features=index,unique-index',
      'contention on more than one table',
    ],
  ],
  [
    'stale-read',
    ['ledger --verify-from=stale', 'the comparison of AS OF TIMESTAMP with tidb_snapshot'],
  ],
  ['follower-read', ['register --txn-styles=follower-read,autocommit', 'sequences']],
  ['bank-multitable', ['bank', 'a table for each account']],
  ['set', ['list-append', 'a row for each element']],
]);

const EXISTING = 'use --target=mysql://user@host:port, or --target=processes:<file> for faults';
const OWN_BUILD = 'use --target=local, with the binaries on the PATH or with --tidb-version';
const OWN_CONFIG =
  'edit the servers.yaml of a run with --target=local, and use --target=processes:<file>';
const OWN_TIMES = 'set the times of faults in a --plan';
const NONE = 'leave it out: Wavetank has no such choice';

type Advice = string | ((value: string) => string | undefined);
type AdviceTable = readonly (readonly [flags: string, advice: Advice])[];

/** A run without these would test something else. */
const REFUSED: AdviceTable = [
  ['tidb-server tikv-server pd-server n node nodes nodes-file', EXISTING],
  [
    'username strict-host-key-checking ssh-private-key o os',
    'put your ssh commands into the file of --target=processes:<file>',
  ],
  ['v tarball tarball-url', OWN_BUILD],
  ['w workload case', (name) => nearestTo(name) ?? `name the case first: wavetank run ${name}`],
  ['time-limit', (time) => `use --run-time=${/^\d+$/.test(time) ? `${time}s` : time}`],
  ['concurrency', clientsFor],
  ['test-count', (count) => `use wavetank soak --seeds=1..${count}`],
  ['only-workloads-expected-to-pass', 'wavetank soak runs all cases'],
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

/** `tipocket-flags.ts` removes these. */
const IGNORED: AdviceTable = [
  ['failpoint.tidb', pointsFor],
  ['client', 'use --concurrency'],
  ['round', 'use wavetank soak --seeds'],
  ['request-count', 'use --run-time'],
  ['history log-path', 'use --out'],
  ['namespace cluster-name', 'use --target=kubernetes:<namespace>/<cluster>'],
  ['image-version tidb-image tikv-image pd-image', OWN_BUILD],
  ['tidb-config tikv-config pd-config prepare-sql', OWN_CONFIG],
  [
    'matrix-config matrix-tidb matrix-tikv matrix-pd matrix-sql',
    'wavetank soak varies the settings',
  ],
  ['replica-read tidb-replica-read', 'use --follower-read, or for the ledger --verify-from'],
  ['partition', 'use --table-features=partitions'],
  ['long-txn', 'use --think-time'],
  ['contention', 'use --accounts'],
  ['dbname', 'name the database in --target'],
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
    const advice = table.find(([names]) => names.split(' ').includes(name))?.[1];
    const text = typeof advice === 'function' ? advice(value) : advice;
    return text !== undefined && applies(name) ? `${flag}: ${text}` : [];
  });
}

function nearestTo(name: string): string | undefined {
  const [command, lacks] = NEAREST.get(name) ?? [];
  return command && `there is no case ${name}; the nearest lacks ${lacks}: wavetank run ${command}`;
}

const JEPSEN_NODES = 5;

function clientsFor(value: string): string | undefined {
  const perNode = /^(\d+)n$/.exec(value)?.[1];
  return (
    perNode &&
    `give the number of all clients: --concurrency=${Number(perNode) * JEPSEN_NODES} for Jepsen's ${JEPSEN_NODES} nodes`
  );
}

function pointsFor(failpoints: string): string {
  const points = [...CLIENT_POINTS.keys()].filter((point) =>
    termsOf(point, 0, 0).some(([name]) => failpoints.includes(`/${name}=`)),
  );
  return `use --nemesis=fault_points${points.length > 0 ? `, or a --plan with the point ${points.join(' or ')}` : ''}`;
}
