import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { packageRoot } from '../../package-root.ts';
import { packInto } from '../../tools/build/pack.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Folder for files that system tests share; removed after all tests. */
    readonly programs: string;
    /** Path of the packed package, for system tests. */
    readonly tarball: string;
  }
}

/** Packs the package once for all system tests, into the folder that they share. */
export default async function setUp(project: TestProject): Promise<() => void> {
  const folder = mkdtempSync(join(packageRoot(), 'node_modules', '.programs-'));
  project.provide('programs', folder);
  project.provide('tarball', await packInto(folder));
  return () => rmSync(folder, { recursive: true });
}
