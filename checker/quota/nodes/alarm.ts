import { counted } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import { formatSize } from '../../../base/size.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { span } from '../../../base/virtual-time.ts';
import type { NodeAlarm, NodeReading } from '../../../cluster/checks/memory/node-events.ts';
import type { NodeProblem } from './node-problem.ts';

/** From v6.4. Source: TiDB `util/memoryusagealarm`, `needRecord`. */
const REPEAT_US = 60 * SECOND_US;
const GROWTH = 0.1;

/** Before v6.4 the alarm repeats only after such a time below its threshold, and keeps so many. */
const SILENCE_US = 10 * SECOND_US;
const KEPT_BEFORE = 5;

const FILES = ['running_sql', 'heap', 'goroutine'];
/** The kind of a file begins its name. The rest of its path is the same for a whole record. */
const FILE_KIND = /(?<=\/)(?:running_sql|heap|goroutine)(?=[^/]*$)/;

/** The memory alarm of one process. */
export class AlarmRules {
  private latest: NodeAlarm | undefined = undefined;
  /** The latest check at which the heap was above the threshold. */
  private aboveUs = Number.NEGATIVE_INFINITY;
  /** The records of earlier processes, which a kill may have left incomplete. */
  private inherited: ReadonlySet<string> | undefined = undefined;

  constructor(private readonly repeatsEachMinute: boolean) {}

  raised(alarm: NodeAlarm): NodeProblem | undefined {
    const { heap, capacity, ratio, atUs } = alarm;
    const { latest } = this;
    const isDue = this.isDue(heap, capacity, atUs);
    this.latest = alarm;
    if (heap <= capacity * ratio) {
      const expected = `an alarm only above ${formatSize(capacity * ratio)}`;
      return { observed: `raised the memory alarm at ${formatSize(heap)}`, expected };
    }
    if (isDue || latest === undefined) return undefined;
    const growth = `from ${formatSize(latest.heap)} to ${formatSize(heap)}`;
    return {
      observed: `repeated the memory alarm within ${span(atUs - latest.earliestUs)}, while its heap went ${growth}`,
      expected: this.repeatsEachMinute
        ? 'a repetition after a minute, or after growth by a tenth of the limit'
        : 'a repetition after 10 s below the threshold',
    };
  }

  /** A real node compares another figure than its tables show, so this needs a simulated one. */
  missed({ check, atUs }: NodeReading): NodeProblem | undefined {
    if (check === undefined) return undefined;
    const { heap, alarmCapacity: capacity, alarmRatio: ratio } = check;
    if (ratio <= 0 || ratio >= 1 || heap <= capacity * ratio) return undefined;
    const isMissed = this.latest?.atUs !== atUs && this.isDue(heap, capacity, atUs);
    this.aboveUs = atUs;
    if (!isMissed) return undefined;
    return {
      observed: `raised no memory alarm at ${formatSize(heap)}, although one was due`,
      expected: `an alarm above ${formatSize(capacity * ratio)}`,
    };
  }

  recordProblem({ recordFiles, keptRecords, check }: NodeReading): NodeProblem | undefined {
    const records = groupBy(recordFiles, (path) => path.replace(FILE_KIND, ''));
    // A simulated node writes a record at once.
    this.inherited ??= new Set(check ? [] : records.keys());
    if (this.latest === undefined) return undefined;
    const most = this.repeatsEachMinute ? keptRecords : KEPT_BEFORE;
    if (records.size === 0 || records.size > most) {
      const observed = `had ${counted(records.size, 'record')} after a memory alarm`;
      return { observed, expected: `at least one record, and at most ${most}` };
    }
    for (const [name, paths] of records) {
      const missing = FILES.find(
        (kind) => !paths.some((path) => FILE_KIND.exec(path)?.[0] === kind),
      );
      if (missing === undefined || this.inherited.has(name)) continue;
      const observed = `recorded a memory alarm without the file ${missing}`;
      return { observed, expected: `a record with ${FILES.join(', ')}` };
    }
    return undefined;
  }

  private isDue(heap: number, capacity: number, atUs: number): boolean {
    const { latest } = this;
    if (!this.repeatsEachMinute) return atUs - this.aboveUs > SILENCE_US;
    if (latest === undefined) return true;
    return atUs - latest.earliestUs > REPEAT_US || heap - latest.heap > GROWTH * capacity;
  }
}
