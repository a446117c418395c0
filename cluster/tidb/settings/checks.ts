import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError, withoutEffect } from '../../shared/errors.ts';
import type { Database, ProfileName } from '../../shared/profiles.ts';
import type { Warning } from '../../shared/session.ts';
import { formatDuration, parseDuration } from './go-duration.ts';

/** The scope in which a variable is being set: the globals or one session. */
export interface SetContext {
  readonly global: boolean;
  readonly tidbVersion: ProfileName;
  readonly database: Database;
  /** The value of another variable in the same scope. */
  get(name: string): string;
}

/** A validated value. */
export interface ValidatedValue {
  readonly text: string;
  /** Set if the value was adjusted, or is accepted with a caveat. */
  readonly warning?: Warning;
}

/** Validates a value and returns the one to store. Throws if it is invalid. */
export type VariableValidator = (
  name: string,
  value: string,
  context: SetContext,
) => ValidatedValue;

/** A value that was clamped to a bound, with warning 1292. */
export function clamped(name: string, value: string, text: string): ValidatedValue {
  return {
    text,
    warning: { level: 'Warning', code: ER.TRUNCATED_WRONG_VALUE, message: truncated(name, value) },
  };
}

/** The message of error 1292. */
export function truncated(name: string, value: string): string {
  return `Truncated incorrect ${name} value: '${value}'`;
}

export function wrongType(name: string): SqlError {
  return new SqlError(ER.WRONG_TYPE_FOR_VAR, `Incorrect argument type to variable '${name}'`);
}

export function wrongValue(name: string, value: string): SqlError {
  return new SqlError(
    ER.WRONG_VALUE_FOR_VAR,
    `Variable '${name}' can't be set to the value of '${value}'`,
  );
}

/**
 * Handles the use of a no-op feature: an error, a warning or nothing, depending on
 * `tidb_enable_noop_functions`.
 */
export function checkNoopFeature(feature: string, allowed: string): Warning | undefined {
  const error = withoutEffect(feature);
  if (allowed === 'OFF') throw error;
  if (allowed === 'ON') return undefined;
  return { level: 'Warning', code: error.code, message: error.message };
}

/** Deprecation warning for a variable or value; `replacement` is its successor or `nothing`. */
export function deprecated(name: string, replacement: string): Warning {
  const fate = 'is deprecated and will be removed in a future release.';
  if (replacement === 'nothing') {
    return {
      level: 'Warning',
      code: ER.WARN_DEPRECATED_SYNTAX_NO_REPLACEMENT,
      message: `${name} ${fate}`,
    };
  }
  const message = `'${name}' ${fate} Please use ${replacement} instead`;
  return { level: 'Warning', code: ER.WARN_DEPRECATED_SYNTAX, message };
}

/** Accepts ON, OFF, 1 or 0; some variables also read any negative number as ON. */
export function onOrOff(negativeIsOn: boolean): VariableValidator {
  return (name, value) => {
    const upper = value.toUpperCase();
    if (upper === 'ON' || upper === 'OFF') return { text: upper };
    const number = /^[+-]?\d+$/.test(value) ? Number(value) : undefined;
    if (number === 0) return { text: 'OFF' };
    if (number === 1 || (negativeIsOn && number !== undefined && number < 0)) return { text: 'ON' };
    throw wrongValue(name, value);
  };
}

const LARGEST = { int: 2n ** 63n - 1n, uint: 2n ** 64n - 1n } as const;

/** Accepts integers, and clamps them to the range. */
export function integerWithin(kind: 'int' | 'uint', low: bigint, high: bigint): VariableValidator {
  return (name, value) => {
    if (!/^[+-]?\d+$/.test(value)) throw wrongType(name);
    const number = BigInt(value);
    if (number > LARGEST[kind] || number < -LARGEST.int - 1n) throw wrongType(name);
    if (number < low) return clamped(name, value, String(low));
    return number > high ? clamped(name, value, String(high)) : { text: value };
  };
}

/** Accepts numbers, and clamps them to the range. */
export function floatWithin(low: string, high: string): VariableValidator {
  return (name, value) => {
    const number = Number(value);
    if (value.trim() === '' || Number.isNaN(number)) throw wrongType(name);
    if (number < Number(low)) return clamped(name, value, low);
    return number > Number(high) ? clamped(name, value, high) : { text: value };
  };
}

/** Accepts durations in Go's syntax. */
export function durationFrom(lowMs: number): VariableValidator {
  return (name, value) => {
    const ms = parseDuration(value);
    if (ms === undefined) throw wrongType(name);
    return ms < lowMs ? clamped(name, value, formatDuration(lowMs)) : { text: formatDuration(ms) };
  };
}

/** Accepts `15:04` or `15:04 +0000`, and stores the latter form. */
export function timeOfDay(name: string, value: string): ValidatedValue {
  if (!/^([01]?\d|2[0-3]):[0-5]\d( [+-]\d{4})?$/.test(value)) throw wrongValue(name, value);
  return { text: value.includes(' ') ? value : `${value.padStart(5, '0')} +0000` };
}

/** Accepts a member's name or index. Members in brackets are not simulated. */
export function oneOf(members: readonly string[]): VariableValidator {
  const names = members.map((member) => member.replace(/[[\]]/g, ''));
  return (name, value) => {
    const lower = value.toLowerCase();
    const at = names.findIndex((each, i) => each.toLowerCase() === lower || String(i) === value);
    const text = names[at];
    if (text === undefined) throw wrongValue(name, value);
    if (members[at] !== text) throw notSimulated(`${name} = ${text}`);
    return { text };
  };
}
