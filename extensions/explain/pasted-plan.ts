/** The output of EXPLAIN ANALYZE as a client prints it: a table, tab-separated, or with `\G`. */

import { beginsWith } from '../../base/sql-text/kind.ts';
import type { Incident } from './incident.ts';
import { describeOperators, largestOf, type Operator, operatorOf } from './operators.ts';
import { statementAdvice } from './statement-advice.ts';

const ID =
  /^[\s>|│├└─`-]*(?:id: [\s│├└─]*)?([A-Z][A-Za-z_]+_\d+)(?:\(.{1,20}?\))?\s*(?:$|[|\t]| {2})/;
/** The last two columns are memory and disk. Only the end of a line is examined. */
const SIZES = /(N\/A|[\d.]+ (?:Bytes|[KMGT]B))[\s|]+(N\/A|[\d.]+ (?:Bytes|[KMGT]B))[\s|]*$/;
const SIZES_CHARS = 200;
const HEADER = /^[\s>|]*id[\s|].*\bmemory[\s|]+disk\b|^\*+ 1\. row \*/;
const FRAME = /^[\s>]*(?:[+|][-+|: ]+$|\d+ rows? in set|\*+ \d+\. row \*)/;
const PROMPT = /^(?:mysql|tidb)\b[^>]{0,70}> (.*)/i;
const FIELD =
  /^\s*(memory|disk|estRows|actRows|task|access object|execution info|operator info): ?(.*)/;

export class PastedPlans {
  count = 0;
  private operators: Operator[] = [];
  /** The row that is being read, if each of its columns has a line. */
  private row: { readonly id: string; memory?: string } | undefined;

  constructor(private readonly report: (incident: () => Incident) => void) {}

  /** Returns whether the line belongs to a plan. */
  take(line: string): boolean {
    const [, typed] = PROMPT.exec(line) ?? [];
    if (HEADER.test(line) || (typed !== undefined && beginsWith(typed, 'explain analyze'))) {
      this.flush();
      return true;
    }
    const [, id] = ID.exec(line) ?? [];
    if (id === undefined) return FRAME.test(line) || this.takeField(line);
    if (/^\s*id: /.test(line)) {
      this.row = { id };
      return true;
    }
    const [, memory, disk] = SIZES.exec(line.trimEnd().slice(-SIZES_CHARS)) ?? [];
    if (memory !== undefined) this.operators.push(operatorOf(id, memory, disk));
    return memory !== undefined;
  }

  flush(): void {
    const largest = largestOf(this.operators);
    this.operators = [];
    if (largest.length === 0) return;
    this.count++;
    this.report(() => planIncident(largest));
  }

  private takeField(line: string): boolean {
    const { row } = this;
    const [, name, value = ''] = FIELD.exec(line) ?? [];
    if (row === undefined || name === undefined) return false;
    if (name === 'memory') row.memory = value;
    if (name === 'disk') {
      this.operators.push(operatorOf(row.id, row.memory, value));
      this.row = undefined;
    }
    return true;
  }
}

function planIncident(largest: readonly Operator[]): Incident {
  const title = `in the output of EXPLAIN ANALYZE, ${largest[0]?.id} held the most memory`;
  const story: Incident['story'] = [
    ['operators', describeOperators(largest)],
    ...statementAdvice({ sql: '', operators: largest }).map((text) => ['try', text] as const),
  ];
  return { time: '', node: '', digest: '', ending: 'unknown', title, story };
}
