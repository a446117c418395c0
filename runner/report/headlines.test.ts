import { expect, test } from 'vitest';
import type { BugName } from '../../cluster/shared/bugs.ts';
import { planOf } from '../../commands/mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../../commands/mutants/mutant-recipes.ts';
import { signatureOf } from '../../commands/soak/soak-signature.ts';
import { invalid } from '../../testing/check-results.ts';
import { checkScript } from '../../testing/ledger-notation.ts';
import { runInMemory } from '../../testing/run-in-memory.ts';
import { drain } from '../run/run.ts';
import type { Settings } from '../settings/settings.ts';
import { composeHeadline } from './compose-headline.ts';

/** The expected headline for one seeded defect of each group, with its numbers masked. */
const HEADLINES: readonly (readonly [BugName, Settings, string])[] = [
  [
    'txn.staleForUpdateTs',
    { runTimeUs: 100_000 },
    'txn.decision: the transaction started at T locked ledger_accounts(accN, …) with a stale ' +
      'for_update_ts: the row has a newer commit at T',
  ],
  [
    'raft.read-index-without-quorum',
    {},
    'raft.lease: tikv-N served a read without confirming its leadership with a quorum (region N)',
  ],
  [
    'raft.applySkipsEpochCheck',
    { seed: '2' },
    'region.stale-write: tikv-N applied a write to region N, which had started to merge into ' +
      'region N since the write was proposed',
  ],
  [
    'tso.twoLeaders',
    { intervalUs: 1_000_000 },
    'pd.lease: pd-N issued a timestamp after its leader lease had expired',
  ],
  [
    'raft.ack-before-persist',
    {},
    'raft.durable: tikv-N acknowledged entry N before persisting it (region N)',
  ],
  [
    'clock.ttlFromLocalClock',
    {},
    'txn.decision: the transaction started at T requested a lock TTL of N s from now (expected at most N s)',
  ],
  [
    'mem.trackerLeak',
    {},
    'memory.baseline: tidb-N still tracked N KB of memory for its TableReader_N after this ' +
      'statement of connection N had ended: SELECT balance, posting_group_id, account_id FROM led…',
  ],
  [
    'client.unknownAsFail',
    {},
    'truth.outcomes: transfer #N was reported as failed (Lost connection to MySQL server during ' +
      'query), but its transaction was left undetermined: its commit request got no respons…',
  ],
  ['sql.indexEntryLeft', {}, 'pbank.balances: operation N read balances that sum up to N, not N'],
  [
    'txn.blindAutoRetry',
    {},
    'truth.outcomes: transfer #N was reported as committed, but its transaction was rolled back; ' +
      'N more were misreported',
  ],
  ['pd.leaseTooLong', {}, 'pd.lease: pd-N assumed a lease of N s (expected at most N s)'],
  [
    'txn.memLockInvisible',
    { seed: '3' },
    'txn.snapshot: a read at ts N missed the write of the transaction started at T to ' +
      'ledger_accounts(accN, …), which has commit_ts N',
  ],
  [
    'raft.followerSkipsWrite',
    {},
    'truth.rows: tikv-N has lost entry N of accN: N rows in region N, … on tikv-N; ' +
      'it has applied log entry N of N',
  ],
];

test.each(HEADLINES)('the headline of %s states its cause', async (bug, shorter, headline) => {
  const recipe = MUTANT_RECIPES.find(({ bugs }) => bugs.length === 1 && bugs[0] === bug);
  if (recipe === undefined) throw new Error(`no recipe for ${bug}`);
  const settings: Settings = {
    quotaProbe: 'off',
    ...recipe.settings,
    seed: recipe.seeds[0],
    bugs: [bug],
    ...shorter,
  };
  const { result } = await runInMemory(settings, drain, planOf(recipe), undefined, recipe.case);
  const { violated = '', sentence = '' } = composeHeadline(result.checks) ?? {};
  expect(signatureOf(violated, sentence)).toBe(headline);
});

test('the headline of a committed transfer that was reported as failed states its cause', () => {
  const checks = checkScript(2, 'verify 0\ng1 fail 1+5 2-5 seen\nadmin ok\nprogress verifier ok');
  expect(composeHeadline([...checks.values()])).toEqual({
    violated: 'ledger.no-phantom',
    rule: 'a transfer that was reported as failed is not in the table',
    sentence:
      'transfer #1 was reported as failed, but is in the table: ' +
      '+5 on acc1 (entry 1) and -5 on acc2 (entry 1)',
  });
});

test('a headline leaves the number of anomalies to the list of checks', () => {
  const cause = 'operation 9 saw 3 (lost-update × 14, G-single-process × 2)';
  const headline = composeHeadline([invalid('a.b', cause)]);
  expect(headline?.sentence).toBe('operation 9 saw 3');
});

test('a headline formats row counts with separators, and timestamps as times', () => {
  const sentenceOf = (name: string, cause: string): string | undefined =>
    composeHeadline([invalid(name, cause)])?.sentence;
  expect(sentenceOf('a.b', 'the sort query returned 8064 rows instead of 19146')).toBe(
    'the sort query returned 8,064 rows instead of 19,146',
  );
  expect(sentenceOf('a.b', 'transaction 7143686147 was committed at 7235436551')).toBe(
    'the transaction started at 0:00:26.251 was committed at 0:00:26.601',
  );
});
