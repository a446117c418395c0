import { expect, test } from 'vitest';
import type { Datum } from '../../../../cluster/shared/datum.ts';
import { ScriptedDatabase } from '../../../../testing/runs/scripted-database.ts';
import { watchSession } from './tracked-usage.ts';

/** @param samples the rows of PROCESSLIST, of which the last is repeated */
function keptWith(...samples: (readonly Datum[])[][]) {
  return keptOn('TiDB v6.4.0', samples);
}

async function keptOn(version: string, samples: (readonly Datum[])[][]) {
  const database = new ScriptedDatabase(
    () => (samples.length > 1 ? samples.shift() : samples[0]) ?? [],
  );
  const reader = await database.during(database.context.source.connect());
  const { execute } = reader;
  reader.execute = (sql) => database.during(execute.call(reader, sql));
  return (await watchSession(reader, '7', version))();
}

test('bytes that a worker releases after the response are no leak', async () => {
  expect(await keptWith([[64, 0]], [[900, 8]], [[64, 0]])).toEqual({
    keptMemoryBytes: 0,
    keptDiskBytes: 0,
  });
});

test('a tracker below zero is read as negative, although its column is unsigned', async () => {
  expect(await keptWith([[0, 0]], [[2n ** 64n - 64n, 8]])).toEqual({
    keptMemoryBytes: -64,
    keptDiskBytes: 8,
  });
});

test('the release of an earlier write buffer is no violation', async () => {
  expect(await keptWith([[65_536, 0]], [[0, 0]])).toEqual({ keptMemoryBytes: 0, keptDiskBytes: 0 });
});

test('what remains after the release of an earlier write buffer has been kept', async () => {
  expect(await keptWith([[65_536, 900]], [[4096, 8]])).toEqual({
    keptMemoryBytes: 4096,
    keptDiskBytes: 0,
  });
});

test('a tracker that returns from below zero has kept nothing', async () => {
  expect(await keptWith([[2n ** 64n - 64n, 0]], [[0, 0]])).toMatchObject({ keptMemoryBytes: 0 });
});

test("before v6.4, PROCESSLIST shows a statement's tracker, which is no leak", async () => {
  expect(await keptOn('TiDB v6.3.0', [[[0, 0]], [[80, 0]]])).toBeUndefined();
});

test('a connection that is busy or closed is not compared', async () => {
  expect(await keptWith([[0, 0]], [])).toBeUndefined();
});
