/** Fails a test if a process of the program that it has started prints advice that is refused. */

import { afterAll, afterEach } from 'vitest';
import { takeChildOutputs } from '../advice/child-output.ts';

async function checkChildren(): Promise<void> {
  for (const { args, texts } of takeChildOutputs()) {
    // Tests of the core start no process, and need not load the commands.
    const { assertAdviceIsAccepted } = await import('../advice/accepted-advice.ts');
    assertAdviceIsAccepted(texts(), args);
  }
}

afterEach(checkChildren);
afterAll(checkChildren);
