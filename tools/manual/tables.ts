import { SWEEP_CHECKS } from '../../checker/quota/sweep-checks.ts';
import { PROFILES, type Profile } from '../../cluster/shared/profiles.ts';
import { defaultOf } from '../../commands/flags/setting-options.ts';
import { TRIGGER_EVENTS } from '../../nemesis/trigger-events.ts';
import { INVARIANTS, idsOf, isSubRule, RULES, type RuleId } from '../../rules/catalogue/index.ts';
import { REQUEST_RULES } from '../../rules/catalogue/requests.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { commandTable, optionTable } from './command-tables.ts';
import { type DeclaredMember, membersOf } from './declarations.ts';
import { code, namedTable, table } from './markdown.ts';

/**
 * Every table that a page can show, by the name in its marker. Each is generated from the program's
 * own data, so a page cannot contradict the code.
 */
const TABLES: Readonly<Record<string, (...words: string[]) => string>> = {
  commands: commandTable,
  options: optionTable,
  settings: settingTable,
  events: () => namedTable(['event', 'when'], TRIGGER_EVENTS),
  'sweep-checks': () =>
    table(
      ['check', 'rule'],
      SWEEP_CHECKS.map((name) => [code(name), RULES[name].text]),
    ),
  invariants: () =>
    ruleTable(
      'invariant',
      idsOf(INVARIANTS).filter((id) => !isSubRule(id)),
    ),
  'sub-rules': () => ruleTable('sub-rule', idsOf(RULES).filter(isSubRule)),
  'request-rules': () => ruleTable('id', idsOf(REQUEST_RULES)),
  profiles: profileTable,
  /** The fields of an interface that users implement. */
  fields(file, name) {
    const rows = membersOf(file, name).map((field) => [code(field.name), ...memberCells(field)]);
    return table(['field', 'type', 'meaning'], rows);
  },
  /** The members of a constant, such as exit codes. */
  values: (file, name) => table(['value', 'meaning'], membersOf(file, name).map(memberCells)),
  /** The members of a constant that lists file names. */
  files: (file, name) => table(['file', 'content'], membersOf(file, name).map(memberCells)),
};

function ruleTable(heading: string, ids: readonly RuleId[]): string {
  const rows = ids.map((id) => {
    const { text, skips } = RULES[id];
    return [code(id), text, skips ?? ''];
  });
  return table([heading, 'rule', 'skipped if'], rows);
}

function memberCells({ text, optional, comment }: DeclaredMember): string[] {
  return [code(text) + (optional ? ', optional' : ''), comment];
}

/** Settings of one section of the configuration file; `run` are those without a section. */
function settingTable(section: string): string {
  const chosen = SETTING_LIST.filter(([, { key }]) => (key.at(-2) ?? 'run') === section);
  const rows = chosen.map(([name, { flag, key, many, scalar, help }]) => {
    const values = many ? 'names, separated by commas; a list in the file' : scalar.expected;
    return [code(`--${flag}`), code(key.join('.')), defaultOf(name), values, help];
  });
  return table(['flag', 'key', 'default', 'values', 'meaning'], rows);
}

const FILE = 'cluster/shared/profiles.ts';

/** The tables of the file, and where a profile has them. */
const PARTS: readonly (readonly [declaration: string, part: (profile: Profile) => object])[] = [
  ['GENERAL', (profile) => profile],
  ['SQL', ({ sql }) => sql],
  ['PLANNER', ({ planner }) => planner],
  ['MEMORY', ({ memory }) => memory],
  ['OPERATORS', ({ operators }) => operators],
];

/** The named differences between the versions of TiDB, with each version's value. */
function profileTable(...names: string[]): string {
  const profiles = Object.values(PROFILES);
  const differences = PARTS.flatMap(([declaration, part]) =>
    membersOf(FILE, declaration).map((member) => ({ ...member, part })),
  );
  const rows = names.map((name) => {
    const found = differences.find((difference) => difference.name === name);
    if (found === undefined) throw new Error(`${FILE} has no difference "${name}"`);
    const valueIn = (profile: Profile) => new Map(Object.entries(found.part(profile))).get(name);
    return [found.comment, ...profiles.map((profile) => formatValue(valueIn(profile)))];
  });
  return table(['difference', ...profiles.map(({ name }) => name)], rows);
}

/** Values of a profile that would mean nothing to a user. */
const IN_WORDS: Readonly<Record<string, string>> = {
  short: '1105',
  typed: '8175, 8176',
  once: 'the first',
  always: 'each one',
};

function formatValue(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return IN_WORDS[String(value)] ?? String(value);
}

/** `<!-- table: settings run -->`, the table, and `<!-- end -->`. */
const TABLE = /<!-- table: (?<name>[\w-]+)(?<words>[^>]*?) -->\n.*?<!-- end -->/gs;

/** A page with its tables regenerated from the code. */
export function fillTables(page: string): string {
  return page.replaceAll(TABLE, (_, name: string, words: string) => {
    const table = TABLES[name];
    if (table === undefined) throw new Error(`unknown table "${name}" in a page`);
    const text = table(...words.trim().split(/\s+/));
    return `<!-- table: ${name}${words} -->\n${text}\n<!-- end -->`;
  });
}
