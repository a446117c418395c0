import { setTimeout as sleep } from 'node:timers/promises';
import type { ArmedFault, NotNow } from '../../../nemesis/inject/index.ts';
import type { Pulse } from '../pulse.ts';
import type { Owed, OwedCommands } from './owed-commands.ts';
import { type Command, runCommand } from './run-command.ts';

/** Faults under which a server does not answer; of all others only the command can tell. */
const SILENCING: ReadonlySet<string> = new Set(['kill', 'power_cut', 'pause', 'clog']);
/** Time after which a fault that ends by itself is over even if nobody saw it. */
const UNSEEN_MS = 60_000;
/** Time in which a server comes back once its fault is undone. */
const RECOVERY_MS = 120_000;
/** Attempts to undo a fault, a second apart: during the run, and at its end. */
const ATTEMPTS = 30;
const LAST_ATTEMPTS = 3;
const AGAIN_MS = 1000;

export interface ServerFault {
  readonly fault: string;
  readonly hit: string;
  readonly do: Command;
  /** Absent for a fault that ends by itself. */
  readonly undo: Owed | undefined;
  readonly pulse: Pulse;
  readonly owed: OwedCommands;
  /** Why it cannot begin now, if it cannot. */
  begin(fault: CommandFault): NotNow | undefined;
  log(line: string): void;
}

/** A fault that commands do and undo. Whether it worked is seen from outside where it can be. */
export class CommandFault implements ArmedFault {
  readonly hit: string;
  readonly silences: boolean;
  private work: Promise<unknown> | undefined = undefined;
  private begunMs = Number.POSITIVE_INFINITY;
  private stage: 'waiting' | 'failed' | 'done' | 'undone' = 'waiting';
  private undoneMs = Number.POSITIVE_INFINITY;
  private attempts = 0;
  private failure = '';

  constructor(private readonly planned: ServerFault) {
    this.hit = planned.hit;
    this.silences = SILENCING.has(planned.fault);
  }

  inject(): NotNow | undefined {
    const { pulse, owed, undo } = this.planned;
    if (!pulse.answers) return `${this.hit} did not answer before`;
    const refusal = this.planned.begin(this);
    if (refusal !== undefined) return refusal;
    if (undo !== undefined) owed.add(undo);
    this.begunMs = performance.now();
    this.stage = 'failed';
    this.work = this.doNext(async () => {
      if (await this.run(this.planned.do)) this.stage = 'done';
    });
    return undefined;
  }

  get isUndone(): boolean {
    return this.stage === 'undone';
  }

  get isLongOver(): boolean {
    return performance.now() > this.undoneMs + RECOVERY_MS;
  }

  heal(): void {
    if (!this.isUndone) this.work ??= this.doNext(() => this.undo());
  }

  inForce(): boolean {
    return this.silences ? this.wasSilent() : this.stage === 'done';
  }

  isOver(): boolean {
    if (this.stage !== 'undone' || !this.planned.pulse.answers) return false;
    const isOld = performance.now() > this.begunMs + UNSEEN_MS;
    return this.planned.undo !== undefined || this.failure !== '' || this.wasSilent() || isOld;
  }

  isHopeless(): boolean {
    return this.attempts >= ATTEMPTS;
  }

  trouble(): string {
    return this.failure;
  }

  /** Undoes it at the end of the run, if that is still to be done; answers whether it is. */
  async settle(): Promise<boolean> {
    await this.work;
    if (this.stage === 'waiting' || this.stage === 'undone') return true;
    for (let left = LAST_ATTEMPTS; left > 0; left--) {
      if (await this.undo()) return true;
      await sleep(AGAIN_MS);
    }
    return false;
  }

  private async undo(): Promise<boolean> {
    const { undo, pulse, owed } = this.planned;
    this.attempts++;
    const worked = undo === undefined || (await this.run(undo));
    // There may have been nothing to undo.
    if (!worked && !(this.silences ? pulse.answers : this.stage === 'failed')) return false;
    this.stage = 'undone';
    this.undoneMs = performance.now();
    if (undo !== undefined) owed.paid(undo);
    return true;
  }

  private async doNext(work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.failure = (error as Error).message;
    }
    this.work = undefined;
  }

  private async run(command: Command): Promise<boolean> {
    const { fault, owed, log } = this.planned;
    const { failure, lines } = await runCommand(command, owed.folder);
    for (const line of lines) log(`${fault}: ${line}`);
    if (failure === undefined) return true;
    log(`${fault}: ${failure}`);
    this.failure = failure;
    return false;
  }

  private wasSilent(): boolean {
    const { silences, isLate } = this.planned.pulse;
    if (this.stage === 'done' && isLate) return true;
    return silences.some(({ untilMs = Number.POSITIVE_INFINITY }) => untilMs > this.begunMs);
  }
}
