import { compose } from '../../checker/checker.ts';
import type { Observer, PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import type { RealInput } from '../servers/index.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { assemble } from '../simulation/assemble.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import type { Loaded } from './load-definitions.ts';

interface OpenRun {
  readonly input: PhasesInput;
  /** With the choices that depend on real servers. */
  readonly options: RunOptions;
  /** Runs the phases. However they end, the cluster is stopped. */
  execute(): Promise<PhasesResult>;
}

/** Builds or starts the cluster of a run. If that fails, the run's folder is removed. */
export async function openRun(
  { options, kind }: Loaded,
  folder: RunFolder,
  observer: Observer,
  drain: () => Promise<void>,
  { isUnattended = false, out }: { readonly isUnattended?: boolean; readonly out: string },
): Promise<OpenRun> {
  try {
    if (targetOf(options).isSimulated) {
      const input = assemble(options, observer, drain, kind);
      return { input, options, execute: () => execute(input, folder) };
    }
    const { assembleTarget } = await import('../servers/index.ts');
    const input = await assembleTarget(options, observer, kind, { isUnattended, out });
    const { fileText } = input.target;
    // The failing seeds of one night would fill the disk.
    const keepsData = fileText !== undefined && !isUnattended;
    return {
      input,
      options: input.options,
      execute: () => (keepsData ? keepingData(input, folder) : execute(input, folder, input)),
    };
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
    if (real?.target.fileText) folder.write(FILES.servers, real.target.fileText);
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
    const { ofServers, checks } = result;
    if (ofServers === undefined || compose(checks).verdict !== 'invalid') return result;
    const data = await cluster.dispose(folder.file(FILES.serverData));
    return {
      ...result,
      ofServers: { ...ofServers, summary: { ...ofServers.summary, ...(data && { data }) } },
    };
  } finally {
    await cluster.dispose();
  }
}
