/** Links into a report: `#logs&t=11.073123&event=12&range=10..12`, with times in seconds. */
import { parseClock } from '../../base/virtual-time.ts';
import type { TimeWindow } from '../drawing/downsample.ts';

/** A position of the time cursor. */
export interface Moment {
  readonly atUs: number;
  /** Index of a row of the sequence diagram, because several can have the same time. */
  readonly event?: number | undefined;
}

export interface Place {
  readonly section?: string | undefined;
  readonly moment?: Moment | undefined;
  readonly range?: TimeWindow | undefined;
  /** The search of its tab. */
  readonly search?: string | undefined;
  /** The outcome or the node to which the list of its tab is limited. */
  readonly only?: string | undefined;
  /** The number of the operation that is unfolded. */
  readonly open?: string | undefined;
}

const seconds = (us: number): number => Math.round(us) / 1e6;

export function formatPlace({ section, moment, range, search, only, open }: Place): string {
  const parts = [
    section,
    search && `find=${encodeURIComponent(search)}`,
    only && `only=${encodeURIComponent(only)}`,
    open && `open=${encodeURIComponent(open)}`,
    moment && `t=${seconds(moment.atUs)}`,
    moment?.event !== undefined && `event=${moment.event}`,
    range && `range=${seconds(range.fromUs)}..${seconds(range.toUs)}`,
  ];
  return `#${parts.filter(Boolean).join('&')}`;
}

/** Reads the fragment of a URL. Parts that it does not understand are ignored. */
export function parsePlace(fragment: string): Place {
  const fields = new URLSearchParams(fragment.replace(/^#/, ''));
  const atUs = microseconds(fields.get('t'));
  const [fromUs, toUs] = (fields.get('range') ?? '').split('..').map(microseconds);
  const event = /^\d+$/.test(fields.get('event') ?? '') ? Number(fields.get('event')) : undefined;
  return {
    section: [...fields].find(([, value]) => value === '')?.[0],
    search: fields.get('find') ?? undefined,
    only: fields.get('only') ?? undefined,
    open: fields.get('open') ?? undefined,
    moment: atUs === undefined ? undefined : { atUs, event },
    range: fromUs === undefined || toUs === undefined ? undefined : { fromUs, toUs },
  };
}

/** Seconds, or a time as the report prints it: `0:37:12.123`. */
function microseconds(text: string | null): number | undefined {
  if (text === null || !/^(\d+:){0,2}\d+(\.\d+)?$/.test(text)) return undefined;
  return parseClock(text);
}
