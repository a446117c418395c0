import { vi } from 'vitest';

/** This is generous, because a busy machine is no failure, but well below the limit of a system test. */
const LIMIT_MS = 300_000;

/**
 * Waits for a condition, and names it if it never holds. Unlike `expect.poll`, it also works in hooks
 * and in concurrent tests.
 */
export async function until(condition: () => unknown, interval = 20): Promise<void> {
  await vi.waitUntil(condition, { timeout: LIMIT_MS, interval }).catch((cause: unknown) => {
    throw new Error(`the test has waited in vain for ${condition}`, { cause });
  });
}
