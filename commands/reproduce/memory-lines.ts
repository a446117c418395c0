import type { LineRun, MemoryLineKind } from '../../reports/model/reproduction.ts';
import { LogEntry } from '../../runner/logs/log-entry.ts';
import { kindOf, labelOfKind } from '../../runner/report/memory-line-kinds.ts';

/** The value of a field of a line in the unified format. */
export function fieldOf(line: string, name: string): string | undefined {
  return new LogEntry(line, '', '').text(name);
}

/** Groups consecutive lines of the same kind. */
export function runsOf(lines: readonly string[]): LineRun[] {
  const groups: { kind: MemoryLineKind; lines: string[] }[] = [];
  for (const line of lines) {
    const kind = kindOf(line);
    if (kind === undefined) continue;
    // A slow coprocessor response may be logged at any point, so it does not end a group.
    const last = groups.findLast((group) => group.kind === kind || group.kind !== 'cop-process');
    if (last !== undefined && last.kind === kind) last.lines.push(line);
    else groups.push({ kind, lines: [line] });
  }
  return groups.map(({ kind, lines: same }) => ({
    kind,
    words: labelOfKind(kind),
    count: same.length,
    first: same[0] as string,
    detail: detailOf(kind, same),
  }));
}

function detailOf(kind: MemoryLineKind, lines: readonly string[]): string {
  const [first] = lines as [string];
  const last = lines.at(-1) as string;
  switch (kind) {
    case 'destroy-token': {
      const left = [first, last].map((line) => fieldOf(line, 'remaining token count') ?? '?');
      const total = fieldOf(first, 'total token count') ?? '?';
      return `${left.join(' … ')} of ${total} left`;
    }
    case 'spill-rows':
    case 'spill-groups':
      return shareOf(first);
    case 'expensive':
      return `mem_max ${/\(([^)]*)\)/.exec(fieldOf(first, 'mem_max') ?? '')?.[1] ?? '?'}`;
    case 'panic':
      return (fieldOf(first, 'r') ?? fieldOf(first, 'error') ?? '').replace(/\\|"/g, '');
    default:
      return '';
  }
}

/** A statement's memory as a multiple of its quota. */
function shareOf(line: string): string {
  const consumed = Number(fieldOf(line, 'consumed'));
  const quota = Number(fieldOf(line, 'quota'));
  return quota > 0 ? `at ${(consumed / quota).toFixed(2)} × quota` : '';
}
