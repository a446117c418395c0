import { setTimeout as sleep } from 'node:timers/promises';
import type {
  PressureSession,
  ServerAccess,
  StatementFigures,
} from '../../../cases/memory/server-access.ts';
import type { Sources } from '../../../checker/contract/contract-checker.ts';
import type {
  Aftermath,
  ExecutionEnding,
  LoggedPanic,
} from '../../../checker/contract/execution.ts';
import type { Scenario, SecondEvent } from '../../../checker/contract/scenario.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { ServerMonitor } from '../evidence/server-monitor.ts';
import { watchUsage } from '../evidence/statement-usage.ts';
import type { MysqlSource } from '../mysql-source.ts';

/** Workers may still log when the client already has their error. */
const WORKERS_MS = 10;

/** The second events that affect no other session. */
export const SESSION_EVENTS: readonly SecondEvent[] = [
  'KILL',
  'time limit',
  'disconnect',
  'slow reader',
];

/** An existing TiDB server, on which only sessions are changed. */
export class RealAccess implements ServerAccess {
  readonly events: readonly SecondEvent[] = SESSION_EVENTS;
  private hasSpilled = false;

  constructor(
    protected readonly source: MysqlSource,
    protected readonly monitor: ServerMonitor<unknown>,
  ) {}

  connect(): Promise<PressureSession> {
    return this.source.connect();
  }

  async watch(
    _session: Session,
    { sql }: Scenario,
    measuresHeap: boolean,
  ): Promise<() => Promise<StatementFigures>> {
    const readUsage = await watchUsage(await this.connect(), sql);
    const endProfile = measuresHeap ? await this.monitor.profileHeap() : undefined;
    return async () => {
      const liveMemory = await endProfile?.();
      const figures = await readUsage();
      this.hasSpilled ||= (figures?.diskBytes ?? 0) > 0;
      return { ...figures, ...(liveMemory && { liveMemory }) };
    };
  }

  blockedStacks(wasKilled: boolean): Promise<readonly string[] | undefined> {
    return this.monitor.blockedStacks(wasKilled);
  }

  async aftermath(connection: string, ending: ExecutionEnding): Promise<Aftermath> {
    const { monitor } = this;
    if (ending !== 'completed') await sleep(WORKERS_MS);
    if (ending === 'hung') await monitor.ignorePresent();
    const leak = (await monitor.leaks(connection)).get(connection);
    const { panics = [], ...logged } = monitor.logged(
      ending === 'cancelled' ? connection : undefined,
    );
    return { ...logged, ...leak, panics: panics.filter((panic) => this.isOurs(panic, connection)) };
  }

  has(source: keyof Sources): boolean {
    return this.monitor.has(source);
  }

  get sources(): Sources {
    return this.monitor.sources(this.hasSpilled);
  }

  /** Workers log their panics without a connection. */
  protected isOurs(panic: LoggedPanic, connection: string): boolean {
    return (panic.connection ?? connection) === connection;
  }
}
