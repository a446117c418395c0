import { formatFlags } from '../../../base/format-command.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { type Case, type CaseKind, capabilitiesOf } from '../../../cases/index.ts';
import type { ScriptSet } from '../../../cases/memory/scripts/script-set.ts';
import type { AvoidedDefect } from '../../../cases/shared/target-context.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import { caseFor } from '../../../runner/phases/case-for.ts';
import type { Observer, PhasesInput } from '../../../runner/phases/input-and-result.ts';
import { panicPolicyOf } from '../../../runner/phases/panic-policy.ts';
import { decidePlan } from '../../../runner/settings/decide-plan.ts';
import { changesSchema, rejectMissingStyles } from '../../../runner/settings/dimensions.ts';
import { isAsked, rejectMissingFeatures } from '../../../runner/settings/fates.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import { SETTING_LIST, type Settings } from '../../../runner/settings/settings.ts';
import { absentDefects, defectsToAvoid } from '../../../runner/settings/target.ts';
import { scriptsOfRun } from '../change/scripts-of-run.ts';
import {
  assertHasQuota,
  RESERVED_CONNECTIONS,
  releaseOf,
  type ServerVersion,
} from '../connect/server-info.ts';
import { type CarriedPlan, carryOver } from '../fault/carry-over.ts';
import { foreseenOf } from '../fault/fault-shortfalls.ts';
import { keptFindingOf } from '../findings/repeat-kept.ts';
import { sessionsOfCase } from '../observe/case-sessions.ts';
import type { RealWorld } from '../observe/real-world.ts';
import { openWorld, type WorldRequest } from '../open-world.ts';
import { type RealTarget, realTarget, withNodesOf } from '../real-target.ts';
import { buildsOf } from '../regressions/index.ts';
import { withFittedLoad } from '../start/settled-options.ts';
import { jobsFor, ONE_JOB, type SearchJobs } from './jobs.ts';
import { RealPhases } from './real-phases.ts';

/** A single client has nobody to conflict with. */
const MIN_CLIENTS = 2;

export interface RealInput extends PhasesInput {
  readonly fileText: RealTarget['fileText'];
  readonly cluster: RealWorld;
  /** With the choices that depend on the servers. */
  readonly options: RunOptions;
}

type Opening = Pick<WorldRequest, 'isUnattended' | 'out' | 'keeper' | 'coverage'>;

/**
 * Options → a run on real servers. Throws a `UsageError` for anything that would make the run test
 * less than it claims, such as too few connections or a fault that cannot be injected.
 */
export async function assembleTarget(
  requested: RunOptions,
  observer: Observer,
  kind?: CaseKind,
  { isUnattended = false, ...opening }: Opening = {},
): Promise<RealInput> {
  // A mistake in the case's options is reported before any server is started.
  const { checksTable, onEmbeddedStore } = capabilitiesOf(caseFor(requested, kind).name);
  const target = realTarget(requested);
  const { passwordFile, runTimeUs } = requested;
  const schemaChanges = changesSchema(requested)
    ? { isDisposable: target.isDisposable, nodeAt: (index: number) => world.sqlNode(index).name }
    : undefined;
  const scripts = scriptsFor(requested, target);
  const { plan, ...carried } = planOn(target, requested);
  const say = (text: string): void => observer.say(text);
  // The jobs of a soak are its seeds. A repetition has those of the run that it repeats.
  const hasOneJob = scripts?.runInstead || (isUnattended && requested.jobs === undefined);
  const jobs = hasOneJob ? ONE_JOB : jobsFor(requested, target);
  if (jobs.notice !== undefined) say(jobs.notice);
  const world = await openWorld({
    jobs: jobs.count,
    target,
    passwordFile,
    plan,
    checksTable: checksTable || schemaChanges !== undefined,
    isUnattended,
    ...opening,
    evidence: requested,
    checkServer: (version, connections) =>
      caseOnServer(requested, kind, version, connections, isUnattended),
    say,
    stopping: () => observer.stopping() || observer.finishing?.() === 'interrupt',
  });
  const { fitted, rate } = await withFittedLoad(requested, world.source, say).catch(
    async (error: unknown) => {
      await world.stop();
      throw error;
    },
  );
  const options = jobs.count > 1 ? { ...fitted, jobs: jobs.count } : fitted;
  const workload = caseOnServer(options, kind, world.version, world.source.room, true);
  if (onEmbeddedStore && world.version.hasEmbeddedStore)
    observer.say(`warning: ${onEmbeddedStore}`);
  const foreseen = foreseenOf(options, carried, world.omitted);
  for (const line of foreseen.shortfalls) observer.say(`warning: ${line}`);
  const omitted = new Set(world.omitted.map(({ fault }) => fault));
  const phases = new RealPhases(world, target.isDisposable, options, foreseen, say, rate);
  return {
    fileText: target.fileText,
    options,
    cluster: world,
    faults: world,
    version: world.version.name,
    target: phases,
    source: sessionsOfCase(world, options.memory.memQuotaBytes, phases.journal),
    reports: world.reports,
    context: { ...contextOf(target, world.version, options, phases), scripts },
    rate,
    ...panicPolicyOf(options),
    ...accessFor(workload, world, target, options, jobs),
    expectedFindings: options.expectedFindings,
    case: workload,
    schemaChanges,
    plan: { faults: plan.faults.filter((fault) => !omitted.has(fault)) },
    runTimeUs,
    random: (label) => new Rng(options.seed, label),
    observer,
  };
}

function scriptsFor(options: RunOptions, { isDisposable }: RealTarget): ScriptSet | undefined {
  const baseCommit = () => (options.base === undefined ? undefined : buildsOf(options).base.commit);
  return keptFindingOf(options, isDisposable) ?? scriptsOfRun(options, isDisposable, baseCommit);
}

function contextOf(
  target: RealTarget,
  version: ServerVersion,
  options: RunOptions,
  phases: RealPhases,
): PhasesInput['context'] {
  return {
    ...target.context,
    verificationQuotaBytes: () => phases.verification?.nextQuotaBytes,
    avoidedDefects: defectsOfRun(target, version, options),
    absentDefects: absentDefects(target, version.name),
  };
}

/** Only a schema change leaves an index incomplete. */
function defectsOfRun(
  target: RealTarget,
  version: ServerVersion,
  options: RunOptions,
): AvoidedDefect[] {
  const defects = defectsToAvoid(target, version.name, options);
  return changesSchema(options) ? defects : defects.filter((one) => one !== 'incomplete index');
}

/** Only a cluster that the flags describe has the nodes of a simulated run. */
function planOn(target: RealTarget, options: RunOptions): CarriedPlan {
  const plan = decidePlan(withNodesOf(target, options));
  const { problemWith, topology } = target;
  const maybeSimulated = options.plan !== undefined && topology === 'flags';
  return maybeSimulated && problemWith
    ? carryOver(plan, problemWith)
    : { plan, omissions: [], approximations: [] };
}

/** A search may damage its server, so it joins other clients only where that is disposable. */
function accessFor(
  workload: Case,
  { contract }: RealWorld,
  target: RealTarget,
  options: RunOptions,
  { count, slowdown }: SearchJobs,
): Pick<PhasesInput, 'server' | 'furtherServers'> {
  if (contract === undefined) return {};
  if (capabilitiesOf(workload.name).searchesMemory) {
    const [server, ...furtherServers] = Array.from({ length: count }, (_, job) =>
      contract.exclusiveAccess(options.memory, job, slowdown),
    );
    return { server, furtherServers };
  }
  return workload.usesServer && target.isDisposable
    ? { server: contract.sharedAccess(options.memory) }
    : {};
}

/**
 * The case of a run, with no more clients than the server accepts. Throws a `UsageError` if the
 * options ask for more than the server can do.
 */
export function caseOnServer(
  options: RunOptions,
  kind: CaseKind | undefined,
  version: ServerVersion,
  connections: number,
  isUnattended = false,
): Case {
  if (capabilitiesOf(options.case).searchesMemory) assertHasQuota(version);
  assertSupported({ ...options, ...options.caseOverrides, ...options.memory }, version);
  rejectMissingStyles(options.caseOverrides.txnStyles, releaseOf(version));
  const wanted = Number(new Map(caseFor(options, kind).settings).get('concurrency'));
  const isFixed = options.caseOverrides.concurrency !== undefined && !isUnattended;
  if (wanted > connections && (connections < MIN_CLIENTS || isFixed)) {
    throw tooFewConnections(connections, wanted);
  }
  const caseOverrides = {
    ...options.caseOverrides,
    ...(wanted > connections && { concurrency: connections }),
  };
  const tidbVersion = version.product === 'TiDB' ? version.name : '';
  return caseFor({ ...options, caseOverrides }, kind, tidbVersion);
}

export function tooFewConnections(free: number, wanted: number): UsageError {
  const advice = free >= MIN_CLIENTS ? `add ${formatFlags({ concurrency: free })}, or ` : '';
  return new UsageError(
    `the server has ${free + RESERVED_CONNECTIONS} connections left and the run needs ` +
      `${wanted + RESERVED_CONNECTIONS}: ${advice}raise its max_connections`,
  );
}

export function assertSupported(settings: Settings, version: ServerVersion): void {
  if (version.product === 'TiDB') {
    rejectMissingFeatures(settings, releaseOf(version), version.name);
    return;
  }
  for (const [name, { flag, needsTidb }] of SETTING_LIST) {
    if (needsTidb && isAsked(name, settings))
      throw new UsageError(`--${flag} needs TiDB, but the server is ${version.name}`);
  }
}
