/**
 * One run on real servers. This file opens them, and decides what becomes of them afterwards.
 * `assemble-target.ts` gives the run its case and its plan, `real-phases.ts` adds the observers,
 * and `real-checker.ts` the checks that only real servers have.
 */

import { formatFlags } from '../../../base/format-command.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import { compose } from '../../../checker/checker.ts';
import type { ServersSummary } from '../../../reports/model/real-cluster.ts';
import type { LogLine } from '../../../reports/model/run-report.ts';
import { redactLine } from '../../../runner/logs/redact-line.ts';
import type { PhasesResult } from '../../../runner/phases/input-and-result.ts';
import { withFindings } from '../../../runner/report/render.ts';
import type { ExplainFailure } from '../../../runner/run/explain-failure.ts';
import { isInterrupted } from '../../../runner/run/explain-failure.ts';
import type {
  CompareWithBase,
  KeptCluster,
  OpenCluster,
  OpenRun,
  SaveLate,
} from '../../../runner/run/open-run.ts';
import { keptFindingAmong } from '../../../runner/scenarios/kept-finding.ts';
import { removeOwn } from '../../../runner/store/claim/own-files.ts';
import type { RunFolder } from '../../../runner/store/run-folder.ts';
import { FILES } from '../../../runner/store/run-folder.ts';
import { watchChange } from '../change/locate-counters.ts';
import { CoverageFolder } from '../process/coverage-folder.ts';
import { buildsOf, checkBase, comparerOf, SearchSamples } from '../regressions/index.ts';
import { ClusterKeeper } from '../start/processes/cluster-keeper.ts';
import { assembleTarget, type RealInput } from './assemble-target.ts';

export const openOnServers: OpenCluster = openerWith(undefined);

export function keepCluster(): KeptCluster {
  const keeper = new ClusterKeeper();
  return { open: openerWith(keeper), close: () => keeper.close() };
}

function openerWith(keeper: ClusterKeeper | undefined): OpenCluster {
  return async ({ options, kind }, folder, observer, placement) => {
    const { isUnattended = false, isRepetition, out } = placement;
    const stopping = (): boolean => observer.stopping() || observer.finishing?.() === 'interrupt';
    await keeper?.lookAgain();
    // A soak has checked its base before its first seed.
    if (!isUnattended) await checkBase(options, { say: (text) => observer.say(text), stopping });
    const builds = options.base === undefined || isRepetition ? undefined : buildsOf(options);
    // The servers of a soak outlive its seeds.
    const coverage = builds && !isUnattended ? new CoverageFolder() : undefined;
    const samples = new SearchSamples();
    const open = (): Promise<RealInput> =>
      assembleTarget(options, observer, kind, { isUnattended, out, keeper, coverage });
    const assembled = await open().catch(async (error: unknown) => {
      // A kept cluster may crash while this run connects to it.
      if (await keeper?.close()) return open();
      throw error;
    });
    const isSampled = builds && capabilitiesOf(options.case).searchesMemory;
    const whyNoAim = isSampled && coverage ? await watchChange(builds, coverage) : undefined;
    const input = isSampled ? sampled(assembled, samples) : assembled;
    const saveSetup = (): void => {
      folder.writeRecord({ ...folder.readRecord(), options: input.options });
      if (input.fileText) folder.write(FILES.servers, input.fileText);
    };
    const disposal = disposalOf(input, folder, keeper, isUnattended);
    const opened = { input, options: input.options, saveSetup, ...disposal };
    if (builds === undefined) return { ...opened, explain: explainByScripts };
    const jobs = 1 + (input.furtherServers?.length ?? 0);
    const label = comparerOf({ ...input, builds, jobs, coverage, whyNoAim }, samples);
    const compare: CompareWithBase = async (...run) =>
      withoutUnneededData(await label(...run).finally(() => coverage?.remove()), folder);
    // A reduced script may show an inherited defect with the same signature instead.
    return { ...opened, explain: async () => undefined, compare };
  };
}

function sampled(input: RealInput, samples: SearchSamples): RealInput {
  return { ...input, context: { ...input.context, onSearched: samples.add.bind(samples) } };
}

/** Decides, before the phases begin, what becomes of the servers after them. */
function disposalOf(
  input: RealInput,
  folder: RunFolder,
  keeper: ClusterKeeper | undefined,
  isUnattended: boolean,
): Pick<OpenRun, 'abandon' | 'release'> {
  const { cluster, fileText } = input;
  const stop = async (): Promise<void> => cluster.stop();
  if (fileText === undefined) {
    if (keeper === undefined) return { abandon: stop };
    const release: OpenRun['release'] = async (result, saveLate) => {
      if (compose(result.checks).verdict !== 'valid') return result;
      keeper.watch(async () => {
        await cluster.servers.lookAgain?.();
        return saveIfFailed(input, result, saveLate);
      });
      return result;
    };
    return { abandon: stop, release };
  }
  if (keeper !== undefined) {
    const { seeds: earlierSeeds } = keeper;
    keeper.take();
    cluster.isKept = true;
    return {
      abandon: () => stop().finally(() => keeper.close()),
      release: (own, saveLate) => {
        const result = earlierSeeds.length > 0 ? withServers(own, { earlierSeeds }) : own;
        return keepingCluster(input, result, keeper, saveLate);
      },
    };
  }
  // The failing seeds of one night would fill the disk.
  if (isUnattended) return { abandon: stop };
  // The verdict is known only after the servers have stopped, so their data waits for it.
  cluster.holdsData = true;
  return {
    abandon: () => stop().finally(() => cluster.dispose()),
    release: (result) => keepingData(input, result, folder).finally(() => cluster.dispose()),
  };
}

async function keepingData(
  { cluster, options }: RealInput,
  result: PhasesResult,
  folder: RunFolder,
): Promise<PhasesResult> {
  if (compose(result.checks).verdict !== 'invalid') return result;
  if (options.scriptFiles)
    return withServers(result, { data: 'not kept, because it has the values of your scripts' });
  const data = cluster.servers.areSeparate
    ? `not kept for several jobs: add ${formatFlags({ jobs: 1 })} to keep it`
    : await cluster.dispose(folder.file(FILES.serverData));
  return data ? withServers(result, { data }) : result;
}

/** The data was kept for a run that was invalid until its findings got their labels. */
function withoutUnneededData(result: PhasesResult, folder: RunFolder): PhasesResult {
  const { ofServers, checks } = result;
  const { data, ...summary } = ofServers?.summary ?? {};
  if (data === undefined || compose(checks).verdict !== 'valid') return result;
  removeOwn(folder.file(FILES.serverData));
  return { ...result, ofServers: { ...ofServers, summary: summary as ServersSummary } };
}

async function keepingCluster(
  input: RealInput,
  result: PhasesResult,
  keeper: ClusterKeeper,
  saveLate: SaveLate,
): Promise<PhasesResult> {
  const { observer, options } = input;
  if (!leavesClusterUsable(result)) {
    await keeper.close();
    return rechecked(input, result, (line) => observer.log(line));
  }
  keeper.keep(options.seed, () => saveIfFailed(input, result, saveLate));
  return result;
}

/** Saves a second run if the servers have failed since the result, and resolves to whether so. */
async function saveIfFailed(
  input: RealInput,
  result: PhasesResult,
  saveLate: SaveLate,
): Promise<boolean> {
  const lines: LogLine[] = [];
  const late = rechecked(input, result, (line) => lines.push(line));
  const hasFailed = compose(late.checks).verdict === 'invalid';
  if (hasFailed) await saveLate(withServers(late, { failedAfterRun: true }), lines);
  return hasFailed;
}

function rechecked(
  { cluster, options }: RealInput,
  result: PhasesResult,
  log: (line: LogLine) => void,
): PhasesResult {
  cluster.drainLogs((node, line, atUs = cluster.nowUs()) =>
    log({ node, line: options.scriptFiles ? redactLine(line) : line, atUs }),
  );
  return { ...result, ...result.recheck?.() };
}

function leavesClusterUsable({ checks, contract }: PhasesResult): boolean {
  // An expected hang would still hold its locks and its memory.
  const hasHung = contract?.findings.some(({ kind }) => kind === 'hang');
  // Unlike the failure of one statement, another expected violation may have damaged the cluster.
  const mayBeDamaged = checks.some(({ name, expected }) => expected && !name.startsWith('quota.'));
  return compose(checks).verdict === 'valid' && !hasHung && !mayBeDamaged;
}

function withServers(result: PhasesResult, added: Partial<ServersSummary>): PhasesResult {
  const { ofServers } = result;
  return {
    ...result,
    ofServers: ofServers && { ...ofServers, summary: { ...ofServers.summary, ...added } },
  };
}

const explainByScripts: ExplainFailure = async (report, options, request) => {
  // The seeds of a soak find the same defects again and again, and have a time limit.
  if (!report.contract?.findings.length || request.isUnattended) return undefined;
  // The script of a kept finding has been reduced already.
  if (keptFindingAmong(options.caseOverrides.scripts)) return undefined;
  const { shrinkNewFindings } = await import('../findings/shrink-new-findings.ts');
  const control = { say: request.progress.say, stopping: () => isInterrupted(request) };
  return withFindings(report, await shrinkNewFindings(report.contract.findings, options, control));
};
