import { SECOND_US } from '../../../base/time-units.ts';
import { EXECUTION, type ExecutionRecord } from '../../../checker/contract/execution.ts';
import { MEMORY_OPERATORS } from '../../../checker/contract/operators.ts';
import type { Op } from '../../../checker/history.ts';
import type { RunReport } from '../../../reports/model/run-report.ts';
import type { Figures } from '../../../tools/bench/figures.ts';

export const RATE = 'executions a minute';

/** The size of a statement is its peak memory without pressure. */
const SIZES = [
  ['below 256 KiB', 2 ** 18],
  ['256 KiB to 2 MiB', 2 ** 21],
  ['2 to 16 MiB', 2 ** 24],
  ['above 16 MiB', Number.POSITIVE_INFINITY],
] as const;

/** How much a search did in its safety phase, with which statements, and what it found. */
export async function searchFigures(
  { phases, contract }: Pick<RunReport, 'phases' | 'contract'>,
  history: AsyncIterable<Op>,
): Promise<Figures> {
  const { fromUs = 0, untilUs = 0 } = phases.find(({ name }) => name === 'safety') ?? {};
  const records: ExecutionRecord[] = [];
  for await (const { f, value, completedAtUs } of history)
    if (f === EXECUTION && completedAtUs <= untilUs) records.push(value as ExecutionRecord);
  const percent = (has: (record: ExecutionRecord) => unknown): number =>
    (100 * records.filter(has).length) / records.length;
  const sizeOf = ({ needBytes, memoryBytes = 0 }: ExecutionRecord): string | undefined =>
    SIZES.find(([, belowBytes]) => (needBytes ?? memoryBytes) < belowBytes)?.[0];
  const findings = contract?.findings ?? [];
  // A known defect may have several signatures.
  const defects = new Set(findings.map((one) => one.knownDefect?.description ?? one.signature));
  return Object.fromEntries([
    [RATE, (60 * SECOND_US * records.length) / (untilUs - fromUs)],
    ['seconds of setup', fromUs / SECOND_US],
    ['distinct defects', defects.size],
    ['findings', findings.length],
    ['cells of the coverage matrix', contract?.matrix.length ?? 0],
    ['% under pressure', percent(({ result }) => result !== 'reference')],
    ['% with a spill', percent(({ diskBytes }) => diskBytes)],
    ['% with a second event', percent(({ event }) => event)],
    ['% with a heap profile', percent(({ liveMemory }) => liveMemory)],
    ['% timed out', percent(({ ending }) => ending === 'timed out')],
    ...SIZES.map(([name]) => [`% of size ${name}`, percent((record) => sizeOf(record) === name)]),
    ...MEMORY_OPERATORS.map((name) => [
      `% with ${name}`,
      percent(({ operators }) => operators?.includes(name)),
    ]),
    ...findings.map(({ signature, count }) => [`executions with "${signature}"`, count]),
  ]);
}
