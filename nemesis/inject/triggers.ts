import { cached } from '../../base/cached.ts';
import type { AwaitedEvent, PlannedFault } from '../faults/fault.ts';
import { MAX_WAIT_US, type WorkInFlight } from '../faults/fault-kinds.ts';
import type { EventPlace } from './event-place.ts';
import type { FaultSite } from './index.ts';

const WORK_BEGUN_BY: ReadonlyMap<string, WorkInFlight> = new Map([
  ['commit-start', 'commit'],
  ['spill-write', 'spill'],
]);

/** A fault begins up to this long after its work. A replicated prewrite takes longer. */
const SPREAD_US: Readonly<Record<WorkInFlight, number>> = { commit: 600, spill: 1 };

type Listener = (place: EventPlace) => void;

interface WaitingForWork {
  readonly planned: PlannedFault;
  readonly begin: (atUs: number, hasLanded: boolean) => void;
}

/** Counts the events of a site, and calls back the faults that wait for one. */
export class Triggers {
  /** By event and occurrence. */
  private readonly listeners = new Map<string, Map<number, Listener[]>>();
  private readonly seen = new Map<string, number>();
  private readonly waitingForWork = new Set<WaitingForWork>();
  private isWatching = false;

  /** @param startUs the start of the safety phase */
  constructor(
    private readonly site: FaultSite,
    private readonly startUs: number,
  ) {}

  /** Counts events from now on. */
  watch(): void {
    if (this.isWatching) return;
    this.isWatching = true;
    this.site.watch?.((event, placeOf) => {
      const nth = this.countOf(event) + 1;
      this.seen.set(event, nth);
      const due = this.listeners.get(event)?.get(nth);
      const work = this.waitingForWork.size > 0 ? WORK_BEGUN_BY.get(event) : undefined;
      const place = (due ?? work) && placeOf();
      if (place === undefined) return;
      for (const listener of due ?? []) listener(place);
      if (work !== undefined) this.land(work, place.node);
    });
  }

  countOf(event: string): number {
    return this.seen.get(event) ?? 0;
  }

  after(
    { event, nth, fromUs, untilUs = Number.POSITIVE_INFINITY }: AwaitedEvent,
    then: Listener,
  ): void {
    const { site, startUs } = this;
    this.watch();
    const byNth = cached(this.listeners, event, () => new Map<number, Listener[]>());
    const listen = (earlier: number): void => {
      cached(byNth, earlier + nth, () => []).push((place) => {
        if (site.nowUs() < startUs + untilUs) then(place);
      });
    };
    if (fromUs === undefined) listen(0);
    else site.at(startUs + fromUs, () => listen(this.countOf(event)));
  }

  /** Calls back with a time inside the first such work from the fault's own time on. */
  during(work: WorkInFlight, planned: PlannedFault, begin: WaitingForWork['begin']): void {
    const { site, waitingForWork } = this;
    this.watch();
    site.at(this.startUs + planned.atUs, () => {
      const release = site.hold?.(work);
      const waiting: WaitingForWork = {
        planned,
        begin(atUs, hasLanded) {
          release?.();
          begin(atUs, hasLanded);
        },
      };
      waitingForWork.add(waiting);
      site.at(site.nowUs() + MAX_WAIT_US[work], () => {
        if (waitingForWork.delete(waiting)) waiting.begin(site.nowUs(), false);
      });
    });
  }

  /** The work of one TiDB node does not concern another. Simultaneous faults stay so. */
  private land(work: WorkInFlight, node: string): void {
    const waiting = [...this.waitingForWork].filter(({ planned }) => planned.during === work);
    const concerned = waiting.filter(
      ({ planned: { target } }) => target === node || !/^tidb-\d+$/.test(target),
    );
    const nowUs = this.site.nowUs();
    for (const each of waiting) {
      if (!concerned.some(({ planned }) => planned.atUs === each.planned.atUs)) continue;
      this.waitingForWork.delete(each);
      // Latencies are random, and so are the last digits of the time.
      each.begin(nowUs + (nowUs % SPREAD_US[work]), true);
    }
  }
}
