import { ER } from '../../../base/error-codes.ts';
import { charsetOf, collationOf } from '../../shared/charsets.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Warning } from '../../shared/session.ts';
import {
  checkNoopFeature,
  clamped,
  deprecated,
  durationFrom,
  floatWithin,
  integerWithin,
  oneOf,
  onOrOff,
  timeOfDay,
  type VariableValidator,
  wrongValue,
} from './checks.ts';
import { parseDuration } from './go-duration.ts';
import { checkSqlMode } from './sql-mode.ts';
import { zoneOf } from './time-zone.ts';

/** Allowed values of a variable. */
export interface Domain {
  readonly kind: 'text' | 'bool' | 'int' | 'uint' | 'float' | 'enum' | 'duration' | 'time';
  readonly check: VariableValidator;
  /** The range of a numeric variable, as INFORMATION_SCHEMA shows it. */
  readonly bounds?: readonly [low: string, high: string];
  readonly members?: readonly string[];
}

/** Parses a domain in the catalog's syntax, such as `uint 1..256 or -1 instead tidb_another`. */
export function parseDomain(text: string): Domain {
  const [whole = '', replacement] = text.split(' instead ');
  const [spec = '', alternative] = whole.split(' or ');
  const domain = plainDomain(spec, alternative === 'negative');
  const own = alternative === 'empty' ? '' : alternative === 'negative' ? undefined : alternative;
  if (own === undefined && replacement === undefined) return domain;
  const check: VariableValidator = (name, given, context) => {
    const checked = given === own ? { text: given } : domain.check(name, given, context);
    if (replacement === undefined) return checked;
    return { warning: deprecated(name, replacement), ...checked };
  };
  return { ...domain, check };
}

function plainDomain(spec: string, negativeIsOn: boolean): Domain {
  const [kind = '', range = ''] = spec.split(/ (.*)/);
  const [low = '', high = ''] = range.split('..');
  switch (kind) {
    case 'bool':
      return { kind, check: onOrOff(negativeIsOn) };
    case 'int':
    case 'uint':
      return { kind, check: integerWithin(kind, BigInt(low), BigInt(high)), bounds: [low, high] };
    case 'float':
      return { kind, check: floatWithin(low, high), bounds: [low, high] };
    case 'duration':
      return { kind, check: durationFrom(parseDuration(low) ?? 0) };
    case 'time':
      return { kind, check: timeOfDay };
    case 'enum': {
      const members = range.split(',').map((member) => (member === "''" ? '' : member));
      return { kind, check: oneOf(members), members };
    }
    case 'text':
      return { kind, check: (_, value) => ({ text: value }) };
    default:
      if (!(kind in NAMED)) throw new Error(`unknown domain: ${kind}`);
      return NAMED[kind] as Domain;
  }
}

const charset: VariableValidator = (name, value) => {
  if (value === '') throw wrongValue(name, 'NULL');
  return { text: charsetOf(value).name };
};

const collation: VariableValidator = (_, value, { tidbVersion }) => {
  return { text: collationOf(value, tidbVersion).name };
};

const LEVELS = ['READ-UNCOMMITTED', 'READ-COMMITTED', 'REPEATABLE-READ', 'SERIALIZABLE'];

/**
 * TiDB supports only two levels; `tidb_skip_isolation_level_check` turns the error into a warning.
 */
const isolation: VariableValidator = (name, value, context) => {
  const text = LEVELS[Number(value)] ?? value.toUpperCase();
  if (!LEVELS.includes(text)) throw wrongValue(name, value);
  if (context.database === 'mysql') return { text };
  if (text === 'READ-COMMITTED' || text === 'REPEATABLE-READ') return { text };
  const message =
    `The isolation level '${text}' is not supported. ` +
    'Set tidb_skip_isolation_level_check=1 to skip this error';
  if (context.get('tidb_skip_isolation_level_check') !== 'ON')
    throw new SqlError(ER.UNSUPPORTED_ISOLATION_LEVEL, message);
  return { text, warning: { level: 'Warning', code: ER.UNSUPPORTED_ISOLATION_LEVEL, message } };
};

/** A switch that is a no-op in TiDB: ON requires `tidb_enable_noop_functions`. */
function noopSwitch(feature: string): VariableValidator {
  return (name, value, context) => {
    const upper = value.toUpperCase();
    const text = upper === '1' ? 'ON' : upper === '0' ? 'OFF' : upper;
    if (text === 'OFF') return { text };
    if (text !== 'ON') throw wrongValue(name, value);
    const warning = checkNoopFeature(feature, context.get('tidb_enable_noop_functions'));
    return warning === undefined ? { text } : { text, warning };
  };
}

/** Engines to read from. TiKV must be among them, since no other engine is simulated. */
const engines: VariableValidator = (name, value) => {
  const requested = value.split(',').map((engine) => engine.trim().toLowerCase());
  const unknown = requested.find((engine) => !['tikv', 'tiflash', 'tidb'].includes(engine));
  if (unknown !== undefined) throw wrongValue(name, value);
  if (!requested.includes('tikv')) throw notSimulated(`${name} without tikv`);
  return { text: requested.join() };
};

const PACKET_UNIT = 1024;
const PACKET_SIZE = integerWithin('uint', 1024n, 1_073_741_824n);

/** A multiple of 1 KiB; the session's value is fixed when it connects. */
const packet: VariableValidator = (name, value, context) => {
  if (!context.global) {
    throw new SqlError(
      ER.VARIABLE_IS_READONLY,
      `SESSION variable '${name}' is read-only. Use SET GLOBAL to assign the value`,
    );
  }
  const checked = PACKET_SIZE(name, value, context);
  const rest = Number(checked.text) % PACKET_UNIT;
  return rest === 0 ? checked : clamped(name, value, String(Number(checked.text) - rest));
};

/** Staleness in seconds, as a non-positive number; v5.5 validates only the sign. */
const past: VariableValidator = (name, value) => {
  if (Number(value) <= 0) return { text: value };
  throw new SqlError(ER.UNKNOWN_ERROR, `${name}'s value should be less than 0`);
};

const SWITCH = oneOf(['OFF', 'ON', 'AUTO']);

/** A switch that is always ON; setting it to OFF gives a warning. */
function staysOn(warning: (name: string) => Warning): VariableValidator {
  return (name, value, context) => {
    const { text } = SWITCH(name, value, context);
    return text === 'OFF' ? { text: 'ON', warning: warning(name) } : { text: 'ON' };
  };
}

const alwaysOn = staysOn((name) => {
  const fate = 'This variable has been deprecated and will be removed in the future releases';
  return {
    level: 'Warning',
    code: ER.UNKNOWN_ERROR,
    message: `${name} is always turned on. ${fate}`,
  };
});

const CLUSTERING = oneOf(['OFF', 'ON', 'INT_ONLY']);

const clustering: VariableValidator = (name, value, context) => {
  const { text } = CLUSTERING(name, value, context);
  return text === 'INT_ONLY' ? { text, warning: deprecated(text, "'ON' or 'OFF'") } : { text };
};

/** Domains with a custom check. */
const NAMED: Readonly<Record<string, Domain>> = {
  'always-on': { kind: 'bool', check: alwaysOn },
  'auto-is-null': { kind: 'bool', check: noopSwitch('sql_auto_is_null') },
  charset: { kind: 'text', check: charset },
  clustering: { kind: 'enum', check: clustering, members: ['OFF', 'ON', 'INT_ONLY'] },
  collation: { kind: 'text', check: collation },
  engines: { kind: 'text', check: engines },
  // GOGC percentage: every value is accepted, always with a truncation warning.
  'go-gc': {
    kind: 'int',
    check: (name, value) => clamped(name, value, value),
    bounds: ['10', '0'],
  },
  isolation: { kind: 'enum', check: isolation, members: LEVELS },
  offline: { kind: 'bool', check: noopSwitch('OFFLINE MODE') },
  'on-instead': { kind: 'bool', check: staysOn(() => deprecated('OFF', 'ON')) },
  packet: { kind: 'uint', check: packet, bounds: ['1024', '1073741824'] },
  past: { kind: 'text', check: past },
  'read-only': { kind: 'bool', check: noopSwitch('READ ONLY') },
  'sql-mode': { kind: 'text', check: checkSqlMode },
  'time-zone': { kind: 'text', check: (_, value) => ({ text: zoneOf(value).name }) },
};
