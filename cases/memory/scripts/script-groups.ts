/**
 * Decides which files belong together, and in which order they run. A file that uses a table without
 * creating it belongs to the file that creates it. Every other file gets a database of its own.
 */
import { groupBy } from '../../../base/group-by.ts';
import { isPlainInsert, kindOf } from '../../../base/sql-text/kind.ts';
import { definitionOf, renamedTables, tablesOf } from '../../../base/sql-text/tables.ts';
import { codeTokensOf, keywordAt, quotedName } from '../../../base/sql-text/tokens.ts';
import { REASONS } from './left-out.ts';
import { decodedName, isMysqltest, type SplitFile, withoutGzip } from './source-file.ts';

interface Member {
  readonly file: SplitFile;
  /** Tables and views, and databases with a dot after their name. */
  readonly creates: ReadonlySet<string>;
  readonly needs: ReadonlySet<string>;
  /** Among the files of a folder whose names give no order, a lower stage runs first. */
  stage: number;
  /** The files that create what it needs. */
  readonly sources: Member[];
  group: Member[];
}

const STAGES = { migrations: 0, database: 1, tables: 2, views: 3, data: 4, rest: 5 };

/** `001_users.sql`, Flyway's `V1_2__users.sql`, or Prisma's `20240101_users/migration.sql`. */
const NUMBERED = /^(.*\/|)v?(\d+(?:[._]\d+)*)[^/]*(?:\/(?:migration|up)\.sql(?:\.gz)?)?$/i;

/** The files of Dumpling and mydumper have no USE, because their names have the database. */
const DUMPED_DATABASE = /-schema-create\.sql(?:\.gz)?$/;
const DUMPED_VIEW = /-schema-view\.sql(?:\.gz)?$/;
const DUMPED_SEQUENCE = /-schema-sequence\.sql(?:\.gz)?$/;
const DUMPED_TABLE = /^(.*\/|)([^/.]+)\.[^/]+\.(?:sql|csv)$/i;

export function groupFiles(files: readonly SplitFile[]): SplitFile[][] {
  const isAlone = ({ name }: SplitFile): boolean => files.length === 1 || isMysqltest(name);
  const members = inOrder(files.filter((file) => !isAlone(file)));
  link(members);
  const groups = [...new Set(members.map(({ group }) => group))];
  return [
    ...groups.map((group) => sourcesFirst(members.filter((member) => member.group === group))),
    ...files.filter(isAlone).map((file) => [file]),
  ];
}

/** The files that the user has named keep their order, and those of each folder are sorted. */
function inOrder(files: readonly SplitFile[]): Member[] {
  const dumped = new Set(files.map(({ name }) => withoutGzip(name)));
  const members = files.map((file) => memberOf(withDumpedDatabase(file, dumped)));
  // Numbered files stay in their order. They may be migrations, but also seed data or queries.
  for (const series of seriesOf(members)) {
    const first = series.reduce((least, { stage }) => Math.min(least, stage), STAGES.rest);
    for (const member of series) member.stage = first === STAGES.tables ? STAGES.migrations : first;
  }
  const parts = groupBy(members, ({ file }) => file.foundIn ?? file.name);
  return [...parts.values()].flatMap((part) =>
    part.toSorted((a, b) => a.stage - b.stage || compareNames(a.file.name, b.file.name)),
  );
}

function withDumpedDatabase(file: SplitFile, dumped: ReadonlySet<string>): SplitFile {
  const [, folder, database = ''] = DUMPED_TABLE.exec(withoutGzip(file.name)) ?? [];
  if (!dumped.has(`${folder}${database}-schema-create.sql`)) return file;
  if (['mysql', 'sys'].includes(database))
    return { ...file, pieces: [{ line: 1, sql: '', reason: REASONS.database }] };
  return {
    ...file,
    pieces: [{ line: 1, sql: `USE ${quotedName(decodedName(database))}` }, ...file.pieces],
  };
}

function memberOf(file: SplitFile): Member {
  const creates = new Set<string>();
  const needs = new Set<string>();
  let createsTable = false;
  for (const { sql, reason } of file.pieces) {
    const tokens = reason === undefined ? codeTokensOf(sql) : [];
    const { verb, object, names = [], isConditional } = definitionOf(tokens) ?? {};
    createsTable ||= verb === 'create' && object === 'table';
    const own = verb === 'create' && object !== 'index' ? names : renamedTables(tokens);
    for (const name of own) creates.add(name.toLowerCase() + (object === 'database' ? '.' : ''));
    const used = keywordAt(tokens, 0) === 'use' ? [`${tokens[1]?.text}.`] : tablesOf(tokens);
    for (const name of verb === 'drop' && isConditional ? [] : used) needs.add(name);
  }
  // A dump refers to tables that it creates later.
  for (const name of creates) needs.delete(name);
  // A file of queries may have a table for its own results.
  const hasQuery = file.pieces.some(({ sql }) => kindOf(sql) === 'read');
  const member: Member = {
    file,
    creates,
    needs,
    stage: stageOf(file, createsTable && !(needs.size > 0 && hasQuery)),
    sources: [],
    group: [],
  };
  member.group.push(member);
  return member;
}

function stageOf({ name, pieces }: SplitFile, isSchema: boolean): number {
  if (DUMPED_VIEW.test(name)) return STAGES.views;
  if (DUMPED_DATABASE.test(name) || DUMPED_SEQUENCE.test(name)) return STAGES.database;
  if (isSchema) return STAGES.tables;
  const inserts = pieces.some(({ sql }) => isPlainInsert(sql));
  return inserts ? STAGES.data : STAGES.rest;
}

/** Numbers are compared by value, so that V2 precedes V10, and V1 precedes V1_1. */
function compareNames(a: string, b: string): number {
  const [left, right] = [sortKeyOf(a), sortKeyOf(b)];
  return left < right ? -1 : Number(left > right);
}

function sortKeyOf(name: string): string {
  return name
    .replaceAll(/(?<=\d)[._](?=\d)/g, '~')
    .replaceAll(/\d+/g, (digits) => digits.padStart(20, '0'));
}

function link(members: readonly Member[]): void {
  const creations = members.flatMap((member, at) =>
    [...member.creates].map((name) => ({ name, member, at })),
  );
  const creators = groupBy(creations, ({ name }) => name);
  for (const [at, member] of members.entries()) {
    for (const name of member.needs) {
      const all = creators.get(name) ?? [];
      const near = all.filter((one) => folderOf(one.member) === folderOf(member));
      const candidates = near.length > 0 ? near : all;
      const source = (candidates.findLast((one) => one.at < at) ?? candidates[0])?.member;
      if (source === undefined) continue;
      member.sources.push(source);
      merge(source, member);
    }
  }
  // If one numbered file of a folder depends on another, all are migrations of one database.
  for (const series of seriesOf(members)) {
    if (series.some(({ group }) => group.length > 1))
      for (const member of series) merge(series[0] as Member, member);
  }
}

/** The numbered files of each folder. */
function seriesOf(members: readonly Member[]): Member[][] {
  const numbered = members.filter(({ file }) => NUMBERED.test(file.name));
  return [...groupBy(numbered, folderOf).values()];
}

function folderOf({ file: { name } }: Member): string {
  return NUMBERED.exec(name)?.[1] ?? name.slice(0, name.lastIndexOf('/') + 1);
}

function merge(a: Member, b: Member): void {
  if (a.group === b.group) return;
  const [larger, smaller] =
    a.group.length < b.group.length ? [b.group, a.group] : [a.group, b.group];
  for (const member of smaller) {
    member.group = larger;
    larger.push(member);
  }
}

/** Migrations keep the order of their numbers, even where that makes one fail. */
function sourcesFirst(members: readonly Member[]): SplitFile[] {
  const begun = new Set<Member>();
  const ordered: SplitFile[] = [];
  const add = (member: Member): void => {
    if (begun.has(member)) return;
    begun.add(member);
    for (const source of member.sources)
      if (source.stage !== STAGES.migrations || member.stage !== STAGES.migrations) add(source);
    ordered.push(member.file);
  };
  for (const member of members) add(member);
  return ordered;
}
