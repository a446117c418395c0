import type { Figures } from '../figures.ts';

/** Counts the situations that arose, and prints each broken law. */
export class Findings {
  /** The project and the night that are being tried. */
  place = '';
  broken = 0;
  private readonly counts: Record<string, number> = {};

  count(situation: string, hasArisen = true): void {
    this.counts[situation] = (this.counts[situation] ?? 0) + Number(hasArisen);
  }

  require(law: number, holds: boolean, what: string): void {
    if (holds) return;
    this.broken++;
    console.error(`law ${law} is broken in ${this.place}: ${what}`);
  }

  figures(): Figures {
    return { ...this.counts, 'broken laws': this.broken };
  }
}
