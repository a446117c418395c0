import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { temporaryFolder as temporaryFolderOfProduct } from '../../runner/store/claim/temporary-folders.ts';

/** An empty folder that is removed when the test ends. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Like `temporaryFolder`, but Wavetank takes its content for its own, as in the folder of a run. */
export function ownFolder(): string {
  const folder = temporaryFolderOfProduct('bench');
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
