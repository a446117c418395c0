/**
 * `wavetank/json`: the types of `--json` output, and of the lines of histories and results logs.
 * Their comments are the reference of these formats. The build adds the types in the
 * `json-output.ts` of each extension.
 */

export type { Op } from '../checker/history.ts';
export type { ResultComparison } from '../reports/model/comparison.ts';
export type { DocumentedSummary } from '../reports/model/coverage.ts';
export type { QuotaReport } from '../reports/model/quota-sweep.ts';
export type { RepeatedFindings } from '../reports/model/repeated-findings.ts';
export type { Reproduction } from '../reports/model/reproduction.ts';
export type { ShrinkReport } from '../reports/model/shrink-report.ts';
export type { ReplayAnswer } from '../runner/run/replay.ts';
export type { SeedResult } from '../runner/soak/folder/seed-result.ts';
export type { SoakReport } from '../runner/soak/summary/soak-report.ts';
export type { CheckReport } from './check/check-command.ts';
