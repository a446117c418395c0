/**
 * Go saves its coverage only when a process exits, which says nothing about single statements. So
 * this reads the counters from the memory of a running server, as a debugger would. Each function
 * has an array of 32-bit words: its number of blocks, its package, its index, and a counter for each
 * block. Source: Go's `internal/coverage/defs.go`.
 */

import { closeSync, readSync, writeSync } from 'node:fs';
import { ifPossible } from '../../../base/if-possible.ts';
import { openOwnMemory } from '../../../runner/store/claim/own-memory.ts';

export const WORD_BYTES = 4;
export const HEADER_WORDS = 3;

/**
 * Replaces a counter that has been read. The next execution of its block changes it again, and
 * unlike 0 it still counts as covered when the process exits.
 */
const SEEN = 2 ** 30;

/** A block of statements, with its first and last line. */
export interface WatchedBlock {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  /** Its first changed line, as `file:line`. */
  readonly line: string;
}

export interface WatchedFunction {
  readonly address: number;
  /** Within its package. */
  readonly index: number;
  /** In the order of its counters. A block without a changed line is undefined. */
  readonly blocks: readonly (WatchedBlock | undefined)[];
}

/** A constant of the binary that begins with its own size, which shows that addresses are right. */
export interface Landmark {
  readonly address: number;
  readonly bytes: number;
}

export class LiveCounters {
  /** The blocks that have run in any process, up to the last look at that process. */
  readonly ran = new Set<WatchedBlock>();

  constructor(
    private readonly functions: readonly WatchedFunction[],
    private readonly landmark: Landmark,
  ) {}

  /** The changed lines that have run since the last call; undefined if the memory is unreadable. */
  take(pid: number): string[] | undefined {
    return ifPossible(() => {
      const memory = openOwnMemory(pid);
      try {
        const [bytes] = wordsAt(memory, this.landmark.address, 1);
        if (bytes !== this.landmark.bytes) return undefined;
        const blocks = this.functions.flatMap((one) => takeBlocks(memory, one));
        for (const block of blocks) this.ran.add(block);
        return [...new Set(blocks.map(({ line }) => line))];
      } finally {
        closeSync(memory);
      }
    });
  }
}

function takeBlocks(memory: number, { address, index, blocks }: WatchedFunction): WatchedBlock[] {
  const words = wordsAt(memory, address, HEADER_WORDS + blocks.length);
  // The first call of a function writes its header, and nothing but its counters may be replaced.
  if (words[0] !== blocks.length || words[2] !== index) return [];
  return blocks.flatMap((block, number) => {
    const at = HEADER_WORDS + number;
    if (block === undefined || words[at] === 0 || words[at] === SEEN) return [];
    writeSync(memory, Uint32Array.of(SEEN), 0, WORD_BYTES, address + at * WORD_BYTES);
    return block;
  });
}

function wordsAt(memory: number, address: number, count: number): Uint32Array {
  const words = new Uint32Array(count);
  readSync(memory, words, 0, words.byteLength, address);
  return words;
}
