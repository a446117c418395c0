import { describe, expect, it } from 'vitest';
import type { SequenceEvent } from '../model/sequence.ts';
import { briefRequest, sequenceRows, violatingRow } from './sequence-rows.ts';

const LANES = ['a', 'b', 'c'].map((name) => ({ name, kind: 'client' as const }));

function call(
  text: string,
  [lane = '', to = '']: string,
  atUs: number,
  untilUs?: number,
): SequenceEvent {
  const response = untilUs !== undefined && {
    response: { atUs: untilUs, outcome: 'ok' as const, text: '' },
  };
  return { kind: 'rpc', text, lane, to, atUs, ...response };
}

const rowsOf = (...events: SequenceEvent[]) => sequenceRows({ lanes: LANES, events, omitted: 0 });
const drawn = (...events: SequenceEvent[]): string[] =>
  rowsOf(...events).map(({ event, part, from, to }) => `${event.text} ${part} ${from}→${to}`);

describe('the rows of a sequence diagram', () => {
  it('hold a request and its response together, if nothing happens between them', () => {
    expect(drawn(call('x', 'ab', 0, 5), call('y', 'ab', 5, 9), call('z', 'ac', 9))).toEqual([
      'x exchange 0→1',
      'y exchange 0→1',
      'z request 0→2',
    ]);
  });

  it('show how concurrent requests interleave, and which lane is busy', () => {
    const events = [call('outer', 'ab', 0, 7), call('inner', 'bc', 1, 7), call('late', 'ca', 3, 9)];
    expect(drawn(...events)).toEqual([
      'outer request 0→1',
      'inner request 1→2',
      'late request 2→0',
      'inner response 2→1',
      'outer response 1→0',
      'late response 0→2',
    ]);
    expect(rowsOf(...events).map(({ busy }) => busy.join(''))).toEqual([
      '',
      '1',
      '12',
      '120',
      '10',
      '0',
    ]);
  });

  it('mark a lane while its fault lasts, and a long pause', () => {
    const fault = { kind: 'fault', text: 'kill', lane: 'c', atUs: 0, untilUs: 25 } as const;
    const rows = rowsOf(fault, call('x', 'ab', 10), call('y', 'ab', 20), call('z', 'ab', 9e6));
    expect(rows.map(({ faulty }) => faulty)).toEqual([[], [2], [2], []]);
    expect(rows.map(({ pauseUs }) => pauseUs)).toEqual([undefined, undefined, undefined, 9e6 - 20]);
  });

  it('place the violation at the response of the violating request', () => {
    const rows = rowsOf({ ...call('x', 'ab', 0, 9), violating: true }, call('y', 'bc', 1, 2));
    expect(rows[violatingRow(rows)]).toMatchObject({ part: 'response', atUs: 9 });
  });
});

it('a response names its request by the first word, but never by an article alone', () => {
  const requests = ['SELECT 1', ' prewrite of the primary', 'the statement'];
  expect(requests.map(briefRequest)).toEqual(['SELECT', 'prewrite', 'the statement']);
});
