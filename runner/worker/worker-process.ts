import { type ChildProcess, spawn } from 'node:child_process';
import { errorMessageIn } from './error-message-in.ts';
import { setAwakeTimeout } from './long-timer.ts';
import type {
  FinishReason,
  FromWorker,
  RunSoFar,
  Stopped,
  ToWorker,
  Unwritable,
  WorkerAnswer,
  WorkerTask,
} from './task.ts';

/** The command that starts a worker: the executable, and the arguments before `worker`. */
export interface WorkerProgram {
  readonly file: string;
  readonly before: readonly string[];
}

/**
 * This program with its current Node flags, plus a larger young generation, in which most objects
 * of a run die before they are copied.
 */
export function ownProgram(): WorkerProgram {
  const [, script = ''] = process.argv;
  return {
    file: process.execPath,
    before: [...process.execArgv, '--max-semi-space-size=64', script],
  };
}

export interface TaskLimits {
  /** Wall time until the worker is asked to stop, in ms, without the time in suspension. */
  readonly timeoutMs: number;
  /** Wall time between asking the worker to stop and killing it, in ms. */
  readonly graceMs?: number | undefined;
  /** Wall time that a run may take to heal and check once it was asked to finish, in ms. */
  readonly checksMs?: number | undefined;
  /** When aborted, with a {@link FinishReason}, a run ends its workload, heals and checks. */
  readonly finish?: AbortSignal;
  /** When aborted, the worker is asked to stop. */
  readonly stop: AbortSignal;
  /** When aborted, the worker is killed. */
  readonly kill?: AbortSignal | undefined;
  /** Called repeatedly with the progress of the run, 0 to 1. */
  readonly reached?: (part: number, run?: RunSoFar) => void;
}

export type TaskEnd =
  /** `late`: why the task was stopped, if the worker responded only after a time limit. */
  | { readonly kind: 'answered'; readonly answer: WorkerAnswer; readonly late: string | undefined }
  | Unwritable
  /** The process was killed by an external signal, killed after the timeout, or crashed. */
  | {
      readonly kind: 'killed' | 'hung' | 'crashed';
      readonly cause: string;
      readonly stderr: string;
      /** The whole message, if the run could not begin. */
      readonly refusal?: string;
    }
  | Stopped;

/** Time for a stopped worker to check and save its run; wall ms. */
const GRACE_MS = 10_000;
/** The default of `checksMs`. */
const CHECKS_MS = 15 * 60 * 1000;

/** How much of the end of a worker's standard error is kept. */
const STDERR_CHARS = 100_000;

/**
 * A child process that runs one task at a time. Tasks and responses use Node's IPC channel, which
 * closes when either side exits.
 */
export class WorkerProcess {
  tasks = 0;
  residentBytes = 0;
  private readonly child: ChildProcess;
  private readonly gone: Promise<TaskEnd>;
  private stderr = '';
  private answered: (message: FromWorker) => void = () => {};
  private stopTask: () => void = () => {};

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

  /** Never rejects: a worker failure is a result. The process may have exited by then. */
  async perform(task: WorkerTask, limits: TaskLimits): Promise<TaskEnd> {
    const { timeoutMs, graceMs = GRACE_MS, checksMs = CHECKS_MS } = limits;
    const { finish, stop, kill, reached } = limits;
    this.tasks++;
    this.stderr = '';
    let late: string | undefined;
    let cancelKill: (() => void) | undefined;
    const end = (): void => {
      this.send('stop');
      cancelKill ??= setAwakeTimeout(this.kill, graceMs);
    };
    this.stopTask = end;
    const limitTo = (ms: number, cause: string): (() => void) =>
      setAwakeTimeout(() => {
        late ??= cause;
        end();
      }, ms);
    const timeouts = [limitTo(timeoutMs, `no result within ${timeoutMs / 1000} s of wall time`)];
    const finishEarly = (): void => {
      this.send(finish?.reason as FinishReason);
      timeouts.push(limitTo(checksMs, `no result ${checksMs / 1000} s after the workload's end`));
    };
    const answer = new Promise<TaskEnd>((resolve) => {
      this.answered = (message) => {
        if ('reached' in message) return reached?.(message.reached, message.run);
        if ('kind' in message)
          return resolve(message.kind === 'refused' ? refusedWith(message.message) : message);
        this.residentBytes = message.residentBytes;
        resolve({ kind: 'answered', answer: message.answer, late });
      };
    });
    finish?.addEventListener('abort', finishEarly, { once: true });
    stop.addEventListener('abort', end, { once: true });
    kill?.addEventListener('abort', this.kill, { once: true });
    this.send({ task });
    if (finish?.aborted) finishEarly();
    if (stop.aborted) end();
    if (kill?.aborted) this.kill();
    const result = await Promise.race([answer, this.gone]);
    for (const cancel of timeouts) cancel();
    cancelKill?.();
    finish?.removeEventListener('abort', finishEarly);
    stop.removeEventListener('abort', end);
    kill?.removeEventListener('abort', this.kill);
    if (result.kind === 'answered' || result.kind === 'unwritable') return result;
    if (late !== undefined) {
      const cause = `${late}, and the worker ignored the request to stop`;
      return { kind: 'hung', cause, stderr: this.stderr };
    }
    return stop.aborted ? { kind: 'stopped' } : result;
  }

  /** Tells the worker how many processes share the memory of the machine. */
  shareMemoryAmong(jobs: number): void {
    this.send({ jobs });
  }

  /** Stops the running task as its `stop` signal would; resolves when the process has exited. */
  async interrupt(): Promise<void> {
    this.stopTask();
    await this.gone;
  }

  /** Asks an idle worker to disconnect; if the parent did, Node would not emit `close`. */
  async end(): Promise<void> {
    this.send('leave');
    await this.gone;
  }

  private readonly kill = (): void => {
    this.child.kill('SIGKILL');
  };

  /** Does nothing if the process has exited; `gone` reports why. */
  private send(message: ToWorker): void {
    if (this.child.connected) this.child.send(message, () => {});
  }

  private endOf(code: number | null, signal: NodeJS.Signals | null): TaskEnd {
    const { stderr } = this;
    // V8 prints the reason and then aborts with a signal.
    if (/heap out of memory|Array buffer allocation failed/.test(stderr)) {
      return this.crashed('out of memory');
    }
    if (signal === null)
      return this.crashed(errorMessageIn(stderr) ?? `exit code ${code} without output`);
    const guess = signal === 'SIGKILL' ? ' (manually or by the OOM killer)' : '';
    return { kind: 'killed', cause: `killed by ${signal}${guess}`, stderr };
  }

  private crashed(cause: string): TaskEnd {
    return { kind: 'crashed', cause, stderr: this.stderr };
  }
}

function refusedWith(refusal: string): TaskEnd {
  const [cause = ''] = refusal.split('\n');
  return { kind: 'crashed', cause, stderr: refusal, refusal };
}
