import type { RealInput } from '../../extensions/servers/index.ts';
import {
  explainByScripts,
  keepingCluster,
  keepingData,
} from '../../extensions/servers/run/open-run.ts';
import type { ClusterKeeper } from '../../extensions/servers/start/processes/cluster-keeper.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { Observer, PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { assemble } from '../simulation/assemble.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { drain } from './drain.ts';
import { type ExplainFailure, explainByReplay } from './explain-failure.ts';
import type { Loaded } from './load-definitions.ts';

/** Saves the new result of a valid run whose servers have failed afterwards, with their logs. */
export type SaveLate = (result: PhasesResult, lines: readonly LogLine[]) => Promise<void>;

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

export async function execute(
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
