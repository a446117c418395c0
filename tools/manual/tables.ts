import { CASES } from '../../cases/index.ts';
import { SWEEP_CHECKS } from '../../checker/quota/sweep-checks.ts';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { FAULT_POINTS } from '../../cluster/shared/fault-points.ts';
import { PROFILES, type Profile } from '../../cluster/shared/profiles.ts';
import { RARE_PATHS } from '../../cluster/shared/rare-paths.ts';
import { defaultOf } from '../../commands/flags/setting-options.ts';
import { FAULT_KINDS } from '../../nemesis/fault-kinds.ts';
import { TRIGGER_EVENTS } from '../../nemesis/trigger-events.ts';
import {
  CASE_RULES,
  COMMON_RULES,
  checksIn,
  INVARIANTS,
  idsOf,
  isSubRule,
  RULES,
  type RuleId,
} from '../../rules/catalogue/index.ts';
import { REQUEST_RULES } from '../../rules/catalogue/requests.ts';
import { WORKLOAD_RULES } from '../../rules/catalogue/workloads.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { commandTable, optionTable } from './command-tables.ts';
import { type Member, membersOf } from './declarations.ts';
import { code, namedTable, table } from './markdown.ts';
import { faultCells, nemesisTable, pointCells } from './nemesis-tables.ts';

/**
 * Every table that a page can show, by the name in its marker. Each is generated from the program's
 * own data, so a page cannot contradict the code.
 */
const TABLES: Readonly<Record<string, (...words: string[]) => string>> = {
  commands: commandTable,
  options: optionTable,
  settings: settingTable,
  cases: () => namedTable(['case', 'workload and rule'], CASES, ({ summary }) => [summary]),
  nemeses: nemesisTable,
  events: () => namedTable(['event', 'when'], TRIGGER_EVENTS),
  faults: () => namedTable(['fault', 'effect', 'target', 'parameters'], FAULT_KINDS, faultCells),
  points: () => namedTable(['fault point', 'effect', 'delay'], FAULT_POINTS, pointCells),
  paths: () => namedTable(['rare path', 'when'], RARE_PATHS),
  'run-checks': () => ruleTable('check', checksIn(COMMON_RULES)),
  'case-checks': () => ruleTable('check', [...checksIn(CASE_RULES), ...idsOf(WORKLOAD_RULES)]),
  'sweep-checks': () =>
    table(
      ['check', 'rule'],
      SWEEP_CHECKS.map(({ name, rule }) => [code(name), RULES[rule].text]),
    ),
  invariants: () =>
    ruleTable(
      'invariant',
      idsOf(INVARIANTS).filter((id) => !isSubRule(id)),
    ),
  'sub-rules': () => ruleTable('sub-rule', idsOf(RULES).filter(isSubRule)),
  'request-rules': () => ruleTable('id', idsOf(REQUEST_RULES)),
  defects: () => namedTable(['defect', 'effect'], BUGS),
  profiles: profileTable,
  /** The fields of an interface, which is the shape of a JSON object. */
  fields(file, name) {
    const rows = membersOf(file, name).map((field) => [code(field.name), ...memberCells(field)]);
    return table(['field', 'type', 'meaning'], rows);
  },
  /** The members of a constant, such as exit codes. */
  values: (file, name) => table(['value', 'meaning'], membersOf(file, name).map(memberCells)),
  /** The members of a constant that lists file names. */
  files: (file, name) => table(['file', 'content'], membersOf(file, name).map(memberCells)),
};

/** `…` stands for the name of a case. */
function ruleTable(heading: string, ids: readonly RuleId[]): string {
  const rows = ids.map((id) => {
    const { text, skips } = RULES[id];
    const name = id === 'case.own-rule' ? '….…' : id.replace(/^case\./, '….');
    return [code(name), skips === undefined ? text : `${text} (skipped if ${skips})`];
  });
  return table([heading, 'rule'], rows);
}

function memberCells({ text, optional, comment }: Member): string[] {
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
  ['SHOWN', ({ shown }) => shown],
  ['PLANNER', ({ planner }) => planner],
  ['MEMORY', ({ memory }) => memory],
  ['OPERATORS', ({ operators }) => operators],
  ['COPROCESSOR', ({ coprocessor }) => coprocessor],
];

/** Differences between the versions of TiDB in the named parts, with each version's value. */
function profileTable(...declarations: string[]): string {
  const profiles = Object.values(PROFILES);
  const parts = PARTS.filter(([declaration]) => declarations.includes(declaration));
  const rows = parts.flatMap(([declaration, part]) =>
    membersOf(FILE, declaration).map(({ name, comment }) => [
      comment,
      ...profiles.map((profile) =>
        code(formatValue(new Map(Object.entries(part(profile))).get(name))),
      ),
    ]),
  );
  return table(['difference', ...profiles.map(({ name }) => name)], rows);
}

function formatValue(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (value === '') return 'none';
  if (typeof value !== 'object' || value === null) return String(value);
  return Object.entries(value)
    .map(([key, part]) => `${key} ${String(part)}`)
    .join(', ');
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
