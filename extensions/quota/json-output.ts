/** The part of `wavetank/json` that describes the output of `reproduce --target`. */

export type { ServerReproduction } from './reproduce/on-server.ts';
