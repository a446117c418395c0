import { counted } from '../../base/counted.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type { Sequence, SequenceEvent } from '../model/sequence.ts';
import { oneLine, shortened } from '../terminal/terminal.ts';

const SQL_CHARS = 110;

/** The statements and faults of a diagram, one on each line. `>` marks the violating one. */
export function statementLines({ events, omitted }: Sequence): string[] {
  const labels = events.map(labelOf);
  const width = Math.max(...labels.map(({ length }) => length));
  const lines = events.map((event, i) => {
    const times = event.repeats === undefined ? '' : ` (${event.repeats} times)`;
    const columns = [clockMs(event.atUs), labels[i]?.padEnd(width), textOf(event) + times];
    return `${event.violating ? '>' : ' '} ${columns.join('  ')}`;
  });
  return omitted === 0 ? lines : [...lines, `  (${counted(omitted, 'more statement')} not shown)`];
}

function labelOf(event: SequenceEvent): string {
  if (!('to' in event)) return event.lane;
  const name = event.transaction?.replace(/ work on .*/, '') ?? '';
  const connection = event.detail?.replace('connection ', ' #') ?? '';
  return oneLine(`${name}, ${event.lane} → ${event.to}${connection}`);
}

function textOf(event: SequenceEvent): string {
  const text = shortened(oneLine(event.text), SQL_CHARS);
  if ('to' in event) return `${text} → ${oneLine(event.response?.text ?? 'no response')}`;
  return event.untilUs === undefined ? text : `fault: ${text} until ${clockMs(event.untilUs)}`;
}
