import * as z from 'zod';
import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import type { Target, TargetKind } from '../../../nemesis/faults/targets.ts';
import { readCheckedYaml, scalarSchema } from '../../../runner/settings/checked-yaml.ts';
import { readText } from '../../../runner/settings/read-text.ts';
import { durationOf, wholeNumber } from '../../../runner/settings/scalar.ts';

/**
 * The file behind `--target=processes:<file>`: which servers to start, and how. In commands, files
 * and variables, `{data}` is the server's folder, `{sql}` its port of that name, `{galera.group}`
 * the comma-separated addresses of all servers of a kind, and `{galera-0.group}` the address of
 * one.
 */

/** The name of a kind of server, or of a port. */
export const IDENTIFIER = z
  .string()
  .regex(
    /^[a-z][a-z\d-]*$/,
    'expected a name of lowercase letters, digits and dashes, such as sql',
  );
export const MAX_COUNT = 9;

/** A string, which YAML may have parsed as a number. */
export const STRING = scalarSchema({ expected: 'a string', parse: (text) => text });

/** A string is split at whitespace; a list is taken as it is. */
const COMMAND = z
  .union([z.string(), z.array(STRING)], 'expected a command, or a list of its arguments')
  .transform(wordsOf);

/** The program and its arguments. No shell is involved. */
export function wordsOf(command: string | string[]): string[] {
  return typeof command === 'string' ? command.trim().split(/\s+/) : command;
}

const SERVER = z.strictObject({
  /** The number of servers; their names end in an index: `galera-0`. */
  count: scalarSchema(wholeNumber(1, MAX_COUNT)).default(1),
  /** Names of ports; a free one is found for each. Clients use the one called `sql`. */
  ports: z.array(IDENTIFIER).min(1, 'expected the name of a port'),
  /** No fault leaves fewer servers of this kind up. */
  'keep-up': scalarSchema(wholeNumber(0, MAX_COUNT)).optional(),
  /** Initialises the data folder, once. */
  prepare: COMMAND.optional(),
  command: COMMAND,
  /** Appended to the command when no other server of the file is up. */
  'when-alone': COMMAND.default([]),
  environment: z.record(z.string(), STRING).default({}),
  /** Files that are written into the folder first. */
  files: z.record(z.string().regex(/^[\w.-]+$/), z.string()).default({}),
  /** The user that it runs as when Wavetank runs as root. */
  'run-as': z.string().optional(),
  /** A log file that the server writes in addition to its standard output. */
  log: z.string().optional(),
  /** SQL that partitions a server from the others, and SQL that heals the partition. */
  'cut-off': z.string().optional(),
  rejoin: z.string().optional(),
});

const CLUSTER = z.strictObject({
  /** The database user of the clients. It has no password until Wavetank sets one. */
  user: z.string().default('root'),
  /** No fault leaves fewer servers up than this. */
  'keep-up': scalarSchema(wholeNumber(0, MAX_COUNT)).default(0),
  /** The address of PD's HTTP API, such as `{pd.client}`, for schedulers and region operations. */
  'pd-api': z.string().optional(),
  /** Servers reach each other through Wavetank's proxy, at the address `{host}`. Linux only. */
  proxy: z.boolean().optional(),
  /** A start fails after this time without progress in the server's log. */
  'start-timeout': scalarSchema(durationOf(SECOND_US)).optional(),
  /** SQL that one server executes when all are up, before the run, such as SET GLOBAL. */
  'set-up': z.array(z.string()).default([]),
  servers: z.record(IDENTIFIER, SERVER),
});

export type ServerKind = z.output<typeof SERVER>;

export type ClusterFile = z.output<typeof CLUSTER>;

/** Reads the file. Throws a `UsageError` with one line for each mistake. */
export function readClusterFile(path: string, text = readText('--target', path)): ClusterFile {
  return readCheckedYaml(path, text, CLUSTER).value;
}

/** All servers, in the order in which they start, each with the settings of its kind. */
export function serversIn({ servers }: ClusterFile) {
  return Object.entries(servers).flatMap(([kind, settings]) =>
    Array.from({ length: settings.count }, (_, i) => ({ name: `${kind}-${i}`, kind, settings })),
  );
}

/** One `keep-up` of a servers file: that of the whole file, or that of a kind. */
export interface KeepUpLimit {
  readonly servers: readonly string[];
  readonly least: number;
}

export function keepUpLimits(file: ClusterFile): KeepUpLimit[] {
  const all = serversIn(file);
  const ofKinds = Object.entries(file.servers).map(([wanted, settings]) => ({
    servers: all.filter(({ kind }) => kind === wanted).map(({ name }) => name),
    least: settings['keep-up'] ?? 0,
  }));
  return [{ servers: all.map(({ name }) => name), least: file['keep-up'] }, ...ofKinds];
}

const TIDB_KINDS = ['tidb', 'tikv', 'pd'] as const;

/** The servers of a file as targets: TiDB's components keep their kind. */
export function topologyOf(file: ClusterFile): readonly Target[] {
  return serversIn(file).map(({ name, kind }) => ({ name, kind: targetKindOf(kind) }));
}

export function targetKindOf(kind: string): TargetKind {
  return TIDB_KINDS.find((known) => known === kind) ?? 'server';
}

/** Replaces each `{name}`. Throws a `UsageError` for an unknown placeholder. */
export function fillIn(text: string, values: ReadonlyMap<string, string>): string {
  return text.replace(/\{([a-z][a-z\d.-]*)\}/g, (_, name: string) => {
    const value = values.get(name);
    if (value !== undefined) return value;
    const known = [...values.keys()].map((each) => `{${each}}`).join(', ');
    throw new UsageError(`--target: unknown placeholder {${name}}, expected one of ${known}`);
  });
}
