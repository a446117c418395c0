import { appendFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownFolder } from '../../testing/commands/temporary-folder.ts';
import { HistoryFiles } from './history-files.ts';
import { historyLines } from './history-lines.ts';

test('lines are found across chunks and compressed segments, but not if they are torn', async () => {
  const folder = ownFolder();
  const history = new HistoryFiles(folder, 300_000);
  const all = Array.from({ length: 100 }, (_, index) => index);
  for (const index of all) {
    const times = { invokedAtUs: index, completedAtUs: index };
    history.append({ index, process: 0, f: 'r', outcome: 'ok', value: 'é'.repeat(5000), ...times });
  }
  await history.close();
  const plain = readdirSync(folder).find((name) => /^history.*ndjson$/.test(name)) ?? '';
  appendFileSync(join(folder, plain), '{"index":100,');
  const read = (positions: number[]) => {
    const found: number[] = [];
    return [historyLines(folder, positions, (line) => found.push(JSON.parse(line).index)), found];
  };
  expect(read([0, 6, 45, 99])).toEqual([false, [0, 6, 45, 99]]);
  expect(read([...all, 100])).toEqual([true, all]);
});
