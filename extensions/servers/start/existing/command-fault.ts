import { setTimeout as sleep } from 'node:timers/promises';
import {
  FAULT_KINDS,
  type FaultKind,
  type FaultName,
} from '../../../../nemesis/faults/fault-kinds.ts';
import type { ArmedFault, NotNow } from '../../../../nemesis/inject/index.ts';
import type { HealthProbe } from '../../connect/health-probe.ts';
import { type CommandResult, runCommand, type UserCommand } from './run-command.ts';
import type { UndoCommand, UndoJournal } from './undo-journal.ts';

/** A short fault is extended by at most this much, until the health probe has noticed it. */
const OBSERVATION_MS = 3_000;
/** A fault without an undo command counts as over after this time, even if it was not observed. */
const UNOBSERVED_MS = 60_000;
/** Time for a server to respond again after its undo: one that restarts, and one that resumes. */
const RESTART_MS = 300_000;
const RESUME_MS = 30_000;
/** Time for the health probe to show that a failed undo had nothing to undo. */
const PROBE_MS = 1_500;
const UNDO_ATTEMPTS = 3;
const RETRY_MS = 1000;

export interface CommandFaultOptions {
  readonly fault: FaultName;
  readonly server: string;
  readonly do: UserCommand;
  /** Absent for a fault that ends on its own. */
  readonly undo: UndoCommand | undefined;
  readonly probe: HealthProbe;
  readonly journal: UndoJournal;
  /** Registers the fault as started, or returns why it cannot start now. */
  admit(fault: CommandFault): NotNow | undefined;
  /** Whether any fault, this or another, can still explain why a server does not respond. */
  isOutageExpected(): boolean;
  log(line: string): void;
}

/**
 * A fault that the user's commands inject and undo. If it stops the server, it takes effect only
 * when the health probe observes that; otherwise only the command's exit code is known.
 */
export class CommandFault implements ArmedFault {
  readonly hit: string;
  readonly stopsServer: boolean;
  private readonly impact: FaultKind['impact'];
  private stage: 'armed' | 'attempted' | 'injected' | 'undone' = 'armed';
  private pending: Promise<unknown> | undefined = undefined;
  private startedMs = Number.POSITIVE_INFINITY;
  private injectedMs = Number.NEGATIVE_INFINITY;
  private undoneMs = Number.POSITIVE_INFINITY;
  private wasObserved = false;
  private hasRecovered = false;
  private injection: CommandResult | undefined = undefined;
  private undoAttempts = 0;
  private error = '';

  constructor(private readonly options: CommandFaultOptions) {
    this.hit = options.server;
    this.impact = FAULT_KINDS[options.fault].impact;
    this.stopsServer = this.impact === 'down' || this.impact === 'unresponsive';
  }

  get isUndone(): boolean {
    return this.stage === 'undone';
  }

  /** Whether this fault can still explain why a server does not respond. */
  get mayCauseOutage(): boolean {
    return !this.hasRecovered && !this.isRecoveryOverdue;
  }

  inject(): NotNow | undefined {
    const { probe, journal, undo } = this.options;
    if (!probe.isHealthy) return `${this.hit} was not responding before the fault`;
    const refusal = this.options.admit(this);
    if (refusal !== undefined) return refusal;
    if (undo !== undefined) journal.add(undo);
    this.startedMs = performance.now();
    this.stage = 'attempted';
    this.inBackground(async () => {
      this.injection = await this.run('do', this.options.do);
      if (this.injection.failure !== undefined) return;
      this.stage = 'injected';
      this.injectedMs = performance.now();
    });
    return undefined;
  }

  heal(): void {
    if (this.isUndone || this.pending !== undefined || this.hasUndoFailed) return;
    if (!this.isActive() && performance.now() < this.injectedMs + OBSERVATION_MS) return;
    this.inBackground(() => this.undo());
  }

  isActive(): boolean {
    this.wasObserved ||= this.stopsServer ? this.isOutageObserved() : this.stage === 'injected';
    return this.wasObserved;
  }

  isOver(): boolean {
    const { probe, undo } = this.options;
    if (!this.isUndone || !probe.isHealthySince(this.undoneMs)) return false;
    const hasEnded = undo !== undefined || this.error !== '' || this.isActive();
    this.hasRecovered ||= hasEnded || performance.now() > this.startedMs + UNOBSERVED_MS;
    return this.hasRecovered;
  }

  isHopeless(): boolean {
    return this.hasUndoFailed || !this.options.isOutageExpected();
  }

  trouble(): string {
    if (!this.isRecoveryOverdue) return this.error;
    const after = this.options.undo === undefined ? 'the fault' : 'its undo command';
    return `no response within ${this.recoveryMs / 1000} s of ${after}: ${this.options.probe.lastError}`;
  }

  effect(): string {
    return this.stopsServer || !this.isActive()
      ? ''
      : 'known only from the exit code of its command';
  }

  /** Undoes the fault at the end of the run; resolves to a warning if it may still be active. */
  async restore(): Promise<string | undefined> {
    await this.pending;
    if (this.stage === 'armed') return undefined;
    while (!this.isUndone && !this.hasUndoFailed) {
      if (this.undoAttempts > 0) await sleep(RETRY_MS);
      await this.undo();
    }
    const fault = `${this.options.fault} ${this.hit}`;
    if (!this.isUndone) return `${fault} is still active: ${this.error}; the next start retries`;
    if (this.injection?.timeout === undefined) return undefined;
    return this.injection.timeout === 'survived'
      ? `${fault} timed out, and its command could not be killed; the next start undoes it again`
      : `${fault} timed out and was killed; anything it started on another machine may still run`;
  }

  private get isRecoveryOverdue(): boolean {
    return performance.now() > this.undoneMs + this.recoveryMs;
  }

  private get recoveryMs(): number {
    const resumes = this.impact === 'unresponsive' && this.options.undo !== undefined;
    return resumes ? RESUME_MS : RESTART_MS;
  }

  private get hasUndoFailed(): boolean {
    return !this.isUndone && this.undoAttempts >= UNDO_ATTEMPTS;
  }

  private async undo(): Promise<void> {
    const { undo, journal } = this.options;
    const result = undo && (await this.run('undo', undo));
    if (result?.failure !== undefined && !(await this.wasNothingToUndo())) {
      // A command that hung once is not waited for again.
      this.undoAttempts += result.timeout === undefined ? 1 : UNDO_ATTEMPTS;
      return;
    }
    this.stage = 'undone';
    this.undoneMs = performance.now();
    if (undo !== undefined && this.injection?.timeout !== 'survived') journal.remove(undo);
  }

  /** Commands such as `docker unpause` fail on a server that is not affected. */
  private async wasNothingToUndo(): Promise<boolean> {
    if (this.stopsServer) return this.options.probe.becomesHealthy(PROBE_MS, performance.now());
    return this.stage === 'attempted' && this.injection?.timeout === undefined;
  }

  private inBackground(work: () => Promise<void>): void {
    this.pending = work()
      .catch((error: Error) => {
        this.error = error.message;
      })
      .finally(() => {
        this.pending = undefined;
      });
  }

  private async run(key: 'do' | 'undo', command: UserCommand): Promise<CommandResult> {
    const { fault, journal, log } = this.options;
    const result = await runCommand(command, journal.folder);
    for (const line of result.lines) log(`${fault}: ${line}`);
    if (result.failure !== undefined) {
      this.error = `${key} failed: ${result.failure}`;
      log(`${fault}: ${this.error}`);
    }
    return result;
  }

  private isOutageObserved(): boolean {
    const { downtimes, isOverdue } = this.options.probe;
    // A slow response is evidence of a pause, but not of a kill.
    if (this.impact === 'unresponsive' && this.stage === 'injected' && isOverdue) return true;
    return downtimes.some(({ untilMs = Number.POSITIVE_INFINITY }) => untilMs > this.startedMs);
  }
}
