import { httpRequest } from '../../connect/http-request.ts';

/** A change waits for the requests that sleep at its failpoint. */
const TIMEOUT_MS = 60_000;

/** The failpoints of one process. A process that starts again has none, and gets a new object. */
export class FailpointPort {
  error = '';
  /** Empty while a request is under way, or after it has failed. */
  private readonly terms = new Map<string, string>();
  private readonly changing = new Set<string>();

  constructor(private readonly address: string) {}

  /** Undefined: the failpoint is off. */
  termOf(failpoint: string): string | undefined {
    return this.terms.get(failpoint);
  }

  /** Sends the changes that are missing. The caller repeats this, so a failure is retried. */
  update(wanted: ReadonlyMap<string, string>): void {
    for (const failpoint of new Set([...wanted.keys(), ...this.terms.keys()])) {
      const term = wanted.get(failpoint);
      if (term !== this.terms.get(failpoint) && !this.changing.has(failpoint))
        void this.change(failpoint, term);
    }
  }

  private async change(failpoint: string, term: string | undefined): Promise<void> {
    this.changing.add(failpoint);
    this.terms.set(failpoint, '');
    try {
      const url = `http://${this.address}/tikvclient/${failpoint}`;
      const { isOk, body } = await httpRequest(url, TIMEOUT_MS, term ? 'PUT' : 'DELETE', term);
      // A deletion is refused only for a failpoint that was never set.
      if (term === undefined) this.terms.delete(failpoint);
      else if (isOk) this.terms.set(failpoint, term);
      else this.error = String(body).trim();
    } catch (error) {
      this.error = (error as Error).message;
      if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') this.terms.delete(failpoint);
    }
    this.changing.delete(failpoint);
  }
}
