import { PROFILE_NAMES } from '../../cluster/shared/profiles.ts';

const OF_TIPOCKET = ['run', 'plan', 'soak'];

/** The arguments as the parser spells them, given as Go's or tipocket's, or as `help run`. */
export function readArguments(given: readonly string[]): Understood {
  const spelt = withDoubleDashes(given);
  const args = spelt[0] === 'help' && spelt.length > 1 ? [...spelt.slice(1), '--help'] : spelt;
  return OF_TIPOCKET.includes(args[0] ?? '') ? withoutTipocketFlags(args) : { args, ignored: [] };
}

/** A long flag with one dash, as Go programs take them: `-run-time=6h`. */
const SINGLE_DASH = /^-([A-Za-z][\w.-]+)(=.*)?$/s;

/**
 * Gives flags spelt with one dash their second one, so that a tipocket command line can be pasted.
 * Left alone: one-letter flags, negative numbers, and everything after `--`.
 */
export function withDoubleDashes(args: readonly string[]): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.map((arg, i) => (i < end && SINGLE_DASH.test(arg) ? `-${arg}` : arg));
}

/**
 * tipocket's flags for things that a simulated cluster lacks: Kubernetes, images, logs, metrics,
 * and other cases than the ledger. The switches among them stand without a value.
 */
const SWITCHES = ['purge', 'delNS', 'enable-hint', 'relay-log'];
const WITHOUT_MEANING = [
  'client',
  'round',
  'request-count',
  'mode',
  'history',
  'mysql-version',
  'namespace',
  'repository',
  'storage-class',
  'monitor-svc',
  'wait-duration',
  'pprof',
  'hub',
  'tidb-hub',
  'tikv-hub',
  'pd-hub',
  'tiflash-hub',
  'image-version',
  'tidb-image',
  'tikv-image',
  'pd-image',
  'tiflash-image',
  'tidb-config',
  'tikv-config',
  'pd-config',
  'prepare-sql',
  'tiflash-replicas',
  'cluster-name',
  'tiflash-data-replicas',
  'binlog-image',
  'loki-addr',
  'loki-username',
  'loki-password',
  'log-path',
  ...SWITCHES,
];

/** `failpoint.tidb`, `cdc.log`, `dm.mysql.version`: parts of tipocket that are not here. */
const OF_A_PART = /^[a-z]+\.[a-z.-]+$/;

/** The two that name the version of TiDB, if it is one that can be simulated. */
const VERSIONS = ['image-version', 'tidb-image'];

const FLAG = /^--([\w.-]+)(?:=(.*))?$/s;

/** A command line without tipocket's own flags. */
export interface Understood {
  readonly args: readonly string[];
  /** Flags that were left out because they have no meaning here, as tipocket spells them. */
  readonly ignored: readonly string[];
}

/** Takes tipocket's flags out of a command line whose flags have two dashes. */
export function withoutTipocketFlags(given: readonly string[]): Understood {
  const args: string[] = [];
  const ignored: string[] = [];
  for (let i = 0; i < given.length; i++) {
    const arg = given[i] ?? '';
    const [, name = '', inline] = FLAG.exec(arg) ?? [];
    if (arg === '--') return { args: [...args, ...given.slice(i)], ignored };
    if (!WITHOUT_MEANING.includes(name) && !OF_A_PART.test(name)) {
      args.push(arg);
      continue;
    }
    const value = inline ?? (SWITCHES.includes(name) ? 'true' : given[++i]) ?? '';
    const version = PROFILE_NAMES.find((known) => VERSIONS.includes(name) && value.endsWith(known));
    if (version === undefined) ignored.push(`-${name}`);
    else args.push(`--tidb-version=${version}`);
  }
  return { args, ignored };
}
