import { builtFile } from '../../package-root.ts';

/**
 * The program as users run it; `setup/current-build.ts` builds it from the current sources.
 * Starting it from source takes six times as long.
 */
export const PROGRAM = builtFile('cli.js');
