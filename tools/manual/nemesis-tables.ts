import type { FaultPoint } from '../../cluster/shared/fault-points.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { FaultKind } from '../../nemesis/fault-kinds.ts';
import { ALL_NEMESES } from '../../nemesis/index.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { instanceNames, topologyOf } from '../../nemesis/targets.ts';
import { groupBy } from '../../reports/group-by.ts';
import { code, table } from './markdown.ts';

/** Enough rounds to sample every value that a nemesis can generate; the widest range has 1,000. */
const ROUNDS = 5_000;
const TOPOLOGY = { ...topologyOf({ tidb: 2, tikv: 3, pd: 3 }), instances: instanceNames(2) };
/** Nemeses that only combine others. */
const MIXES = ['storm', 'app_faults'];

/** Every nemesis, with the faults that it plans and the ranges of their parameters. */
export function nemesisTable(): string {
  const rows = ALL_NEMESES.map((nemesis) => {
    const { name, summary, leastPd } = nemesis;
    const effect = summary + (leastPd === undefined ? '' : `; needs ${leastPd} PD members`);
    return [
      code(name),
      effect,
      MIXES.includes(name) ? 'those of other nemeses' : faultsOf(nemesis),
    ];
  });
  return table(['nemesis', 'effect', 'faults and their parameters'], rows);
}

export function faultCells({ summary, target, parameters }: FaultKind): string[] {
  const rules = Object.entries(parameters).flatMap(([name, { expected, optional, otherwise }]) => {
    // Durations are accepted in place of microseconds.
    const rule = name.endsWith('Us') ? 'a duration' : expected.replace('a whole number from ', '');
    const absent = otherwise === undefined ? ' (optional)' : ` (default ${otherwise})`;
    return name === 'pick' ? [] : `${code(name)}${optional ? absent : ''}: ${rule}`;
  });
  return [summary, target.expected, rules.join('; ')];
}

export function pointCells({ summary, delayUs, isMild }: FaultPoint): string[] {
  return [`${summary}${isMild ? ' (mild)' : ''}`, delayUs > 0 ? 'yes' : ''];
}

function faultsOf(nemesis: Nemesis): string {
  const context = { random: new Rng('1', nemesis.name), topology: TOPOLOGY, startUs: 0 };
  const rounds = nemesis.isBackground ? ROUNDS / 10 : ROUNDS;
  const faults = Array.from({ length: rounds }, () => nemesis.generate(context).faults).flat();
  const kinds = [...groupBy(faults, ({ fault }) => fault)].map(([fault, sameKind]) => {
    const sampled = sameKind.flatMap(({ parameters = {} }) => Object.entries(parameters));
    const shown = [...groupBy(sampled, ([name]) => name)].flatMap(([name, entries]) => {
      const text = rangeOf(name, [...new Set(entries.flatMap(([, value]) => value ?? []))]);
      return name === 'pick' || text === '' ? [] : `${name} ${text}`;
    });
    return code(fault) + (shown.length === 0 ? '' : `: ${shown.join(', ')}`);
  });
  return kinds.join('; ');
}

/**
 * The range of numbers, or a list of up to ten strings. More strings are node names, and omitted.
 */
function rangeOf(name: string, sampled: readonly (number | string)[]): string {
  const numbers = sampled.filter((value) => typeof value === 'number');
  if (numbers.length === 0) return sampled.length > 10 ? '' : sampled.join(' or ');
  const sign = Math.min(...numbers) < 0 ? '±' : '';
  const sizes = numbers.map(Math.abs);
  const ends = new Set([Math.min(...sizes), Math.max(...sizes)]);
  return (
    sign + [...ends].map((end) => (name.endsWith('Us') ? `${end / 1000}ms` : end)).join(' to ')
  );
}
