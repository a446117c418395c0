import { setTimeout as sleep } from 'node:timers/promises';
import { counted } from '../../../../base/counted.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { LOOPBACK } from '../../process/reserve-ports.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { datesAt, measureOffset, type OffsetBounds, TIKV_DATE_CACHE_MS } from './clock-offset.ts';
import type { ClockSetter } from './clock-tools.ts';

/** The latency of a request allows no better measurement. */
const LEAST_TOLERANCE_MS = 10;

/** Each jump of a strobe attaches to the process, or waits until it has read a file. */
const LEAST_PAUSE_MS = 1000;
const POLL_MS = 100;

/** After a jump back, TiKV repeats its last date until its clock has passed that again. */
const MAX_CATCH_UP_MS = 30_000;

const UNKNOWN: OffsetBounds = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];

/** The wall clock of a started server. A skew takes effect only if the server shows it. */
export class ServerClock {
  /** One change and its measurement at a time. */
  private queue: Promise<unknown> = Promise.resolve();
  private offsetUs = 0;

  constructor(
    private readonly server: ServerProcess,
    private readonly setOffset: ClockSetter,
  ) {}

  /** @param periodUs of a strobe: once its offset is measured, the clock jumps back and forth */
  skew(offsetUs: number, periodUs?: number): ArmedFault {
    const { server } = this;
    const toleranceMs = Math.max(LEAST_TOLERANCE_MS, Math.abs(offsetUs) / 4000);
    let measured: OffsetBounds | undefined;
    let isHealing = false;
    let isOver = false;
    let trouble = '';
    let jumps = 0;
    let hasEnded = false;
    const strobe = async (pauseMs: number): Promise<void> => {
      while (!hasEnded && server.isServing) {
        await this.inTurn(() => this.set(jumps % 2 === 0 ? 0 : offsetUs));
        jumps++;
        await sleep(pauseMs, undefined, { ref: false });
      }
    };
    const fail = ({ message }: Error): void => {
      trouble = message;
      isHealing = false;
    };
    return {
      hit: server.name,
      state: `clock of ${server.name}`,
      inject: () => {
        if (!server.isServing) return `${server.name} is down`;
        this.shift(offsetUs, toleranceMs)
          .then(async (bounds) => {
            measured = bounds;
            if (periodUs !== undefined) await strobe(Math.max(LEAST_PAUSE_MS, periodUs / 2000));
          })
          .catch(fail);
        return undefined;
      },
      heal: () => {
        hasEnded = true;
        if (isHealing) return;
        isHealing = true;
        this.shift(0, toleranceMs).then(() => {
          isOver = true;
        }, fail);
      },
      isActive: () => measured !== undefined,
      isOver: () => isOver,
      trouble: () => trouble,
      effect: () => {
        if (!measured?.every(Number.isFinite)) return '';
        return describe(measured) + (jumps > 0 ? `, then ${counted(jumps, 'jump')}` : '');
      },
      whyIdle: () =>
        contains(measured ?? UNKNOWN, 0)
          ? 'no offset could be measured: the skew was too small or too far back, or the server was down'
          : undefined,
    };
  }

  private shift(offsetUs: number, toleranceMs: number): Promise<OffsetBounds> {
    return this.inTurn(() => this.setAndMeasure(offsetUs, toleranceMs));
  }

  private inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.queue.then(work);
    this.queue = done.catch(() => {});
    return done;
  }

  private async set(offsetUs: number): Promise<void> {
    const { server } = this;
    while (server.isPaused) await sleep(POLL_MS, undefined, { ref: false });
    server.isTraced = true;
    await this.setOffset(offsetUs).finally(() => {
      server.isTraced = false;
    });
    this.offsetUs = offsetUs;
  }

  /** Rejects if the server shows another offset. */
  private async setAndMeasure(offsetUs: number, toleranceMs: number): Promise<OffsetBounds> {
    const { server } = this;
    const { pid, http } = server;
    const isGone = (): boolean => server.isKilled || pid === undefined || server.pid !== pid;
    const cacheMs = server.setup.component === 'tikv' ? TIKV_DATE_CACHE_MS : 0;
    const catchUpMs = cacheMs > 0 ? (this.offsetUs - offsetUs) / 1000 : 0;
    await this.set(offsetUs).catch((error: unknown) => {
      if (!isGone()) throw error;
    });
    if (catchUpMs > MAX_CATCH_UP_MS) return UNKNOWN;
    if (catchUpMs > 0) await sleep(catchUpMs, undefined, { ref: false });
    server.isMeasured = true;
    const dates = datesAt(`http://${LOOPBACK}:${http?.port}${http?.path}`, cacheMs);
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
