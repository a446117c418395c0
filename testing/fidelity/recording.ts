import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The end of a statement, as its client saw it. */
export interface Observation {
  readonly atSeconds: number;
  readonly statement: string;
  /** `ok`, `connection lost`, or `ERR` with the code and the message. */
  readonly outcome: string;
  readonly seconds: number;
}

/** An error without details ends in a colon, which the simulation omits. */
const LINE = /^ *([\d.]+) (\w+) (.+?):? +after ([\d.]+)$/gm;

export function readRecorded(file: string): string {
  return readFileSync(join(import.meta.dirname, 'recorded', file), 'utf8');
}

export function realObservations(name: string): Observation[] {
  return [...readRecorded(`${name}.txt`).matchAll(LINE)].map(
    ([, at, statement = '', outcome = '', seconds]) => ({
      atSeconds: Number(at),
      statement,
      outcome,
      seconds: Number(seconds),
    }),
  );
}
