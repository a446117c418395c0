/** The part of `wavetank/json` that describes the output of `preflight`. */

export type { PreflightResult } from './preflight/preflight-command.ts';
