import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { WorstStatement } from '../../model/run-report.ts';
import { clockMs } from '../../virtual-time.ts';
import { bytes } from '../../wording.ts';
import { useWidth } from '../parts/use-width.ts';
import { lookOf } from './actions.tsx';

/** Layout in pixels: the bar of the peak is on the left, and the actions follow in order. */
const [HEIGHT, TOP, BOTTOM] = [176, 28, 22];
const [BAR_X, BAR_WIDTH, FIRST_X, RIGHT] = [76, 44, 170, 44];
/** Width that the label of an action needs. */
const LABEL_WIDTH = 66;
/** A quota more than this many times the peak is not drawn. */
const FAR_ABOVE = 20;

/** The peak of a statement against its quota, and its memory at each action. */
export function StatementChart({ worst }: { worst: WorstStatement }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const { actions, quota, maxConsumed } = worst;
  const hasQuota = quota > 0 && quota <= maxConsumed * FAR_ABOVE;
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
        {bar(0, allowed, 'var(--blue)')}
        {bar(allowed, maxConsumed, 'var(--vermilion)')}
        {text(bytes(maxConsumed), BAR_X + BAR_WIDTH / 2, y(maxConsumed) - 6, 'middle', '')}
        {text(worst.isLeft ? 'not released' : 'peak', BAR_X + BAR_WIDTH / 2, HEIGHT - 6)}
        {hasQuota && [
          <line x1={BAR_X - 6} x2={width} y1={y(quota)} y2={y(quota)} class="quota" />,
          text('quota', BAR_X - 10, y(quota) - 2, 'end', ''),
          text(bytes(quota), BAR_X - 10, y(quota) + 11, 'end'),
        ]}
        {actions.length === 0 && text('no action was taken', FIRST_X, HEIGHT - 6, 'start')}
        {width > 0 && actionMarks(worst, width, y)}
      </svg>
    </div>
  );
}

const LABEL = 'peak memory against the quota, and memory at each action';

function text(words: string, x: number, y: number, anchor = 'middle', look = 'soft'): JSX.Element {
  return (
    <text class={look} x={x} y={y} text-anchor={anchor}>
      {words}
    </text>
  );
}

/** Actions are evenly spaced, because several can happen within one microsecond. */
function actionMarks({ actions }: WorstStatement, width: number, y: (held: number) => number) {
  const gap = Math.min(
    2 * LABEL_WIDTH,
    (width - FIRST_X - RIGHT) / Math.max(1, actions.length - 1),
  );
  const x = (i: number): number => FIRST_X + i * gap;
  const line = actions.map(({ consumed }, i) => `${x(i)},${y(consumed)}`).join(' ');
  // Labels are placed from the last action backwards, since that one decided the outcome.
  const every = Math.ceil(LABEL_WIDTH / gap);
  const marks = actions.map(({ action, atUs, consumed }, i) => (
    <g key={i}>
      <title>{`${clockMs(atUs)} ${action}, ${bytes(consumed)}`}</title>
      <text
        class="symbol"
        x={x(i)}
        y={y(consumed)}
        style={{ fill: `var(${lookOf(action).colour})` }}
      >
        {lookOf(action).symbol}
      </text>
      {(actions.length - 1 - i) % every === 0 && [
        text(bytes(consumed), x(i), y(consumed) - 10, 'middle', 'outside'),
        text(action, x(i), HEIGHT - 6),
      ]}
    </g>
  ));
  return [<polyline points={line} fill="none" stroke="var(--node)" />, marks];
}
