import type { ComponentChildren, JSX } from 'preact';
import type { VerdictKind } from '../../../checker/checker.ts';
import type { ResultTile } from '../../summary/result-tiles.ts';
import { asSentence, signed } from '../../wording/wording.ts';

interface TileProps {
  readonly id?: string;
  readonly label: string;
  /** The figure or the few words that the tile is about. */
  readonly value?: ComponentChildren;
  /** Gives the value its colour. */
  readonly verdict?: VerdictKind | undefined;
  readonly children?: ComponentChildren;
}

/** One fact of a first screen. Tiles stand side by side in an element of the class `tiles`. */
export function Tile({ label, value, verdict, children, ...rest }: TileProps): JSX.Element {
  return (
    <div {...rest} class="tile">
      <p class="soft">{label}</p>
      {value !== undefined && <p class={`value ${verdict ?? ''}`}>{value}</p>}
      <div class="note">{children}</div>
    </div>
  );
}

export function ResultTiles({ tiles }: { readonly tiles: readonly ResultTile[] }): JSX.Element {
  return (
    <div class="tiles">
      {tiles.map(({ name, value, verdict, note }) => (
        <Tile
          id={`tile-${name}`}
          label={asSentence(`${name} `).trim()}
          value={verdict ? signed(verdict, value) : value}
          verdict={verdict}
        >
          {note}
        </Tile>
      ))}
    </div>
  );
}
