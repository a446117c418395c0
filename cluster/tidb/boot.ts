import { cached } from '../../base/cached.ts';
import { defaultCollation } from '../shared/charsets.ts';
import type { Costs } from '../shared/costs.ts';
import type { Profile } from '../shared/profiles.ts';
import { DdlLock } from './ddl/ddl-lock.ts';
import { systemTable } from './information-schema/index.ts';
import { RecordFiles, type RecordSink } from './memory/index.ts';
import { RowLockTable } from './mysql/index.ts';
import { type NodeParts, TidbNode, type TidbShared } from './node.ts';
import { SchemaStore } from './schema/catalog.ts';
import { Server } from './server.ts';
import { type Configuration, configurationOf } from './settings/configuration.ts';
import { GlobalVariables } from './settings/global-variables.ts';
import { parseDuration } from './settings/go-duration.ts';
import {
  type ClientObserver,
  type GcSettings,
  GcState,
  GcWorker,
  TxnClient,
  TxnStorage,
} from './txn/index.ts';

export type { TidbShared } from './node.ts';

/** Inputs for starting one incarnation of a TiDB node. */
export interface BootContext extends Omit<NodeParts, 'storage'> {
  readonly pdNodes: readonly number[];
  readonly clientObserver?: ClientObserver;
}

/** State that the TiDB nodes of a cluster share. It survives node kills. */
export function tidbShared(
  profile: Profile,
  costs: Costs,
  onBroken: TidbShared['onBroken'],
): TidbShared {
  return {
    onBroken,
    schema: new SchemaStore(defaultCollation(profile.database)),
    ddlLock: new DdlLock(),
    globals: new GlobalVariables(profile, costs),
    gc: new GcState(),
    statistics: new Map(),
    instances: new Map(),
    lockWaits: new Map(),
    rowLocks: profile.database === 'mysql' ? new RowLockTable() : undefined,
  };
}

export function bootTidb(context: BootContext): void {
  const { process, pdNodes, shared, bugs, log } = context;
  const client = new TxnClient(process, pdNodes, bugs, log, shared.gc, context.clientObserver);
  const storage = new TxnStorage(client);
  // Listed, because a spread would give each incarnation another shape, and V8 would recompile.
  const { profile, memoryObserver, costs, configuration, files } = context;
  const parts = {
    process,
    profile,
    log,
    bugs,
    memoryObserver,
    costs,
    configuration,
    files,
    storage,
    shared,
  };
  const node = new TidbNode(parts, systemTable);
  client.onDeadlock = (waits) => node.deadlocked(waits);
  shared.instances.set(process.node, node);
  process.handle(new Server(node));
  process.spawn(client.safePointCache.run());
  process.spawn(new GcWorker(client, () => gcSettings(shared.globals)).run());
}

function gcSettings(globals: GlobalVariables): GcSettings {
  return {
    enabled: globals.get('tidb_gc_enable') === 'ON',
    lifeMs: parseDuration(globals.get('tidb_gc_life_time')) as number,
    intervalMs: parseDuration(globals.get('tidb_gc_run_interval')) as number,
  };
}

/** The configuration and OOM records on a TiDB node's disk. */
interface NodeFiles {
  readonly configuration: Configuration;
  /** Records written by the memory usage alarm. */
  readonly files: RecordFiles;
}

/** Options that determine the files of a cluster's TiDB nodes. */
interface FilesOptions {
  readonly profile: Profile;
  readonly costs: Costs;
  /** The items that the configuration file sets. */
  readonly configuration: Partial<Configuration>;
  /** Parent of the per-node data folders; undefined if the nodes have none. */
  readonly dataFolder: string | undefined;
}

/** The TiDB nodes' own files, which outlive their processes. */
export class ClusterFiles {
  private readonly byNode = new Map<string, NodeFiles>();

  constructor(private readonly options: FilesOptions) {}

  of(node: string): NodeFiles {
    return cached(this.byNode, node, () => this.make(node));
  }

  /** Reports the record files written or removed since the last call. */
  drain(sink: RecordSink): void {
    for (const [node, { files }] of this.byNode) files.drain(node, sink);
  }

  /** OOM records go next to the node's log; in v5.5, into its temporary storage. */
  private make(node: string): NodeFiles {
    const { profile, costs, configuration: set, dataFolder } = this.options;
    const folder = dataFolder === undefined ? undefined : `${dataFolder}/${node}`;
    const configuration = configurationOf(costs, set, folder);
    const isOld = profile.memory.serverLimit === 'none';
    const logRecords = folder === undefined ? 'oom_record' : `${folder}/oom_record`;
    const records = isOld ? `${configuration.tmpStoragePath}/record` : logRecords;
    const spills = folder === undefined ? undefined : `${folder}/tmp-storage`;
    return { configuration, files: new RecordFiles(records, spills) };
  }
}
