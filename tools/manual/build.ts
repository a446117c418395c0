import { writeFileSync } from 'node:fs';
import { FLAG_DEFINITIONS, flagDefinitions } from './flag-definitions.ts';
import { withCopiedFiles } from './guides/steps.ts';
import { pages } from './pages.ts';
import { fillTables } from './tables.ts';

/** `npm run docs`: regenerates the manual's tables and examples, and the types of the flags. */
for (const { path, text } of pages()) writeFileSync(path, withCopiedFiles(fillTables(text)));
writeFileSync(FLAG_DEFINITIONS, flagDefinitions());
