/** A crash is often a race that no script repeats, but its stack can still point at the change. */
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { withKnownDefect } from '../../../checker/contract/known-defects.ts';
import type { MarkedDiff } from '../../../reports/model/change-coverage.ts';
import type { Label } from '../../../rules/label.ts';

const CRASHES: readonly ContractFinding['kind'][] = [
  'dead server',
  'session panic',
  'worker panic',
];

/** The place of a frame, below the name of its function. */
const FRAME = /(\S+\.go):(\d+)/g;

/** A fatal error prints all goroutines, of which only the first has crashed. */
const FIRST_GOROUTINE = /^[\s\S]*?\.go:\d+[\s\S]*?(?=\n\ngoroutine \d|$)/;

/** The label, which fails the run if the finding is a new crash with a changed line in its stack. */
export function withStackEvidence(
  label: Label,
  finding: ContractFinding,
  diffOf: () => readonly MarkedDiff[],
): Label {
  const isOpen = label.name === 'unconfirmed' && !label.fails && label.base.failed === 0;
  if (!isOpen || !CRASHES.includes(finding.kind)) return label;
  if (withKnownDefect(finding).knownDefect !== undefined) return label;
  const line = changedLineIn(finding.stack ?? '', diffOf());
  if (line === undefined) return label;
  const reason = `${label.reason}; it fails because its stack has the changed line ${line}`;
  return { ...label, fails: true, changedLine: line, reason };
}

/** The innermost one. A line that follows deleted lines counts as changed. */
function changedLineIn(stack: string, diff: readonly MarkedDiff[]): string | undefined {
  for (const [, file = '', number] of (FIRST_GOROUTINE.exec(stack)?.[0] ?? '').matchAll(FRAME)) {
    const changed = diff.find(({ path }) => `/${file}`.endsWith(`/${path}`));
    const isChanged = changed?.lines.some(
      (line) => line.number === Number(number) && /^[+-]/.test(line.text),
    );
    if (isChanged) return `${changed?.path}:${number}`;
  }
  return undefined;
}
