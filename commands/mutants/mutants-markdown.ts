import { counted } from '../../reports/wording.ts';
import type { MutantsReport } from './mutants-report.ts';
import { MUTANT_COLUMNS, mutantCells } from './mutants-text.ts';

export interface MutantNotes {
  /** The rule that each defect breaks, by name. */
  readonly broken: Readonly<Record<string, string>>;
  /** Defects that no run shows, and where they are seen instead. */
  readonly elsewhere: readonly { readonly name: string; readonly text: string }[];
  /** Reasons why some checks are never the only one to detect a defect. */
  readonly neverAlone: Readonly<Record<string, string>>;
}

/** The kill matrix as a document: measured results, broken rules, defects that no run shows. */
export function renderMutantsMarkdown(report: MutantsReport, notes: MutantNotes): string {
  const { killed, results, controls } = report;
  const valid = `${controls.valid} of ${counted(controls.runs, 'control')} valid`;
  const rows = results
    .map(mutantCells)
    .map(([name = '', ...rest]) => [name.replaceAll(/[\w.-]+\.[\w-]+/g, '`$&`'), ...rest]);
  const table = [MUTANT_COLUMNS, MUTANT_COLUMNS.map(() => '---'), ...rows];
  const rule = (bug: string): string => `\`${bug}\`: ${notes.broken[bug] ?? ''}`;
  return `# Seeded defects

Each seeded defect is a rule that a flag can break, with the check that detects it. The page is written by
\`wavetank mutants --markdown <file>\`; do not edit it. A defect is *killed* when a run that
has it ends invalid. *Virtual time* is from the beginning of the safety phase to the first bad
thing that the check names, *wall* is that of the run with the defect. The *control* is the same run
without the defect: it must be valid. If a recipe needs several
defects, runs with only one of them must also be valid.

To see a defect, name it: \`npx wavetank mutants txn.isolationForgotten\` runs its recipe, keeps the report, and prints
the command of the run.

${killed} of ${counted(results.length, 'recipe')} killed, ${valid}; wavetank ${report.versions.wavetank}.

${table.map((cells) => `| ${cells.join(' | ')} |`).join('\n')}

## Checks without a defect of their own

${withoutOwn(report.neverAlone, notes)}

## Broken rules

${results.map(({ name }) => `- ${name.split(' + ').map(rule).join('; and ')}`).join('\n')}

## Seen elsewhere

Seeded defects that have no recipe, and the test that sees each. A soak finds some of them.

${notes.elsewhere.map(({ name, text }) => `- \`${name}\`: ${text}`).join('\n')}
`;
}

function withoutOwn(names: readonly string[], { neverAlone: reasons }: MutantNotes): string {
  if (names.length === 0) return 'Each check is the only one to detect some defect.';
  const lines = names.map((name) => `- \`${name}\`: ${reasons[name] ?? 'no defect yet'}`);
  const heading = 'Every defect that these checks detect is also detected by another check.';
  return `${heading}\n\n${lines.join('\n')}`;
}
