import * as z from 'zod';
import type { Target, TargetKind } from '../../../nemesis/targets.ts';
import { readCheckedYaml, scalarSchema } from '../../settings/checked-yaml.ts';
import { readText } from '../../settings/read-text.ts';
import { wholeNumber } from '../../settings/scalar.ts';
import { UsageError } from '../../settings/usage-error.ts';

/**
 * The file behind `--target=processes:<file>`: which servers to start, and how. In commands, files
 * and variables `{data}` stands for the folder of a server, `{sql}` for its port of that name, and
 * `{galera.group}` for the addresses of all servers of a kind, with commas between them, and
 * `{galera-0.group}` for that of one.
 */

/** A kind of server, or a port. */
export const WORD = z
  .string()
  .regex(/^[a-z][a-z\d-]*$/, 'expected a name of small letters, digits and dashes, such as sql');
const MOST = 9;

/** A text, which YAML may take for a number. */
export const TEXT = scalarSchema({ expected: 'a text', parse: (text) => text });

/** A command: a text that is split at blanks, or a list that is taken as it is. */
const COMMAND = z
  .union([z.string(), z.array(TEXT)], 'expected a command, or a list of its words')
  .transform(wordsOf);

/** The words of a command that no shell reads. */
export function wordsOf(command: string | string[]): string[] {
  return typeof command === 'string' ? command.trim().split(/\s+/) : command;
}

const SERVER = z.strictObject({
  /** How many there are; their names end in a number: `galera-0`. */
  count: scalarSchema(wholeNumber(1, MOST)).default(1),
  /** Names of ports; a free one is found for each. Clients use the one called `sql`. */
  ports: z.array(WORD).min(1, 'expected the name of a port'),
  /** Makes the data folder, once. */
  prepare: COMMAND.optional(),
  command: COMMAND,
  /** Added to the command when no other server of the file is up. */
  'when-alone': COMMAND.default([]),
  environment: z.record(z.string(), TEXT).default({}),
  /** Files that are written into the folder first. */
  files: z.record(z.string().regex(/^[\w.-]+$/), z.string()).default({}),
  /** Account that it runs as when Wavetank runs as root. */
  'run-as': z.string().optional(),
  /** Log that the server writes itself, beside its standard output. */
  log: z.string().optional(),
  /** SQL that cuts a server off from the others, and SQL that ends that. */
  'cut-off': z.string().optional(),
  rejoin: z.string().optional(),
});

const CLUSTER = z.strictObject({
  /** Account that clients use; it has no password. */
  user: z.string().default('root'),
  /** No fault leaves fewer servers up than this. */
  'keep-up': scalarSchema(wholeNumber(0, MOST)).default(0),
  /** Where PD's HTTP API is reached, such as `{pd.client}`: its schedulers are faults, too. */
  'pd-api': z.string().optional(),
  /** SQL that one server executes when all are up, before the run: global settings. */
  'set-up': z.array(z.string()).default([]),
  servers: z.record(WORD, SERVER),
});

export type ServerKind = z.output<typeof SERVER>;

export type ClusterFile = z.output<typeof CLUSTER>;

/** Reads the file. Throws a `UsageError` with one line for each thing that is wrong. */
export function readClusterFile(path: string): ClusterFile {
  return readCheckedYaml(path, readText('--target', path), CLUSTER).value;
}

/** All servers, in the order in which they start, each with the settings of its kind. */
export function serversIn({ servers }: ClusterFile) {
  return Object.entries(servers).flatMap(([kind, settings]) =>
    Array.from({ length: settings.count }, (_, i) => ({ name: `${kind}-${i}`, kind, settings })),
  );
}

const TIDB_KINDS = ['tidb', 'tikv', 'pd'] as const;

/** The servers of a file as targets: kinds that TiDB has keep their name. */
export function topologyOf(file: ClusterFile): readonly Target[] {
  return serversIn(file).map(({ name, kind }) => ({ name, kind: targetKindOf(kind) }));
}

export function targetKindOf(kind: string): TargetKind {
  return TIDB_KINDS.find((known) => known === kind) ?? 'server';
}

/** Fills `{name}` in. Throws a `UsageError` for a name that stands for nothing. */
export function fillIn(text: string, values: ReadonlyMap<string, string>): string {
  return text.replace(/\{([a-z][a-z\d.-]*)\}/g, (_, name: string) => {
    const value = values.get(name);
    if (value !== undefined) return value;
    const known = [...values.keys()].map((each) => `{${each}}`).join(', ');
    throw new UsageError(`--target: unknown placeholder {${name}}, expected one of ${known}`);
  });
}
