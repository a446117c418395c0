import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import type { MutantSeedRun, SeedTask } from './worker.ts';

/** The first flag is that of a soak's workers. */
const NODE_FLAGS = ['--max-semi-space-size=64', '--max-old-space-size=1536'];

/** Runs seeds in one worker process, and replaces the process if a mutant hangs or kills it. */
export class MutantSeedRunner {
  private child: ChildProcess | undefined = undefined;

  /** @param timeoutMs wall time for one seed */
  constructor(
    private readonly program: string,
    private readonly timeoutMs: number,
  ) {}

  /** Undefined if the seed did not end in time, or ran out of memory. */
  async run(task: SeedTask): Promise<MutantSeedRun | undefined> {
    this.child ??= fork(this.program, { execArgv: NODE_FLAGS, stdio: 'ignore' });
    const { child } = this;
    const ended = new AbortController();
    const end = (): void => ended.abort();
    const timer = setTimeout(end, this.timeoutMs);
    child.once('exit', end).send(task);
    try {
      const [run] = await once(child, 'message', { signal: ended.signal });
      return run as MutantSeedRun;
    } catch {
      this.close();
      return undefined;
    } finally {
      clearTimeout(timer);
      child.off('exit', end);
    }
  }

  close(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }
}
