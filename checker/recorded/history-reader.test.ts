import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { OperationEvent, OperationSink } from './event-reader.ts';
import { HistoryReader } from './history-reader.ts';
import { Operations } from './operations.ts';
import { Scalars } from './scalars.ts';

/** Records the events that a reader delivers. */
class Recorder implements OperationSink {
  readonly operations = new Operations();
  readonly lines: string[] = [];

  begin(operation: number, { tape, f, value }: OperationEvent): void {
    this.lines.push(`${operation} ${tape.scalars.textOf(f)} ${tape.textAt(value)}`);
  }

  end(operation: number, outcome: number, { tape, value }: OperationEvent): void {
    this.lines.push(`${operation} ended ${outcome} ${tape.textAt(value)}`);
  }
}

/** Reads a text in chunks, cycling through these lengths. */
function read(text: string, lengths: readonly number[]) {
  const bytes = new TextEncoder().encode(text);
  const recorder = new Recorder();
  const reader = new HistoryReader(recorder, new Scalars());
  for (let at = 0, i = 0; at < bytes.length; i++) {
    const length = lengths[i % lengths.length] as number;
    reader.push(bytes.subarray(at, at + length), false);
    at += length;
  }
  reader.push(new Uint8Array(0), true);
  const { ignoredLines, firstIgnored, truncatedLine } = reader;
  return { lines: recorder.lines, ignoredLines, firstIgnored, truncatedLine };
}

const EVENTS = [
  ['0', 'invoke', 'write', '12345678'],
  ['0', 'ok', 'write', '12345678'],
  ['1', 'invoke', 'read', 'nil'],
  ['1', 'ok', 'read', '[-7 "a; b" #{1.5}]'],
];

const TEXTS: Readonly<Record<string, string>> = {
  'lines of a log': EVENTS.map(
    ([process, type, f, value]) => `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${value}`,
  ).join('\n'),
  EDN: `; a history\n${EVENTS.map(
    ([process, type, f, value]) =>
      `{:process ${process}, :type :${type}, ; :f :none\n :f :${f}, :value ${value}}`,
  ).join('\n; one more\n')}`,
  JSON: EVENTS.map(([process, type, f], value) =>
    JSON.stringify({ process: Number(process), type, f, value }, null, 2),
  ).join(',\n'),
};

test.each(Object.entries(TEXTS))('%s read the same in chunks of any length', (_, text) => {
  const whole = read(text, [text.length + 9]);
  expect(whole.lines).toHaveLength(EVENTS.length);
  expect(read(`${text}\n`, [text.length + 9])).toEqual(whole);
  const lengths = fc.array(fc.integer({ min: 1, max: 60 }), { minLength: 1, maxLength: 5 });
  fc.assert(
    fc.property(lengths, (given) => {
      expect(read(text, given)).toEqual(whole);
    }),
    { seed: 1, numRuns: 30 },
  );
});
