import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll } from 'vitest';
import { packageRoot } from '../../package-root.ts';

/** Writes the files of a project, and returns the path of the first one. */
export type WriteProject = (name: string, files: Readonly<Record<string, string>>) => string;

/** Projects that can use this repository's packages, and are removed after the test file. */
export function temporaryProjects(): WriteProject {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'wavetank-projects-')));
  symlinkSync(join(packageRoot(), 'node_modules'), join(root, 'node_modules'), 'junction');
  afterAll(() => rmSync(root, { recursive: true }));
  return (name, files) => {
    const paths = Object.entries(files).map(([file, text]) => {
      const path = join(root, name, file);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
      return path;
    });
    return paths[0] ?? '';
  };
}
