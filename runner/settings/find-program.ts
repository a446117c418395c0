import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';

/** The absolute path of a program, as a shell would find it. */
export function findProgram(program: string, searchPath?: string, cwd = ''): string | undefined {
  const { PATH = '' } = process.env;
  const folders = program.includes('/') ? [''] : (searchPath ?? PATH).split(delimiter);
  return folders.map((folder) => resolve(cwd, folder, program)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
