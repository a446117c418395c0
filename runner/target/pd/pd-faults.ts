import type { PlannedFault } from '../../../nemesis/fault.ts';
import { wholeOf, wordOf } from '../../../nemesis/inject/handler.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import type { PdApi, PdRegion } from './pd-api.ts';

/** Faults that PD itself brings about when it is asked to. */
export const PD_FAULTS: Readonly<Record<string, (pd: PdApi, planned: PlannedFault) => ArmedFault>> =
  { scheduler, region_operation: regionOperation };

/**
 * Whether PD brings a planned fault about; calls `refuse` with the reason if no real servers can
 * have it, or if PD cannot be asked.
 */
export function isByPd(
  { after, fault }: PlannedFault,
  hasPdApi: boolean,
  refuse: (why: string) => never,
): boolean {
  if (after !== undefined) refuse('real servers do not tell of events: leave out after');
  if (PD_FAULTS[fault] === undefined) return false;
  if (!hasPdApi) refuse('the file has no pd-api, the address to ask PD at');
  return true;
}

/** Has PD run a scheduler, and stop it again. */
function scheduler(pd: PdApi, planned: PlannedFault): ArmedFault {
  const name = wordOf(planned, 'scheduler');
  let runs: boolean | undefined;
  let isAsked = false;
  const look = async (): Promise<void> => {
    isAsked = true;
    const all = await pd.schedulers().catch(() => undefined);
    runs = all?.includes(name);
    isAsked = false;
  };
  /** The state seen last; each call also looks anew, unless PD has yet to answer. */
  const seen = (): boolean | undefined => {
    if (!isAsked) void look();
    return runs;
  };
  // Whether it worked is seen in the list; the injector asks again.
  const ask = (request: Promise<void>): void => void request.catch(() => undefined);
  return {
    hit: planned.target,
    state: `scheduler ${name}`,
    inject: () => void ask(pd.addScheduler(name)),
    heal: () => ask(pd.removeScheduler(name)),
    inForce: () => seen() === true,
    isOver: () => seen() === false,
  };
}

/** The region that tipocket works on, the first one of a cluster with tables. */
const KEY = '0';

/** Has PD start one operation on the first region. It ends by itself: there is nothing to heal. */
function regionOperation(pd: PdApi, planned: PlannedFault): ArmedFault {
  const operation = wordOf(planned, 'operation');
  let effect = '';
  const ask = async (): Promise<string> => {
    if ('region' in planned.parameters) throw new Error('only the first region is known');
    const request = await requestFor(pd, operation, wholeOf(planned, 'pick'));
    if (!request) throw new Error('no place for it');
    await pd.operate(request);
    return `${request.name} of region ${request.region_id ?? request.source_region_id}`;
  };
  const start = async (): Promise<void> => {
    effect = await ask().catch(({ message }: Error) => `${operation} refused: ${message}`);
  };
  return {
    hit: planned.target,
    inject: () => void start(),
    heal: () => {},
    inForce: () => effect !== '',
    isOver: () => true,
    effect: () => effect,
  };
}

/**
 * An operation on the first region as the body of a request, with a place drawn by `pick` from
 * those that would do; undefined if there is none.
 */
async function requestFor(pd: PdApi, operation: string, pick: number) {
  const region = await pd.regionOf(KEY);
  const { id, leader } = region;
  const drawn = <T>(places: readonly T[]): T | undefined => places[pick % places.length];
  if (operation === 'transfer-leader') {
    const to = drawn(storesOf(region).filter((store) => store !== leader.store_id));
    return to === undefined ? undefined : { name: operation, region_id: id, to_store_id: to };
  }
  if (operation === 'merge-with-sibling') {
    const target = drawn(await pd.siblings(region));
    return target && { name: 'merge-region', source_region_id: id, target_region_id: target.id };
  }
  if (operation !== 'move-region' && operation !== 'move-neighbour-in') {
    return { name: 'split-region', region_id: id, policy: 'approximate' };
  }
  for (const moved of operation === 'move-region' ? [region] : await pd.siblings(region)) {
    const home = storesOf(moved);
    const isNew = (store: number): boolean => !home.includes(store);
    const from = drawn(home);
    const to =
      moved === region ? drawn((await pd.storesUp()).filter(isNew)) : storesOf(region).find(isNew);
    if (from === undefined || to === undefined) continue;
    return { name: 'transfer-peer', region_id: moved.id, from_store_id: from, to_store_id: to };
  }
  return undefined;
}

function storesOf({ peers }: PdRegion): number[] {
  return peers.map(({ store_id: store }) => store);
}
