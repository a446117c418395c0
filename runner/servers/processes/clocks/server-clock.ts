import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { LOOPBACK } from '../reserve-ports.ts';
import type { ServerProcess } from '../server-process.ts';
import { datesAt, measureOffset, type OffsetBounds } from './clock-offset.ts';
import type { ClockSetter } from './clock-tools.ts';

/** The latency of a request allows no better measurement. */
const LEAST_TOLERANCE_MS = 10;

const UNKNOWN: OffsetBounds = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];

type SkewedServer = Pick<
  ServerProcess,
  'name' | 'pid' | 'http' | 'isServing' | 'isKilled' | 'isMeasured'
>;

/** The wall clock of a started server. A skew takes effect only if the server shows it. */
export class ServerClock {
  /** One change and its measurement at a time. */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly server: SkewedServer,
    private readonly setOffset: ClockSetter,
  ) {}

  skew(offsetUs: number): ArmedFault {
    const { server } = this;
    const toleranceMs = Math.max(LEAST_TOLERANCE_MS, Math.abs(offsetUs) / 4000);
    let measured: OffsetBounds | undefined;
    let isHealing = false;
    let isOver = false;
    let trouble = '';
    const fail = ({ message }: Error): void => {
      trouble = message;
      isHealing = false;
    };
    return {
      hit: server.name,
      state: `clock of ${server.name}`,
      inject: () => {
        if (!server.isServing) return `${server.name} is down`;
        this.shift(offsetUs, toleranceMs).then((bounds) => {
          measured = bounds;
        }, fail);
        return undefined;
      },
      heal: () => {
        if (isHealing) return;
        isHealing = true;
        this.shift(0, toleranceMs).then(() => {
          isOver = true;
        }, fail);
      },
      isActive: () => measured !== undefined,
      isOver: () => isOver,
      trouble: () => trouble,
      effect: () => (measured?.every(Number.isFinite) ? describe(measured) : ''),
      whyIdle: () =>
        contains(measured ?? UNKNOWN, 0)
          ? 'no offset could be measured: the skew was too small, or the server was down'
          : undefined,
    };
  }

  private shift(offsetUs: number, toleranceMs: number): Promise<OffsetBounds> {
    const shifted = this.queue.then(() => this.setAndMeasure(offsetUs, toleranceMs));
    this.queue = shifted.catch(() => {});
    return shifted;
  }

  /** Rejects if the server shows another offset. */
  private async setAndMeasure(offsetUs: number, toleranceMs: number): Promise<OffsetBounds> {
    const { server } = this;
    const { pid, http } = server;
    const isGone = (): boolean => server.isKilled || pid === undefined || server.pid !== pid;
    await this.setOffset(offsetUs).catch((error: unknown) => {
      if (!isGone()) throw error;
    });
    server.isMeasured = true;
    const dates = datesAt(`http://${LOOPBACK}:${http?.port}${http?.path}`);
    const bounds = await measureOffset(dates, offsetUs / 1000, toleranceMs, isGone);
    server.isMeasured = false;
    if (isGone()) return UNKNOWN;
    if (!contains(bounds, offsetUs / 1000)) throw new Error(describe(bounds));
    return bounds;
  }
}

function contains([least, most]: OffsetBounds, offsetMs: number): boolean {
  return least <= offsetMs && offsetMs <= most;
}

function describe(bounds: OffsetBounds): string {
  return `measured an offset of ${bounds.map((ms) => `${ms > 0 ? '+' : ''}${ms}`).join(' to ')} ms`;
}
