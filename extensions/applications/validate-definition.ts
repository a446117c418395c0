import { existsSync } from 'node:fs';
import { problemOfCase } from '../../cases/shared/case-definition.ts';
import { unknownName } from '../../runner/settings/suggest.ts';
import type { AppDefinition, SkippableCheck } from './definition.ts';

const SKIPPABLE: readonly SkippableCheck[] = [
  'no-crash',
  'answers',
  'recovers',
  'no-leaked-connection',
  'no-open-transaction',
  'no-nested-begin',
  'sql-succeeds',
];

interface Rule {
  readonly expected: string;
  readonly isRequired?: true;
  accepts(value: unknown): boolean;
}

const FUNCTION: Rule = { expected: 'a function', accepts: (value) => typeof value === 'function' };
const HOUR_MS = 3_600_000;

const RULES: Readonly<Record<Exclude<keyof AppDefinition<unknown>, 'name'>, Rule>> = {
  database: {
    expected: "'mysql' or 'tidb'",
    accepts: (value) => value === 'mysql' || value === 'tidb',
  },
  instances: integer(1, 64),
  concurrency: integer(1, 10_000),
  pauseMs: integer(0, 60_000),
  settleMs: integer(0, HOUR_MS),
  killEveryMs: integer(1, 24 * HOUR_MS),
  stubs: {
    expected: "an object with a function for each origin, such as 'https://api.example.com'",
    accepts: (value) =>
      typeof value === 'object' &&
      Object.entries(value ?? {}).every(([key, stub]) => isOrigin(key) && FUNCTION.accepts(stub)),
  },
  reload: listOf('package names', (name) => typeof name === 'string'),
  skip: listOf(SKIPPABLE.join(', '), (name) => SKIPPABLE.some((known) => known === name)),
  cwd: {
    expected: 'the path of an existing folder',
    accepts: (value) => typeof value === 'string' && existsSync(value),
  },
  env: {
    expected: "an object with a string for each variable, such as { PORT: '3000' }",
    accepts: (value) =>
      typeof value === 'object' &&
      Object.values(value ?? {}).every((text) => typeof text === 'string'),
  },
  migrate: { expected: "a command, such as 'node dist/migrate.js'", accepts: isCommand },
  setup: FUNCTION,
  start: {
    expected: "a function, or a command such as 'node dist/main.js'",
    isRequired: true,
    accepts: (value) => FUNCTION.accepts(value) || isCommand(value),
  },
  request: { ...FUNCTION, isRequired: true },
  check: FUNCTION,
};

/** Why a value is not the definition of an application; undefined if it is one. */
export function problemOfApp(definition: unknown): string | undefined {
  if (typeof definition !== 'object' || definition === null) return problemOfCase(definition);
  const members: Readonly<Record<string, unknown>> = { ...definition };
  const { name, ...rest } = members;
  const unknown = Object.keys(rest).find((member) => !Object.hasOwn(RULES, member));
  if (unknown !== undefined) return unknownName('member', unknown, Object.keys(RULES)).message;
  for (const [member, { expected, isRequired, accepts }] of Object.entries(RULES)) {
    const value = members[member];
    if (value === undefined ? isRequired : !accepts(value))
      return `"${member}" must be ${expected}`;
  }
  return problemOfCase({ name, caseKind: {} });
}

function integer(min: number, max: number): Rule {
  return {
    expected: `an integer from ${min} to ${max}`,
    accepts: (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
  };
}

function listOf(items: string, accepts: (item: unknown) => boolean): Rule {
  return {
    expected: `a list of ${items}`,
    accepts: (value) => Array.isArray(value) && value.every(accepts),
  };
}

function isCommand(value: unknown): boolean {
  return typeof value === 'string' && value.trim() !== '';
}

function isOrigin(text: string): boolean {
  return /^https?:\/\/[^/?#]+\/?$/.test(text) && URL.canParse(text);
}
