import type { TimeWindow } from '../../drawing/downsample.ts';
import type { Moment } from '../../html/moment-link.ts';
import { Observable } from '../parts/observable.ts';

/** Shortest time range that can be shown, µs. */
const SHORTEST_US = 1000;

/** The state that all views of a run share: the time cursor, and the visible time range. */
export class View {
  readonly range: Observable<TimeWindow>;
  /** Time under the pointer. Only charts follow it, so that text does not move while it is read. */
  readonly hoverUs = new Observable<number | undefined>(undefined);
  readonly cursor: Observable<Moment | undefined>;
  readonly isCloseUp: boolean;

  /** @param cursor that of another view, for a close-up with its own time range */
  constructor(
    readonly whole: TimeWindow,
    cursor?: Observable<Moment | undefined>,
  ) {
    this.range = new Observable(whole);
    this.cursor = cursor ?? new Observable<Moment | undefined>(undefined);
    this.isCloseUp = cursor !== undefined;
  }

  /** Shows a time range, clamped to the run. */
  show(range: TimeWindow): void {
    const fromUs = Math.max(this.whole.fromUs, range.fromUs);
    const toUs = Math.min(this.whole.toUs, range.toUs);
    if (toUs - fromUs >= SHORTEST_US) this.range.set({ fromUs, toUs });
  }

  /** Moves the cursor, and the visible range with it if the cursor would leave it. */
  moveTo(us: number, event?: number): void {
    const atUs = Math.round(Math.min(Math.max(us, this.whole.fromUs), this.whole.toUs));
    this.cursor.set({ atUs, event });
    const { fromUs, toUs } = this.range.value;
    if (atUs < fromUs || atUs > toUs) this.showAround(atUs, toUs - fromUs);
  }

  /** Moves the cursor by a fraction of the visible range. */
  moveBy(fraction: number): void {
    const { fromUs, toUs } = this.range.value;
    this.moveTo((this.cursor.value?.atUs ?? fromUs) + fraction * (toUs - fromUs));
  }

  /** Zooms in on the cursor; a factor below 1 zooms out. */
  zoom(factor: number): void {
    const { fromUs, toUs } = this.range.value;
    this.showAround(this.cursor.value?.atUs ?? (fromUs + toUs) / 2, (toUs - fromUs) / factor);
  }

  /** Shows a range of this length, as nearly centred on a time as the ends of the run allow. */
  showAround(atUs: number, lengthUs: number): void {
    const latest = this.whole.toUs - lengthUs;
    const fromUs = Math.max(this.whole.fromUs, Math.min(atUs - lengthUs / 2, latest));
    this.show({ fromUs, toUs: fromUs + lengthUs });
  }
}
