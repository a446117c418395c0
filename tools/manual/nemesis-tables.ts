import { Rng } from '../../cluster/sim/rng.ts';
import type { FaultKind } from '../../nemesis/fault-kinds.ts';
import { NEMESES } from '../../nemesis/index.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { topologyOf } from '../../nemesis/targets.ts';
import { groupBy } from '../../reports/group-by.ts';
import { code, table } from './markdown.ts';

/** Rounds enough to show every value that a nemesis can draw: the widest range has 1,000. */
const ROUNDS = 5_000;
const TOPOLOGY = topologyOf({ tidb: 2, tikv: 3, pd: 3 });

/** Every nemesis, with the faults it plans and the parameters it draws for them. */
export function nemesisTable(): string {
  const rows = NEMESES.map((nemesis) => {
    const { name, summary, leastPd } = nemesis;
    const effect = summary + (leastPd === undefined ? '' : `; needs ${leastPd} PD members`);
    return [code(name), effect, name === 'storm' ? 'those of other nemeses' : faultsOf(nemesis)];
  });
  return table(['nemesis', 'effect', 'faults and their parameters'], rows);
}

export function faultCells({ summary, target, parameters }: FaultKind): string[] {
  const told = Object.entries(parameters).flatMap(([name, { expected, optional }]) => {
    // Durations are accepted in place of microseconds.
    const rule = name.endsWith('Us') ? 'a duration' : expected.replace('a whole number from ', '');
    return name === 'pick' ? [] : `${code(name)}${optional ? ' (optional)' : ''}: ${rule}`;
  });
  return [summary, target.expected, told.join('; ')];
}

function faultsOf(nemesis: Nemesis): string {
  const occasion = { random: new Rng('1', nemesis.name), topology: TOPOLOGY, startUs: 0 };
  const faults = Array.from({ length: ROUNDS }, () => nemesis.generate(occasion).faults).flat();
  const kinds = [...groupBy(faults, ({ fault }) => fault)].map(([fault, alike]) => {
    const drawn = alike.flatMap(({ parameters = {} }) => Object.entries(parameters));
    const shown = [...groupBy(drawn, ([name]) => name)].flatMap(([name, entries]) => {
      const text = rangeOf(name, [...new Set(entries.flatMap(([, value]) => value ?? []))]);
      return name === 'pick' || text === '' ? [] : `${name} ${text}`;
    });
    return code(fault) + (shown.length === 0 ? '' : `: ${shown.join(', ')}`);
  });
  return kinds.join('; ');
}

/** Few words are listed; more of them are nodes, drawn anew each time. */
function rangeOf(name: string, drawn: readonly (number | string)[]): string {
  const numbers = drawn.filter((value) => typeof value === 'number');
  if (numbers.length === 0) return drawn.length > 10 ? '' : drawn.join(' or ');
  const sign = Math.min(...numbers) < 0 ? '±' : '';
  const sizes = numbers.map(Math.abs);
  const ends = new Set([Math.min(...sizes), Math.max(...sizes)]);
  return (
    sign + [...ends].map((end) => (name.endsWith('Us') ? `${end / 1000}ms` : end)).join(' to ')
  );
}
