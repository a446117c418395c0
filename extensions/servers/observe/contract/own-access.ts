import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import type {
  Accounting,
  Aftermath,
  ExecutionRecord,
} from '../../../../checker/contract/execution.ts';
import {
  type SecondEvent,
  type ServerSettings,
  SPILL_VARIABLE,
} from '../../../../checker/contract/scenario.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import { pinnedSettings } from '../../../../runner/phases/pinned-settings.ts';
import type { RunOptions } from '../../../../runner/settings/options.ts';
import { inSession } from '../../connect/server-queries.ts';
import type { SqlNode } from '../../connect/sql-node.ts';
import type { OwnServer } from '../../start/servers.ts';
import { ServerDiskUsage } from '../evidence/tracked-usage.ts';
import { awaitRecovery, fillHeap, LEAST_LIMIT_BYTES, setGlobals } from './ballast.ts';
import type { NodeObserver } from './node-observer.ts';
import { RealAccess, SESSION_EVENTS } from './real-access.ts';

const MIB = 2 ** 20;

/** Bounds of a server that is being made to leak. */
const TMP_STORAGE_BYTES = 1024 * MIB;
export const MEMORY_BOUND_BYTES: number = 3072 * MIB;
const MEMORY_BOUND = `tidb_server_memory_limit = '${MEMORY_BOUND_BYTES / 2 ** 30}GB'`;

/** The connection of a process closes before its exit is reported. */
const EXIT_MS = 200;

/** A TiDB server that Wavetank has started, and may therefore configure and restart. */
export class OwnAccess extends RealAccess {
  override readonly events: readonly SecondEvent[];
  private globals: readonly string[] = [];
  private diskUsage = new ServerDiskUsage();

  /** @param reopen gives the monitor the files of the new process */
  constructor(
    node: SqlNode,
    observer: NodeObserver,
    private readonly database: string | undefined,
    private readonly own: OwnServer,
    private readonly reopen: () => Promise<void>,
    private readonly memory: RunOptions['memory'],
  ) {
    super(node, observer, pinnedSettings(memory));
    this.events =
      memory.serverMemoryLimit === undefined ? [...SESSION_EVENTS, 'server limit'] : SESSION_EVENTS;
  }

  async configure({
    tmpStorageQuotaBytes = this.memory.tmpStorageQuotaBytes ?? TMP_STORAGE_BYTES,
    globals = [],
  }: ServerSettings): Promise<boolean> {
    const create = `CREATE DATABASE IF NOT EXISTS \`${this.database}\``;
    const isEmptied = await this.own.restart({ 'tmp-storage-quota': tmpStorageQuotaBytes }, create);
    const defaults = [MEMORY_BOUND, `${SPILL_VARIABLE} = ON`].filter(
      (assignment) => !this.fixed.has(assignment.split(' ')[0] ?? ''),
    );
    // With TiKV, the variables of the previous round have survived the restart.
    const stale = isEmptied ? [] : this.globals.map((one) => one.replace(/=.*/, '= DEFAULT'));
    this.globals = globals;
    this.diskUsage = new ServerDiskUsage();
    await setGlobals(this.node, ...stale, ...defaults, ...globals);
    await this.reopen();
    return isEmptied;
  }

  async tightenMemoryLimit(): Promise<() => Promise<void>> {
    return this.lowerMemoryLimit(await fillHeap(this.node, LEAST_LIMIT_BYTES));
  }

  async exceedMemoryLimit(): Promise<() => Promise<void>> {
    return this.lowerMemoryLimit(await fillHeap(this.node, LEAST_LIMIT_BYTES, true));
  }

  private async lowerMemoryLimit(ballast: Session): Promise<() => Promise<void>> {
    const { node } = this;
    await setGlobals(
      node,
      'tidb_server_memory_limit_sess_min_size = 128',
      `tidb_server_memory_limit = '${LEAST_LIMIT_BYTES / MIB}MB'`,
    );
    return async () => {
      ballast.close();
      await setGlobals(node, MEMORY_BOUND, 'tidb_server_memory_limit_sess_min_size = DEFAULT');
      await awaitRecovery(node);
    };
  }

  /** No other client uses the server. A statement that hangs has a right to its files. */
  async auditServer({ ending, leakedFiles }: ExecutionRecord): Promise<Accounting | undefined> {
    // The figure of a hang is not used, and leaked files have outlasted a wait already.
    const isSettled = ending === 'hung' || leakedFiles !== undefined;
    const kept = inSession(this.node.connect(), (session) =>
      this.diskUsage.kept(session, isSettled),
    );
    const bytes = await kept.catch(ignoreFailure);
    return bytes === undefined || ending === 'hung' ? undefined : { keptServerDiskBytes: bytes };
  }

  override async aftermath(connection: string, record: ExecutionRecord): Promise<Aftermath> {
    const { ending } = record;
    const mayHaveExited = ending === 'disconnected' || ending === 'interrupted';
    if (mayHaveExited && !(await this.observer.responds())) await sleep(EXIT_MS);
    const seen = await super.aftermath(connection, record);
    if (seen.crash !== undefined) await sleep(EXIT_MS);
    const message = this.own.takeExit();
    if (message === undefined) return seen;
    return {
      crash: {
        value: '',
        stack: '',
        ...(seen.crash ?? this.observer.monitor.logged().crash),
        message,
      },
    };
  }
}
