import { compose } from '../../../checker/checker.ts';
import type { ServersSummary } from '../../../reports/model/real-cluster.ts';
import type { LogLine } from '../../../reports/model/run-report.ts';
import type { PhasesResult } from '../../../runner/phases/input-and-result.ts';
import { withFindings } from '../../../runner/report/render.ts';
import type { ExplainFailure } from '../../../runner/run/explain-failure.ts';
import { isInterrupted } from '../../../runner/run/explain-failure.ts';
import type { SaveLate } from '../../../runner/run/open-run.ts';
import { execute } from '../../../runner/run/open-run.ts';
import type { RunFolder } from '../../../runner/store/run-folder.ts';
import { FILES } from '../../../runner/store/run-folder.ts';
import type { RealInput } from '../index.ts';
import type { ClusterKeeper } from '../start/processes/cluster-keeper.ts';

/** The verdict is known only after the servers have stopped, so their data waits for it. */
export async function keepingData(input: RealInput, folder: RunFolder): Promise<PhasesResult> {
  const { cluster } = input;
  cluster.holdsData = true;
  try {
    const result = await execute(input, folder, input);
    if (compose(result.checks).verdict !== 'invalid') return result;
    const data = await cluster.dispose(folder.file(FILES.serverData));
    return data ? withServers(result, { data }) : result;
  } finally {
    await cluster.dispose();
  }
}

export async function keepingCluster(
  input: RealInput,
  folder: RunFolder,
  keeper: ClusterKeeper,
  saveLate: SaveLate,
): Promise<PhasesResult> {
  const { cluster, observer, options } = input;
  const { seeds: earlierSeeds } = keeper;
  keeper.take();
  cluster.isKept = true;
  const own = await execute(input, folder, input).catch(async (error: unknown) => {
    await keeper.close();
    throw error;
  });
  const result = earlierSeeds.length > 0 ? withServers(own, { earlierSeeds }) : own;
  const rechecked = (log: (line: LogLine) => void): PhasesResult => {
    cluster.drainLogs((node, line, atUs = cluster.nowUs()) => log({ node, line, atUs }));
    return { ...result, ...result.recheck?.() };
  };
  if (!leavesClusterUsable(result)) {
    await keeper.close();
    return rechecked((line) => observer.log(line));
  }
  keeper.keep(options.seed, async () => {
    const lines: LogLine[] = [];
    const late = rechecked((line) => lines.push(line));
    const hasFailed = compose(late.checks).verdict === 'invalid';
    if (hasFailed) await saveLate(withServers(late, { failedAfterRun: true }), lines);
    return hasFailed;
  });
  return result;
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

export const explainByScripts: ExplainFailure = async (report, options, request) => {
  // The seeds of a soak find the same defects again and again, and have a time limit.
  if (!report.contract?.findings.length || request.isUnattended) return undefined;
  const { shrinkNewFindings } = await import(
    '../../extensions/servers/findings/shrink-new-findings.ts'
  );
  const control = { say: request.progress.say, stopping: () => isInterrupted(request) };
  return withFindings(report, await shrinkNewFindings(report.contract.findings, options, control));
};
