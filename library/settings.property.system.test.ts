/**
 * Legal settings never give a false verdict. `SETTINGS_DRAWS=500` runs more draws, and
 * `-t "draw 7:"` one of them.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { camelCased } from '../runner/request/parse-flags.ts';
import { SETTING_LIST } from '../runner/settings/settings.ts';
import { ANY_RUN, type DrawnRun } from '../testing/commands/settings-arbitrary.ts';
import { type Checked, type Simulated, simulate, UsageError } from './index.ts';

const { SETTINGS_DRAWS = '10' } = process.env;
const DRAWS = fc.sample(fc.noBias(ANY_RUN), { seed: 1, numRuns: Number(SETTINGS_DRAWS) });

function flagsOf(run: DrawnRun): (readonly [flag: string, value: string])[] {
  return SETTING_LIST.flatMap(([name, { flag }]) =>
    run[name] ? [[flag, run[name]] as const] : [],
  );
}

function commandOf(run: DrawnRun): string {
  return [run.case, ...flagsOf(run).map(([flag, value]) => `--${flag}=${value}`)].join(' ');
}

/** After this CPU time a draw is cut short, and only its violations so far count; µs. */
const DRAW_CPU_US = 4_000_000;

function cpuLimit(): { readonly aborted: boolean } {
  const before = process.cpuUsage();
  return {
    get aborted() {
      return process.cpuUsage(before).user > DRAW_CPU_US;
    },
  };
}

/** The result, or the message of the refusal. */
async function outcomeOf(run: DrawnRun, signal = { aborted: false }): Promise<Simulated | string> {
  const flags = flagsOf(run).map(([flag, value]) => [camelCased(flag), value]);
  try {
    return await simulate({ case: run.case, signal, ...Object.fromEntries(flags) });
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}

/** Why a healthy TiDB does not pass a check with these settings; undefined if it should. */
function excuseOf(run: DrawnRun, check: Checked, all: readonly Checked[]): string | undefined {
  if (check.verdict === 'unknown') {
    if (check.name === 'run.required' && check.cause.includes('never acted'))
      return 'the nemesis has nothing to act on';
    if (check.name === 'memory.searched') return 'too short to exceed a quota';
    if (check.cause.includes('too many operations are concurrent')) return 'too many orders';
    const isLimited =
      (run.memQuotaBytes ?? run.scaleDenominator ?? run.tmpStorageQuotaBytes) !== undefined;
    const isCancelled = all.some(({ cause }) =>
      /memory limit|Out Of .*Quota|--mem-quota/.test(cause),
    );
    return isLimited && isCancelled ? 'the quota is too small' : undefined;
  }
  if (check.name === 'quota.no-panic') {
    return /^v[56]/.test(run.profile ?? '') && run.knownPanic !== 'expect'
      ? 'the known panic'
      : undefined;
  }
  const isUnlocked = run.readLock === 'none' && run.txnMode !== 'optimistic';
  return isUnlocked && /\.(balances|isolation)$/.test(check.name)
    ? 'reads without locks'
    : undefined;
}

test.for(DRAWS.map((run, at) => ({ at: at + 1, run })))(
  'draw $at: $run.case is valid, unless its settings are refused or make it fail',
  async ({ run }, { annotate }) => {
    const outcome = await outcomeOf(run, cpuLimit());
    if (typeof outcome === 'string') {
      const names = flagsOf(run).map(([flag]) => flag);
      expect(outcome).toMatch(new RegExp(`^(--)?(${names.join('|')})\\b`));
      await annotate('refused');
      return;
    }
    const isCut = outcome.checks.some(({ cause }) => cause.startsWith('interrupted'));
    if (isCut) await annotate(`cut short: ${commandOf(run)}`);
    const failed = outcome.checks.filter(({ verdict }) =>
      isCut ? verdict === 'invalid' : verdict !== 'valid',
    );
    const wrong = failed.filter((check) => excuseOf(run, check, failed) === undefined);
    const causes = wrong.map(({ name, verdict, cause }) => `${name} ${verdict}: ${cause}`);
    expect(wrong.length, [commandOf(run), ...causes].join('; ')).toBe(0);
    if (failed[0]) await annotate(`${outcome.verdict}: ${excuseOf(run, failed[0], failed)}`);
  },
);

const CALM = { seed: '1', nemeses: 'none', runTimeUs: '2s' };
const LEDGER = { case: 'ledger', accounts: '4', concurrency: '1', quotaProbe: 'off' } as const;

test.each<[string, DrawnRun, RegExp]>([
  ['a think time beyond the liveness bound', { case: 'bank', thinkUs: '10m' }, /^valid/],
  [
    'a think time beyond the limit of a statement',
    { ...LEDGER, quotaProbe: 'on', memoryMix: 'sort=1', thinkUs: '1h' },
    /^valid/,
  ],
  [
    'a long interval',
    { ...LEDGER, intervalUs: '1h', runTimeUs: '16m', transfersPerSecond: '0.01' },
    /^valid/,
  ],
  [
    'the smallest scale',
    {
      case: 'bank',
      accounts: '50',
      scaleDenominator: '1/1048576',
      memQuotaBytes: '1GB',
      serverMemoryLimit: '0',
    },
    /^valid/,
  ],
  ['stores that are down between heartbeats', { case: 'bank', maxStoreDownTimeUs: '1s' }, /^valid/],
  ['a quota of one byte', { case: 'bank', memQuotaBytes: '1' }, /^unknown.* raise --mem-quota/],
  ['a level that TiDB lacks', { case: 'list-append', isolation: 'serializable' }, /^--isolation: /],
  [
    'stale reads of collected data',
    { ...LEDGER, verifyFrom: 'stale', gcLifeTimeUs: '1s' },
    /^--gc-life-time: /,
  ],
])('the cluster is not blamed for %s', async (_, run, expected) => {
  const outcome = await outcomeOf({ ...CALM, ...run });
  expect(typeof outcome === 'string' ? outcome : `${outcome.verdict} ${outcome.cause}`).toMatch(
    expected,
  );
});
