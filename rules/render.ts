/** The only code that turns a violation into English. */
import { counted } from '../base/counted.ts';
import { formatSize } from '../base/size.ts';
import { clockMs, span } from '../base/virtual-time.ts';
import { isInvariant, mainRuleOf } from './catalogue/index.ts';
import type { Evidence } from './evidence.ts';
import type { Message, NodePart, Part } from './message.ts';
import type { ObservedViolation } from './violation.ts';

type Names = Pick<Evidence, 'transactions'>;

/** The sentence of a headline, or a phrase of its evidence. */
export function render(message: Message, names: Names = {}): string {
  const isDetail = (part: Part): boolean => typeof part === 'object' && 'detail' in part;
  return inFull(
    message.filter((part) => !isDetail(part)),
    names,
  );
}

/** The line of a failed check: with details, the name of an invariant, and the number of others. */
export function renderCause(
  { rule, message, evidence }: Pick<ObservedViolation, 'rule' | 'message' | 'evidence'>,
  violations = 1,
): string {
  const invariant = isInvariant(rule) ? `${mainRuleOf(rule)}: ` : '';
  const more = violations > 1 ? ` (and ${counted(violations - 1, 'more violation')})` : '';
  return invariant + inFull(message, evidence) + more;
}

function inFull(message: Message, names: Names): string {
  return message.map((part, at) => renderPart(part, names, message[at + 1])).join('');
}

function renderPart(part: Part, names: Names, next: Part | undefined): string {
  if (typeof part === 'string') return part;
  if ('node' in part) return renderNode(part, next);
  if ('transaction' in part) {
    const known = names.transactions?.find(({ startTs }) => startTs === part.transaction);
    return `transaction ${known?.name ?? part.transaction}`;
  }
  if ('key' in part) return part.key;
  if ('bytes' in part) return formatSize(part.bytes);
  if ('count' in part) return counted(part.count, part.unit);
  if ('atUs' in part) return clockMs(part.atUs);
  if ('value' in part) return part.value.trim() === '' ? 'an empty value' : part.value;
  return inFull(part.detail, names);
}

/** `pd-0, back from a pause of 10 s,`; the last comma only if a word follows. */
function renderNode({ node, fault }: NodePart, next: Part | undefined): string {
  if (fault === undefined) return node;
  const comma = typeof next === 'string' && next.startsWith(' ') ? ',' : '';
  return `${node}, ${fault.words} ${span(fault.durationUs)}${comma}`;
}
