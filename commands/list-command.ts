import { CASES } from '../cases/index.ts';
import { BUGS } from '../cluster/shared/bugs.ts';
import { FAULT_POINTS } from '../cluster/shared/fault-points.ts';
import { PROFILES } from '../cluster/shared/profiles.ts';
import { RARE_PATHS } from '../cluster/shared/rare-paths.ts';
import { ALL_NEMESES } from '../nemesis/index.ts';
import { CASE_RULES, COMMON_RULES, checksIn, textOf } from '../rules/catalogue/index.ts';
import { oneNamed } from '../runner/settings/suggest.ts';

type Row = readonly [name: string, summary: string];

const LISTS: Readonly<Record<string, () => readonly Row[]>> = {
  cases: () => Object.entries(CASES).map(([name, { summary }]) => [name, summary]),
  nemeses: () => ALL_NEMESES.map(({ name, origin, summary }) => [name, `${summary} (${origin})`]),
  points: () => Object.entries(FAULT_POINTS).map(([name, { summary }]) => [name, summary]),
  paths: () => Object.entries(RARE_PATHS),
  checkers: () => checksIn({ ...COMMON_RULES, ...CASE_RULES }).map((name) => [name, textOf(name)]),
  mutants: () => Object.entries(BUGS),
  profiles: () =>
    Object.values(PROFILES).map(({ name, clusteredIndex }) => [
      name,
      `tidb_enable_clustered_index = ${clusteredIndex}`,
    ]),
};

/** `wavetank list`: names and one line about each. */
export async function listCommand(kind: string): Promise<number> {
  const rows = LISTS[oneNamed('list', kind, Object.keys(LISTS))]?.() ?? [];
  const width = Math.max(...rows.map(([name]) => name.length));
  process.stdout.write(rows.map(([name, text]) => `${name.padEnd(width)}  ${text}\n`).join(''));
  return 0;
}
