import { count, counted } from '../../base/counted.ts';
import { SCRIPT_COUNTS, type ScriptCounts } from '../contract/script-counts.ts';
import type { RunCheck } from './run-check.ts';

export const SCRIPTS: RunCheck<ScriptCounts> = {
  name: 'scripts',
  start() {
    let sums: Record<string, number> | undefined;
    return {
      observe({ f, value }) {
        if (f !== SCRIPT_COUNTS) return;
        sums ??= {};
        for (const [name, added] of Object.entries(value as ScriptCounts))
          sums[name] = (sums[name] ?? 0) + added;
      },
      count: () => sums && { ...sums },
    };
  },
  describe(counts) {
    const { given = 0, whole = 0, inPart = 0, statements = 0, executions = 0 } = counts;
    const { uncompared = 0, failing = 0, unsupported = 0 } = counts;
    const partly = inPart > 0 ? ` and ${count(inPart)} in part` : '';
    const others = [
      uncompared > 0 && `${count(uncompared)} not deterministic and not compared`,
      failing > 0 && `${count(failing)} failed without pressure`,
      unsupported > 0 && `${count(unsupported)} not supported and left out`,
    ].filter((part) => part !== false);
    const ran = `${count(whole)} of ${count(given)} ran to their end${partly}`;
    const work = `${counted(statements, 'statement')} under pressure, in ${counted(executions, 'execution')}`;
    return {
      row: { lines: [`${ran}; ${work}`, ...(others.length > 0 ? [others.join('; ')] : [])] },
    };
  },
  figures: () => [],
};
