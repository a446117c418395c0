/** Every figure about memory agrees with a recount from the run's history and TiDB's logs. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { RowCounters } from '../checker/figures/row-counters.ts';
import type { ResultComparison } from '../reports/model/comparison.ts';
import { countersOf } from '../reports/model/result-counters.ts';
import type { RunReport } from '../reports/model/run-report.ts';
import { wavetankIn } from '../testing/commands/command-line.ts';
import { PROGRAM } from '../testing/commands/program.ts';
import { temporaryFolder } from '../testing/commands/temporary-folder.ts';
import { type RecountedStatement, recountStatements } from '../testing/runs/recount-memory.ts';

/** Seeds for each variant. */
const { RECOUNT_DRAWS = '1' } = process.env;

const QUOTA_BYTES = 2 ** 20;

/** The table grows into its quota. The search, which begins after a minute, has no part in it. */
const LEDGER = [
  'ledger',
  ...['--mem-quota=1MB', '--accounts=1800', '--transfers-per-second=40', '--concurrency=8'],
  ...['--interval=1s', '--run-time=50s', '--no-config'],
];

const VARIANTS = [
  ['--nemesis=none'],
  ['--nemesis=short_kill_tikv_1node,shuffle-leader-scheduler'],
  ['--nemesis=none', '--tidb-version=v5.5.0-nightly', '--quota-probe=on', '--known-panic=expect'],
];

/** The verification is the only statement under pressure. */
const ALONE = ['--nemesis=none', '--quota-probe=off', '--seed=1'];

/** A soak generates every setting that is not given. With an age, it adds no readers or limits. */
const PINS = [
  ...['--nemesis=none', '--known-panic=expect', '--preset=oom', '--scale=1/64'],
  ...['--quota-probe=on', '--oom-action=cancel', '--executor-concurrency=5', '--ledger-age=1s'],
];

/** The cancellations of the first night are the panics of the second. */
const NIGHTS = { '1..2': 'v8.5.0', '3..4': 'v6.5.0' };

const PLAN = `faults:
  - { at: 1s, until: 40s, fault: point, target: memory.early-spill, parameters: { percent: 5 } }
`;

function times(
  statements: readonly RecountedStatement[],
  ending: RecountedStatement['ending'],
): number {
  return statements.filter((one) => one.ending === ending).length;
}

function breachesOf(statements: readonly RecountedStatement[]) {
  const breaches = statements.filter(({ breachUs }) => breachUs !== undefined);
  return {
    total: breaches.length,
    spilled: times(breaches, 'spilled'),
    cancelled: times(breaches, 'cancelled') + times(breaches, 'killed'),
    panicked: times(breaches, 'panicked'),
  };
}

function killedBelowQuota(statements: readonly RecountedStatement[]): number {
  return statements.filter((one) => one.ending === 'killed' && one.breachUs === undefined).length;
}

function expectTotals(
  terminal: string,
  { memory: counters, size }: RowCounters,
  all: readonly RecountedStatement[],
): void {
  const own = all.filter(({ isVerification }) => isVerification);
  const text = terminal.replace(/\s+/g, ' ');
  const { total } = breachesOf(all);
  expect(counters?.breaches).toMatchObject(breachesOf(all));
  expect(counters?.verification).toMatchObject(breachesOf(own));
  expect(text).toContain(`${total === 0 ? 'no' : total} statement`);
  const { spilled = 0, cancelled = 0, panicked = 0, killed = 0 } = size?.endings ?? {};
  expect({ spilled, cancelled: cancelled + killed, panicked }).toEqual({
    spilled: times(own, 'spilled'),
    cancelled: times(own, 'cancelled') + times(own, 'killed'),
    panicked: times(own, 'panicked'),
  });
  expect(text.includes('The query that sums all balances')).toBe(
    spilled + cancelled + killed + panicked > 0,
  );
}

function expectFirstEvents(report: RunReport, own: readonly RecountedStatement[]): void {
  const { first = {} } = countersOf(report.summary).memory ?? {};
  const breach = own.find(({ breachUs }) => breachUs !== undefined);
  const spill = own.find(({ ending }) => ending === 'spilled');
  const failure = own.find(({ ending }) => ending === 'cancelled' || ending === 'panicked');
  expect([first.breach?.rows, first.spill?.rows, first.cancel?.rows]).toEqual([
    breach?.rows,
    spill?.rows,
    failure?.rows,
  ]);
  // A sort or an aggregation logs its spill when it begins to write, which is a little later.
  expect(Math.abs((first.breach?.atUs ?? 0) - (breach?.breachUs ?? 0))).toBeLessThan(100_000);
}

/** The page draws these data. */
function expectCharts(
  { verificationUsage = [], memory }: RunReport,
  own: readonly RecountedStatement[],
): void {
  for (const ending of ['spilled', 'forced', 'panicked'] as const) {
    const drawn = verificationUsage.filter((one) => one.ending === ending).map(({ rows }) => rows);
    expect(drawn, ending).toEqual(
      own.filter((one) => one.ending === ending).map(({ rows }) => rows),
    );
  }
  const failed = verificationUsage.filter(({ ending }) => /cancelled|killed/.test(ending));
  expect(failed.length).toBe(times(own, 'cancelled') + times(own, 'killed'));
  const { maxConsumed = 0, quota = 1 } = memory?.worst ?? {};
  expect(maxConsumed / quota).toBeGreaterThanOrEqual(Math.max(...own.map(({ share }) => share)));
}

async function expectTrueRun(flags: readonly string[]): Promise<RecountedStatement[]> {
  const home = temporaryFolder();
  const { stdout } = await wavetankIn(home, 'run', ...flags);
  const folder = join(home, dirname(/^report: (.*)$/m.exec(stdout)?.[1] ?? ''));
  const report = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')) as RunReport;
  const all = recountStatements(folder, QUOTA_BYTES);
  const own = all.filter(({ isVerification }) => isVerification);
  expectTotals(stdout, countersOf(report.summary), all);
  expectFirstEvents(report, own);
  expectCharts(report, own);
  return all;
}

test.each(VARIANTS)('the figures of a run are true: %s %s', async (...variant) => {
  const property = fc.asyncProperty(fc.integer({ min: 1, max: 1e6 }), async (seed) => {
    const all = await expectTrueRun([...LEDGER, ...variant, `--seed=${seed}`]);
    expect(all.some(({ ending }) => ending !== 'other')).toBe(true);
  });
  await fc.assert(property, {
    seed: 144,
    numRuns: Number(RECOUNT_DRAWS),
    endOnFailure: true,
  });
});

test('a spill that a fault point has forced is no breach, and is drawn as forced', async () => {
  const plan = join(temporaryFolder(), 'plan.yaml');
  writeFileSync(plan, PLAN);
  const all = await expectTrueRun([...LEDGER, `--plan=${plan}`, '--seed=1']);
  expect(times(all, 'forced')).toBeGreaterThan(0);
});

test('a verification that has only passed the soft limit has not outgrown its quota', async () => {
  const others = LEDGER.filter((flag) => !/^--(?:run-time|accounts)=/.test(flag));
  const all = await expectTrueRun([...others, '--run-time=15s', '--accounts=3300', ...ALONE]);
  expect(Math.max(...all.map(({ share }) => share))).toBeGreaterThanOrEqual(0.8);
  expect(breachesOf(all).total).toBe(0);
});

test("a verification that the server's limit has killed is counted as that", async () => {
  const limit = ['--server-memory-limit=1MB', '--scale=1/1024'];
  const all = await expectTrueRun([...LEDGER, ...ALONE, ...limit]);
  expect(killedBelowQuota(all)).toBeGreaterThan(0);
});

test('a soak adds up its seeds, and a comparison of two has the same figures', async () => {
  const home = temporaryFolder();
  const nights = [];
  for (const [seeds, version] of Object.entries(NIGHTS)) {
    const flags = [`--seeds=${seeds}`, `--out=${seeds}`, '--jobs=1', '--keep-passing', ...PINS];
    const args = [PROGRAM, 'soak', ...LEDGER, ...flags, `--tidb-version=${version}`];
    const { stdout } = await execa(process.execPath, args, { cwd: home });
    const files = readdirSync(join(home, seeds), { recursive: true, encoding: 'utf8' });
    const folderOf = (name: string): string[] =>
      files.filter((file) => file.endsWith(name)).map((file) => join(home, seeds, dirname(file)));
    const all = folderOf('history-000.ndjson').flatMap((run) =>
      recountStatements(run, QUOTA_BYTES),
    );
    const [soak = ''] = folderOf('soak.json');
    const report = JSON.parse(readFileSync(join(soak, 'summary.json'), 'utf8'));
    expectTotals(stdout, report.counters, all);
    nights.push({ soak, ...breachesOf(all) });
  }
  const folders = nights.map(({ soak }) => soak);
  const { stdout } = await wavetankIn(home, 'report', ...folders, '--json', '--no-open');
  const { figures } = JSON.parse(stdout) as ResultComparison;
  expect(nights.map(({ panicked }) => Math.sign(panicked))).toEqual([0, 1]);
  const { a, b } = figures.find(({ unit }) => unit === 'share') ?? {};
  expect([a, b]).toEqual(
    nights.map((one) => expect.closeTo((one.cancelled + one.panicked) / one.total)),
  );
});
