import { type RunnerTask, type RunnerTestSuite, TestRunner } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** Command that installs the program for lack of which the test or suite was skipped. */
    installCommand?: string;
  }
}

/**
 * The only way in which a test is skipped: it, or a `beforeAll` hook of its suite, threw
 * `MissingProgram` (see `programs/system-package.ts`).
 */
export default class SkippingRunner extends TestRunner {
  override onAfterRunTask(test: RunnerTask): void {
    skipIfProgramIsMissing(test);
    super.onAfterRunTask(test);
  }

  override async onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    skipIfProgramIsMissing(suite);
    await super.onAfterRunSuite(suite);
  }
}

/** Only the first error counts: later ones come from cleaning up what was never started. */
function skipIfProgramIsMissing({ result, meta }: RunnerTask): void {
  const [error] = result?.errors ?? [];
  if (result === undefined || error?.name !== 'MissingProgram') return;
  meta.installCommand = error.message;
  result.state = 'skip';
  delete result.errors;
}
