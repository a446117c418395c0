import { type JSX, render } from 'preact';
import { restorePosition } from './reload.ts';

/**
 * Renders a page from its embedded data. `name` appears in the error message if the data cannot be
 * read, as in a truncated file or an old browser.
 */
export function mount<Data>(name: string, draw: (data: Data) => JSX.Element): void {
  // The browser's console shows a rejection.
  void show(name, draw);
}

async function show<Data>(name: string, draw: (data: Data) => JSX.Element): Promise<void> {
  const place = document.getElementById('page');
  if (place === null) return;
  try {
    const data = (await unpack('data')) as Data;
    document.getElementById('incomplete')?.remove();
    render(draw(data), place);
    restorePosition();
  } catch (error) {
    document.getElementById('incomplete')?.remove();
    render(<main>{`This ${name} cannot be read: ${error}`}</main>, place);
    throw error;
  }
}

/**
 * Decodes a value that `pack` embedded in the page: base64 → gzip → JSON. It avoids `fetch`, even
 * of a data URL, because the page's content security policy forbids all connections.
 */
export async function unpack(id: 'data' | 'operations' | 'simulation'): Promise<unknown> {
  // The other values follow the script, so that the first screen does not wait for them.
  if (id !== 'data' && document.readyState === 'loading')
    await new Promise((resolve) => addEventListener('DOMContentLoaded', resolve));
  try {
    const binary = atob(document.getElementById(id)?.textContent ?? '');
    const packed = new Uint8Array(binary.length);
    for (let at = 0; at < binary.length; at++) packed[at] = binary.charCodeAt(at);
    const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
    return JSON.parse(await new Response(stream).text());
  } catch (cause) {
    throw new Error('the file is damaged or cut short; wavetank report writes it again', { cause });
  }
}
