import { count, counted } from '../../base/counted.ts';
import {
  SCRIPT_COUNTS,
  type ScriptCounts,
  type ScriptProgress,
  ScriptTotals,
  WHOLE_FILE,
} from '../contract/script-counts.ts';
import type { RunCheck } from './run-check.ts';

/** So many reasons are shown for the user's own scripts. The details have the rest. */
const SHOWN_REASONS = 3;

export const SCRIPTS: RunCheck<ScriptCounts> = {
  name: 'scripts',
  start() {
    let totals: ScriptTotals | undefined;
    return {
      observe({ f, value }) {
        if (f !== SCRIPT_COUNTS) return;
        totals ??= new ScriptTotals();
        totals.add(value as ScriptProgress);
      },
      count: () => totals?.counts,
    };
  },
  describe(counts) {
    const { given = 0, whole = 0, inPart = 0, statements = 0, executions = 0 } = counts;
    const { uncompared = 0, failing = 0, unsupported = 0 } = counts;
    const partly = inPart > 0 ? ` and ${count(inPart)} in part` : '';
    const others = [
      uncompared > 0 && `${count(uncompared)} not deterministic and not compared`,
      failing > 0 && `${count(failing)} failed without pressure`,
      unsupported > 0 && `${count(unsupported)} left out`,
    ].filter((part) => part !== false);
    const ran = `${count(whole)} of ${count(given)} ran to their end${partly}`;
    const work = `${counted(statements, 'statement')} under pressure, in ${counted(executions, 'execution')}`;
    const reasons = reasonsOf(counts);
    const shown = counts.named ? reasons.slice(0, SHOWN_REASONS) : [];
    const hidden = counts.named ? reasons.length - shown.length : 0;
    const lines = [
      `${ran}; ${work}`,
      ...(others.length > 0 ? [others.join('; ')] : []),
      ...shown.map(({ file, reason, lines: [first = '', ...more] }) => {
        const further = more.length > 0 ? ` and ${counted(more.length, 'later line')}` : '';
        return `${placeOf(file, first)}${further}: ${reason}`;
      }),
      ...(hidden > 0 ? [`and ${count(hidden)} more, which --verbose shows`] : []),
    ];
    const details = reasons
      .filter(({ lines }, at) => at >= shown.length || lines.length > 1)
      .map(({ file, reason, lines }) => `${placeOf(file, lines.join(', '))}: ${reason}`);
    return { row: { lines, ...(details.length > 0 && { details }) } };
  },
};

function placeOf(file: string, lines: string): string {
  return lines === String(WHOLE_FILE) ? file : `${file}:${lines}`;
}

/** Failures come first and whole files last, because what was left out is seldom a surprise. */
function reasonsOf({
  notRun = {},
}: ScriptCounts): { file: string; reason: string; lines: string[] }[] {
  const turnOf = ({ reason, lines }: { reason: string; lines: string[] }): number =>
    Number(reason.startsWith('left out')) + Number(lines[0] === String(WHOLE_FILE));
  return Object.entries(notRun)
    .flatMap(([file, reasons]) =>
      Object.entries(reasons).map(([reason, lines]) => ({
        file,
        reason,
        lines: Object.keys(lines),
      })),
    )
    .sort((a, b) => turnOf(a) - turnOf(b));
}
