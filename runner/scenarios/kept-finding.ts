/**
 * The file in which `shrink --keep` saves a finding of a real TiDB, and which its scenario names as
 * its script. Plain SQL would not do, because a finding may need a KILL, a cursor or a setting of
 * the server. The keys are those of a finding in the JSON of a run.
 */

import { stringify } from 'yaml';
import { z } from 'zod';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import {
  PROTOCOLS,
  QUOTA_OUTCOMES,
  type Scenario,
  SECOND_EVENTS,
} from '../../checker/contract/scenario.ts';
import { FINDING_KINDS } from '../../rules/identity.ts';
import { readCheckedYaml } from '../settings/checked-yaml.ts';
import { FINDING_SUFFIX } from '../settings/read-scripts.ts';
import { FILE_LIMITS, readText } from '../settings/read-text.ts';

export interface KeptFinding
  extends Pick<ContractFinding, 'signature' | 'kind' | 'rate' | 'output'> {
  /** Whether its statement had met a memory limit, without which a pass would show nothing. */
  readonly needsBreach: boolean;
  readonly scenario: Scenario;
}

const TEXTS = z.array(z.string());
const NUMBER = z.preprocess(
  (given) => (typeof given === 'bigint' ? Number(given) : given),
  z.number().nonnegative(),
);
const MARK = z.literal(true).optional();

const ON_BASE = z.strictObject({
  outcome: z.enum(QUOTA_OUTCOMES),
  quotaBytes: NUMBER,
  operators: TEXTS,
  escapes: MARK,
  holdsMore: MARK,
  errorCode: NUMBER.optional(),
  figure: z
    .strictObject({
      name: z.enum(['memory', 'disk', 'seconds']),
      operator: z.string().optional(),
      value: NUMBER,
      limit: NUMBER,
    })
    .optional(),
});

/** The type makes a new field of a scenario fail to compile until it is listed here. */
const STEPS: Record<Exclude<keyof Scenario, 'lacksRows' | 'savedRows'>, z.ZodType> = {
  server: z
    .strictObject({ tmpStorageQuotaBytes: NUMBER.optional(), globals: TEXTS.optional() })
    .optional(),
  isScript: MARK,
  setup: TEXTS,
  settings: TEXTS,
  past: TEXTS,
  sql: z.string(),
  referenceSql: z.string().optional(),
  isOrdered: z.boolean().optional(),
  contents: z.string().optional(),
  protocol: z.enum(PROTOCOLS).optional(),
  quotaBytes: NUMBER,
  quotaSource: z.enum(['global variable', 'MEMORY_QUOTA', 'SET_VAR', 'binding']).optional(),
  executions: NUMBER.optional(),
  event: z.enum(SECOND_EVENTS).optional(),
  eventAt: NUMBER.optional(),
  onBase: ON_BASE.optional(),
  mustSpill: z.string().optional(),
  mustCancel: MARK,
};

const KEPT_FINDING = z.strictObject({
  signature: z.string(),
  kind: z.enum(FINDING_KINDS),
  rate: z.strictObject({ failed: NUMBER, of: NUMBER }).optional(),
  needsBreach: z.boolean(),
  output: z.strictObject({ rows: NUMBER, checksumOf: TEXTS.optional() }).optional(),
  scenario: z.strictObject(STEPS),
}) as unknown as z.ZodType<KeptFinding>;

export function writeKeptFinding(finding: ContractFinding & { scenario: Scenario }): string {
  const { signature, kind, rate, output, scenario, circumstances = [] } = finding;
  // A statement that needs more memory than on its base exceeds no quota once it is fixed.
  const needsBreach = circumstances.includes('memory limit') && scenario.onBase === undefined;
  const kept = { signature, kind, rate, needsBreach, output, scenario };
  return stringify(kept, { lineWidth: 0, aliasDuplicateObjects: false });
}

/** Throws a `UsageError` with the line of each problem. */
export function readKeptFinding(file: string): KeptFinding {
  return readCheckedYaml(file, readText('--scripts', file, FILE_LIMITS.plan), KEPT_FINDING).value;
}

/** The first of the scripts that is such a file. */
export function keptFindingAmong(scripts: readonly string[] = []): string | undefined {
  return scripts.find((path) => path.endsWith(FINDING_SUFFIX));
}
