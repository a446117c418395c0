import type { RpcError } from '../../cluster/sim/index.ts';
import type { KvReply, RegionError } from '../../cluster/tikv/request.ts';

/** Knowledge of one key. Values are 1, 2, 3 … in the order in which their writes began. */
interface KeyHistory {
  written: number;
  /** The greatest value that any client has seen, in the response to a write or a read. */
  known: number;
  /** Values whose writes failed definitely. */
  readonly refused: Set<number>;
}

/**
 * Checks the responses to clients of single keys. A write starts with a new timestamp and fails if
 * something was committed above it, so values are committed in their order. A read must therefore
 * return nothing older than any client knew when it began, and nothing whose write failed.
 */
export class TikvOracle {
  readonly violations: string[] = [];
  private readonly keys = new Map<string, KeyHistory>();

  /** A write begins: the value it is to write. */
  writes(key: string): number {
    return ++this.history(key).written;
  }

  /** Checks the response to a write, and returns whether it was acknowledged. */
  wrote(
    key: string,
    value: number,
    reply: KvReply | undefined,
    error: RpcError | undefined,
  ): boolean {
    const history = this.history(key);
    const { body, regionError } = reply ?? {};
    if (error !== undefined) return false;
    if (regionError !== undefined) {
      if (isFinal(regionError)) this.refused(key, value);
      return false;
    }
    if (body?.kind !== 'prewrite') throw new Error('a write must get a prewrite response');
    if (body.errors.length > 0) {
      this.refused(key, value);
      return false;
    }
    if (history.refused.has(value))
      this.violations.push(`${key}=${value} was both acknowledged and rejected`);
    history.known = Math.max(history.known, value);
    return true;
  }

  /** A read begins: the least value it may show. */
  reads(key: string): number {
    return this.history(key).known;
  }

  /** A read returned; undefined stands for no value. */
  saw(key: string, least: number, value: number | undefined): void {
    const history = this.history(key);
    const seen = value ?? 0;
    if (seen < least) this.violations.push(`${key}=${seen} is read, ${least} was known`);
    if (history.refused.has(seen)) this.violations.push(`${key}=${seen} is read, but was refused`);
    history.known = Math.max(history.known, seen);
  }

  private refused(key: string, value: number): void {
    const history = this.history(key);
    if (history.known === value) this.violations.push(`${key}=${value} is refused, but was read`);
    history.refused.add(value);
  }

  private history(key: string): KeyHistory {
    let history = this.keys.get(key);
    if (history === undefined) {
      history = { written: 0, known: 0, refused: new Set() };
      this.keys.set(key, history);
    }
    return history;
  }
}

/** A destroyed peer does not know the outcome of its proposals. */
function isFinal({ kind }: RegionError): boolean {
  return kind !== 'RegionNotFound';
}
