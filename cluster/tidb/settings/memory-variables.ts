import { BYTE_UNITS, formatByteSize } from '../../shared/byte-size.ts';
import type { Costs } from '../../shared/costs.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import type { Variable } from './catalog.ts';
import { type Check, clamped, truncated, wrongValue } from './checks.ts';
import { type Domain, parseDomain } from './domain.ts';

/** Fields in which a variable differs from the catalog. */
type Change = Partial<Pick<Variable, 'value' | 'domain'>>;

/** Positive amounts of memory are at least this. */
const LEAST_MEMORY = 128;

const ANY_AMOUNT = parseDomain('int -1..9223372036854775807');
const PART = parseDomain('float 0..1');
/** The trigger of the same tuner decides which values are allowed. */
const TUNER = parseDomain('float 0..18446744073709551615');

const QUOTA: Domain = {
  ...ANY_AMOUNT,
  check(name, value, place) {
    const checked = ANY_AMOUNT.check(name, value, place);
    return isTooLittle(Number(checked.text)) ? clamped(name, value, `${LEAST_MEMORY}`) : checked;
  },
};

function isTooLittle(bytes: number): boolean {
  return bytes > 0 && bytes < LEAST_MEMORY;
}

/**
 * Differences of memory control's variables from the catalog: sizes shrink with the scale, and some
 * values are checked by rules of their own.
 */
export function memoryVariables(profile: Profile, costs: Costs): ReadonlyMap<string, Change> {
  const quota = { value: String(costs.memQuotaBytes) };
  if (profile.memory.serverLimit === 'none') return new Map([['tidb_mem_quota_query', quota]]);
  const checkLimit: Check = (name, value) => {
    const limit = parseMemoryLimit(value, costs, profile.memory.serverLimit === 'v8');
    if (limit === undefined) throw new SqlError(1292, truncated(name, value));
    return limit.raised ? clamped(name, value, limit.text) : { text: limit.text };
  };
  return new Map<string, Change>([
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

/** Bytes, or a number with a unit. The error for any other text is worded as in Go. */
const checkSize: Check = (name, value) => {
  const bytes = parseByteSize(value, true);
  if (bytes === undefined) {
    throw new SqlError(1105, `strconv.ParseUint: parsing "${value}": invalid syntax`);
  }
  return isTooLittle(bytes) ? clamped(name, value, `${LEAST_MEMORY}`) : { text: String(bytes) };
};

/**
 * Garbage is collected early at one part of the limit, the trigger, and more often from another on,
 * which must lie below.
 */
const GC_TRIGGER = 'tidb_server_memory_limit_gc_trigger';
const GC_TUNER = 'tidb_gogc_tuner_threshold';
const TRIGGER_RANGE = [0.51, 1] as const;
const LEAST_GAP = 0.05;

/** `0.8` or `80%`. */
const checkTrigger: Check = (name, value, place) => {
  const percent = /^([1-9]\d?)%$/.exec(value)?.[1];
  const part = percent === undefined ? Number(value) : Number(percent) / 100;
  if (value.trim() === '' || Number.isNaN(part)) {
    throw new SqlError(1105, `strconv.ParseFloat: parsing "${value}": invalid syntax`);
  }
  if (part < TRIGGER_RANGE[0] || part > TRIGGER_RANGE[1]) throw wrongValue(name, value);
  if (part < Number(place.get(GC_TUNER)) + LEAST_GAP) {
    throw new SqlError(1105, `${GC_TRIGGER} should be greater than ${GC_TUNER} + ${LEAST_GAP}`);
  }
  return { text: String(part) };
};

const checkTuner: Check = (name, value, place) => {
  const checked = PART.check(name, value, place);
  if (Number(place.get(GC_TRIGGER)) < Number(checked.text) + LEAST_GAP) {
    throw new SqlError(1105, `${GC_TUNER} should be less than ${GC_TRIGGER} - ${LEAST_GAP}`);
  }
  return checked;
};

/**
 * `tidb_server_memory_limit` as it may be written: `80%` of the machine's memory, bytes, or a
 * number with a unit; undefined for anything else. 0 is no limit; one that is too small is raised,
 * and read back as `text`. Source: TiDB `sessionctx/variable/varsutil.go`, `parseMemoryLimit`.
 *
 * @param binaryUnits `KiB` to `TiB` are understood too (v8)
 */
export function parseMemoryLimit(text: string, costs: Costs, binaryUnits: boolean) {
  const { memoryBytes, leastServerLimitBytes: least } = costs;
  const bytes = percentage(text, memoryBytes) ?? parseByteSize(text, binaryUnits);
  if (bytes === undefined) return undefined;
  if (bytes === 0 || bytes >= least) return { bytes, text, raised: false };
  return { bytes: least, text: formatByteSize(least), raised: true };
}

/** Bytes of `1024`, `200MB` or, with binary units, `200MiB`; undefined for anything else. */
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
