import { writeFileSync } from 'node:fs';
import { pages } from './pages.ts';
import { fillTables } from './tables.ts';

/** `npm run docs`: regenerates the tables of the manual from the code. */
for (const { path, text } of pages()) writeFileSync(path, fillTables(text));
