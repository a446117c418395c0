import { parse, TomlError } from 'smol-toml';
import * as z from 'zod';
import { UsageError } from '../../base/usage-error.ts';
import type { Configuration } from '../../cluster/tidb/index.ts';
import { readText } from '../../runner/settings/read-text.ts';

export interface TidbToml {
  readonly configuration: Partial<Configuration>;
  readonly ignored: readonly string[];
}

const bytes = (least: number) => z.int().min(least);

/** The simulated settings, by their names in the file. TiDB reads a name in any letter case. */
const ITEMS = {
  'mem-quota-query': ['memQuotaQuery', bytes(-1)],
  'oom-action': [
    'oomAction',
    z
      .string()
      .toLowerCase()
      .pipe(z.enum(['cancel', 'log'])),
  ],
  'oom-use-tmp-storage': ['oomUseTmpStorage', z.boolean()],
  'performance.memory-usage-alarm-ratio': ['memoryUsageAlarmRatio', z.number().min(0).max(1)],
  'performance.server-memory-quota': ['serverMemoryQuota', bytes(0)],
  'tmp-storage-path': ['tmpStoragePath', z.string().min(1)],
  'tmp-storage-quota': ['tmpStorageQuota', bytes(-1)],
} as const satisfies Record<string, readonly [keyof Configuration, z.ZodType]>;

/** Reads a `tidb.toml`. Throws a `UsageError` that names the location of each error. */
export function readTidbToml(file: string): TidbToml {
  const problems: string[] = [];
  const configuration: Record<string, unknown> = {};
  const ignored: string[] = [];
  for (const [name, value] of flat(parsed(file))) {
    const item = name.toLowerCase();
    if (!isItem(item)) {
      ignored.push(name);
      continue;
    }
    const [key, schema] = ITEMS[item];
    const result = schema.safeParse(value);
    if (result.success) configuration[key] = result.data;
    else problems.push(`${file}: ${name}: ${result.error.issues[0]?.message}`);
  }
  if (problems.length > 0) throw new UsageError(problems.join('\n'));
  return { configuration, ignored };
}

function isItem(name: string): name is keyof typeof ITEMS {
  return Object.hasOwn(ITEMS, name);
}

function parsed(file: string): object {
  const text = readText('--tidb-config', file);
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const [problem = ''] = error.message.replace('Invalid TOML document: ', '').split('\n');
    throw new UsageError(`${file}:${error.line}:${error.column} ${problem}`);
  }
}

/** `[performance] a = 1` is `performance.a`. */
function flat(table: object, prefix = ''): [name: string, value: unknown][] {
  return Object.entries(table).flatMap(([key, value]): [string, unknown][] => {
    const name = `${prefix}${key}`;
    const isTable = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isTable && !(value instanceof Date) ? flat(value, `${name}.`) : [[name, value]];
  });
}
