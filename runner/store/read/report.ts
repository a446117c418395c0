/** The reader of `report.json`. Its `schema` tells a sweep and a reproduction from a run. */
import { UsageError } from '../../../base/usage-error.ts';
import type { QuotaReport } from '../../../reports/model/quota-sweep.ts';
import type { Reproduction } from '../../../reports/model/reproduction.ts';
import type { RunReport } from '../../../reports/model/run-report.ts';
import { FILE_LIMITS, readExactly } from '../../settings/read-text.ts';
import { FileFormat, parseJson } from '../file-format.ts';
import {
  reportToFormat2,
  reportToFormat3,
  reproductionToFormat2,
  sweepToFormat2,
} from '../upgrade/report.ts';

export const RUN_REPORT: FileFormat<RunReport> = new FileFormat({
  2: reportToFormat2,
  3: reportToFormat3,
});
export const SWEEP: FileFormat<QuotaReport> = new FileFormat({ 2: sweepToFormat2 });
export const REPRODUCTION: FileFormat<Reproduction> = new FileFormat({ 2: reproductionToFormat2 });

export type SavedReport =
  | { readonly kind: 'run'; readonly report: RunReport }
  | { readonly kind: 'sweep'; readonly report: QuotaReport }
  | { readonly kind: 'reproduction'; readonly report: Reproduction };

/** Lists that every report of a run has. */
const LISTS = ['checks', 'faults', 'plan', 'nodes', 'phases', 'keyOperations'] as const;

/** Throws a `UsageError`. */
export function readAnyReport(path: string): SavedReport {
  const json = jsonIn(path);
  const { schema } = (json ?? {}) as { readonly schema?: unknown };
  if (schema === 'wavetank.quota/1') return { kind: 'sweep', report: SWEEP.upgrade(json, path) };
  if (schema === 'wavetank.reproduce/1')
    return { kind: 'reproduction', report: REPRODUCTION.upgrade(json, path) };
  return { kind: 'run', report: runReportIn(json, path) };
}

/** Throws a `UsageError`, also for the report of a sweep or a reproduction. */
export function readRunReport(path: string): RunReport {
  return runReportIn(jsonIn(path), path);
}

/** Users pass reports around without their folders, so this one is read like a file of theirs. */
function jsonIn(path: string): unknown {
  return parseJson(readExactly('the saved report', path, FILE_LIMITS.report), path);
}

function runReportIn(json: unknown, path: string): RunReport {
  const report = (json ?? {}) as Partial<RunReport>;
  const schema: unknown = report.summary?.schema;
  if (schema !== 'wavetank.run/1') {
    const found = typeof schema === 'string' ? `schema ${schema}` : 'not the report of a run';
    throw new UsageError(`${path}: ${found}, expected wavetank.run/1`);
  }
  const upgraded = RUN_REPORT.upgrade(json, path);
  const missing = LISTS.find((name) => !Array.isArray(upgraded[name]));
  if (missing !== undefined) throw new UsageError(`${path} is damaged: "${missing}" is not a list`);
  return upgraded;
}
