import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { SILENT } from '../runner/run/progress.ts';
import { replay } from '../runner/run/replay.ts';
import { SECOND_US } from '../runner/settings/duration.ts';
import { RunFolder } from '../runner/store/run-folder.ts';
import { outOf, resolve } from './flags/resolve.ts';
import { readMoment } from './serve/moment.ts';
import { readStore } from './soak/read-store.ts';
import { resolveSoak } from './soak/resolve-soak.ts';
import { ResultsLog } from './soak/results-log.ts';

/** A store that version 0.1.0 wrote before runs had a trace version, unchanged since. */
const FOLDER = fileURLToPath(new URL('../testing/first-trace/', import.meta.url));
const CONFIG = `${FOLDER}harness.config.yaml`;
const OUT = `${FOLDER}kept`;

describe('a store written before traces had a version', () => {
  test('is read whole: a configuration, and plans in both forms', async () => {
    const { options, out } = await resolve(undefined, { config: CONFIG, seed: '3' });
    expect(out).toBe(await outOf({ config: CONFIG }));
    expect(options).toEqual(RunFolder.find(OUT, 'last').readRecord().options);
    for (const [file, count] of [
      ['plan.yaml', 24],
      ['plan.json', 8],
    ] as const) {
      const flags = { config: false, runTime: '5m', plan: FOLDER + file } as const;
      expect((await resolve(undefined, flags)).options.plan?.faults).toHaveLength(count);
    }
  });

  test('is listed whole: a run that failed, and a soak that did', () => {
    const { runs, soaks } = readStore(OUT);
    expect(runs).toMatchObject([{ seed: '3', verdict: 'invalid', simulatedSeconds: 33.1 }]);
    expect(soaks).toMatchObject([{ seeds: '3..5', verdict: 'invalid', failures: [{ seed: '4' }] }]);
  });

  test('goes on: a soak has its plan and its results', async () => {
    const { folder, seeds } = await resolveSoak(undefined, { resume: 'last', out: OUT });
    expect(seeds).toEqual(['3', '4', '5']);
    const ledger = new ResultsLog(folder.file('ledger.ndjson'));
    ledger.close();
    expect(ledger.results.map(({ outcome }) => outcome)).toEqual(['valid', 'invalid', 'valid']);
  });

  test('is not taken for a nondeterminism: a run names its trace version', async () => {
    const { folder, atUs } = readMoment(OUT, 'last@failure');
    expect(atUs).toBeGreaterThan(SECOND_US);
    const again = replay(folder ?? new RunFolder(''), SILENT, () => false);
    await expect(again).rejects.toThrow(/has trace version 1, this program makes \d/);
  });
});
