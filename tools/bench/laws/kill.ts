/** Kills tonight's run at a random moment, and compares what its history shows with its replay. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { CheckReport } from '../../../commands/check/check-command.ts';
import { RunFolder, runsIn } from '../../../runner/store/run-folder.ts';
import { readRunStatus } from '../../../runner/store/run-status.ts';
import { VIOLATION } from '../../../testing/commands/progress.ts';
import type { Findings } from './findings.ts';
import type { Project } from './project.ts';

/** The kill comes within this wall time after the history has begun; ms. */
const KILL_WITHIN_MS = 3000;
const POLL_MS = 20;

export async function tryKill(project: Project, findings: Findings): Promise<void> {
  const out = join(project.folder, `killed-${project.soaks.length}`);
  // A recipe alone would be over before most kills.
  const given = project.arguments().filter((word) => !word.startsWith('--run-time='));
  const args = [project.program, 'run', ...given, '--run-time=2m', `--out=${out}`];
  const child = execa(process.execPath, args, { cwd: project.folder, reject: false });
  const hasBegun = (run: string): boolean => existsSync(join(run, 'history-000.ndjson'));
  while (child.exitCode === null && !runsIn(out).some(hasBegun)) await sleep(POLL_MS);
  await Promise.race([child, sleep(project.random.nextInt(KILL_WITHIN_MS))]);
  child.kill('SIGKILL');
  const { stderr } = await child;
  const [run = ''] = runsIn(out);
  const folder = new RunFolder(run);
  const isKilled = readRunStatus(folder).state !== 'finished';
  findings.count('killed before their verdict', isKilled);
  if (!isKilled) return;
  const { stdout } = await project.wavetank('check', run, '--json');
  const checked = stdout === '' ? undefined : (JSON.parse(stdout) as CheckReport).verdict;
  findings.require(1, checked !== 'valid', `the history of ${run} is valid`);
  const { exitCode } = await project.wavetank('replay', run);
  // A run that was killed in its first seconds has nothing to replay.
  findings.count('killed and replayed', exitCode !== 2);
  if (exitCode === 2) return;
  const { verdict, summary } = readRunStatus(folder);
  findings.require(1, verdict !== 'valid', `${run} is valid`);
  // `check` also reports the violations that the run accepts.
  const isViolated = summary?.violations?.some(({ harm }) => harm !== undefined) === true;
  const convicts = checked === 'invalid' && !isViolated;
  findings.require(4, !convicts, `the history of ${run} is invalid, and its replay ${verdict}`);
  const rules = (summary?.violations ?? []).map(({ rule }) => rule).join(' ');
  const isLost = VIOLATION.test(stderr) && verdict !== 'invalid';
  findings.require(2, !isLost, `${run} had printed a violation, and now has only ${rules}`);
}
