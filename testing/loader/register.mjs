/**
 * Lets Node itself load the tests. Under Vite's module runner every use of an import is a getter
 * call, which makes a simulation half as slow again. tsx is no alternative: the helper that it adds
 * to keep function names is missing when a function is evaluated in a browser.
 */
import module from 'node:module';

if (module.registerHooks === undefined) module.register('./hooks.mjs', import.meta.url);
else module.registerHooks(await import('./hooks.mjs'));
process.setSourceMapsEnabled(true);

// Child processes run bundles, and need none of this.
process.execArgv = process.execArgv.filter((flag) => flag !== `--import=${import.meta.url}`);
