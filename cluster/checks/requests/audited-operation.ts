import type { REQUEST_RULES } from '../../../rules/catalogue/requests.ts';
import type { Collector } from '../../../rules/collector.ts';
import type { Message } from '../../../rules/message.ts';
import type { SentStatement } from '../../inspect/traffic.ts';
import type { Key } from '../../shared/key.ts';

/** A state of some session of the run, under which some rules do not apply. */
export type SessionCondition = 'weak isolation' | 'stale reads' | 'schema changes';

/** The input of every rule, besides the statements. */
export interface AuditedOperation extends Pick<Collector, 'examined' | 'skipped'> {
  /** Its name in the evidence: `transfer #12`. */
  readonly operation: string;
  readonly settings: ReadonlySet<SessionCondition>;
}

/** A statement whose requests violate a rule. */
export interface FaultyStatement {
  readonly rule: keyof typeof REQUEST_RULES;
  readonly statement: SentStatement;
  /** A clause about the statement's node. */
  readonly clause: Message;
  readonly expected: string;
  readonly observed: string;
  readonly keys: readonly Key[];
}
