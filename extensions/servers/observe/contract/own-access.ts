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
import { pinnedSettings } from '../../../../runner/phases/pinned-settings.ts';
import type { RunOptions } from '../../../../runner/settings/options.ts';
import { inSession, rowsOrNone } from '../../connect/server-queries.ts';
import type { SqlNode } from '../../connect/sql-node.ts';
import type { OwnServer } from '../../start/servers.ts';
import { ServerDiskUsage } from '../evidence/tracked-usage.ts';
import type { NodeObserver } from './node-observer.ts';
import { RealAccess, SESSION_EVENTS } from './real-access.ts';

const MIB = 2 ** 20;

/** Bounds of a server that is being made to leak. */
const TMP_STORAGE_BYTES = 1024 * MIB;
export const MEMORY_BOUND_BYTES: number = 3072 * MIB;
const MEMORY_BOUND = `tidb_server_memory_limit = '${MEMORY_BOUND_BYTES / 2 ** 30}GB'`;

/** TiDB accepts no lower limit. */
const TIGHT_LIMIT_MIB = 512;

/** Below the default `max_allowed_packet`. */
const BALLAST_MIB = 32;

const MEMORY_IN_USE = 'SELECT memory_current FROM information_schema.memory_usage';
const RECOVERY = { tries: 50, pauseMs: 100 };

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
    await this.setGlobals(...stale, ...defaults, ...globals);
    await this.reopen();
    return isEmptied;
  }

  /** An idle session fills the heap with variables, which no tracker counts and no kill frees. */
  async tightenMemoryLimit(): Promise<() => Promise<void>> {
    const ballast = await this.node.connect();
    const [[usedBytes] = []] = await rowsOrNone(ballast, MEMORY_IN_USE);
    // About half of what is in use may be garbage.
    for (let mib = Number(usedBytes) / MIB / 2; mib < TIGHT_LIMIT_MIB; mib += BALLAST_MIB) {
      await ballast.execute(
        `SET @ballast${Math.round(mib)} = REPEAT(SPACE(1024), ${BALLAST_MIB * 1024})`,
      );
    }
    await this.setGlobals(
      'tidb_server_memory_limit_sess_min_size = 128',
      `tidb_server_memory_limit = '${TIGHT_LIMIT_MIB}MB'`,
    );
    return async () => {
      ballast.close();
      await this.setGlobals(MEMORY_BOUND, 'tidb_server_memory_limit_sess_min_size = DEFAULT');
      await this.awaitRecovery();
    };
  }

  /** The memory arbitrator cancels every query until it has seen that there is room again. */
  private async awaitRecovery(): Promise<void> {
    await inSession(this.node.connect(), async (session) => {
      for (let tries = 0; tries < RECOVERY.tries; tries++) {
        if ((await rowsOrNone(session, MEMORY_IN_USE)).length > 0) return;
        await sleep(RECOVERY.pauseMs);
      }
    });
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

  /** An older version may lack a variable. */
  private async setGlobals(...assignments: readonly string[]): Promise<void> {
    await inSession(this.node.connect(), async (session) => {
      for (const assignment of assignments) await rowsOrNone(session, `SET GLOBAL ${assignment}`);
    });
  }
}
