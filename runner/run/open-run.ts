import { compose } from '../../checker/checker.ts';
import type { Observer, PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import type { RealInput } from '../servers/assemble-target.ts';
import { targetOf } from '../settings/target.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { assemble } from '../simulation/assemble.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import type { Loaded } from './load-definitions.ts';

interface OpenRun {
  readonly input: PhasesInput;
  /** Runs the phases. However they end, the cluster is stopped. */
  execute(): Promise<PhasesResult>;
}

/** Builds or starts the cluster of a run. If that fails, the run's folder is removed. */
export async function openRun(
  { options, kind }: Loaded,
  folder: RunFolder,
  observer: Observer,
  drain: () => Promise<void>,
  isUnattended = false,
): Promise<OpenRun> {
  try {
    if (targetOf(options).clock === 'virtual') {
      const input = assemble(options, observer, drain, kind);
      return { input, execute: () => execute(input, folder) };
    }
    const { assembleTarget } = await import('../servers/assemble-target.ts');
    const input = await assembleTarget(options, observer, kind, isUnattended);
    const { fileText } = input.target;
    // The failing seeds of one night would fill the disk.
    const keepsData = fileText !== undefined && !isUnattended;
    return {
      input,
      execute: () => (keepsData ? keepingData(input, folder) : execute(input, folder, fileText)),
    };
  } catch (error) {
    folder.discard();
    throw error;
  }
}

async function execute(
  input: PhasesInput,
  folder: RunFolder,
  serversFile?: string,
): Promise<PhasesResult> {
  try {
    folder.write(FILES.plan, writePlan(input.plan));
    if (serversFile !== undefined) folder.write(FILES.servers, serversFile);
    return await runPhasesOnNode(input);
  } catch (error) {
    await input.cluster.stop();
    throw error;
  }
}

/** The verdict is known only after the servers have stopped, so their data waits for it. */
async function keepingData(input: RealInput, folder: RunFolder): Promise<PhasesResult> {
  const { cluster, target } = input;
  cluster.holdsData = true;
  try {
    const result = await execute(input, folder, target.fileText);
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
