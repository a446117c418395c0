import { compose } from '../../checker/checker.ts';
import type { RealInput } from '../../extensions/servers/index.ts';
import type { ClusterKeeper } from '../../extensions/servers/start/processes/cluster-keeper.ts';
import type { ServersSummary } from '../../reports/model/real-cluster.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { Observer, PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { assemble } from '../simulation/assemble.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { drain } from './drain.ts';
import { type ExplainFailure, explainByReplay, explainByScripts } from './explain-failure.ts';
import type { Loaded } from './load-definitions.ts';

/** Saves the new result of a valid run whose servers have failed afterwards, with their logs. */
type SaveLate = (result: PhasesResult, lines: readonly LogLine[]) => Promise<void>;

interface OpenRun {
  readonly input: PhasesInput;
  /** With the choices that depend on real servers. */
  readonly options: RunOptions;
  /** Runs the phases. However they end, the cluster is stopped. */
  execute(saveLate: SaveLate): Promise<PhasesResult>;
  readonly explain: ExplainFailure;
}

export interface RunPlacement {
  readonly out: string;
  /** Waits for real servers to become available, and restores them afterwards. */
  readonly isUnattended?: boolean;
  /** Lets the run use the local cluster of the one before it. */
  readonly keeper?: ClusterKeeper;
}

/** Builds or starts the cluster of a run. If that fails, the run's folder is removed. */
export async function openRun(
  { options, kind }: Loaded,
  folder: RunFolder,
  observer: Observer,
  { isUnattended = false, out, keeper }: RunPlacement,
): Promise<OpenRun> {
  try {
    if (targetOf(options).isSimulated) {
      const input = assemble(options, observer, drain, kind);
      return { input, options, execute: () => execute(input, folder), explain: explainByReplay };
    }
    const { assembleTarget } = await import('../../extensions/servers/index.ts');
    const open = (): Promise<RealInput> =>
      assembleTarget(options, observer, kind, { isUnattended, out, keeper });
    const input = await open().catch(async (error: unknown) => {
      // A kept cluster may crash while this run connects to it.
      if (await keeper?.close()) return open();
      throw error;
    });
    const executeOnServers = (saveLate: SaveLate): Promise<PhasesResult> => {
      if (input.fileText === undefined) return execute(input, folder, input);
      if (keeper !== undefined) return keepingCluster(input, folder, keeper, saveLate);
      // The failing seeds of one night would fill the disk.
      return isUnattended ? execute(input, folder, input) : keepingData(input, folder);
    };
    return { input, options: input.options, execute: executeOnServers, explain: explainByScripts };
  } catch (error) {
    folder.discard();
    throw error;
  }
}

async function execute(
  input: PhasesInput,
  folder: RunFolder,
  real?: RealInput,
): Promise<PhasesResult> {
  try {
    folder.write(FILES.plan, writePlan(input.plan));
    if (real) folder.writeRecord({ ...folder.readRecord(), options: real.options });
    if (real?.fileText) folder.write(FILES.servers, real.fileText);
    return await runPhasesOnNode(input);
  } catch (error) {
    await input.cluster.stop();
    throw error;
  }
}

/** The verdict is known only after the servers have stopped, so their data waits for it. */
async function keepingData(input: RealInput, folder: RunFolder): Promise<PhasesResult> {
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

async function keepingCluster(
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
