import type { CaseContext } from '../shared/case.ts';
import { Choices } from '../shared/choices.ts';
import { Aim } from './aim.ts';
import { OperatorTurns } from './operator-turns.ts';
import { Rotation } from './rotation.ts';
import { ScriptQueue } from './scripts/script-queue.ts';
import type { SearchProfile } from './search-profile.ts';
import { Steering } from './steering.ts';

/**
 * The state that the jobs of a search have in common. They divide its rounds, operators and
 * variants among them, so several jobs do the work of one longer search and do not repeat it.
 */
export class SharedSearch {
  readonly choices: Choices;
  readonly steering: Steering;
  readonly aim: Aim;
  readonly rotation: Rotation;
  /** Absent on the simulation, whose many seeds meet every operator. */
  readonly turns: OperatorTurns | undefined;
  readonly scripts = new ScriptQueue();
  /** Whether the user's scripts take the place of generated statements. */
  hasOnlyScripts = false;
  private rounds = 0;

  constructor(ctx: Pick<CaseContext, 'rng' | 'isVirtual'>, { isBasic }: SearchProfile) {
    this.choices = new Choices(ctx.rng('memory'));
    this.aim = new Aim(this.choices);
    this.rotation = new Rotation(this.choices);
    this.turns = ctx.isVirtual || isBasic ? undefined : new OperatorTurns(this.choices);
    this.steering = new Steering(new Choices(ctx.rng('memory-steering')), !ctx.isVirtual);
  }

  /** The number of the next round, which decides its tables and its server settings. */
  takeRound(): number {
    return this.rounds++;
  }
}
