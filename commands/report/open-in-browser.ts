import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Opens a file in the program that `BROWSER` names, or else in the default browser. Returns the
 * reason if it could not.
 */
export async function openInBrowser(path: string): Promise<string | undefined> {
  const { BROWSER: browser = '' } = process.env;
  if (browser === 'none') return undefined;
  const obstacle = browser === '' ? whyNoDisplay() : undefined;
  if (obstacle !== undefined) return obstacle;
  const { default: open } = await import('open');
  try {
    await open(pathToFileURL(resolve(path)).href, browser === '' ? {} : { app: { name: browser } });
    return undefined;
  } catch (error) {
    return `the browser did not start (${error instanceof Error ? error.message : String(error)})`;
  }
}

/** Without a display, `xdg-open` would start a text browser in the background, or fail silently. */
function whyNoDisplay(): string | undefined {
  const { CI, SSH_CONNECTION, DISPLAY, WAYLAND_DISPLAY, WSL_DISTRO_NAME } = process.env;
  if (CI && CI !== 'false') return 'no browser is started in CI';
  if (DISPLAY || WAYLAND_DISPLAY || WSL_DISTRO_NAME) return undefined;
  const hasDesktop = ['darwin', 'win32'].includes(process.platform) && !SSH_CONNECTION;
  return hasDesktop ? undefined : 'this terminal has no display';
}
