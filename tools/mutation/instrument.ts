import type { Mutant } from './mutants.ts';

/** Replaces the characters from `start` to `end`. */
interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** Orders the edits at one position, so that their brackets nest. */
  readonly order: number;
}

/**
 * The source of a file, in which each of its mutants can be switched on through `SWITCHES`.
 *
 * @param mutants of all files; a mutant's number is its index
 */
export function instrument(file: string, text: string, mutants: readonly Mutant[]): string {
  const edits = mutants
    .flatMap((mutant, number) => (mutant.file === file ? editsOf(mutant, number) : []))
    .sort((a, b) => a.start - b.start || a.order - b.order);
  let done = 0;
  const parts = edits.map(({ start, end, text: replacement }) => {
    const before = text.slice(done, start);
    done = end;
    return before + replacement;
  });
  return parts.join('') + text.slice(done);
}

function editsOf(mutant: Mutant, number: number): Edit[] {
  const { start, end } = mutant;
  // A condition encloses the comparison that it consists of.
  const size = end - start + (mutant.kind === 'comparison' ? 0 : 0.5);
  const around = (opening: string, closing: string): Edit[] => [
    { start, end: start, text: opening, order: 1 / size },
    { start: end, end, text: closing, order: -1 / size },
  ];
  switch (mutant.kind) {
    case 'comparison':
      return [
        ...around(`SWITCHES.compare(${number}, '${mutant.operator}', `, ')'),
        { ...mutant.token, text: ',', order: 0 },
      ];
    case 'condition': {
      const original = `SWITCHES.condition(${number}, ${mutant.value}, `;
      return around(`(SWITCHES.isOn(${number}) ? ${mutant.value} : ${original}`, '))');
    }
    case 'statement':
      // The `else` keeps a following one attached to its own `if`.
      return around(`if (!SWITCHES.runs(${number})) {} else `, '');
  }
}
