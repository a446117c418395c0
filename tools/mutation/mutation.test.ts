import { transformSync } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { instrument } from './instrument.ts';
import { MutantSoak } from './mutant-soak.ts';
import { inSampleOrder, mutantsOf } from './mutants.ts';
import { summaryTable } from './summary.ts';
import { Switches } from './switches.ts';
import type { MutantSeedRun, SeedTask } from './worker.ts';

const FILE = 'cluster/raft/vote.ts';
const SOURCE = `
const LIMIT = 1 < 2;
function vote(term: number, own: number, isFree: boolean, bugs = new Set()): string[] {
  const steps: string[] = [];
  if (term < own) return steps;
  if (bugs.has('x') && term > own) return steps;
  if (isFree || term > own) steps.push('grant');
  else steps.push('reject');
  return steps;
}`;
const MUTANTS = mutantsOf(FILE, SOURCE);

function voteWith(mutant: number, input: readonly [number, number, boolean]) {
  const switches = new Switches();
  switches.reset(MUTANTS.length, mutant);
  const { code } = transformSync(instrument(FILE, SOURCE, MUTANTS), { loader: 'ts' });
  const steps = new Function('SWITCHES', `${code}; return vote;`)(switches)(...input).join();
  return { steps, infections: switches.infections() };
}

describe('mutants', () => {
  test('comparisons, conditions and statements are mutated, but not seeded defects', () => {
    expect(MUTANTS.map(({ name }) => name.replace(`${FILE} vote: `, ''))).toEqual([
      'assume false for term < own',
      'move the boundary of term < own',
      'assume false for isFree',
      'assume false for term > own',
      'move the boundary of term > own',
      "drop steps.push('grant');",
      "drop steps.push('reject');",
    ]);
  });

  test.each([
    [0, [1, 2, true], '', 'grant'],
    [1, [2, 2, true], 'grant', ''],
    [2, [2, 2, true], 'grant', 'reject'],
    [3, [3, 2, false], 'grant', 'reject'],
    [4, [2, 2, false], 'reject', 'grant'],
    [5, [3, 2, false], 'grant', ''],
    [6, [2, 2, false], 'reject', ''],
  ] as const)('mutant %i changes the result only when it is on', (mutant, input, off, on) => {
    expect([voteWith(-1, input).steps, voteWith(mutant, input).steps]).toEqual([off, on]);
  });

  test('a mutant that a run does not list as an infection cannot change that run', () => {
    const inputs = [1, 2, 3].flatMap((term) => [true, false].map((isFree) => ({ term, isFree })));
    for (const { term, isFree } of inputs) {
      const { steps, infections } = voteWith(-1, [term, 2, isFree]);
      const others = [...MUTANTS.keys()].filter((mutant) => !infections.includes(mutant));
      expect(others.length).toBeGreaterThan(0);
      for (const mutant of others) expect(voteWith(mutant, [term, 2, isFree]).steps).toBe(steps);
    }
  });

  test('a sample alternates between components, and does not depend on line numbers', () => {
    const order = (text: string, sample: string): string[] =>
      inSampleOrder([...mutantsOf(FILE, text), ...mutantsOf('cluster/pd/a.ts', text)], sample).map(
        ({ name }) => name,
      );
    const components = order(SOURCE, '1').map((name) => name.split('/')[1]);
    expect(components.slice(0, 4)).toEqual(['raft', 'pd', 'raft', 'pd']);
    expect(order(`\n\n${SOURCE}`, '1')).toEqual(order(SOURCE, '1'));
    expect(order(SOURCE, '2')).not.toEqual(order(SOURCE, '1'));
  });
});

describe('the soak of a mutant', () => {
  /** Each seed takes a second, and mutant 0 infects the even seeds. */
  async function outcomeWith(effect: (seed: number) => Partial<MutantSeedRun> | undefined) {
    const run = async ({ seed, mutant }: SeedTask): Promise<MutantSeedRun | undefined> => {
      const infections = seed % 2 === 0 ? [0] : [];
      const change = mutant === undefined ? {} : effect(seed);
      const control = { cause: '', behaviour: `${seed}`, cpuSeconds: 1, infections };
      return change && { verdict: 'valid', ...control, ...change };
    };
    return (await MutantSoak.start(run, 1, 6)).outcomeOf(0);
  }
  const failing = { verdict: 'invalid', cause: 'raft.vote' } as const;

  test('it is found by the first infected seed that fails', async () => {
    expect(await outcomeWith((seed) => (seed > 2 ? failing : {}))).toEqual({
      kind: 'found',
      seed: 4,
      cause: 'invalid: raft.vote',
    });
  });

  test.each([
    ['fails only after the budget', (seed: number) => (seed > 6 ? failing : { behaviour: '' })],
    ['is only inconclusive', () => ({ verdict: 'unknown' }) as const],
    ['never ends', () => undefined],
    [
      'uses up the budget',
      (seed: number) => (seed > 2 ? failing : { behaviour: '', cpuSeconds: 9 }),
    ],
  ])('it is missed if it %s', async (_, effect) => {
    expect(await outcomeWith(effect)).toMatchObject({ kind: 'missed' });
  });

  test('it is left out of the sample if it changes no seed', async () => {
    expect(await outcomeWith(() => ({}))).toEqual({ kind: 'unchanged' });
  });

  test('a mutant that only a later commit reaches counts as not found before', () => {
    const outcomes = [{ kind: 'unchanged' }, { kind: 'found', seed: 1, cause: '' }] as const;
    const rows = MUTANTS.slice(0, 2).map((mutant) => ({ mutant, outcomes }));
    const columns = ['a', 'b'].map((commit) => ({ commit, seeds: 6 }));
    expect(summaryTable(rows, columns)).toContain('| found | 0 of 2 (0 %) | 2 of 2 (100 %) |');
  });
});
