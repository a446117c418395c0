import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { counted } from '../../base/counted.ts';
import { UsageError } from '../../base/usage-error.ts';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { Interrupt } from '../../commands/shared/interrupt.ts';
import { LongWork } from '../../commands/shared/long-work.ts';
import { printResult, sayFor } from '../../commands/shared/output.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import { parseJobs, type Texts, wallMs } from '../../runner/request/parse-flags.ts';
import { readText } from '../../runner/settings/read-text.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { newFolder } from '../../runner/store/make-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { versions } from '../../runner/store/version.ts';
import { ownProgram } from '../../runner/worker/worker-process.ts';
import { type BlindReport, searchBlindly } from './blind.ts';
import { blindMarkdown, renderBlindText } from './blind-text.ts';
import type { MutantRecipe } from './mutant-recipe.ts';
import { MUTANT_RECIPES, NEVER_ALONE, WITHOUT_RECIPE } from './mutant-recipes.ts';
import { isProved, type MutantResult, runMutants } from './mutants.ts';
import { renderMutantsMarkdown } from './mutants-markdown.ts';
import { composeMutantsReport } from './mutants-report.ts';
import { mutantCells, renderMutantsText } from './mutants-text.ts';
import { keepingSections, withSection } from './page-sections.ts';

export type MutantsFlags = OutputFlags &
  Texts<'jobs' | 'timeout' | 'cpu' | 'markdown'> & { readonly out: string; readonly blind?: true };

export const MUTANTS_DEFAULTS = { jobs: 2, timeoutMs: 10 * 60 * 1000, cpuSeconds: 60 } as const;

/** Every seeded defect must be detected, and every control must pass. */
export async function mutantsCommand(
  names: readonly string[],
  flags: MutantsFlags,
): Promise<number> {
  if (flags.blind === true) return blindCommand(names, flags);
  const recipes = chosen(names);
  // Naming a defect means that the user wants its report.
  const keep = names.length > 0;
  const jobs = parseJobs(flags) ?? MUTANTS_DEFAULTS.jobs;
  const timeoutMs = wallMs('timeout', flags.timeout) ?? MUTANTS_DEFAULTS.timeoutMs;
  const folder = newFolder(join(flags.out, 'mutants'), '', new Date().toISOString());
  const startedMs = performance.now();
  let ended = 0;
  const work = new LongWork(flags, () => ({
    parts: [`${ended} of ${counted(recipes.length, 'recipe')}`],
    done: ended / recipes.length,
  }));
  const { say, stop } = work;
  say(
    `${counted(recipes.length, 'recipe')}, ${Math.min(jobs, recipes.length)} at a time, in ${folder}`,
  );
  const results = await runMutants({
    recipes,
    jobs,
    folder,
    keep,
    timeoutMs,
    program: ownProgram(),
    stop,
    done: (result) => {
      ended++;
      say(oneLineOf(result));
    },
  }).finally(() => work.end());
  const wallSeconds = (performance.now() - startedMs) / 1000;
  const report = composeMutantsReport({ results, folder, wallSeconds, versions: versions() });
  if (report.folder === '' && !keep) rmSync(folder, { recursive: true, force: true });
  if (flags.markdown !== undefined) writeMarkdown(flags.markdown, report);
  printResult(flags, report, (look) => renderMutantsText(report, look));
  return report.exitCode;
}

/** The recipes of the named defects, or all recipes. */
function chosen(names: readonly string[]): readonly MutantRecipe[] {
  const elsewhere: Readonly<Record<string, string>> = WITHOUT_RECIPE;
  for (const name of names) {
    oneNamed('defect', name, Object.keys(BUGS));
    const test = elsewhere[name];
    if (test !== undefined) {
      const seen = `${name} has no recipe; it is tested by ${test.replaceAll('`', '')}`;
      throw new UsageError(`${seen}. To search for it with a soak, add --blind`);
    }
  }
  if (names.length === 0) return MUTANT_RECIPES;
  return MUTANT_RECIPES.filter(({ bugs }) => bugs.some((bug) => names.includes(bug)));
}

function oneLineOf(result: MutantResult): string {
  const [name, outcome, check, , detected, wall, control] = mutantCells(result);
  const sign = isProved(result) ? '✓' : '✗';
  return `${sign} ${name}: ${outcome} by ${check} after ${detected}, ${wall}; control ${control}`;
}

function writeMarkdown(file: string, report: Parameters<typeof renderMutantsMarkdown>[0]): void {
  const elsewhere = Object.entries(WITHOUT_RECIPE).map(([name, text]) => ({ name, text }));
  const text = renderMutantsMarkdown(report, { broken: BUGS, elsewhere, neverAlone: NEVER_ALONE });
  StoreError.guard(file, () => {
    const old = existsSync(file) ? readFileSync(file, 'utf8') : '';
    writeFileSync(file, keepingSections(text, old));
  });
}

/**
 * `npm run mutants -- --blind`: which defects does an ordinary soak find? An undetected defect does
 * not fail the command; a false alarm does.
 */
async function blindCommand(names: readonly string[], flags: MutantsFlags): Promise<number> {
  const defects = names.length === 0 ? Object.keys(BUGS) : names;
  for (const name of defects) oneNamed('defect', name, Object.keys(BUGS));
  const jobs = parseJobs(flags) ?? MUTANTS_DEFAULTS.jobs;
  const cpuMs = wallMs('cpu', flags.cpu, 1000);
  const stop = new AbortController();
  const interrupt = new Interrupt(() => stop.abort(), flags.tied);
  const result = await searchBlindly({
    defects,
    jobs,
    program: ownProgram(),
    stop: stop.signal,
    cpuSeconds: cpuMs === undefined ? MUTANTS_DEFAULTS.cpuSeconds : cpuMs / 1000,
    say: sayFor(flags),
  }).finally(() => interrupt.dispose());
  const report: BlindReport = { schema: 'wavetank.blind/1', versions: versions(), ...result };
  const { markdown: file } = flags;
  if (file !== undefined) {
    const page = withSection(readText('--markdown', file), 'blind', blindMarkdown(report));
    StoreError.guard(file, () => writeFileSync(file, page));
  }
  printResult(flags, report, () => renderBlindText(report));
  return report.falseAlarms.length > 0 ? EXIT.invalid : EXIT.valid;
}
