/**
 * Responses of PD a186e0cc61, with four TiKV v8.5.5, and the commit metrics of TiDB 9a5c8821c6.
 * They were recorded while the ledger, table 120, ran on `--target=local` under PD's schedulers.
 * `failpoints.txt` has lines that the same TiDB logged under `fault_points`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PdRegion } from '../connect/pd-api.ts';

export function recorded(file: string): string {
  return readFileSync(join(import.meta.dirname, 'recorded', file), 'utf8');
}

/** Undefined if there is no such recording. */
export function recordedOfPd(wanted: string): unknown {
  const entries = recorded('pd.ndjson')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return entries.find(({ name }) => name === wanted)?.body;
}

export function recordedRegions(name: string): PdRegion[] {
  return (recordedOfPd(name) as { regions: PdRegion[] }).regions;
}

/** The first recorded line of TiDB's failpoints that matches. */
export function recordedFiring(pattern: RegExp): string {
  return recorded('failpoints.txt')
    .split('\n')
    .find((line) => pattern.test(line)) as string;
}
