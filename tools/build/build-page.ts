import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { bundleForBrowser } from '../../reports/browser-script.ts';
import {
  PAGES,
  type PageName,
  pack,
  packageRoot,
  simulationPath,
  templatePath,
} from '../../reports/template.ts';

/** The page may run its own script and style, nothing else; no request can leave it. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'unsafe-inline'",
  "style-src 'unsafe-inline'",
  'worker-src blob:',
].join('; ');

/**
 * Bundles the browser side of a page (`reports/page/`) with its libraries into one file with three
 * marks for title, plain words and data. Runs when the package is built; a report is then a matter
 * of filling in the marks.
 */
export async function buildPage(name: PageName = 'report'): Promise<string> {
  const root = packageRoot();
  const page = join(root, 'reports', 'page');
  const bundle = await build({
    entryPoints: [join(page, PAGES[name].entry)],
    tsconfig: join(page, 'tsconfig.json'),
    bundle: true,
    minify: true,
    write: false,
    format: 'iife',
    target: 'es2022',
    charset: 'utf8',
    logLevel: 'error',
  });
  const script = bundle.outputFiles[0]?.text ?? '';
  const style = [join(root, 'node_modules/uplot/dist/uPlot.min.css'), join(page, 'style.css')]
    .map((path) => readFileSync(path, 'utf8'))
    .join('\n');
  return assemble(closeSafe(script, 'script'), closeSafe(style, 'style'));
}

/** A closing tag inside the text would end the element early: `\/` means the same to JS and CSS. */
function closeSafe(text: string, element: string): string {
  return text.replace(new RegExp(`</(${element})`, 'gi'), '<\\/$1');
}

/**
 * The last tags of a page are those that HTML lets out, because the index of a store grows at its
 * end. A module runs when all of the page is there.
 */
function assemble(script: string, style: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${CONTENT_SECURITY_POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>%WAVETANK_TITLE%</title>
<style>${style}</style>
</head>
<body>
<main id="page"><noscript><pre>%WAVETANK_PLAIN%</pre></noscript></main>
<script type="text/plain" id="data">%WAVETANK_DATA%</script>
<script type="text/plain" id="simulation">%WAVETANK_SIMULATION%</script>
<script type="module">${script}</script>
`;
}

/** Writes all pages, and the simulation that a report runs. */
export async function buildPages(): Promise<void> {
  for (const name of Object.keys(PAGES) as PageName[]) {
    const path = templatePath(name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, await buildPage(name));
  }
  const worker = join(packageRoot(), 'runner', 'run', 'page-worker.ts');
  writeFileSync(simulationPath(), pack(await bundleForBrowser(worker, true)));
}
