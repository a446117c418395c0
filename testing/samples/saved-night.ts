import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { saveSoakReport } from '../../commands/soak/report-soak.ts';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { Shard } from '../../runner/soak/folder/soak-seeds.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { replaceFile } from '../../runner/store/claim/own-files.ts';
import { sampleEnd } from './sample-soak.ts';

/**
 * Saves a soak that began on a day of November, with a report for each saved run. As in the nightly
 * workflow, that of all cases begins before that of the ledger.
 */
export function saveNight(
  out: string,
  day: number,
  results: readonly SeedResult[],
  differs: {
    readonly case?: 'all';
    readonly shard?: Shard;
    readonly maxUnknown?: number;
    readonly bugs?: readonly string[];
  } = {},
): SoakReport {
  const { case: name = 'ledger', shard, maxUnknown = 0, bugs } = differs;
  const swarm = { pins: { ...(bugs && { bugs }) }, nemeses: [], runTime: SHORT_RUNS };
  const plan = { case: name, swarm, checkDeterminism: false };
  const path = join(out, 'soak', `${name}-${day}`);
  const { record } = SoakFolder.create(out, path, plan, '1..12', { shard });
  const date = `2026-11-${String(day).padStart(2, '0')}`;
  const startedAt = `${date}T${name === 'all' ? '02' : '03'}:00:00.000Z`;
  writeFileSync(join(path, 'soak.json'), JSON.stringify({ ...record, startedAt }));
  for (const { runDir } of results.filter(({ outcome }) => outcome === 'invalid')) {
    mkdirSync(join(path, runDir), { recursive: true });
    replaceFile(join(path, runDir, 'run.json'), '{}');
    replaceFile(join(path, runDir, 'report.html'), `<h1>${runDir}</h1>`);
  }
  const folder = SoakFolder.open(path);
  const log = new ResultsLog(folder.file(SOAK_FILES.results));
  for (const result of results) log.append(result);
  log.flush();
  const end = { ...sampleEnd(log), log, logBytes: log.bytes };
  return saveSoakReport({ folder, end, range: '1..12', out, maxUnknown });
}
