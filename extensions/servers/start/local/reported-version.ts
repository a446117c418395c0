import { spawnSync } from 'node:child_process';

/** macOS scans a large program before its first start. */
const LIMIT_MS = 60_000;
/** TiKV omits the `v`. A plain `go build` reports `None`, or a placeholder. */
const RELEASE_VERSION = /^Release Version: +v?(?!.*placeholder)(\d+\.\d+\.[\w.+-]+)/m;

const versions = new Map<string, string | undefined>();

/** The version that the binary of a server prints; undefined if it prints none. */
export function reportedVersion(program: string): string | undefined {
  if (!versions.has(program)) {
    const { stdout } = spawnSync(program, ['-V'], { encoding: 'utf8', timeout: LIMIT_MS });
    const number = RELEASE_VERSION.exec(stdout ?? '')?.[1];
    versions.set(program, number && `v${number}`);
  }
  return versions.get(program);
}
