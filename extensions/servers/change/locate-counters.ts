/** Finds the addresses of the coverage counters that belong to the changed lines. */
import type { ComparedBuilds } from '../../../reports/model/base-comparison.ts';
import type { MarkedDiff } from '../../../reports/model/change-coverage.ts';
import type { CoverageFolder } from '../process/coverage-folder.ts';
import {
  HEADER_WORDS,
  type Landmark,
  LiveCounters,
  type WatchedBlock,
  type WatchedFunction,
  WORD_BYTES,
} from '../process/live-counters.ts';
import { type Change, changeBetween } from './checkout.ts';
import { goTool } from './go-tool.ts';
import { type Block, blocksOfLines } from './marked-diff.ts';

/** Each function costs two reads for every execution, and so large a change has no focus. */
const MAX_FUNCTIONS = 300;

/** Go may first have to build its tools. */
const GO_TOOLS_MS = 40_000;

/** The suffix is `M` for the description of a package, and `_7` for the counters of a function. */
const SYMBOL = /^ *([\da-f]+) +(\d+) \w (\S+)\.goCover_[\da-f]+_(M|_\d+)$/gm;
const BLOCK = /^\d+: L(\d+):C\d+ -- L(\d+):C\d+ /gm;

interface CoveredFunction extends Omit<WatchedFunction, 'address'> {
  /** What the names of its package's symbols begin with. */
  readonly prefix: string;
}

/**
 * Lets the servers tell which changed lines a statement runs. Resolves to the reason if they cannot,
 * unless `coverageOfChange` gives it. One must have started, which describes its code in the folder.
 */
export async function watchChange(
  builds: ComparedBuilds,
  folder: CoverageFolder,
): Promise<string | undefined> {
  const change = folder.isInstrumented && !builds.isIdentical && changeBetween(builds);
  if (!change || change.diff.length === 0) return undefined;
  const located = await locateCounters(change, builds.build.path, folder.path, GO_TOOLS_MS);
  if (typeof located === 'string') return located;
  folder.live = located;
  return undefined;
}

/** Resolves to the reason if it cannot. */
export async function locateCounters(
  change: Change,
  binary: string,
  folder: string,
  limitMs: number,
): Promise<LiveCounters | string> {
  if (process.platform !== 'linux') return 'that needs Linux';
  const [dump, nm] = await Promise.all([
    goTool('covdata', ['debugdump', `-i=${folder}`, `-pkg=${change.packages}`], limitMs),
    goTool('nm', ['-size', '-sort=none', binary], limitMs),
  ]);
  const failure = dump.failure ?? nm.failure;
  if (failure !== undefined) return failure;
  const changed = changedFunctions(dump.stdout, change);
  if (changed.length > MAX_FUNCTIONS) return `more than ${MAX_FUNCTIONS} functions have changed`;
  const symbols = parseSymbols(nm.stdout);
  // The linker removes a function that nothing calls. It names counters only with cgo, as in TiDB.
  const functions = changed.flatMap(({ prefix, ...rest }) => {
    const { address = 0, bytes } = symbols.get(`${prefix} _${rest.index}`) ?? {};
    return bytes === (HEADER_WORDS + rest.blocks.length) * WORD_BYTES ? { ...rest, address } : [];
  });
  const [landmark] = changed.flatMap(({ prefix }) => symbols.get(`${prefix} M`) ?? []);
  if (functions.length === 0 || !landmark) return 'the binary has no symbols for their counters';
  return new LiveCounters(functions, landmark);
}

/** @param text the output of `go tool nm -size` */
function parseSymbols(text: string): Map<string, Landmark> {
  const symbols = new Map<string, Landmark>();
  for (const [, address = '', bytes, name, suffix] of text.matchAll(SYMBOL))
    symbols.set(`${name} ${suffix}`, {
      address: Number.parseInt(address, 16),
      bytes: Number(bytes),
    });
  return symbols;
}

/** @param dump the output of `go tool covdata debugdump`, which keeps the order of the counters */
function changedFunctions(dump: string, { module, diff }: Change): CoveredFunction[] {
  const files = new Map(diff.map((file) => [`${module}/${file.path}`, file]));
  const [, ...packages] = dump.split(/^Package path: /m);
  return packages.flatMap((text) => {
    const [path = '', name] = text.split('\n', 2);
    const prefix = name === 'Package name: main' ? 'main' : path;
    const [, ...functions] = text.split(/^Func: /m);
    return functions.flatMap((own, index) => {
      const file = files.get(/^Srcfile: (.+)$/m.exec(own)?.[1] ?? '');
      const blocks = file ? changedBlocksIn(own, file) : [];
      return blocks.some(Boolean) ? { prefix, index, blocks } : [];
    });
  });
}

function changedBlocksIn(text: string, file: MarkedDiff): (WatchedBlock | undefined)[] {
  const blocks = [...text.matchAll(BLOCK)].map(
    ([, from, to]): Block => ({ from: Number(from), to: Number(to) }),
  );
  const ofLines = blocksOfLines(file, blocks);
  return blocks.map((block) => {
    const line = file.lines.find((_, at) => ofLines[at]?.includes(block));
    return line && { ...block, path: file.path, line: `${file.path}:${line.number}` };
  });
}
