/**
 * Stores with scripted coprocessor responses, below a real client with one statement, for testing
 * how much memory is held and when. The script sets the size of the responses; nothing is allocated
 * for them.
 */

import { type Bugs, NO_BUGS } from '../../cluster/shared/bugs.ts';
import { NumberColumn } from '../../cluster/shared/columns/column.ts';
import { HEALTH_CHECK } from '../../cluster/shared/health-check.ts';
import { prefixEnd } from '../../cluster/shared/key.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import { type Process, sleep, type Wait } from '../../cluster/sim/index.ts';
import {
  type ConsumedResponse,
  type CopSettings,
  SelectResult,
} from '../../cluster/tidb/copr/index.ts';
import { encodedChunkBytes } from '../../cluster/tidb/memory/chunk-bytes.ts';
import type { ActionEvent } from '../../cluster/tidb/memory/observer.ts';
import { SessionMemory } from '../../cluster/tidb/memory/session-memory.ts';
import type { Tracker } from '../../cluster/tidb/memory/tracker.ts';
import { BIGINT } from '../../cluster/tidb/schema/catalog-type.ts';
import type { Interruption, ScanSpec } from '../../cluster/tidb/transaction.ts';
import type { CopReply, CopRequest, KvRequest } from '../../cluster/tikv/request.ts';
import { memoryNode } from '../sql/memory-node.ts';
import { KvCluster, keyOf, SPACE } from '../txn/kv-cluster.ts';

/** Rows of a response, and their encoded size: about 100 MiB, without any array. */
const ROWS = 12_900_000;
export const ANSWER_BYTES = encodedChunkBytes({ columns: [allNull(ROWS)], length: ROWS }, [BIGINT]);

function allNull(rows: number): NumberColumn {
  const column = new NumberColumn(0);
  column.length = rows;
  return column;
}

/** Settings of a statement. */
export interface ScriptedSettings extends CopSettings {
  readonly profile: ProfileName;
  /** Regions of the table. */
  readonly regions: number;
  /** Bytes; 0 is none. */
  readonly quota: number;
  readonly oomAction: 'cancel' | 'log';
  readonly bugs: Bugs;
  /** Time that a store takes to respond, µs; undefined: forever. */
  readonly answerUs: (request: CopRequest, nth: number) => number | undefined;
}

const DEFAULTS: ScriptedSettings = {
  profile: 'v5.5.0-nightly',
  regions: 10,
  quota: 0,
  oomAction: 'cancel',
  bugs: NO_BUGS,
  concurrency: 15,
  rateLimitAction: true,
  paging: false,
  answerUs: () => 1000,
};

export class ScriptedStores {
  readonly cluster: KvCluster;
  readonly settings: ScriptedSettings;
  /** Requests as they arrived. */
  readonly asked: CopRequest[] = [];
  /** Responses that the reader has consumed. */
  readonly consumed: ConsumedResponse[] = [];
  /** Memory actions taken. */
  readonly acted: ActionEvent[] = [];
  /** Log lines with their fields. */
  readonly log: string[] = [];
  readonly session: SessionMemory;
  readonly tracker: Tracker;
  readonly interruption: Interruption = { error: undefined };

  constructor(changes: Partial<ScriptedSettings> = {}) {
    const settings = { ...DEFAULTS, ...changes };
    this.settings = settings;
    this.cluster = new KvCluster('1', settings.bugs);
    const letters = [...'bcdefghijklmnopqrstuvwxyz'].filter((letter) => letter !== 'm');
    for (const letter of letters.slice(0, settings.regions - 2)) this.cluster.split(letter);
    this.cluster.run(this.cluster.client.sender.regions.locate(keyOf('a').encoded));
    for (const store of this.cluster.engines.keys()) this.script(store);
    const node = memoryNode({
      process: this.cluster.process,
      profile: settings.profile,
      log: (level, source, message, fields = []) => {
        const shown = fields.map(([name, value]) => ` ${name}=${value}`);
        this.log.push(`${level} ${source} ${message}${shown.join('')}`);
      },
      observer: { acted: (event) => this.acted.push(event) },
    });
    const { quota, oomAction } = settings;
    this.session = new SessionMemory(node, 7, {
      quota,
      oomAction,
      spillAllowed: true,
      sql: 'SELECT',
      bufferedBytes: 0,
      exceeded: () => {},
      inTransaction: false,
    });
    this.session.begin(undefined);
    this.tracker = this.session.statement.newExecutorTracker(23);
  }

  get process(): Process {
    return this.cluster.process;
  }

  /** The statement's peak memory. */
  get peak(): number {
    return this.session.statement.tracker.maxConsumed;
  }

  /** Starts a scan of the whole table. */
  open(changes: Partial<ScanSpec> = {}): SelectResult {
    const { settings, session, tracker, interruption, consumed } = this;
    const plain = { columns: [0], keepOrder: false, descending: false, limit: undefined };
    const spec: ScanSpec = {
      ranges: [{ space: SPACE, start: SPACE.prefix, end: prefixEnd(SPACE.prefix) }],
      readTs: Number.MAX_SAFE_INTEGER,
      ...plain,
      ...changes,
      reader: {
        memory: session.statement,
        tracker,
        types: [BIGINT],
        interruption,
        settings,
        consumed: (answer) => consumed.push(answer),
      },
    };
    return new SelectResult(this.cluster.client, spec, 'leader');
  }

  /** Reads a scan to its end, spending some time on each response; returns the number of rows. */
  *read(scan: SelectResult, eachUs = 100): Wait<number> {
    let rows = 0;
    try {
      for (let chunk = yield* scan.next(); chunk !== undefined; chunk = yield* scan.next()) {
        rows += chunk.length;
        yield* sleep(this.process, eachUs);
      }
    } finally {
      scan.close();
    }
    return rows;
  }

  private script(store: number): void {
    const process = this.cluster.world.process(store) as Process;
    const accept = process.accept.bind(process);
    process.accept = (call) => {
      if (call.request === HEALTH_CHECK) return accept(call);
      const { body } = call.request as KvRequest;
      if (body.kind !== 'cop') return accept(call);
      call.server = process;
      const us = this.settings.answerUs(body, this.asked.push(body));
      if (us !== undefined) process.after(us, () => call.respond({ body: answer(us) }, 0));
      return true;
    };
  }
}

/** Rows of a table with this number of regions. */
export function rowsOf(regions: number): number {
  return regions * ROWS;
}

function answer(processUs: number): CopReply {
  const keys = { processedKeys: ROWS, totalKeys: ROWS + 5 };
  return { kind: 'cop', columns: [allNull(ROWS)], rows: ROWS, ...keys, processUs, waitUs: 0 };
}
