import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Figures } from './figures.ts';
import { inOwnProcess } from './own-process.ts';
import { writeHistory } from './timestamp-history.ts';

const TRANSACTIONS = 1_000_000;

/** A valid history and one with a stale read; in turn with Chronos, if `CHRONOS_JAR` names it. */
export async function checkingCost(): Promise<Figures> {
  const { CHRONOS_JAR } = process.env;
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const path = join(folder, 'history.json');
  const figures: Record<string, number> = {};
  try {
    for (const verdict of ['valid', 'invalid']) {
      writeHistory(path, TRANSACTIONS, verdict === 'valid' ? undefined : TRANSACTIONS / 2);
      const fromMs = performance.now();
      const [isValid, peakMib] = JSON.parse(await inOwnProcess('--history', path)) as [
        boolean,
        number,
      ];
      figures[`${verdict}: seconds`] = (performance.now() - fromMs) / 1000;
      figures[`${verdict}: peak memory, MiB`] = peakMib;
      if (isValid !== (verdict === 'valid')) throw new Error(`the history should be ${verdict}`);
      if (CHRONOS_JAR === undefined) continue;
      const chronos = await execa('java', ['-Xmx4g', '-jar', CHRONOS_JAR, '--history_path', path]);
      figures[`${verdict}: seconds of Chronos`] = chronos.durationMs / 1000;
      if (/^Satisfy SI/m.test(chronos.stdout) !== isValid)
        throw new Error(`Chronos disagrees: ${chronos.stdout}`);
    }
    return figures;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
