/**
 * # Fault points in an ordinary tidb-server
 *
 * The failpoints of its TiKV client (tikv/client-go) are evaluated at run time, so every build has
 * them. These are the ones that model something that can really happen. Left out are those that
 * fake a response or skip a check, such as `skipKeyReturnOK` and `tikvStoreSendReqResult`: they
 * break the protocol.
 */
import type { FaultPointName } from '../../cluster/shared/fault-points.ts';

/** The name of the port of `GO_FAILPOINTS_HTTP` in a servers file. */
export const FAILPOINT_PORT = 'failpoints';

/** Pipelined DML then flushes after each row, as it otherwise does only after many megabytes. */
const EARLY_FLUSHES = ['pipelinedMemDBMinFlushSize', 'pipelinedMemDBForceFlushSizeThreshold'];

/** Before v7.5 the name of the switch has no `pkg/`. */
export const FAILPOINT_ENVIRONMENT = {
  GO_FAILPOINTS: ['pkg/server', 'server']
    .map((path) => `github.com/pingcap/tidb/${path}/enableTestAPI=return`)
    .concat(EARLY_FLUSHES.map((name) => `tikvclient/${name}=return(1)`))
    .join(';'),
  GO_FAILPOINTS_HTTP: `127.0.0.1:{${FAILPOINT_PORT}}`,
};

interface PointSetting {
  /** The prefix of a term that fires at the point's rate: `20%`. */
  readonly rate: string;
  readonly delayMs: number;
  /** An action that fires like `return`, and writes the point's name to the standard output. */
  readonly print: string;
}

interface ClientPoint {
  /** Terms in the syntax of pingcap/failpoint, by failpoint. */
  terms(setting: PointSetting): Readonly<Record<string, string>>;
  /** The line that client-go logs when it fires. */
  readonly logs?: RegExp;
  /** That line has the region and the store of the request. */
  readonly namesRegion?: true;
  /** How it differs from the simulated point. */
  readonly difference?: string;
}

/** `sleep` holds a mutex, so the requests behind it wait too. This limits the sum of all. */
const TOTAL_SLEEP_MS = 10_000;
const QUEUED = 'later requests of the node wait too, so the point stops after 10 s of delays';
const OWN_DELAY = 'TiDB draws a delay of up to 5 s';

/** For an action that logs nothing. The pass after its first firing proves that. */
function announced(action: string, { rate, print }: PointSetting, limit = ''): string {
  return `1*${action}->1*${print}->${rate}${limit}${action}`;
}

function sleeping(setting: PointSetting): string {
  const times = Math.floor(TOTAL_SLEEP_MS / setting.delayMs);
  return announced(`sleep(${setting.delayMs})`, setting, `${times}*`);
}

function lostResponse(request: string): ClientPoint {
  return {
    terms: ({ rate }) => ({ rpcFailOnRecv: `${rate}return("write")` }),
    logs: new RegExp(`injected RPC error on recv.*\\[type=${request}\\]`),
    namesRegion: true,
    difference: 'the responses to all kinds of write request are lost',
  };
}

const POINTS = {
  'txn.tiny-batch': { terms: ({ rate, print }) => ({ twoPCRequestBatchSizeLimit: rate + print }) },
  'txn.short-ttl': {
    terms: ({ rate, print }) => ({
      twoPCShortLockTTL: rate + print,
      shortPessimisticLockTTL: rate + print,
    }),
    difference: 'the TTL is 1 ms',
  },
  'txn.skip-secondaries': {
    terms: ({ rate, print }) => ({
      beforeCommitSecondaries: `${rate}return("skip")`,
      asyncCommitDoNothing: rate + print,
    }),
    logs: /injected skip committing secondaries/,
  },
  'txn.skip-cleanup': {
    terms: ({ rate }) => ({
      commitFailedSkipCleanup: `${rate}return`,
      beforeAsyncPessimisticRollback: `${rate}return("skip")`,
    }),
    logs: /injected skip (?:cleanup|async pessimistic rollback)/,
  },
  'txn.prewrite.delay': {
    terms: (setting) => ({
      prewritePrimary: sleeping(setting),
      prewriteSecondary: sleeping(setting),
    }),
    difference: QUEUED,
  },
  'txn.commit.delay': {
    terms: ({ rate }) => ({ beforeCommit: `${rate}return("delay")` }),
    logs: /injected delay before commit/,
    difference: OWN_DELAY,
  },
  'txn.lock.delay': {
    terms: ({ rate }) => ({ beforePessimisticLock: `${rate}return("delay")` }),
    logs: /injected delay at pessimistic lock/,
    difference: OWN_DELAY,
  },
  'txn.rollback.delay': {
    terms: ({ rate }) => ({ beforeAsyncPessimisticRollback: `${rate}return("delay")` }),
    logs: /injected delay before async pessimistic rollback/,
    difference: OWN_DELAY,
  },
  'txn.resolve.delay': {
    terms: (setting) => ({ resolveLock: sleeping(setting) }),
    difference: QUEUED,
  },
  'txn.prewrite.lose-response': lostResponse('Prewrite'),
  'txn.commit.lose-response': lostResponse('Commit'),
  'txn.lock.lose-response': lostResponse('PessimisticLock'),
  // `print` would panic here, because client-go takes the value for a boolean.
  'txn.no-retry': {
    terms: ({ rate }) => ({ noRetryOnRpcError: `${rate}return(true)` }),
    logs: /\[(?:WARN|ERROR)\].*\[err(?:or)?="injected RPC error/,
  },
  'tikv.commit-ts-too-large': {
    terms: ({ rate, print }) => ({ invalidMaxCommitTS: rate + print }),
  },
} satisfies Partial<Record<FaultPointName, ClientPoint>>;

export const CLIENT_POINTS: ReadonlyMap<string, ClientPoint> = new Map(Object.entries(POINTS));

export function termsOf(name: string, percent: number, delayUs: number): [string, string][] {
  const delayMs = Math.max(1, Math.round(delayUs / 1000));
  const setting = { rate: `${percent}%`, delayMs, print: `print("${name}")` };
  return Object.entries(CLIENT_POINTS.get(name)?.terms(setting) ?? {});
}

const PRINTED = 'failpoint print: ';

/** The point whose firing a line of TiDB shows, if it shows one. */
export function firedIn(line: string): FaultPointName | undefined {
  if (!line.startsWith(PRINTED) && !line.includes('injected ')) return undefined;
  const fired = [...CLIENT_POINTS].find(
    ([name, { logs }]) => line === PRINTED + name || logs?.test(line),
  );
  return fired?.[0] as FaultPointName | undefined;
}
