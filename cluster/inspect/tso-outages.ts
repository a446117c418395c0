import { Durations } from '../shared/durations.ts';

/** Counts the periods during which no member served timestamps. */
export class TsoOutages {
  count = 0;
  /** The member that serves now. */
  servingNode: number | undefined = undefined;
  readonly lengths = new Durations();
  private sinceUs: number | undefined = undefined;

  serving(id: number, serving: boolean, nowUs: number): void {
    if (serving) {
      this.servingNode = id;
      if (this.sinceUs !== undefined) this.lengths.add(nowUs - this.sinceUs);
      this.sinceUs = undefined;
    } else if (this.servingNode === id) {
      this.servingNode = undefined;
      this.count++;
      this.sinceUs = nowUs;
    }
  }
}
