import type { MutantOutcome } from './mutant-soak.ts';
import { COMPONENTS, type Mutant } from './mutants.ts';

/** A mutant that changes behaviour, with its outcome on each commit. */
export interface MutantRow {
  readonly mutant: Mutant;
  readonly outcomes: readonly MutantOutcome[];
}

export interface CommitColumn {
  readonly commit: string;
  readonly seeds: number;
}

export interface Sample {
  readonly name: string;
  readonly cpuSeconds: number;
  /** The number of mutants drawn, including those that change nothing. */
  readonly tried: number;
}

export function describeOutcome(outcome: MutantOutcome): string {
  if (outcome.kind === 'unchanged') return 'unchanged';
  const cause = outcome.cause.split('\n')[0];
  return outcome.kind === 'found' ? `found (seed ${outcome.seed}, ${cause})` : `missed (${cause})`;
}

/** The result as the text of a section of the seeded-defects page. */
export function summaryMarkdown(
  rows: readonly MutantRow[],
  columns: readonly CommitColumn[],
  sample: Sample,
): string {
  const { name, cpuSeconds, tried } = sample;
  const command = `npm run mutation -- ${columns.map(({ commit }) => commit).join(' ')} --sample ${name} --count ${rows.length}`;
  return `Nobody chose these defects. Each moves the boundary of one comparison, or drops one condition or statement, at a random place
in the simulated cluster. Of ${tried} mutants drawn, ${rows.length} change behaviour: the trace, history, logs or memory record of at least one seed.
Many of those are still correct, for example slower, so no soak should find them all. A mutant is *found* if a plain soak fails within
${cpuSeconds} CPU seconds. \`tools/mutation/index.ts\` has the method.

\`${command}\`

${summaryTable(rows, columns)}`;
}

/** A Markdown table of the mutants found, with a column for each commit. */
export function summaryTable(rows: readonly MutantRow[], columns: readonly CommitColumn[]): string {
  const found = (among: readonly MutantRow[], at: number, cause = ''): number =>
    among.filter(
      ({ outcomes: { [at]: one } }) => one?.kind === 'found' && one.cause.startsWith(cause),
    ).length;
  const line = (title: string, cell: (at: number) => string | number | undefined): string =>
    `| ${[title, ...columns.map((_, at) => cell(at))].join(' | ')} |\n`;
  const byComponent = Object.entries(COMPONENTS).map(([name, folder]) => {
    const own = rows.filter(({ mutant }) => mutant.file.startsWith(`${folder}/`));
    return line(`in ${name}`, (at) => `${found(own, at)} of ${own.length}`);
  });
  const percent = (at: number): number => Math.round((100 * found(rows, at)) / rows.length);
  return [
    line('commit', (at) => `\`${columns[at]?.commit}\``),
    line('---', () => '---'),
    line('seeds', (at) => columns[at]?.seeds),
    line('found', (at) => `${found(rows, at)} of ${rows.length} (${percent(at)} %)`),
    line('of these, by a crash', (at) => found(rows, at, 'crashed')),
    ...byComponent,
  ].join('');
}
