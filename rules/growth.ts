/** The growth of a started server, as the result has it. */
import { count } from '../base/counted.ts';
import { formatSize } from '../base/size.ts';
import { SECOND_US } from '../base/time-units.ts';
import { span } from '../base/virtual-time.ts';

/** Memory is in bytes, and files are all descriptors but sockets. */
export type ServerResource = 'memory' | 'goroutines' | 'threads' | 'files' | 'sockets';

/** Something of a server that kept growing under load. */
export interface ServerGrowth {
  /** The server's name. */
  readonly node: string;
  /** What grew; memory is in bytes. */
  readonly resource: ServerResource;
  /** Which goroutines or sockets, such as `in http.persistConn.writeLoop` or `to tikv-1`. */
  readonly part?: string;
  /** The level before the growth. */
  readonly from: number;
  /** The level that remained. */
  readonly to: number;
  /** The time under load in which it grew, which may include earlier seeds of a soak. */
  readonly seconds: number;
  /** Where the goroutines wait, or where the memory was allocated. */
  readonly stacks: readonly string[];
  /** Why it does not fail the run; absent for a leak, which does. */
  readonly explanation?: string;
}

/** `the sockets of tidb-0 to tikv-1 grew from 4 to 44 in 4 min 30 s`. */
export function describeGrowth({ node, resource, part, from, to, seconds }: ServerGrowth): string {
  const format = resource === 'memory' ? formatSize : count;
  const subject = `the ${resource} of ${node}${part === undefined ? '' : ` ${part}`}`;
  return `${subject} grew from ${format(from)} to ${format(to)} in ${span(seconds * SECOND_US)}`;
}
