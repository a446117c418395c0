import { type ChildProcess, spawn } from 'node:child_process';
import { setLongTimeout } from './long-timer.ts';
import type { FromWorker, ToWorker, Unwritable, WorkerAnswer, WorkerTask } from './task.ts';

/** Command that starts a worker: the program and the arguments before its own. */
export interface WorkerProgram {
  readonly file: string;
  readonly before: readonly string[];
}

/**
 * This very program, with the flags of Node that it was started with, and the one that a run gains
 * most by: short-lived objects die before they are copied.
 */
export function ownProgram(): WorkerProgram {
  const [, script = ''] = process.argv;
  return {
    file: process.execPath,
    before: [...process.execArgv, '--max-semi-space-size=64', script],
  };
}

export interface TaskLimits {
  /** Wall time until the worker is asked to end, in ms. */
  readonly timeoutMs: number;
  /** Wall time between asking it to end and killing it, in ms. */
  readonly graceMs: number;
  /** Asks it to end when aborted. */
  readonly stop: AbortSignal;
  /** Kills it when aborted. */
  readonly kill?: AbortSignal;
  /** The report of a run leaves out what takes time, since nobody reads it. */
  readonly isBrief?: boolean;
  /** Told again and again how far a run is: 0 to 1. */
  readonly reached?: (part: number) => void;
}

export type TaskEnd =
  /** `late`: only after its time was over, and it was asked to end. */
  | { readonly kind: 'answered'; readonly answer: WorkerAnswer; readonly late: boolean }
  | Unwritable
  /** Its process ended by a signal of others, by us since its time was over, or by itself. */
  | {
      readonly kind: 'killed' | 'hung' | 'crashed';
      readonly cause: string;
      readonly stderr: string;
    }
  /** Its process was ended by us because we were to stop. */
  | { readonly kind: 'stopped' };

/** Length up to which the end of a worker's standard error is kept. */
const STDERR_CHARS = 100_000;

/**
 * A process that does one task after another, each given and answered over the channel that Node
 * makes between parent and child: it closes when one of the two is gone, for any reason.
 */
export class WorkerProcess {
  tasks = 0;
  residentBytes = 0;
  private readonly child: ChildProcess;
  private readonly gone: Promise<TaskEnd>;
  private stderr = '';
  private answered: (message: FromWorker) => void = () => {};

  constructor(program: WorkerProgram) {
    const stdio = ['ignore', 'ignore', 'pipe', 'ipc'] as const;
    this.child = spawn(program.file, [...program.before, 'worker'], { stdio: [...stdio] });
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.stderr = (this.stderr + text).slice(-STDERR_CHARS);
    });
    this.child.on('message', (message: FromWorker) => this.answered(message));
    this.gone = new Promise((resolve) => {
      this.child.on('error', (error) => resolve(this.crashed(error.message)));
      this.child.on('close', (code, signal) => resolve(this.endOf(code, signal)));
    });
  }

  /** Never rejects: a worker that fails is a result, too. Its process may be gone then. */
  async perform(task: WorkerTask, limits: TaskLimits): Promise<TaskEnd> {
    const { timeoutMs, graceMs, stop, kill, reached } = limits;
    this.tasks++;
    this.stderr = '';
    let late = false;
    let killer: NodeJS.Timeout | undefined;
    const end = (): void => {
      this.send('stop');
      killer ??= setTimeout(this.kill, graceMs);
    };
    const cancelTimeout = setLongTimeout(() => {
      late = true;
      end();
    }, timeoutMs);
    const answer = new Promise<TaskEnd>((resolve) => {
      this.answered = (message) => {
        if ('reached' in message) return reached?.(message.reached);
        if ('kind' in message) return resolve(message);
        this.residentBytes = message.residentBytes;
        resolve({ kind: 'answered', answer: message.answer, late });
      };
    });
    stop.addEventListener('abort', end, { once: true });
    kill?.addEventListener('abort', this.kill, { once: true });
    this.send({ task });
    if (stop.aborted) end();
    if (kill?.aborted) this.kill();
    const result = await Promise.race([answer, this.gone]);
    cancelTimeout();
    clearTimeout(killer);
    stop.removeEventListener('abort', end);
    kill?.removeEventListener('abort', this.kill);
    if (result.kind === 'answered' || result.kind === 'unwritable') return result;
    if (late) return { kind: 'hung', cause: tookTooLong(timeoutMs), stderr: this.stderr };
    return stop.aborted ? { kind: 'stopped' } : result;
  }

  /** Has an idle worker close the channel: closed on this side, its end would not be reported. */
  async end(): Promise<void> {
    this.send('leave');
    await this.gone;
  }

  private readonly kill = (): void => {
    this.child.kill('SIGKILL');
  };

  /** To a process that is gone nothing can be said; how it went is told by `gone`. */
  private send(message: ToWorker): void {
    if (this.child.connected) this.child.send(message, () => {});
  }

  private endOf(code: number | null, signal: NodeJS.Signals | null): TaskEnd {
    const { stderr } = this;
    // The engine gives up with a signal of its own, after it has said why.
    if (/heap out of memory|Array buffer allocation failed/.test(stderr)) {
      return this.crashed('out of memory');
    }
    if (signal === null) return this.crashed(whatItSaid(stderr) ?? `exit code ${code} and no word`);
    const guess = signal === 'SIGKILL' ? ', by hand or by a system short of memory' : '';
    return { kind: 'killed', cause: `killed by ${signal}${guess}`, stderr };
  }

  private crashed(cause: string): TaskEnd {
    return { kind: 'crashed', cause, stderr: this.stderr };
  }
}

function tookTooLong(timeoutMs: number): string {
  return `no result within ${timeoutMs / 1000} s of wall time, and it did not end when asked to`;
}

/** The line of standard error that says most: the message of an error, or else the last line. */
function whatItSaid(stderr: string): string | undefined {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const message = lines.find((line) => /^(wavetank: cannot|Uncaught|\w*Error\b)/.test(line.trim()));
  return (message ?? lines.at(-1))?.trim();
}
