import { ER } from '../../../base/error-codes.ts';
import { BYTE_UNITS, formatByteSize } from '../../../base/size.ts';
import type { Costs } from '../../shared/costs.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import type { Variable } from './catalog.ts';
import { clamped, truncated, type VariableValidator, wrongValue } from './checks.ts';
import { type Domain, parseDomain } from './domain.ts';

/** Overrides of a variable's catalog entry. */
type Override = Partial<Pick<Variable, 'value' | 'domain'>>;

/** A positive memory size is raised to at least this many bytes. */
const MIN_MEMORY = 128;

const ANY_AMOUNT = parseDomain('int -1..9223372036854775807');
const FRACTION = parseDomain('float 0..1');
/** The effective range depends on the GC trigger; see `checkTuner`. */
const TUNER = parseDomain('float 0..18446744073709551615');

const QUOTA: Domain = {
  ...ANY_AMOUNT,
  check(name, value, context) {
    const checked = ANY_AMOUNT.check(name, value, context);
    return isBelowMinimum(Number(checked.text)) ? clamped(name, value, `${MIN_MEMORY}`) : checked;
  },
};

function isBelowMinimum(bytes: number): boolean {
  return bytes > 0 && bytes < MIN_MEMORY;
}

/**
 * Catalog overrides for the memory variables: default sizes shrink with the scale, and some
 * variables have custom checks.
 */
export function memoryVariables(profile: Profile, costs: Costs): ReadonlyMap<string, Override> {
  const quota = { value: String(costs.memQuotaBytes) };
  if (profile.memory.serverLimit === 'none') return new Map([['tidb_mem_quota_query', quota]]);
  const checkLimit: VariableValidator = (name, value) => {
    const limit = parseMemoryLimit(value, costs, profile.memory.serverLimit === 'v8');
    if (limit === undefined) throw new SqlError(ER.TRUNCATED_WRONG_VALUE, truncated(name, value));
    return limit.raised ? clamped(name, value, limit.text) : { text: limit.text };
  };
  return new Map<string, Override>([
    ['tidb_mem_quota_query', { ...quota, domain: QUOTA }],
    ['tidb_server_memory_limit', { domain: { kind: 'text', check: checkLimit } }],
    [GC_TRIGGER, { domain: { kind: 'text', check: checkTrigger } }],
    [GC_TUNER, { domain: { ...TUNER, check: checkTuner } }],
    [
      'tidb_server_memory_limit_sess_min_size',
      { value: String(costs.serverLimitSessMinBytes), domain: { kind: 'text', check: checkSize } },
    ],
  ]);
}

/** Accepts bytes, or a number with a unit. Anything else fails with Go's parse error. */
const checkSize: VariableValidator = (name, value) => {
  const bytes = parseByteSize(value, true);
  if (bytes === undefined) {
    throw new SqlError(ER.UNKNOWN_ERROR, `strconv.ParseUint: parsing "${value}": invalid syntax`);
  }
  return isBelowMinimum(bytes) ? clamped(name, value, `${MIN_MEMORY}`) : { text: String(bytes) };
};

/**
 * Two fractions of the server limit: GC is forced at the trigger, and runs more often from the
 * tuner threshold on, which must be lower.
 */
const GC_TRIGGER = 'tidb_server_memory_limit_gc_trigger';
const GC_TUNER = 'tidb_gogc_tuner_threshold';
const TRIGGER_RANGE = [0.51, 1] as const;
const MIN_GAP = 0.05;

/** `0.8` or `80%`. */
const checkTrigger: VariableValidator = (name, value, context) => {
  const percent = /^([1-9]\d?)%$/.exec(value)?.[1];
  const part = percent === undefined ? Number(value) : Number(percent) / 100;
  if (value.trim() === '' || Number.isNaN(part)) {
    throw new SqlError(ER.UNKNOWN_ERROR, `strconv.ParseFloat: parsing "${value}": invalid syntax`);
  }
  if (part < TRIGGER_RANGE[0] || part > TRIGGER_RANGE[1]) throw wrongValue(name, value);
  if (part < Number(context.get(GC_TUNER)) + MIN_GAP) {
    throw new SqlError(
      ER.UNKNOWN_ERROR,
      `${GC_TRIGGER} should be greater than ${GC_TUNER} + ${MIN_GAP}`,
    );
  }
  return { text: String(part) };
};

const checkTuner: VariableValidator = (name, value, context) => {
  const checked = FRACTION.check(name, value, context);
  if (Number(context.get(GC_TRIGGER)) < Number(checked.text) + MIN_GAP) {
    throw new SqlError(
      ER.UNKNOWN_ERROR,
      `${GC_TUNER} should be less than ${GC_TRIGGER} - ${MIN_GAP}`,
    );
  }
  return checked;
};

/**
 * Parses `tidb_server_memory_limit`: a percentage of the machine's memory (`80%`), bytes, or a
 * number with a unit; undefined for anything else. 0 means no limit. A limit below the minimum is
 * raised; `text` is the value to store. Source: TiDB `sessionctx/variable/varsutil.go`,
 * `parseMemoryLimit`.
 *
 * @param binaryUnits also accept `KiB` to `TiB` (v8)
 */
export function parseMemoryLimit(text: string, costs: Costs, binaryUnits: boolean) {
  const { memoryBytes, leastServerLimitBytes: least } = costs;
  const bytes = percentage(text, memoryBytes) ?? parseByteSize(text, binaryUnits);
  if (bytes === undefined) return undefined;
  if (bytes === 0 || bytes >= least) return { bytes, text, raised: false };
  return { bytes: least, text: formatByteSize(least), raised: true };
}

/** Parses `1024`, `200MB` or, with binary units, `200MiB` into bytes; undefined if invalid. */
function parseByteSize(text: string, binaryUnits: boolean): number | undefined {
  const match = /^(\d+)([KMGT](i?)B)?$/.exec(text);
  if (match === null || (match[3] === 'i' && !binaryUnits)) return undefined;
  const unit = match[2]?.replace('i', '');
  const bytes = Number(match[1]) * (BYTE_UNITS.find(([name]) => name === unit)?.[1] ?? 1);
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

function percentage(text: string, totalBytes: number): number | undefined {
  const match = /^([1-9]\d?)%$/.exec(text);
  return match === null ? undefined : Math.floor(totalBytes / 100) * Number(match[1]);
}
