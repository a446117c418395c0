import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownFolder } from '../../testing/commands/temporary-folder.ts';
import { HistoryFiles } from './history-files.ts';
import { PartialHistory } from './partial-history.ts';

/** Process 0 never completes, while process 1 completes this many operations. */
function write(files: HistoryFiles, operations: number): void {
  files.invoke({ process: 0, f: 'write', value: 'late', invokedAtUs: 0 });
  for (let index = 0; index < operations; index++) {
    const invocation = { process: 1, f: 'read', value: null, invokedAtUs: index };
    files.invoke(invocation);
    files.append({ index, ...invocation, outcome: 'ok', completedAtUs: index + 1 });
  }
}

async function read(folder: string) {
  const history = new PartialHistory(folder);
  let length = 0;
  for await (const _ of history.completed()) length++;
  const inFlight = history.inFlight.map(({ outcome, value }) => `${outcome} ${value}`);
  return { length, inFlight, isKnown: history.completeUntilUs === Number.POSITIVE_INFINITY };
}

test('an invocation is on disk whenever a full buffer has written later completions', async () => {
  const folder = ownFolder();
  const files = new HistoryFiles(folder);
  write(files, 1000);
  const { length, ...found } = await read(folder);
  expect(length).toBeGreaterThan(0);
  expect(length).toBeLessThan(1000);
  expect(found).toEqual({ inFlight: ['info late'], isKnown: true });
  await files.close();
});

test('the log stays small, and keeps an operation in flight over many segments', async () => {
  const folder = ownFolder();
  const files = new HistoryFiles(folder, 1);
  write(files, 2000);
  await files.close();
  expect(await read(folder)).toEqual({ length: 2000, inFlight: ['info late'], isKnown: true });
  expect(readFileSync(join(folder, 'invocations.ndjson'), 'utf8').length).toBeLessThan(200);
});

test.each(['history-000.ndjson', 'invocations.ndjson'])(
  'nothing is known to be in flight if %s was truncated afterwards',
  async (name) => {
    const folder = ownFolder();
    const files = new HistoryFiles(folder);
    write(files, 10);
    await files.close();
    writeFileSync(join(folder, name), readFileSync(join(folder, name), 'utf8').slice(0, -5));
    expect(await read(folder)).toMatchObject({ inFlight: [], isKnown: false });
  },
);
