import { expect, test } from 'vitest';
import type { Explanation, Incident } from './incident.ts';
import { renderExplanation } from './incident-text.ts';

const LOG = {
  file: 'tidb.log',
  writer: 'TiDB',
  from: '10:00',
  to: '11:00',
  unread: 0,
  firstUnread: '',
};
const NOTHING: Explanation = {
  schema: 'wavetank.incidents/1',
  findings: [],
  incidents: [],
  untold: 0,
  statements: [],
  unrecognized: [],
  logs: [LOG],
  unreadable: [],
};

function incident(digest: string, story: Incident['story'] = [['end', 'x']]): Incident {
  return { time: '10:30', node: '', digest, ending: 'killed', title: `${digest} died`, story };
}

test('a log without incidents is printed with the period that it covers', () => {
  expect(renderExplanation(NOTHING)).toBe(
    'no statement exceeded its memory limit, and no alarm was raised\n' +
      'tidb.log covers 10:00 to 11:00\n',
  );
});

test('escapes in a statement do not reach the terminal', () => {
  const incidents = [incident('ab', [['statement', 'select "\u001b[2J"']])];
  expect(renderExplanation({ ...NOTHING, incidents })).not.toContain('\u001b');
});

test('lines that could not be read are named', () => {
  const logs = [{ ...LOG, unread: 2, firstUnread: 'line 7: oops' }];
  expect(renderExplanation({ ...NOTHING, logs })).toBe(
    'no memory incident in the part that could be read\ntidb.log covers 10:00 to 11:00\n' +
      'tidb.log: 2 lines could not be read, first line 7: oops\n',
  );
});

test('many incidents are counted by statement, and the most detailed of each is printed', () => {
  const long = incident('ab', [
    ['end', 'x'],
    ['try', 'y'],
  ]);
  const text = renderExplanation({
    ...NOTHING,
    incidents: [
      incident('ab'),
      incident('ab'),
      long,
      incident('ab'),
      incident('ab'),
      incident('c'),
    ],
    statements: [
      { digest: 'ab', sql: 'select\n 1', count: 5, most: 2 ** 30, endings: { killed: 5 } },
      { digest: 'c', sql: '', count: 1, most: 0, endings: { killed: 1 } },
    ],
  });
  const [head, , ...lines] = text.split('\n');
  expect(head).toBe('6 incidents; --json has the details of each');
  const cells = lines.filter((line) => line.includes('│')).map((line) => line.split(/ *│ */));
  expect(cells.map((row) => row.slice(1, -1))).toEqual([
    ['digest', 'statement', 'times', 'peak memory', 'endings'],
    ['ab', 'select 1', '5', '1 GiB', '5 killed'],
    ['c', 'not in the log', '1', '–', '1 killed'],
  ]);
  expect(text).toContain('ab died\n  end  x\n  try  y\n  4 more like it, the last at 10:30\n');
});
