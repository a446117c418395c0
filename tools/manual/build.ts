import { writeFileSync } from 'node:fs';
import { withCopiedFiles } from './guides/steps.ts';
import { pages } from './pages.ts';
import { fillTables } from './tables.ts';

/** `npm run docs`: regenerates the manual's tables, and its copies of examples. */
for (const { path, text } of pages()) writeFileSync(path, withCopiedFiles(fillTables(text)));
