import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { RunFiles } from '../../reports/drawing/page-data.ts';
import { FILE_LIST } from '../store/claim/file-list.ts';
import { FILES } from '../store/run-folder.ts';

const INDEX = 'index.html';
const SOAK_RECORD = 'soak.json';
/** A run is two folders below its store, and up to four more inside a soak or a shrunk run. */
const ANCESTORS = [2, 3, 4, 5, 6].map((depth) => '../'.repeat(depth));
/** The title of a page is within this many bytes of its start. */
const HEAD_BYTES = 2048;

/** The files that the page of a run links to, relative to its folder. */
export function filesOf(folder: string, willHaveJunit: boolean): RunFiles {
  const logs = join(folder, FILES.logs);
  const listed = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
  // The JUnit file is written after the page.
  const names = new Set([
    ...listed.map(({ name }) => name),
    ...(willHaveJunit ? [FILES.junit] : []),
  ]);
  names.delete(FILE_LIST);
  const index = indexOf(folder);
  // The page of a soak may be written after that of its seed.
  const soak = ANCESTORS.find((path) => existsSync(join(folder, path, SOAK_RECORD)));
  return {
    logs: (existsSync(logs) ? readdirSync(logs).sort() : []).map((name) => `${FILES.logs}/${name}`),
    others: [...names].filter((name) => !/^\.|\.(?:html|new)$/.test(name)).sort(),
    ...(index !== undefined && { index }),
    ...(soak !== undefined && { soak: soak + FILES.html }),
  };
}

/** The nearest index page above a run. The project around a store may have an index.html, too. */
function indexOf(folder: string): string | undefined {
  const paths = ANCESTORS.map((path) => path + INDEX);
  return paths.find((path) => headOf(join(folder, path)).includes('Wavetank</title>'));
}

/** Empty if the file cannot be read. */
function headOf(path: string): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const head = new Uint8Array(HEAD_BYTES);
    return new TextDecoder().decode(head.subarray(0, readSync(file, head)));
  } catch {
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
