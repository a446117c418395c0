import { join } from 'node:path';
import { inject } from 'vitest';
import { bundle } from '../tools/build/bundle.ts';

const folder = join(inject('programs'), String(process.pid));

/**
 * The program as users run it, bundled from the current sources once per test process. Starting it
 * from source takes six times as long.
 */
export const PROGRAM = join(folder, 'cli.js');

await bundle({ cli: 'cli.ts' }, folder);
