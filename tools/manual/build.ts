import { writeFileSync } from 'node:fs';
import { fillTables, pages } from './tables.ts';

/** `npm run docs`: regenerates the tables of the manual from the code. */
for (const { path, text } of pages()) writeFileSync(path, fillTables(text));
