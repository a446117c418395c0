import type { LineRun, MemoryLineKind, Reproduction } from '../../reports/model/reproduction.ts';
import { labelOfKind } from '../../runner/report/memory-line-kinds.ts';
import { ISSUE_LOG } from './issue-32624.ts';

/**
 * The kinds of lines in the issue's log that a log lacks, from the first one that is missing or out
 * of order. The line about a slow coprocessor response is optional.
 */
export function missingKinds(
  lines: readonly { readonly kind: MemoryLineKind }[],
): MemoryLineKind[] {
  let at = 0;
  for (const { kind } of lines) {
    if (ISSUE_LOG[at]?.[0] === 'cop-process' && kind === ISSUE_LOG[at + 1]?.[0]) at++;
    if (kind === ISSUE_LOG[at]?.[0]) at++;
  }
  return ISSUE_LOG.slice(at).map(([kind]) => kind);
}

/** Each line of the issue's log, and whether a log has it in its place. */
export function comparedWithIssue(lines: readonly LineRun[]): Reproduction['issueLog'] {
  const missing = missingKinds(lines);
  return ISSUE_LOG.map(([kind, detail]) => {
    const found = !missing.includes(kind) && lines.some((line) => line.kind === kind);
    return { kind, words: labelOfKind(kind), count: 1, detail, found };
  });
}
