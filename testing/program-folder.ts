import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { packageRoot } from '../reports/template.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Folder for files that tests share; removed after all tests. */
    readonly programs: string;
  }
}

/** Creates the folder inside the package, where a program finds its version and its pages. */
export default function setUp(project: TestProject): () => void {
  const folder = mkdtempSync(join(packageRoot(), 'node_modules', '.programs-'));
  project.provide('programs', folder);
  return () => rmSync(folder, { recursive: true });
}
