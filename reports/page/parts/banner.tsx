import type { ComponentChildren, JSX } from 'preact';
import type { VerdictKind } from '../../../checker/checker.ts';
import { asSentence } from '../../wording/wording.ts';
import { Badge } from './badge.tsx';
import { ShortText } from './short-text.tsx';

interface BannerProps {
  readonly verdict: VerdictKind | 'running';
  /** Replaces the name of the verdict. */
  readonly label?: string;
  /** The subject of the verdict, beside it. */
  readonly context: ComponentChildren;
  /** Comes before the headline: a harm that is worse than its violation. */
  readonly lead?: ComponentChildren;
  /** The reason for the verdict, in one sentence. */
  readonly headline: string;
  readonly children?: ComponentChildren;
}

/** Above this many characters a headline is set smaller, to leave room for the picture. */
const LONG = 170;

/** The top of a page: its verdict and the reason. */
export function Banner(props: BannerProps): JSX.Element {
  const { verdict, label, context, lead, headline, children } = props;
  return (
    <div class="banner">
      <p class="context">
        <Badge id="verdict" verdict={verdict} label={label} /> {context}
      </p>
      {lead}
      <h1 id="cause" class={headline.length > LONG ? 'long' : ''}>
        <ShortText text={asSentence(headline)} />
      </h1>
      {children}
    </div>
  );
}
