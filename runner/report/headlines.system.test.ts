import { expect, test } from 'vitest';
import type { RunReport } from '../../reports/model/run-report.ts';
import {
  DEFECT_EVIDENCE,
  QUICK_DEFECTS,
  WITHOUT_CAUSE,
} from '../../testing/defects/defect-evidence.ts';
import { reportInMemory, retracedInMemory } from '../../testing/runs/failure-in-memory.ts';
import { checkScript } from '../../testing/samples/ledger-notation.ts';
import { type MutantRecipe, optionsOf } from '../../tools/mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../../tools/mutants/mutant-recipes.ts';
import { resolveOptions } from '../settings/options.ts';
import { optionsOfPlainSeed } from '../soak/plain-soak.ts';
import { composeHeadline } from './compose-headline.ts';

/** `npm run test:evidence` runs every recipe in full. */
const { ALL_DEFECTS } = process.env;
const RECIPES = MUTANT_RECIPES.filter(({ bugs: [bug] }) => ALL_DEFECTS || bug in QUICK_DEFECTS);

/** The report of the first seed that fails. */
async function reportOf(recipe: MutantRecipe): Promise<RunReport> {
  const shorter = ALL_DEFECTS ? {} : QUICK_DEFECTS[recipe.bugs[0]];
  const settings = { ...recipe.settings, ...shorter };
  for (const seed of shorter?.seed === undefined ? recipe.seeds : [shorter.seed]) {
    const options = optionsOf({ ...recipe, settings }, seed, recipe.bugs);
    const report = await reportInMemory(options);
    if (report.summary.verdict !== 'invalid') continue;
    // For a statement over its quota, a replay adds only the plan.
    return report.memory?.worst?.isCulprit ? report : retracedInMemory(options, report);
  }
  throw new Error('no seed failed');
}

/** The values that identify a key: `bank(3)`, `account 3` and `3` all have `3`. */
function valuesOf(key: string): string[] {
  const values = /\((.*)\)$/.exec(key)?.[1]?.split(', ') ?? key.split(' ').slice(-1);
  return values.filter((value) => value !== 'NULL');
}

/** Statements, locks and commits that a diagram has more than once, under any name. */
function drawnTwice(sequence: RunReport['sequence']): string[] {
  const events = (sequence?.whole ?? sequence)?.events ?? [];
  const drawn = events
    .filter(({ kind }) => ['operation', 'statement', 'lock', 'commit'].includes(kind))
    .map(
      ({ atUs, lane, text, transaction = '' }) =>
        `${atUs} ${lane} ${text.replace(transaction, '')}`,
    );
  return drawn.filter((event, at) => drawn.indexOf(event) !== at);
}

/** Whether the event on which the diagram opens spans the time of the step that the page names. */
function opensOnItsStep({ headline, sequence, firstViolation }: RunReport): boolean {
  const opened = sequence?.events.find(({ violating }) => violating);
  const ofSuspect = headline?.suspect && headline.evidence?.statement?.beganUs;
  const stepUs = ofSuspect || (headline?.stepAtUs ?? firstViolation?.atUs);
  if (opened === undefined || stepUs === undefined) return false;
  const untilUs = ('to' in opened && opened.response?.atUs) || opened.atUs;
  return opened.atUs <= stepUs && stepUs <= untilUs;
}

/** Evidence without a transaction shows the one statement that met the step, if there was any. */
function namesToDraw({ headline, retraced }: RunReport): string[] {
  const { transactions = [] } = headline?.evidence ?? {};
  if (transactions.length > 0) return transactions.map(({ name }) => name).sort();
  return retraced?.steps[0]?.who.match(/^connection \d+/g) ?? [];
}

/** The statements that a headline names, by verb or as its evidence, but its diagram lacks. */
function statementsNotDrawn({ headline, sequence }: RunReport): string[] {
  const plain = (sql: string): string => sql.replace(/\s+/g, ' ').trim();
  const drawn = (sequence?.events ?? [])
    .filter(({ kind }) => kind === 'statement' || kind === 'operation')
    .map(({ text }) => plain(text));
  const sentence = headline?.suspect ?? headline?.sentence ?? '';
  const verbs = sentence.match(/\b(?:SELECT|FOR UPDATE|INSERT|REPLACE|UPDATE|DELETE|COMMIT)\b/g);
  // A diagram shortens a long statement, and shows the values of its parameters.
  const start = plain(headline?.evidence?.statement?.sql ?? '').match(/^[^?]{1,100}/);
  return [...(verbs ?? []), ...(start ?? [])].filter(
    (named) => !drawn.some((text) => text.includes(named)),
  );
}

test.each([
  ['client.unknownAsFail', 'its INSERT did not commit'],
  ['sql.unchangedRowNotLocked', 'for the UPDATE of'],
])('the diagram of %s in generated SQL has the statement of its headline', async (bug, says) => {
  const options = optionsOfPlainSeed(3, undefined, { bugs: [bug] });
  const first = await reportInMemory(options);
  const report = first.awaitsReplay ? await retracedInMemory(options, first) : first;
  expect(report.headline?.sentence).toContain(says);
  expect(statementsNotDrawn(report)).toEqual([]);
  const texts = report.sequence?.events.map(({ text }) => text) ?? [];
  expect(texts.filter((text) => /clock skew/.test(text))).toEqual([]);
});

test('a transaction that commits below its own read is drawn once, with both roles', async () => {
  const settings = { runTimeUs: 1e6, nemeses: [], concurrency: 1, bugs: ['txn.commitsAtStart'] };
  const options = resolveOptions('list-append', settings, () => '1');
  const { headline, sequence } = await retracedInMemory(options, await reportInMemory(options));
  expect(headline?.evidence?.transactions).toMatchObject([
    { name: 'T1', role: 'prewrote the key, and itself had already read the region' },
  ]);
  expect(drawnTwice(sequence)).toEqual([]);
  expect(JSON.stringify(sequence)).not.toContain('T2');
});

test('the evidence of every recipe is specified', () => {
  expect(Object.keys(DEFECT_EVIDENCE).sort()).toEqual(
    MUTANT_RECIPES.map(({ bugs }) => bugs[0]).sort(),
  );
});

test.each(RECIPES.map((recipe) => [recipe.bugs[0], recipe] as const))(
  'the page of %s opens on its faulty step, with only its keys and transactions',
  async (bug, recipe) => {
    const report = await reportOf(recipe);
    const { headline, sequence, retraced } = report;
    expect(headline?.evidence?.kind === 'symptom').toBe(bug in WITHOUT_CAUSE);
    expect(opensOnItsStep(report)).toBe(true);
    expect(statementsNotDrawn(report)).toEqual([]);
    const { component, keys = [], transactions = [] } = headline?.evidence ?? {};
    const says = DEFECT_EVIDENCE[bug]?.[3] ?? '';
    // A suspect is followed by the operations of the symptom.
    const blamed = headline?.suspect === undefined ? transactions : transactions.slice(0, 1);
    expect([component, keys.length, blamed.length, says]).toEqual(DEFECT_EVIDENCE[bug]);
    expect(headline?.suspect ?? headline?.sentence).toContain(says);
    expect(headline?.suspect !== undefined).toBe(headline?.evidence?.kind === 'suspect');
    expect(JSON.stringify(headline)).not.toContain('[object Object]');
    expect(JSON.stringify([headline, sequence])).not.toContain(bug);
    expect(sequence?.events.filter(({ violating }) => violating)).toHaveLength(1);
    expect(drawnTwice(sequence)).toEqual([]);
    const starts = transactions.flatMap(({ startTs }) => startTs ?? []);
    expect(starts).toEqual([...new Set(starts)]);
    const names = namesToDraw(report);
    const drawn = sequence?.events.flatMap(({ transaction }) => transaction ?? []) ?? [];
    if (retraced !== undefined) expect([...new Set(drawn)].sort()).toEqual(names);
    if (headline?.suspect !== undefined)
      expect(drawn).toEqual(
        expect.arrayContaining(headline.sentence.match(/operation \d+/g) ?? []),
      );
    for (const { text } of sequence?.events.filter(({ kind }) => kind === 'commit') ?? [])
      expect(text).toMatch(/\((one-phase|two-phase|async) commit\)$/);
    // The transactions of the final audit have no statements that a replay could show.
    if (retraced === undefined || keys[0]?.startsWith('audit(')) return;
    // The replay is an independent witness: it finds these transactions, and they use these keys.
    const traced = new Set(retraced.steps.map(({ who }) => who.split(', ')[0]));
    expect([...traced].sort()).toEqual(names);
    // Without a transaction, no statement could show the keys.
    if (transactions.length === 0) return;
    // This defect returns another row than the one that it should have locked.
    if (bug === 'sql.limitBeforeOrder') return;
    const used = JSON.stringify([
      retraced.rows,
      retraced.steps.map(({ sql, answer }) => [sql, answer]),
    ]);
    const words = new Set(used.split(/\W+/));
    // The statement that loads a hundred accounts is shortened.
    const isShortened = retraced.steps.some(({ sql }) => sql.endsWith('…'));
    expect(keys.flatMap(valuesOf).filter((value) => !words.has(value) && !isShortened)).toEqual([]);
  },
);

test('the headline of a committed transfer that was reported as failed states its cause', () => {
  const checks = checkScript(2, 'verify 0\ng1 fail 1+5 2-5 seen\nadmin ok\nprogress verifier ok');
  expect(composeHeadline([...checks.values()])).toMatchObject({
    evidence: { kind: 'symptom', keys: ['acc1', 'acc2'], transactions: [{ op: 1 }] },
    violated: 'ledger.no-phantom',
    rule: 'a transfer that was reported as failed must not be in the table',
    sentence:
      'transfer #1 was reported as failed, but is in the table: ' +
      '+5 on acc1 (causality_id 1) and -5 on acc2 (causality_id 1)',
  });
});
