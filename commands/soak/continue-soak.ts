/** Whether an existing soak may be continued, so that its verdict is about one thing. */

import { resolve } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { loadExtension } from '../../extensions.ts';
import { readUnchanged } from '../../runner/settings/load-scripts.ts';
import { portablePath } from '../../runner/settings/project-path.ts';
import { targetOf } from '../../runner/settings/target.ts';
import {
  type Digests,
  digestsOfPrograms,
  digestsOfSources,
  firstChanged,
} from '../../runner/soak/folder/digests.ts';
import { differenceOf, filesOf } from '../../runner/soak/folder/plan-files.ts';
import type { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { formatShard, type Shard } from '../../runner/soak/folder/soak-seeds.ts';
import { plansOf } from '../../runner/soak/scenarios/planned.ts';
import { readSoakState } from '../../runner/soak/state/soak-state.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { moveOwnFolder } from '../../runner/store/claim/move-folder.ts';
import { isTaken } from '../../runner/store/claim/own-files.ts';
import { versions } from '../../runner/store/version.ts';

const NEW_SOAK = 'start a soak in a new folder';

/** @param plan with absolute paths */
export async function digestsOfPlan(plan: SoakPlan): Promise<Digests> {
  const onServers = plansOf(plan).filter(({ swarm }) => !targetOf(swarm.pins).isSimulated);
  const servers = onServers.length > 0 ? await loadExtension('serverSoaks') : undefined;
  const programs = Object.assign(
    {},
    ...onServers.map(({ swarm }) => servers?.programsOf(swarm.pins)),
  );
  return { ...digestsOfSources(filesOf(plan)), ...(await digestsOfPrograms(programs)) };
}

/** `--folder` continues only a soak that was interrupted, killed or damaged. */
export function isFinished(folder: SoakFolder): boolean {
  return finishedReport(folder) !== undefined;
}

/**
 * Makes room for a retried job, and keeps the evidence of the earlier attempt. Returns its new path.
 * Throws a `UsageError` if the folder holds more than that soak.
 */
export function setAside(folder: SoakFolder, out: string): string {
  const path = resolve(folder.path);
  let attempt = 1;
  while (isTaken(`${path}-attempt-${attempt}`)) attempt++;
  const aside = `${path}-attempt-${attempt}`;
  if (path !== resolve(out) && moveOwnFolder(path, aside)) return portablePath(aside);
  throw new UsageError(
    `--folder: ${folder.path} holds a finished soak beside other files: name a new folder`,
  );
}

/** Without this, `--resume` would repeat an old verdict without testing anything. */
export function assertSeedsLeft(folder: SoakFolder, seeds: readonly string[]): void {
  const report = finishedReport(folder);
  if (report?.ending !== 'complete') return;
  const log = readSoakState(folder).log();
  if (seeds.some((seed) => !log.isFinal(seed))) return;
  const more = folder.record.plan.scenarios ? 'start a new one' : 'add seeds with --seeds';
  throw new UsageError(
    `--resume: the soak in ${folder.path} has run all its seeds, and is ${report.verdict}: ` +
      `${more}, or open it with ${formatCommand('report', [folder.path])}`,
  );
}

/** Undefined if it has not run to its end. */
function finishedReport(folder: SoakFolder): SoakReport | undefined {
  // A soak without a summary has not ended, and its log may be large.
  const report = folder.readSummary() && readSoakState(folder).report;
  return report?.ending === 'stopped' || report?.ending === 'failed' ? undefined : report;
}

/** Flags mean the same only to the same release. The number of cores may differ. */
export function assertSamePlan(folder: SoakFolder, plan: SoakPlan): void {
  const { plan: stored, versions: then } = folder.record;
  const { cores } = stored.swarm;
  const { wavetank } = versions();
  const difference =
    then.wavetank === wavetank
      ? differenceOf(stored, { ...plan, swarm: { ...plan.swarm, ...(cores && { cores }) } })
      : `release is ${then.wavetank}, not ${wavetank}`;
  if (difference !== undefined) throw otherSoak(folder, difference);
}

/** The results of other seeds would count for this command's verdict. */
export function assertSameSeeds(folder: SoakFolder, seeds: string, shard: Shard | undefined): void {
  const describe = (range: string, part: Shard | undefined): string =>
    part === undefined ? range : `${range}, shard ${formatShard(part)}`;
  const [then, now] = [describe(folder.record.seeds, folder.record.shard), describe(seeds, shard)];
  if (then !== now) throw otherSoak(folder, `seeds are ${then}, not ${now}`);
}

function otherSoak(folder: SoakFolder, difference: string): UsageError {
  return new UsageError(
    `--folder: ${folder.path} holds a soak whose ${difference}: ` +
      `resume it with ${resumeCommand(folder)}, or name a new folder`,
  );
}

/** The results of two builds must not add up to one verdict. */
export async function assertSameSubject({ path, record, plan }: SoakFolder): Promise<void> {
  const [then, now] = [record.versions.commit, versions().commit];
  if (then !== undefined && now !== undefined && then !== now)
    throw new UsageError(`the soak in ${path} tests commit ${then}, not ${now}: ${NEW_SOAK}`);
  for (const { swarm, scriptFiles } of plansOf(plan))
    if (scriptFiles) readUnchanged(swarm.pins.scripts ?? [], scriptFiles);
  const changed = record.digests && firstChanged(record.digests, await digestsOfPlan(plan));
  if (changed !== undefined) {
    throw new UsageError(
      `${changed} has changed since the soak in ${path} began: restore it, or ${NEW_SOAK}`,
    );
  }
}

function resumeCommand({ path }: SoakFolder): string {
  return formatCommand('soak', [], { resume: path });
}
