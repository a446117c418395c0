import * as z from 'zod';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import { FAULT_KINDS } from '../../../nemesis/fault-kinds.ts';
import type { Plan } from '../../../nemesis/plan.ts';
import type { Target } from '../../../nemesis/targets.ts';
import { type HostAndPort, hostAndPort } from '../../settings/address.ts';
import { readCheckedYaml, scalarSchema } from '../../settings/checked-yaml.ts';
import { formatDuration, SECOND_US } from '../../settings/duration.ts';
import { readText } from '../../settings/read-text.ts';
import { durationOf, wholeNumber } from '../../settings/scalar.ts';
import { UsageError } from '../../settings/usage-error.ts';
import { isByPd, PD_FAULTS } from '../pd/pd-faults.ts';
import { fillIn, TEXT, targetKindOf, WORD, wordsOf } from '../processes/cluster-file.ts';

/**
 * The file behind `--target=processes:<file>` whose servers run already: where clients reach them,
 * what they are called, and the commands by which faults are done to each kind and undone. In these
 * `{name}`, `{host}` and `{port}` stand for those of the server, and `{latency}` and the like for
 * the parameters of the fault. No shell reads them, so a name is one argument, whatever is in it.
 */

const MOST = 1000;
const LIMIT_US = 60 * SECOND_US;

const PLAIN =
  'expected a command without quotes and pipes, as no shell reads it, or a list of its words';

/** A text is split at blanks; whoever needs more writes a list. */
const COMMAND = z
  .union([z.string().regex(/^[^"'`|;<>]*\S[^"'`|;<>]*$/, PLAIN), z.array(TEXT).min(1)], PLAIN)
  .transform(wordsOf);

const NAME = z
  .string()
  .regex(
    /^[^-.\s/,\p{C}][^/,\p{C}]*$/u,
    'expected a name without slashes, commas and a dash in front',
  );

const PLACE = scalarSchema({
  expected: 'a host and its port, such as 10.0.0.7:3306',
  parse: (text) => hostAndPort(text),
});

/** Kinds of fault that are done to a single server. */
const FAULTS = Object.keys(FAULT_KINDS).filter(
  (fault) => PD_FAULTS[fault] === undefined && fault !== 'scale_out',
);

const FAULT_NAME = z
  .string()
  .refine((name) => FAULTS.includes(name), `expected one of ${FAULTS.join(', ')}`);

const FAULT = z.strictObject({
  do: COMMAND,
  /** Absent for what ends by itself, such as a restart. */
  undo: COMMAND.optional(),
  /** Time that each command may take. */
  limit: scalarSchema(durationOf(SECOND_US)).default(LIMIT_US),
});

const KIND = z.strictObject({
  /** The name of each server, and where it is asked whether it answers. */
  running: z.record(NAME, PLACE.nullable()),
  /** Command that ends well while a server is up; `port`: its port is open. Absent: by SQL. */
  alive: COMMAND.optional(),
  faults: z.record(FAULT_NAME, FAULT).default({}),
});

const RUNNING = z.strictObject({
  /** Where clients connect, as `--target` has it: `mysql://root@127.0.0.1:4000`. */
  address: scalarSchema({
    expected: 'an address such as mysql://root@127.0.0.1:4000',
    parse: (text) => (text.startsWith('mysql://') ? text : undefined),
  }),
  /** No fault leaves fewer servers up than this. */
  'keep-up': scalarSchema(wholeNumber(0, MOST)).default(0),
  /** Where PD's HTTP API is reached: its schedulers are faults, too. */
  'pd-api': z.string().optional(),
  servers: z.record(WORD, KIND),
});

export type RunningFile = z.output<typeof RUNNING>;

/** A server that runs already, with what its file says of its kind. */
export interface RunningServer extends Target, Pick<z.output<typeof KIND>, 'alive' | 'faults'> {
  readonly place: HostAndPort | null;
}

/** Reads the file; undefined if it has no `address`, since its servers are started from it. */
export function readRunningFile(path: string): RunningFile | undefined {
  const text = readText('--target', path);
  if (!/^address *:/m.test(text)) return undefined;
  const { value, locate } = readCheckedYaml(path, text, RUNNING);
  for (const [kind, { running, alive }] of Object.entries(value.servers)) {
    for (const [name, place] of Object.entries(running)) {
      if (place !== null || (alive !== undefined && alive[0] !== 'port')) continue;
      const missing = 'expected its host and port, or a command under alive';
      throw new UsageError(locate(['servers', kind, 'running', name], missing));
    }
  }
  return value;
}

export function runningServers({ servers }: RunningFile): readonly RunningServer[] {
  return Object.entries(servers).flatMap(([kind, { running, ...settings }]) =>
    Object.entries(running).map(([name, place]) => ({
      name,
      kind: targetKindOf(kind),
      place,
      ...settings,
    })),
  );
}

export function runningNodes(file: RunningFile): Target[] {
  return runningServers(file).map(({ name, kind }) => ({ name, kind }));
}

/** Throws a `UsageError` for the first fault of a plan that these commands cannot do. */
export function demandCommands({ faults }: Plan, file: RunningFile): void {
  const servers = runningServers(file);
  for (const planned of faults) {
    const { fault, target, parameters } = planned;
    const refuse: (why: string) => never = (why) => {
      throw new UsageError(`cannot inject ${fault} into ${target}: ${why}`);
    };
    if (isByPd(planned, file['pd-api'] !== undefined, refuse)) continue;
    const server = servers.find(({ name }) => name === target);
    if (server === undefined) {
      refuse(`expected one of ${servers.map(({ name }) => name).join(', ')}`);
    }
    const commands = server.faults[fault];
    if (commands === undefined) {
      refuse('its kind has no command for that: add one under faults, or choose --nemesis');
    }
    for (const words of [commands.do, commands.undo ?? []]) fillAll(words, server, planned);
    for (const name of Object.keys(parameters)) {
      const placeholder = `{${wordFor(name)}}`;
      const isSaid = commands.do.some((word) => word.includes(placeholder));
      if (isSaid || name === 'pick' || parameters[name] === 'both') continue;
      refuse(`its command leaves out ${name}: use ${placeholder} in it`);
    }
  }
}

/** The words of a command for a server, each of which stays one. */
export function fillAll(
  words: readonly string[],
  { name, place }: RunningServer,
  { parameters }: Pick<PlannedFault, 'parameters'>,
): string[] {
  const values = new Map<string, string>();
  for (const [key, value] of Object.entries({ name, ...place, ...parameters })) {
    const isTime = key.endsWith('Us') && typeof value === 'number';
    const text = isTime ? `${value < 0 ? '-' : ''}${formatDuration(Math.abs(value))}` : value;
    values.set(wordFor(key), String(text));
  }
  return words.map((word) => fillIn(word, values));
}

/** `latencyUs` → `latency` */
function wordFor(parameter: string): string {
  return parameter.replace(/Us$/, '');
}
