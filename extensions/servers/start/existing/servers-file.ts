import * as z from 'zod';
import { SECOND_US } from '../../../../base/time-units.ts';
import { UsageError } from '../../../../base/usage-error.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { parametersOf } from '../../../../nemesis/faults/fault-kinds.ts';
import type { Target } from '../../../../nemesis/faults/targets.ts';
import { isRole } from '../../../../nemesis/faults/targets.ts';
import { type HostAndPort, hostAndPort, ownAddress } from '../../../../runner/settings/address.ts';
import { readCheckedYaml, scalarSchema } from '../../../../runner/settings/checked-yaml.ts';
import { formatDuration } from '../../../../runner/settings/duration.ts';
import { readText } from '../../../../runner/settings/read-text.ts';
import { durationOf, wholeNumber } from '../../../../runner/settings/scalar.ts';
import { faultsSupportedBy, isSupportedBy, simulatedOnly } from '../../fault/fault-support.ts';
import { keepUpProblem } from '../../fault/keep-up.ts';
import { pdProblem } from '../../fault/pd/pd-faults.ts';
import { fillIn, IDENTIFIER, STRING, targetKindOf, wordsOf } from '../../process/cluster-file.ts';
import type { UserCommand } from './run-command.ts';

/**
 * The file behind `--target=processes:<file>` for existing servers: their address, their names, and
 * the commands that inject and undo faults. In commands, `{name}`, `{host}` and `{port}` are those
 * of the server, and `{latency}` and the like are parameters of the fault. No shell is involved, so
 * a name stays one argument whatever it contains.
 */

const MAX_SERVERS = 1000;
const DEFAULT_LIMIT_US = 60 * SECOND_US;

const NO_SHELL =
  'expected a command without quotes or pipes (no shell runs it), or a list of its arguments';

/** A string is split at whitespace; anything more needs a list. */
const COMMAND = z
  .union(
    [z.string().regex(/^[^"'`|;<>]*\S[^"'`|;<>]*$/, NO_SHELL), z.array(STRING).min(1)],
    NO_SHELL,
  )
  .transform(wordsOf);

const NAME = z
  .string()
  .regex(
    /^[^-.\s/,\p{C}][^/,\p{C}]*$/u,
    'expected a name without slashes, commas or a leading dash',
  );

const ENDPOINT = scalarSchema({
  expected: 'a host and its port, such as 10.0.0.7:3306',
  parse: (text) => hostAndPort(text),
});

const FAULT_NAMES: readonly string[] = faultsSupportedBy('command');

const FAULT_NAME = z
  .string()
  .refine((name) => FAULT_NAMES.includes(name), `expected one of ${FAULT_NAMES.join(', ')}`);

const FAULT = z.strictObject({
  do: COMMAND,
  /** Absent for a fault that ends on its own, such as a reboot. */
  undo: COMMAND.optional(),
  /** Time limit for each of the two commands. */
  limit: scalarSchema(durationOf(SECOND_US)).default(DEFAULT_LIMIT_US),
});

const KIND = z.strictObject({
  /** The name of each server, and the endpoint of its health probe. */
  running: z.record(NAME, ENDPOINT.nullable()),
  /** No fault leaves fewer servers of this kind up. */
  'keep-up': scalarSchema(wholeNumber(0, MAX_SERVERS)).default(0),
  /** A command that succeeds while the server is up, or `port` to probe its port. Absent: SQL. */
  alive: COMMAND.optional(),
  /** A command that prints the server's log and exits. */
  log: COMMAND.optional(),
  faults: z.record(FAULT_NAME, FAULT).default({}),
});

const SERVERS_FILE = z.strictObject({
  /** Where clients connect, in the form of `--target`: `mysql://root@127.0.0.1:4000`. */
  address: scalarSchema({
    expected: 'an address such as mysql://root@127.0.0.1:4000',
    parse: (text) => (/^[\w.-]*(?::\d+)?$/.test(text) ? undefined : ownAddress(text)),
  }),
  /** No fault leaves fewer servers up than this. */
  'keep-up': scalarSchema(wholeNumber(0, MAX_SERVERS)).default(0),
  /** The address of PD's HTTP API, for schedulers and region operations. */
  'pd-api': z.string().optional(),
  servers: z.record(IDENTIFIER, KIND),
});

export type ServersFile = z.output<typeof SERVERS_FILE>;

/** An existing server, with the settings of its kind. */
export interface ExistingServer extends Target, Omit<z.output<typeof KIND>, 'running'> {
  readonly endpoint: HostAndPort | null;
}

/** Reads the file; undefined if it has no `address`, and so describes servers to start. */
export function readServersFile(path: string): ServersFile | undefined {
  const text = readText('--target', path);
  if (!/^address *:/m.test(text)) return undefined;
  const { value: file, locate } = readCheckedYaml(path, text, SERVERS_FILE);
  for (const [kind, { running, alive }] of Object.entries(file.servers)) {
    for (const [name, endpoint] of Object.entries(running)) {
      if (endpoint !== null || (alive !== undefined && alive[0] !== 'port')) continue;
      const missing = 'expected its host and port, or a command under alive';
      throw new UsageError(locate(['servers', kind, 'running', name], missing));
    }
  }
  const servers = existingServers(file);
  const problem = keepUpProblem(file['keep-up'], servers.length);
  if (problem !== undefined && servers.some(({ faults }) => Object.keys(faults).length > 0)) {
    throw new UsageError(locate(['keep-up'], problem));
  }
  return file;
}

export function existingServers({ servers }: ServersFile): readonly ExistingServer[] {
  return Object.entries(servers).flatMap(([kind, { running, ...settings }]) =>
    Object.entries(running).map(([name, endpoint]) => ({
      name,
      kind: targetKindOf(kind),
      endpoint,
      ...settings,
    })),
  );
}

export function existingNodes(file: ServersFile): Target[] {
  return existingServers(file).map(({ name, kind }) => ({ name, kind }));
}

/** Why the file's commands cannot inject a fault; undefined if they can. */
export function commandProblem(planned: PlannedFault, file: ServersFile): string | undefined {
  const { fault, target, parameters } = planned;
  const refusal = simulatedOnly(planned);
  if (refusal !== undefined) return refusal;
  if (isSupportedBy('pd', fault)) return pdProblem(file['pd-api']);
  const servers = existingServers(file);
  if (isRole(target) && file['pd-api'] === undefined) return pdProblem(undefined);
  const server = servers.find(({ name, kind }) =>
    isRole(target) ? kind === 'pd' : name === target,
  );
  if (server === undefined) return `expected one of ${servers.map(({ name }) => name).join(', ')}`;
  const commands = server.faults[fault];
  if (commands === undefined) {
    return 'its kind has no command for that: add one under faults, or choose another --nemesis';
  }
  try {
    for (const words of [commands.do, commands.undo ?? []])
      commandFor(server, words, 0, parametersOf(planned));
  } catch (error) {
    return (error as Error).message.replace('--target: ', '');
  }
  for (const name of Object.keys(parameters)) {
    const placeholder = `{${placeholderName(name)}}`;
    const isUsed = commands.do.some((word) => word.includes(placeholder));
    if (isUsed || name === 'pick' || parameters[name] === 'both') continue;
    return `its command ignores the parameter ${name}: use ${placeholder} in it`;
  }
  return undefined;
}

/** A command with its placeholders filled in. Throws a `UsageError` for an unknown placeholder. */
export function commandFor(
  { name, endpoint }: ExistingServer,
  words: readonly string[],
  limitMs: number,
  parameters: PlannedFault['parameters'] = {},
): UserCommand {
  const values = new Map<string, string>();
  for (const [key, value] of Object.entries({ name, ...endpoint, ...parameters })) {
    const isTime = key.endsWith('Us') && typeof value === 'number';
    const text = isTime ? `${value < 0 ? '-' : ''}${formatDuration(Math.abs(value))}` : value;
    values.set(placeholderName(key), String(text));
  }
  return { words: words.map((word) => fillIn(word, values)), limitMs, cwd: process.cwd() };
}

/** `latencyUs` → `latency` */
function placeholderName(parameter: string): string {
  return parameter.replace(/Us$/, '');
}
