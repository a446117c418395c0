import { counted } from '../../reports/wording.ts';
import type { BlindReport } from './blind.ts';

/** The part of a page about seeded defects that `mutants --blind` writes. */
const PART = /\n## Without a recipe\n.*?(?=\n## |$)/s;

/** How many were found, in one sentence for each half of the defects. */
function figures({ found, hidden, heldOut, seeds, cpuSeconds }: BlindReport): string[] {
  const of = (keep: (defect: string) => boolean): string => {
    const seen = found.filter(({ defect }) => keep(defect)).length;
    const all = seen + hidden.filter(keep).length;
    return `${seen} of ${all} (${Math.round((100 * seen) / Math.max(1, all))} %)`;
  };
  const spent = found.map((one) => one.cpuSeconds).sort((a, b) => a - b);
  const median = spent[spent.length >> 1] ?? 0;
  return [
    `${of(() => true)} found within ${Math.round(cpuSeconds)} CPU seconds, ${counted(seeds, 'seed')}`,
    `${of((defect) => heldOut.includes(defect))} of the half that no draw was tuned on`,
    `median CPU time to the first finding: ${median.toFixed(1)} s`,
  ];
}

/** For a terminal; ends with a line feed. */
export function renderBlindText(report: BlindReport): string {
  const { found, hidden, falseAlarms } = report;
  const lines = found.map(
    ({ defect, seed, case: name, check, cpuSeconds }) =>
      `✓ ${defect}: ${check}, seed ${seed} (${name}), after ${cpuSeconds.toFixed(1)} s`,
  );
  const alarms = falseAlarms.map((seed) => `✗ seed ${seed} is invalid without a defect`);
  return `${[...lines, ...hidden.map((name) => `– ${name}`), ...alarms, ...figures(report)].join('\n')}\n`;
}

/** As a part of the page about seeded defects. */
export function blindMarkdown(report: BlindReport): string {
  const [all = '', half = '', median = ''] = figures(report);
  return `
## Without a recipe

\`wavetank mutants --blind\` runs an ordinary soak, which knows nothing of the defects.

| figure | |
| --- | --- |
| all defects | ${all} |
| half | ${half} |
| speed | ${median} |
| alarms without a defect | ${report.falseAlarms.length} |

Not found: ${report.hidden.map((name) => `\`${name}\``).join(', ') || 'none'}.
`;
}

/** A page with this part in the place of its own, or before the first of its other parts. */
export function withBlindPart(page: string, part: string): string {
  if (PART.test(page)) return page.replace(PART, () => part);
  const at = page.indexOf('\n## ');
  return at < 0 ? page + part : page.slice(0, at) + part + page.slice(at);
}

/** The part in a page; empty if there is none. */
export function blindPartOf(page: string): string {
  return PART.exec(page)?.[0] ?? '';
}
