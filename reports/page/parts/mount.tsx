import { type JSX, render } from 'preact';
import { restorePosition } from './reload.ts';

/**
 * Renders a page from its embedded data. `name` appears in the error message if the data cannot be
 * read, as in a truncated file or an old browser.
 */
export async function mount<Data>(name: string, draw: (data: Data) => JSX.Element): Promise<void> {
  const place = document.getElementById('page');
  if (place === null) return;
  try {
    render(draw((await unpack('data')) as Data), place);
    restorePosition();
  } catch (error) {
    render(<main>{`This ${name} cannot be read: ${error}`}</main>, place);
    throw error;
  }
}

/**
 * Decodes a value that `pack` embedded in the page: base64 → gzip → JSON. It avoids `fetch`, even
 * of a data URL, because the page's content security policy forbids all connections.
 */
export async function unpack(id: 'data' | 'simulation'): Promise<unknown> {
  const binary = atob(document.getElementById(id)?.textContent ?? '');
  const packed = Uint8Array.from(binary, (char) => char.charCodeAt(0));
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(stream).text());
}
