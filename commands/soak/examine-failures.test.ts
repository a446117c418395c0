import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SILENT } from '../../runner/run/progress.ts';
import { run } from '../../runner/run/run.ts';
import { recoverFinding, type SeedRunner } from '../../runner/soak/execution/run-seed.ts';
import { soak } from '../../runner/soak/execution/soak.ts';
import { SILENT_SOAK } from '../../runner/soak/execution/soak-progress.ts';
import { logLateTraces } from '../../runner/soak/folder/late-traces.ts';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import { SOAK_FILES } from '../../runner/soak/folder/soak-folder.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { sampleEnd } from '../../testing/samples/sample-soak.ts';
import { buildProgram } from '../program.ts';
import { examineFailures } from './examine-failures.ts';
import { type EndedSoak, saveSoakReport } from './report-soak.ts';
import { resolveSoak } from './resolve-soak.ts';
import type { SoakFlags } from './soak-options.ts';

const SOAK = 'soak bank --seeds 1..2 --run-time 2s --bug txn.pointGetSkipsLock --no-config';
const stop = new AbortController().signal;

/** Leaves each failure untraced, as a worker does whose replay would be slow. */
const DEFERRING: SeedRunner = {
  async run(seed, { plan, out }) {
    const options = optionsOfSeed(seed, plan);
    await run({ options, out, progress: SILENT, stopping: () => false, isBrief: true });
    return recoverFinding(out);
  },
  async close() {},
};

async function soakWithoutReplays(out: string): Promise<EndedSoak> {
  let flags: SoakFlags = {};
  buildProgram((_command, _case, given) => {
    flags = given;
  }).parse([...SOAK.split(' '), '--out', out], { from: 'user' });
  const resolved = await resolveSoak('bank', flags);
  const control = { progress: SILENT_SOAK, now: () => 0, stop, keepPassing: false };
  const end = await soak({ ...resolved, ...control, jobs: 1, runner: DEFERRING });
  return { ...resolved, end };
}

test('a cause that is traced after the last seed joins its symptoms into one failure', async () => {
  const out = mkdtempSync(join(tmpdir(), 'wavetank-examine-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const ended = await soakWithoutReplays(out);
  const { folder } = ended;
  const untraced = saveSoakReport(ended);
  expect(untraced.failures).toHaveLength(2);

  const request = { jobs: 1, stop, say() {}, isQuiet: true, shrinks: false };
  const { failures } = await examineFailures({ ended, report: untraced }, request);
  expect(failures).toMatchObject([{ count: 2 }]);
  const saved = JSON.parse(readFileSync(folder.file(SOAK_FILES.summary), 'utf8'));
  expect(saved.failures).toEqual(failures);

  // A resumed or merged soak has only the log, and finds nothing to add to it.
  const log = new ResultsLog(folder.file(SOAK_FILES.results));
  const end = { ...sampleEnd(log), log };
  expect(saveSoakReport({ ...ended, end }).failures).toEqual(failures);
  const runs = [...log].map(({ runDir }) => runDir);
  expect(logLateTraces(folder, log, runs)).toBe(false);
});
