/** Starts the build and its base, each as a cluster of its own. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { UsageError } from '../../../base/usage-error.ts';
import type { ComparedBuilds, TestedBuild } from '../../../reports/model/base-comparison.ts';
import type { ServerOptions } from '../../../runner/settings/options.ts';
import { FindingRepeater, type RepeatControl } from '../findings/repeater.ts';
import type { ServerBinary } from '../start/local/binaries.ts';
import { binariesOf } from '../start/local/local-cluster.ts';
import { reportedCommit } from '../start/local/reported-version.ts';

const CHUNK_BYTES = 1 << 20;

export interface Sides<T = FindingRepeater> {
  readonly build: T;
  readonly base: T;
}

export function onBase<Options extends ServerOptions>(options: Options): Options {
  return { ...options, startsBase: true };
}

/** Throws a `UsageError` if the base is missing, or is the build itself. */
export function buildsOf(options: ServerOptions): ComparedBuilds {
  const { startsBase: _, ...ofBuild } = options;
  const [build, base] = [binariesOf(ofBuild), binariesOf(onBase(options))];
  const pairs = [
    [build.tidb, base.tidb],
    [build.storage?.tikv, base.storage?.tikv],
    [build.storage?.pd, base.storage?.pd],
  ].flatMap(([own, other]) => (own && other ? [[own.path, other.path] as const] : []));
  if (pairs.every((paths) => isSameFile(...paths))) {
    throw new UsageError(
      `--base: the build under test is the same file, ${build.tidb.path}: put the folder of your build first on the PATH`,
    );
  }
  const isIdentical = pairs.every((paths) => isSameFile(...paths) || hasSameBytes(...paths));
  return {
    build: described(build.tidb),
    base: described(base.tidb),
    ...(isIdentical && { isIdentical }),
  };
}

function described({ path, version }: ServerBinary): TestedBuild {
  const commit = reportedCommit(path);
  const { GITHUB_REF = '', GITHUB_SHA, GITHUB_SERVER_URL, GITHUB_REPOSITORY } = process.env;
  const isMerge =
    GITHUB_REF.startsWith('refs/pull/') && commit !== undefined && commit === GITHUB_SHA;
  return {
    path,
    ...(version && { version }),
    ...(commit && { commit }),
    ...(isMerge && { fetchFrom: `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}` }),
  };
}

/** Starts the base once, so that a run does not learn at its end that it has none. */
export async function checkBase(options: ServerOptions, control: RepeatControl): Promise<void> {
  if (options.base === undefined) return;
  const { base } = buildsOf(options);
  control.say(`checking that the base starts: ${base.path}`);
  await FindingRepeater.using(forScripts(onBase(options)), quietly(control), async () => {}).catch(
    (error: unknown) => {
      if (!(error instanceof UsageError)) throw error;
      throw new UsageError(`--base: ${base.path} does not start as a TiDB: ${error.message}`);
    },
  );
}

/** Starts so many servers of each build. Every pair executes one statement at a time. */
export function usingPairs<T>(
  count: number,
  options: ServerOptions,
  control: RepeatControl,
  work: (pairs: readonly Sides[]) => Promise<T>,
): Promise<T> {
  if (count === 0) return work([]);
  const where = forScripts(options);
  return FindingRepeater.using(
    where,
    { ...quietly(control), coverage: control.coverage },
    (build) =>
      FindingRepeater.using(onBase(where), quietly(control), (base) =>
        usingPairs(count - 1, options, control, (others) => work([{ build, base }, ...others])),
      ),
  );
}

/** Waits for all even if one throws, so that no server is stopped under a statement. */
export async function allEnded<T>(works: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(works);
  return Promise.all(works);
}

export async function onBoth<T>(work: (side: keyof Sides) => Promise<T>): Promise<Sides<T>> {
  const [build, base] = (await allEnded([work('build'), work('base')])) as [T, T];
  return { build, base };
}

/** A script has no faults, and two whole clusters would not fit the machine of one. */
function forScripts(options: ServerOptions): ServerOptions {
  if (binariesOf(options).storage === undefined) return options;
  const { maxReplicas: _, ...rest } = options;
  return { ...rest, tidb: 1, tikv: 1, pd: 1 };
}

function quietly(control: RepeatControl): RepeatControl {
  return { say() {}, stopping: () => control.stopping() };
}

/** Also through a link. */
function isSameFile(a: string, b: string): boolean {
  const [one, other] = [statSync(a, { bigint: true }), statSync(b, { bigint: true })];
  return one.dev === other.dev && one.ino === other.ino;
}

/** A server has hundreds of megabytes, so the comparison ends at the first difference. */
function hasSameBytes(a: string, b: string): boolean {
  if (statSync(a).size !== statSync(b).size) return false;
  const files = [openSync(a, 'r'), openSync(b, 'r')];
  try {
    for (;;) {
      const [one, other] = files.map(nextChunk) as [Buffer, Buffer];
      if (one.length === 0 || !one.equals(other)) return one.equals(other);
    }
  } finally {
    for (const file of files) closeSync(file);
  }
}

function nextChunk(file: number): Buffer {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  return chunk.subarray(0, readSync(file, chunk));
}
