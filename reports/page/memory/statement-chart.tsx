import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { clockMs } from '../../../base/virtual-time.ts';
import type { StatementQuotaAction, WorstStatement } from '../../model/memory-report.ts';
import { nameOfAction } from '../../wording/memory-words.ts';
import { PANIC } from '../../wording/panics.ts';
import { bytes } from '../../wording/wording.ts';
import { useWidth } from '../parts/use-width.ts';
import { lookOf } from './actions.tsx';

/** Layout in pixels: the bar of the peak is on the left, and the actions follow in order. */
const [HEIGHT, TOP, BOTTOM] = [126, 26, 22];
const [BAR_X, BAR_WIDTH, FIRST_X] = [76, 44, 136];
/** Width that the label of an action needs. */
const LABEL_WIDTH = 100;
/** A quota more than this many times the peak is not drawn. */
const FAR_ABOVE = 20;

/** The peak of a statement against its quota, and its memory at each action. */
export function StatementChart({ worst }: { worst: WorstStatement }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const { actions, quota } = worst;
  const isOfDisk = isLeftOnDisk(worst);
  const maxConsumed = isOfDisk ? worst.maxDisk : worst.maxConsumed;
  const hasQuota = !isOfDisk && quota > 0 && quota <= maxConsumed * FAR_ABOVE;
  const most = Math.max(
    1,
    hasQuota ? quota : 0,
    maxConsumed,
    ...actions.map((one) => one.consumed),
  );
  const y = (held: number): number => TOP + (1 - held / most) * (HEIGHT - TOP - BOTTOM);
  const allowed = hasQuota ? Math.min(quota, maxConsumed) : maxConsumed;
  const bar = (from: number, to: number, fill: string) => (
    <rect x={BAR_X} width={BAR_WIDTH} y={y(to)} height={y(from) - y(to)} fill={fill} />
  );
  return (
    <div ref={box}>
      <svg class="drawing" width={width} height={HEIGHT} role="img" aria-label={LABEL}>
        <line x1={BAR_X - 6} x2={width} y1={y(0)} y2={y(0)} stroke="var(--line)" />
        {hasQuota && most > quota && (
          <rect
            class="excess"
            x={BAR_X}
            width={Math.max(0, width - BAR_X)}
            y={y(most)}
            height={y(quota) - y(most)}
          />
        )}
        {bar(0, allowed, 'var(--node)')}
        {bar(allowed, maxConsumed, 'var(--blue)')}
        {text(bytes(maxConsumed), BAR_X + BAR_WIDTH / 2, y(maxConsumed) - 6, 'middle', '')}
        {text(
          isOfDisk ? 'left on disk' : worst.isLeft ? 'not released' : 'peak',
          BAR_X + BAR_WIDTH / 2,
          HEIGHT - 6,
        )}
        {hasQuota && [
          <line x1={BAR_X - 6} x2={width} y1={y(quota)} y2={y(quota)} class="quota" />,
          text('quota', BAR_X - 10, y(quota) - 2, 'end', ''),
          text(bytes(quota), BAR_X - 10, y(quota) + 11, 'end'),
        ]}
        {actions.length === 0 && text('no action was taken', FIRST_X + 20, HEIGHT - 6, 'start')}
        {width > FIRST_X && actionMarks(worst, width, y)}
      </svg>
    </div>
  );
}

/** Whether the statement has leaked only temporary files. */
export function isLeftOnDisk({ isLeft, maxConsumed }: WorstStatement): boolean {
  return isLeft && maxConsumed === 0;
}

const LABEL = 'peak memory against the quota, and memory at each action';

function text(words: string, x: number, y: number, anchor = 'middle', look = 'soft'): JSX.Element {
  return (
    <text class={look} x={x} y={y} text-anchor={anchor}>
      {words}
    </text>
  );
}

/**
 * Consecutive actions of one kind share a slot and a label. The axis is their order, not time,
 * because several can happen within one microsecond.
 */
function actionMarks({ actions }: WorstStatement, width: number, y: (held: number) => number) {
  const slots: StatementQuotaAction[][] = [];
  for (const [i, action] of actions.entries()) {
    if (actions[i - 1]?.action === action.action) slots.at(-1)?.push(action);
    else slots.push([action]);
  }
  const slotWidth = (width - FIRST_X) / slots.length;
  // Labels are placed from the last slot backwards, since that one decided the outcome.
  const every = Math.ceil(LABEL_WIDTH / slotWidth);
  const x = (slot: number, within = 0.5): number => FIRST_X + (slot + within) * slotWidth;
  const points = slots.flatMap((same, slot) =>
    same.map((one, i) => ({ ...one, x: x(slot, (i + 0.5) / same.length), y: y(one.consumed) })),
  );
  const symbols = points.map(({ action, atUs, consumed, ...place }) => (
    <text
      class={`symbol ${action}`}
      x={place.x}
      y={place.y}
      style={{ fill: `var(${lookOf(action).colour})` }}
    >
      <title>{`${clockMs(atUs)} ${nameOfAction(action)}, ${bytes(consumed)}`}</title>
      {lookOf(action).symbol}
    </text>
  ));
  const labels = slots.map((same, slot) => {
    if ((slots.length - 1 - slot) % every !== 0) return null;
    const most = Math.max(...same.map(({ consumed }) => consumed));
    const name = nameOfAction(same[0]?.action ?? '');
    const times = same.length > 1 ? ` ×${same.length}` : '';
    return [
      text(bytes(most), x(slot), y(most) - 10, 'middle', 'outside'),
      text(`${name}${times}`, x(slot), HEIGHT - 6, 'middle', name === PANIC ? PANIC : 'soft'),
    ];
  });
  const stems = points.map((point) => `M${point.x} ${point.y}V${y(0)}`).join('');
  return [<path d={stems} stroke="var(--node)" />, symbols, labels];
}
