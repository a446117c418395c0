import { pinnedSettings } from '../../../../runner/phases/pinned-settings.ts';
import type { RunOptions } from '../../../../runner/settings/options.ts';
import { inSession, textOf } from '../../connect/server-queries.ts';
import type { SqlNode } from '../../connect/sql-node.ts';
import { awaitRecovery, fillHeap, LEAST_LIMIT_BYTES, setGlobals } from './ballast.ts';
import type { NodeObserver } from './node-observer.ts';
import { RealAccess } from './real-access.ts';

const MIN_VICTIM_SIZE = 'tidb_server_memory_limit_sess_min_size';
const LIMIT = 'SELECT memory_limit FROM information_schema.memory_usage';

/** A disposable TiDB node that also serves other clients. */
export class SharedAccess extends RealAccess {
  constructor(
    node: SqlNode,
    observer: NodeObserver,
    private readonly memory: RunOptions['memory'],
  ) {
    super(node, observer, pinnedSettings(memory));
  }

  /** The lowest limit stays in effect, because the alarm reads it only once a minute. */
  async tightenMemoryLimit(needBytes: number): Promise<() => Promise<void>> {
    const { node } = this;
    if (this.memory.serverMemoryLimit === undefined)
      await setGlobals(node, `tidb_server_memory_limit = '${LEAST_LIMIT_BYTES}'`);
    const limitBytes = Number(await inSession(node.connect(), (session) => textOf(session, LIMIT)));
    const ballast = await fillHeap(node, limitBytes);
    const release = async (): Promise<void> => {
      ballast.close();
      await setGlobals(node, `${MIN_VICTIM_SIZE} = DEFAULT`);
      await awaitRecovery(node);
    };
    // The small statements of the other clients are spared.
    await setGlobals(node, `${MIN_VICTIM_SIZE} = ${Math.ceil(needBytes / 4)}`).catch(
      (error: unknown) => {
        ballast.close();
        throw error;
      },
    );
    return release;
  }
}
