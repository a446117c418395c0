/** A crash is often a race that no script repeats, but its stack can still point at the change. */
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { withKnownDefect } from '../../../checker/contract/known-defects.ts';
import type { DiffLine, MarkedDiff } from '../../../reports/model/change-coverage.ts';
import type { Label } from '../../../rules/label.ts';

const CRASHES: readonly ContractFinding['kind'][] = [
  'dead server',
  'session panic',
  'worker panic',
];

/** The place of a frame, below the name of its function. */
const FRAME = /(\S+\.go):(\d+)/g;

/** Every cancellation panics in this package, so a change there is named only if no other is. */
const TRACKERS = 'util/memory/';

/** A fatal error prints all goroutines, of which only the first has crashed. */
const FIRST_GOROUTINE = /^[\s\S]*?\.go:\d+[\s\S]*?(?=\n\ngoroutine \d|$)/;

/**
 * The label, which fails the run if the finding is a new crash with a changed line in its stack.
 * For a dead server, a changed function suffices: a panic ends the process only if no caller
 * recovers it, and the line that did so is never in the stack.
 *
 * @param diffOf gives the change with its whole functions
 */
export function withStackEvidence(
  label: Label,
  finding: ContractFinding,
  diffOf: () => readonly MarkedDiff[],
): Label {
  const isOpen = label.name === 'unconfirmed' && !label.fails && label.base.failed === 0;
  if (!isOpen || !CRASHES.includes(finding.kind)) return label;
  if (withKnownDefect(finding).knownDefect !== undefined) return label;
  const line = changedLineIn(finding.stack ?? '', diffOf(), finding.kind === 'dead server');
  if (line === undefined) return label;
  const reason = `${label.reason}; it fails because its stack passes through the change at ${line}`;
  return { ...label, fails: true, changedLine: line, reason };
}

/**
 * The changed line of the innermost frame that has one. A line that follows deleted lines counts as
 * changed.
 *
 * @param takesFunction whether a frame may be anywhere in a changed function
 */
function changedLineIn(
  stack: string,
  diff: readonly MarkedDiff[],
  takesFunction: boolean,
): string | undefined {
  const frames = [...(FIRST_GOROUTINE.exec(stack)?.[0] ?? '').matchAll(FRAME)];
  frames.sort(([a], [b]) => Number(a.includes(TRACKERS)) - Number(b.includes(TRACKERS)));
  for (const [, file = '', number] of frames) {
    const { path, lines = [] } = diff.find((one) => `/${file}`.endsWith(`/${one.path}`)) ?? {};
    const distance = (line: DiffLine): number => Math.abs(line.number - Number(number));
    const [nearest] = lines
      .filter(({ text }) => /^[+-]/.test(text))
      .sort((a, b) => distance(a) - distance(b));
    const isInFunction = takesFunction && lines.some((line) => distance(line) === 0);
    if (nearest && (isInFunction || distance(nearest) === 0)) return `${path}:${nearest.number}`;
  }
  return undefined;
}
