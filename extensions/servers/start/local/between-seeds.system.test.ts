import { appendFileSync, readdirSync, readFileSync, readlinkSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import type { RunReport } from '../../../../reports/model/run-report.ts';
import { SOAK_FILES } from '../../../../runner/soak/folder/soak-folder.ts';
import { FILES, RunFolder, runsIn } from '../../../../runner/store/run-folder.ts';
import { PROGRAM } from '../../../../testing/commands/program.ts';
import { readResultsLog } from '../../../../testing/samples/sample-soak.ts';
import { LocalMachine } from '../../testing/local-machine.ts';
import { entryLine, SAMPLE_ALARMS } from '../../testing/sample-logs.ts';

const SOAK = `soak bank --target=local --pd-replicas=1 --tikv-replicas=2 --tidb-replicas=1
  --concurrency=2 --transfers-per-second=10 --txn-styles=prepared --table-features=index
  --tidb-switches=tidb_constraint_check_in_place=off --nemesis=none --run-time=2s --folder=night`;

/** Runs a soak, and acts on tikv-1 while it is held just after the verdict of its first seed. */
async function soakWith(seeds: string, act: (log: string, pid: number) => void) {
  const machine = new LocalMachine('mock');
  const night = join(machine.folder, 'night');
  const words = [PROGRAM, ...SOAK.split(/\s+/), `--seeds=${seeds}`];
  const soak = execa(process.execPath, words, {
    cwd: machine.folder,
    env: machine.environment,
    reject: false,
  });
  onTestFinished(() => void soak.kill('SIGKILL'));
  const firstRuns = (): readonly string[] => runsIn(join(night, 'runs', '1'));
  await expect.poll(firstRuns).not.toEqual([]);
  // Its worker goes on, and then waits for the next task.
  soak.kill('SIGSTOP');
  try {
    const first = new RunFolder(firstRuns()[0] as string);
    await expect.poll(() => first.readRecord().summary?.verdict).toBe('valid');
    const [pid] = machine.pidsOf('tikv-1') as [number];
    act(join(readlinkSync(`/proc/${pid}/cwd`), 'server.log'), pid);
  } finally {
    soak.kill('SIGCONT');
  }
  const { exitCode } = await soak;
  expect([exitCode, machine.leftovers()]).toEqual([1, []]);
  const results = readResultsLog(join(night, SOAK_FILES.results));
  const folder = new RunFolder(join(night, results[0]?.runDir ?? ''));
  const { contract } = JSON.parse(readFileSync(folder.file('report.json'), 'utf8')) as RunReport;
  return {
    outcomes: results.map(({ outcome }) => outcome),
    findings: contract?.findings ?? [],
    folder,
  };
}

test('every alarm between two seeds fails the first, also in a log that was rotated', async () => {
  const { outcomes, findings } = await soakWith('1..2', (log) => {
    for (const [at, [, text]] of SAMPLE_ALARMS.entries()) {
      if (at === 10) renameSync(log, `${log}.1`);
      appendFileSync(log, `${text}\n`);
    }
  });
  expect(outcomes).toEqual(['invalid', 'valid']);
  expect(new Set(findings.map(({ signature }) => signature))).toEqual(
    new Set(SAMPLE_ALARMS.map(([signature]) => signature)),
  );
});

test.each([
  ['between two seeds', '1..2', ['invalid', 'valid']],
  ['after the last seed', '1..1', ['invalid']],
])('a crash %s is a finding of the seed before it, with its log', async (_, seeds, expected) => {
  const { outcomes, findings, folder } = await soakWith(seeds, (log, pid) => {
    appendFileSync(
      log,
      `${entryLine('meta corrupted', '[location=fsm/peer.rs:4]', 'lib.rs', 'FATAL')}\n`,
    );
    process.kill(pid, 'SIGTERM');
  });
  expect(outcomes).toEqual(expected);
  expect(findings).toMatchObject([{ signature: 'dead server: fsm/peer.rs:4 meta corrupted' }]);
  expect(readdirSync(folder.file(FILES.logs)).join()).toContain('tikv-1');
});
