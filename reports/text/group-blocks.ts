/** The failures of a soak or a night, as blocks of a result. */
import { describeHarm } from '../../rules/harm-words.ts';
import { describeSeeds } from '../failures/describe.ts';
import { describeNovelty } from '../failures/novelty.ts';
import { tellGroup } from '../failures/tell.ts';
import type { FailureGroup } from '../model/failure-group.ts';
import { joined } from '../terminal/terminal.ts';
import type { FailureBlock } from './layout.ts';

/** It names the seeds that had its worst harm. */
export function blockOfGroup(group: FailureGroup, earlierSoaks: number | undefined): FailureBlock {
  const { verdict, outcome, knownSince, harms } = group;
  const [worst] = harms;
  const what = worst ? describeHarm(worst) : outcome;
  const seeds = worst?.seed
    ? describeSeeds(worst.seeds ?? [worst.seed], worst.count)
    : describeSeeds(group.seeds, group.count);
  const place = joined([seeds, group.scenarios && `in ${group.scenarios.join(', ')}`], ', ');
  const title = joined([what, describeNovelty(knownSince, earlierSoaks)], ', ');
  return { ...tellGroup(group), verdict, title, place };
}
