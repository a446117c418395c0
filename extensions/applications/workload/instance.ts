import { SECOND_US } from '../../../base/time-units.ts';
import { messageOf } from '../../../checker/errors/error-message.ts';
import type { InstanceSurface } from '../../../nemesis/inject/instance-faults.ts';
import type { Host } from '../definition.ts';
import type { Machine } from '../runtime/machine.ts';
import { type ProcessCrash, SimulatedProcess } from '../runtime/process.ts';
import { ConnectionFaults } from '../sql/connection-faults.ts';
import type { CompleteDefinition } from './app-case.ts';
import { serve } from './commands.ts';
import { hostOf } from './host.ts';

/** Time between the end of a process and the next start. It doubles with each failed start. */
const RESTART_US = SECOND_US;
const RESTART_MAX_US = 64 * SECOND_US;
const STARTING = 'has not finished its start';

/** A process whose `start` has returned. */
export interface StartedProcess<App> {
  readonly process: SimulatedProcess;
  readonly host: Host;
  readonly app: App;
}

/** One instance of the application, with a supervisor that restarts it. */
export class Instance<App> implements InstanceSurface {
  readonly connections: ConnectionFaults;
  isKilled = false;
  /** The latest process, which may be dead. */
  process: SimulatedProcess | undefined = undefined;
  running: StartedProcess<App> | undefined = undefined;
  /** Why it is not running, as a clause. */
  trouble = STARTING;
  private restartUs = RESTART_US;

  constructor(
    private readonly machine: Machine,
    readonly name: string,
    private readonly definition: CompleteDefinition<App>,
    private readonly onCrash: (process: SimulatedProcess, crash: ProcessCrash) => void,
  ) {
    this.connections = new ConnectionFaults(machine, name);
  }

  /** Rejects if `start` fails. That is no crash: an instance may refuse to start without SQL. */
  async start(): Promise<void> {
    const { machine, definition } = this;
    const process = new SimulatedProcess(machine, this.name, this.connections);
    this.process = process;
    process.onDeath.add((crash) => {
      if (crash !== undefined && this.running !== undefined) this.onCrash(process, crash);
      this.running = undefined;
      void machine.cluster.sleep(this.restartUs).then(() => {
        if (this.process === process && !this.isKilled) this.restart();
      });
      if (!this.isKilled) this.restartUs = Math.min(2 * this.restartUs, RESTART_MAX_US);
    });
    const host = hostOf(process, definition);
    const { start } = definition;
    try {
      const app = await process.call(async () => {
        if (typeof start === 'function') return start.call(definition, host);
        await serve(process, definition);
        return host;
      });
      if (process.isAlive) this.running = { process, host, app: app as App };
      this.trouble = STARTING;
      this.restartUs = RESTART_US;
    } catch (error) {
      if (!this.isKilled) this.trouble = `fails to start: ${messageOf(error)}`;
      process.kill();
      throw error;
    }
  }

  kill(): void {
    this.isKilled = true;
    this.process?.kill();
  }

  restart(): void {
    this.isKilled = false;
    // The supervisor tries again, and `app.recovers` reports an instance that never starts.
    this.start().catch(() => {});
  }
}
