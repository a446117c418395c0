/** A failure in a few whole sentences, for the terminal and the job summary. */
import type { Violation } from '../../rules/violation.ts';
import type { FailureGroup } from '../model/failure-group.ts';
import { withoutRemarks } from '../terminal/abridge.ts';
import { oneLine } from '../terminal/terminal.ts';
import { describeAffected } from './describe.ts';

/** What a check adds to the sentence of a violation: its rule, and the number of further ones. */
const ADDITIONS = /^[a-z][a-z-]*(?:\.[\w-]+)+: | \(and [\d,]+ more(?: violations?)?\)$/g;
/** A check may have truncated a long statement at any character. */
const CUT_WORD = / [^\s…]+…(?=\s|$)/g;

export interface ToldFailure {
  /** What users would see: the violation with the worst harm. */
  readonly symptom: string;
  /** `11 transfers are affected`; empty if its check cannot tell. */
  readonly damage: string;
  /** What led to it, without what the symptom has said; empty if only the symptom is known. */
  readonly cause: string;
}

export function tell(worst: Pick<Violation, 'cause' | 'affected'>, closest: string): ToldFailure {
  const [symptom, cause] = [plainSentence(worst.cause), plainSentence(closest)];
  const damage = worst.affected ? describeAffected(worst.affected) : '';
  return { symptom, damage, cause: beyond(symptom, cause) };
}

/** The sentences are those of the seed with the worst harm. */
export function tellGroup({ harms: [worst], cause, headline }: FailureGroup): ToldFailure {
  const traced = headline?.symptom === undefined ? cause : headline.sentence;
  const told = tell(worst?.cause ? worst : { cause }, traced);
  const where = worst && worst.count > 1 ? ` in seed ${worst.seed}` : '';
  return { ...told, damage: told.damage && told.damage + where };
}

/** The sentence of a violation on one line, without what its check has added. */
export function plainSentence(cause: string): string {
  return oneLine(cause).replace(ADDITIONS, '').replace(CUT_WORD, ' …');
}

/** Two checks often begin with the same clause about the same transaction. */
function beyond(symptom: string, cause: string): string {
  const [said, own] = [withoutRemarks(symptom), withoutRemarks(cause)];
  // A headline adds the faults of the moment to its violation, and leaves out its details.
  if (said.startsWith(own) || own.startsWith(said)) return '';
  const [first = '', ...rest] = own.split(', but ');
  return rest.length > 0 && said.startsWith(`${first}, but `) ? rest.join(', but ') : cause;
}
