import type { ComponentChildren, JSX } from 'preact';
import type { VerdictKind } from '../../../checker/checker.ts';
import { asSentence } from '../../wording/wording.ts';
import { Badge } from './badge.tsx';
import { useObserved } from './observable.ts';
import { ShortText } from './short-text.tsx';
import { type Shortcut, Shortcuts } from './shortcuts.tsx';
import { IS_DARK, switchTheme } from './theme.ts';

/** A link without an address is left out. */
type ParentPage = readonly [name: string, href: string | undefined];

export interface MastheadProps {
  /** What the page is about, after the product's name: `ledger`, `seed 7`. */
  readonly trail: readonly string[];
  /** The pages that lead to this one, from the index down. */
  readonly parents?: readonly ParentPage[];
  /** A comparison has none. */
  readonly verdict?: VerdictKind | 'running' | undefined;
  /** Replaces the name of the verdict. */
  readonly label?: string;
  /** Comes before the headline: a harm that is worse than its violation. */
  readonly lead?: ComponentChildren;
  /** The answer of the page, in one sentence. */
  readonly headline: string;
  /** What was tested. */
  readonly context: ComponentChildren;
  readonly shortcuts: readonly Shortcut[];
}

/** Above this many characters a headline is set smaller, to leave room for the evidence. */
const LONG = 80;

/** The top of a page: what was tested, its verdict and the reason. */
export function Masthead(props: MastheadProps): JSX.Element {
  const { trail, parents = [], verdict, label, lead, headline, context, shortcuts } = props;
  const isDark = useObserved(IS_DARK);
  return (
    <header class="banner">
      <div class="trail">
        <svg viewBox="0 0 20 20" aria-hidden="true">
          <path d="M2 3v14h16V3M2 10c2.7-4 5.3-4 8 0s5.3 4 8 0" />
        </svg>
        <p>
          <b>Wavetank</b> /{' '}
          {parents.map(([name, href]) => href && [<a href={href}>{name}</a>, ' / '])}
          {trail.join(', ')}
        </p>
        <Shortcuts
          shortcuts={[...shortcuts, ['t', 'Switch between light and dark', switchTheme]]}
        />
        <button type="button" aria-pressed={isDark} onClick={switchTheme}>
          Dark
        </button>
      </div>
      <div class="headline">
        {verdict && <Badge id="verdict" verdict={verdict} label={label} />}
        <div>
          {lead}
          <h1 id="cause" class={headline.length > LONG ? 'long' : ''}>
            <ShortText text={asSentence(headline)} />
          </h1>
        </div>
      </div>
      <div class="context">{context}</div>
    </header>
  );
}
