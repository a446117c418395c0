import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { packageRoot } from '../../package-root.ts';
import { buildForBrowser } from '../../reports/html/browser-script.ts';
import {
  PAGES,
  type PageName,
  pack,
  simulationPath,
  templatePath,
} from '../../reports/html/template.ts';
import { licenceNotices } from './licences.ts';

/** Allows only the page's inline script and style, and no network request. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'unsafe-inline'",
  "style-src 'unsafe-inline'",
  'worker-src blob:',
].join('; ');

/**
 * Bundles the browser side of a page (`reports/page/`) with its libraries into one file with
 * placeholders for its content. Runs at build time; writing a report only fills the placeholders.
 *
 * @param embedded source files of other code that the page will carry, for their licence notices
 */
export async function buildPage(
  name: PageName = 'report',
  embedded: readonly string[] = [],
): Promise<string> {
  const root = packageRoot();
  const page = join(root, 'reports', 'page');
  const bundle = await build({
    entryPoints: { script: join(page, PAGES[name].entry), style: join(page, 'style.css') },
    outdir: 'page',
    tsconfig: join(page, 'tsconfig.json'),
    bundle: true,
    minify: true,
    write: false,
    format: 'iife',
    target: 'es2022',
    charset: 'utf8',
    logLevel: 'error',
    metafile: true,
    absWorkingDir: root,
  });
  const [script = '', style = ''] = ['.js', '.css'].map(
    (ending) => bundle.outputFiles.find(({ path }) => path.endsWith(ending))?.text,
  );
  const inputs = [...Object.keys(bundle.metafile.inputs), ...embedded];
  const notices = closeSafe(licenceNotices(root, inputs), 'script');
  return assemble(name, closeSafe(script, 'script'), closeSafe(style, 'style'), notices);
}

/** A closing tag inside the text would end the element early: `\/` means the same to JS and CSS. */
function closeSafe(text: string, element: string): string {
  return text.replace(new RegExp(`</(${element})`, 'gi'), '<\\/$1');
}

/**
 * The optional closing tags are omitted, because runs are appended to the index page. A module
 * script runs only after the whole page is parsed, unless it is `async`: the first screen of a run
 * needs nothing that follows it. If the file is cut short before that, `#incomplete` says so.
 */
function assemble(name: PageName, script: string, style: string, notices: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="generator" content="Wavetank">
<meta http-equiv="Content-Security-Policy" content="${CONTENT_SECURITY_POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>%WAVETANK_TITLE%</title>
<style>${style}</style>
</head>
<body>
<p id="incomplete">This file is cut short. <code>wavetank report</code> writes it again.</p>
<div id="page"><noscript><pre>%WAVETANK_PLAIN%</pre></noscript></div>
<script type="text/plain" id="data">%WAVETANK_DATA%</script>
<script type="module"${name === 'report' ? ' async' : ''}>${script}</script>
<script type="text/plain" id="operations">%WAVETANK_OPERATIONS%</script>
<script type="text/plain" id="simulation">%WAVETANK_SIMULATION%</script>
<script type="text/plain" id="licences">
This page includes third-party software under the following licences.
${notices}</script>
`;
}

/** Writes all pages, and the simulator that a report can embed. */
export async function buildPages(): Promise<void> {
  const worker = join(packageRoot(), 'runner', 'simulation', 'page-worker.ts');
  const { script, inputs } = await buildForBrowser(worker, true);
  mkdirSync(dirname(simulationPath()), { recursive: true });
  writeFileSync(simulationPath(), pack(script));
  for (const name of Object.keys(PAGES) as PageName[]) {
    writeFileSync(templatePath(name), await buildPage(name, name === 'report' ? inputs : []));
  }
}
