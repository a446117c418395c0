import { spawnSync } from 'node:child_process';
import { cached } from '../../../../base/cached.ts';

/** macOS scans a large program before its first start. */
const LIMIT_MS = 60_000;
/** TiKV omits the `v`. A plain `go build` reports `None`, or a placeholder. */
const RELEASE_VERSION = /^Release Version: +v?(?!.*placeholder)(\d+\.\d+\.[\w.+-]+)/m;

const COMMIT = /^Git Commit Hash: +([\da-f]{40})$/m;

const outputs = new Map<string, string>();

/** The version that the binary of a server prints; undefined if it prints none. */
export function reportedVersion(program: string): string | undefined {
  const number = RELEASE_VERSION.exec(outputOf(program))?.[1];
  return number && `v${number}`;
}

export function reportedCommit(program: string): string | undefined {
  return COMMIT.exec(outputOf(program))?.[1];
}

/** Every build of a server prints that line, even one without a version. */
export function reportsRelease(program: string): boolean {
  return /^Release Version:/m.test(outputOf(program));
}

function outputOf(program: string): string {
  const options = { encoding: 'utf8', timeout: LIMIT_MS } as const;
  return cached(outputs, program, () => spawnSync(program, ['-V'], options).stdout ?? '');
}
