import { counted } from '../../base/counted.ts';
import type { BlindReport } from './blind.ts';

/** Detection rates for all defects and for the held-out half, and the median time to detection. */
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
    `${of((defect) => heldOut.includes(defect))} of the held-out half, which the generator was not tuned on`,
    `median CPU time to detection: ${median.toFixed(1)} s`,
  ];
}

/** The result for a terminal; ends with a newline. */
export function renderBlindText(report: BlindReport): string {
  const { found, hidden, falseAlarms } = report;
  const lines = found.map(
    ({ defect, seed, case: name, check, cpuSeconds }) =>
      `✓ ${defect}: ${check}, seed ${seed} (${name}), after ${cpuSeconds.toFixed(1)} s`,
  );
  const alarms = falseAlarms.map((seed) => `✗ seed ${seed} is invalid without a defect`);
  return `${[...lines, ...hidden.map((name) => `– ${name}`), ...alarms, ...figures(report)].join('\n')}\n`;
}

/** The result as the text of a section of the seeded-defects page. */
export function blindMarkdown(report: BlindReport): string {
  const [all = '', half = '', median = ''] = figures(report);
  return `\`npm run mutants -- --blind\` runs an ordinary soak, without the recipes. The checks were written with these defects in mind, so
expect a lower rate for new ones. Measured with wavetank ${report.versions.wavetank}.

| figure | |
| --- | --- |
| all defects | ${all} |
| held out | ${half} |
| speed | ${median} |
| false alarms | ${report.falseAlarms.length} |

Not found: ${report.hidden.map((name) => `\`${name}\``).join(', ') || 'none'}.
`;
}
