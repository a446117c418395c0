import {
  AUDIT_RULES,
  CASE_RULES,
  checksIn,
  INVARIANTS,
  idsOf,
  isSubRule,
} from '../../rules/catalogue/index.ts';
import { WORKLOAD_RULES } from '../../rules/catalogue/workloads.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { MUTANT_RECIPES } from './mutant-recipes.ts';
import { isProved, type MutantResult } from './mutants.ts';

/** Output of `npm run mutants -- --json`: the kill matrix. */
export interface MutantsReport {
  /** Name and version of this format. */
  readonly schema: 'wavetank.mutants/1';
  /** 0 only if every defect was killed and every control is valid. */
  readonly exitCode: number;
  /** Number of recipes whose seeded defect was detected. */
  readonly killed: number;
  /** Number of recipes whose seeded defect was not detected. */
  readonly survived: number;
  /** Recipes whose worker failed or was interrupted. */
  readonly unsettled: number;
  /** Runs without the defect, or with only one of several, and how many of them were valid. */
  readonly controls: { readonly runs: number; readonly valid: number };
  /** Versions of Wavetank and Node. */
  readonly versions: { readonly wavetank: string; readonly node: string };
  /** Wall time of the whole command. */
  readonly wallSeconds: number;
  /** The result of each recipe. */
  readonly results: readonly MutantResult[];
  /**
   * Checks that are never the only one to detect a defect. Checks that several cases share are
   * listed by the last segment of their name. Empty unless all recipes were run.
   */
  readonly neverAlone: readonly string[];
  /** Folder of the runs with an unexpected verdict; empty if there are none. */
  readonly folder: string;
}

export type MutantsEnd = Pick<MutantsReport, 'versions' | 'wallSeconds' | 'results' | 'folder'>;

/** Counts the results and decides the exit code. */
export function composeMutantsReport(end: MutantsEnd): MutantsReport {
  const { results } = end;
  const count = (outcome: MutantResult['outcome']): number =>
    results.filter((result) => result.outcome === outcome).length;
  const commands = new Map(results.flatMap((r) => r.controls.map((run) => [run.command, run])));
  const controls = [...commands.values()];
  const proved = results.every(isProved);
  return {
    schema: 'wavetank.mutants/1',
    exitCode: proved ? EXIT.valid : exitCodeOf(results),
    killed: count('killed'),
    survived: count('survived'),
    unsettled: count('unsettled'),
    controls: {
      runs: controls.length,
      valid: controls.filter(({ verdict }) => verdict === 'valid').length,
    },
    neverAlone: results.length < MUTANT_RECIPES.length ? [] : neverAlone(results),
    ...end,
    folder: proved ? '' : end.folder,
  };
}

function neverAlone(results: readonly MutantResult[]): string[] {
  const alone = new Set<string>();
  for (const { outcome, tried } of results) {
    const [name = '', ...others] = tried.at(-1)?.alarms ?? [];
    if (outcome !== 'killed' || others.length > 0) continue;
    alone.add(name).add(name.slice(name.indexOf('.') + 1));
  }
  const shared = idsOf(WORKLOAD_RULES).filter((id) => id !== 'case.own-rule');
  return [
    ...checksIn(CASE_RULES),
    ...shared.map((id) => id.slice('case.'.length)),
    ...idsOf(INVARIANTS).filter((id) => !isSubRule(id)),
    'truth.outcomes',
    'truth.rows',
    'truth.order',
    'truth.replicas',
    'truth.at-rest',
    ...checksIn(AUDIT_RULES),
  ].filter((name) => !alone.has(name));
}

/** An undetected defect or a false alarm is worse than a run without a verdict. */
function exitCodeOf(results: readonly MutantResult[]): number {
  const isWrong = ({ outcome, controls }: MutantResult): boolean =>
    outcome === 'survived' || controls.some(({ verdict }) => verdict === 'invalid');
  return results.some(isWrong) ? EXIT.invalid : EXIT.unknown;
}
