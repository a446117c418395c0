import { PROFILES, type Profile } from '../../cluster/shared/profiles.ts';
import { membersOf } from './declarations.ts';
import { defectTable } from './defect-table.ts';
import { code, table } from './markdown.ts';

/**
 * Every table that a page can show, by the name in its marker. Each is generated from the program's
 * own data, so a page cannot contradict the code.
 */
const TABLES: Readonly<Record<string, (...words: string[]) => string>> = {
  profiles: profileTable,
  defects: defectTable,
  /** The members of a constant that lists file names. */
  files(file, name) {
    const rows = membersOf(file, name).map(({ text, comment }) => [code(text), comment]);
    return table(['file', 'content'], rows);
  },
};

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
  once: 'the first',
  always: 'each one',
};

function formatValue(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return IN_WORDS[String(value)] ?? String(value);
}

/** `<!-- table: profiles savepoints -->`, the table, and `<!-- end -->`. */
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
