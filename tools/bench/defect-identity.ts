/**
 * How well soaks tell defects apart. Each seeded defect gets two nights with different seeds, and
 * should be known in the second. That night is then repeated with another defect added, which
 * should be a separate cause, and new. The stores stay in `dist/identity/`, to examine a miss.
 */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { packageRoot } from '../../package-root.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import type { Figures } from './figures.ts';
import { shuffled } from './shuffled.ts';

/** Selects the defects. After a change to the grouping, choose a sample that did not suggest it. */
const SAMPLE = 'fourth';
const DEFECTS = 30;
const SEEDS_PER_NIGHT = 6;

/** The first defect may end every run before the added one shows. Then the next one is tried. */
const MOST_ADDITIONS = 4;

const STORES = join(packageRoot(), 'dist', 'identity');

/** A defect that both of its nights have found. */
interface RepeatedDefect {
  readonly name: string;
  readonly secondSeed: number;
  readonly isKnown: boolean;
  /** The rules that it has violated on its own. */
  readonly rules: ReadonlySet<string>;
}

/** Prints a line for each defect and for each pair. */
export async function defectIdentity(program: string): Promise<Figures> {
  rmSync(STORES, { recursive: true, force: true });
  const found: RepeatedDefect[] = [];
  for (const [at, name] of shuffled(Object.keys(BUGS), SAMPLE).entries()) {
    if (found.length === DEFECTS) break;
    const defect = await twoNights(program, name, 1 + 2 * at * SEEDS_PER_NIGHT);
    if (defect !== undefined) found.push(defect);
  }
  const pairs: (boolean | undefined)[] = [];
  for (const [at, defect] of found.entries()) {
    const others = [...found.slice(at + 1), ...found.slice(0, at)];
    pairs.push(await isAdditionNew(program, defect, others.slice(0, MOST_ADDITIONS)));
  }
  return {
    defects: found.length,
    'all known in the second night': found.filter(({ isKnown }) => isKnown).length,
    'an added defect violated a rule': pairs.filter((isNew) => isNew !== undefined).length,
    'it was a separate cause, and new': pairs.filter(Boolean).length,
  };
}

async function twoNights(
  program: string,
  name: string,
  firstSeed: number,
): Promise<RepeatedDefect | undefined> {
  const store = join(STORES, name);
  const first = await soak(program, [name], firstSeed, store);
  if (first.verdict !== 'invalid') return undefined;
  cpSync(store, `${store}.first`, { recursive: true });
  const secondSeed = firstSeed + SEEDS_PER_NIGHT;
  const second = await soak(program, [name], secondSeed, store);
  if (second.verdict !== 'invalid') return undefined;
  console.error(`${name}: ${describe(first)}, then ${describe(second)}`);
  const isKnown = violated(second).every(({ knownSince }) => knownSince !== undefined);
  return { name, secondSeed, isKnown, rules: new Set([first, second].flatMap(rulesIn)) };
}

/** Undefined if none of the others has shown beside the defect. */
async function isAdditionNew(
  program: string,
  defect: RepeatedDefect,
  others: readonly RepeatedDefect[],
): Promise<boolean | undefined> {
  for (const added of others) {
    const store = join(STORES, `${defect.name}+${added.name}`);
    cpSync(join(STORES, `${defect.name}.first`), store, { recursive: true });
    const report = await soak(program, [defect.name, added.name], defect.secondSeed, store);
    if (!rulesIn(report).some((rule) => added.rules.has(rule) && !defect.rules.has(rule))) continue;
    console.error(`${defect.name} and ${added.name}: ${describe(report)}`);
    return violated(report).some(
      ({ knownSince, violations: [cause] }) =>
        knownSince === undefined && cause !== undefined && !defect.rules.has(cause.rule),
    );
  }
  return undefined;
}

async function soak(
  program: string,
  defects: readonly string[],
  firstSeed: number,
  store: string,
): Promise<SoakReport> {
  const seeds = `${firstSeed}..${firstSeed + SEEDS_PER_NIGHT - 1}`;
  const flags = [`--bug=${defects}`, `--seeds=${seeds}`, `--out=${store}`, '--no-shrink', '--json'];
  const { stdout } = await execa(process.execPath, [program, 'soak', '--jobs=1', ...flags], {
    // Soaks of one run of CI would be one night.
    env: { CI_PIPELINE_ID: seeds },
    reject: false,
  });
  return JSON.parse(stdout) as SoakReport;
}

function violated({ failures }: SoakReport): SoakReport['failures'] {
  return failures.filter(({ verdict }) => verdict === 'invalid');
}

function rulesIn(report: SoakReport): string[] {
  return violated(report).flatMap(({ violations }) => violations.map(({ rule }) => rule));
}

function describe(report: SoakReport): string {
  const causes = violated(report).map(
    ({ count, violations, knownSince }) =>
      `${count}× ${violations[0]?.signature}${knownSince ? ' (known)' : ''}`,
  );
  return causes.join('; ');
}
