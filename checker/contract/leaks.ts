/** The rules that a statement leaves no files and no goroutines behind. */
import { counted } from '../../base/counted.ts';
import { stuckFrames, unclosedOwners } from './blocked-goroutines.ts';
import { type ExecutionRecord, suspectsOf } from './execution.ts';
import type { ContractViolation } from './finding.ts';
import { chunkWritersAmong } from './operators.ts';
import { GOROUTINES } from './signature.ts';

/** A statement that is still running has a right to its files, and a killed server leaves them. */
export function leaks(record: ExecutionRecord): ContractViolation[] {
  const { ending, leakedFiles = 0, leakedGoroutines: stacks = [], excuse } = record;
  if (ending === 'hung' || excuse?.symptom === 'lost connection') return [];
  const violations: ContractViolation[] = [];
  if (leakedFiles > 0) {
    const suspects = suspectsOf(record);
    violations.push({
      kind: 'leak',
      rule: 'quota.no-leak.files',
      symptom: 'temporary files',
      suspects: record.leaksOnlyChunks ? chunkWritersAmong(suspects) : suspects,
      expected: 'no temporary file remains after the statement',
      observed: `the statement leaked ${counted(leakedFiles, 'temporary file')}`,
    });
  }
  if (record.leakedWorkers !== undefined) {
    violations.push({
      kind: 'leak',
      rule: 'quota.no-leak.goroutines',
      symptom: 'coprocessor workers',
      expected: 'no worker of the statement remains after its connection has closed',
      observed: `the statement left ${counted(record.leakedWorkers, 'coprocessor worker')} running`,
    });
  }
  return stacks.length > 0 ? [...violations, leakedGoroutines(stacks)] : violations;
}

/** The stacks do not show which operator has left its input open, so they name only that input. */
function leakedGoroutines(stacks: readonly string[]): ContractViolation {
  const facts = {
    kind: 'leak',
    rule: 'quota.no-leak.goroutines',
    expected: 'no goroutine of the statement remains after its connection has closed',
    stack: stacks.join('\n\n'),
  } as const;
  const frames = stuckFrames(stacks);
  const byFrame = frames.map((frame) => `${GOROUTINES} at ${frame}`);
  const [owner, ...above] = unclosedOwners(stacks);
  if (owner === undefined) {
    const observed = `the statement left goroutines that stay blocked in ${frames[0] ?? 'TiDB'}`;
    return { ...facts, symptom: byFrame[0] ?? GOROUTINES, observed };
  }
  return {
    ...facts,
    symptom: `${GOROUTINES} of ${owner}`,
    includes: [...above.map((one) => `${GOROUTINES} of ${one}`), ...byFrame],
    observed: `the statement never closed a part of its plan: the workers of ${owner} stay blocked`,
  };
}
