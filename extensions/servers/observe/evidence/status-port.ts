import { UsageError } from '../../../../base/usage-error.ts';
import { httpRequest } from '../../connect/http-request.ts';
import { type Goroutine, statementGoroutines } from './goroutines.ts';

const RESPONSE_MS = 10_000;

/** The status port of TiDB, or the client port of PD. A request that fails gives undefined. */
export class StatusPort {
  private lastOutcome = '';

  /** @param address host and port */
  constructor(readonly address: string) {}

  /**
   * Throws a `UsageError` unless it belongs to the server with this `tmp-storage-path`, in which
   * TiDB encodes its addresses. Another server's goroutines would confirm nothing.
   */
  async assertBelongsTo(tmpStoragePath: string | undefined): Promise<void> {
    const settings = (await this.request('/settings'))?.toString();
    const remedy = 'name the host and status-port of the server in --target';
    if (settings?.includes('"tmp-storage-path"') !== true) {
      throw new UsageError(
        `--status-address: no TiDB responds to HTTP at ${this.address} (${this.lastOutcome}): ${remedy}`,
      );
    }
    if (tmpStoragePath === undefined || settings.includes(tmpStoragePath)) return;
    throw new UsageError(`--status-address: ${this.address} belongs to another TiDB: ${remedy}`);
  }

  async goroutines(): Promise<Goroutine[] | undefined> {
    const dump = await this.request('/debug/pprof/goroutine?debug=2');
    return dump === undefined ? undefined : statementGoroutines(dump.toString());
  }

  /** All goroutines, grouped by stack. Unlike a dump, it stays small however many there are. */
  async goroutineProfile(): Promise<string | undefined> {
    return (await this.request('/debug/pprof/goroutine?debug=1'))?.toString();
  }

  /** A compressed profile, for which the server collects its garbage first. */
  heap(): Promise<Buffer | undefined> {
    return this.request('/debug/pprof/heap?gc=1');
  }

  /** In the text format of Prometheus. */
  async metrics(): Promise<string | undefined> {
    return (await this.request('/metrics'))?.toString();
  }

  /** Reads from the closest replica then go to the stores of this zone, until TiDB restarts. */
  async setZone(zone: string): Promise<boolean> {
    return (await this.request('/labels', 'POST', JSON.stringify({ zone }))) !== undefined;
  }

  private async request(path: string, method?: string, sent?: string): Promise<Buffer | undefined> {
    try {
      const { isOk, status, body } = await httpRequest(
        `http://${this.address}${path}`,
        RESPONSE_MS,
        method,
        sent,
      );
      this.lastOutcome = `status ${status}`;
      return isOk ? body : undefined;
    } catch (error) {
      this.lastOutcome = (error as Error).message;
      return undefined;
    }
  }
}
