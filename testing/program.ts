import { join } from 'node:path';
import { inject } from 'vitest';
import { bundle } from '../tools/build/bundle.ts';

const folder = join(inject('programs'), String(process.pid));

/**
 * The program as users start it, made of today's sources once for all test files that share this
 * process: a start from sources takes six times as long.
 */
export const PROGRAM = join(folder, 'cli.js');

await bundle({ cli: 'cli.ts' }, folder);
