/** The reader of the index page. The page is rebuilt from the folders, so only its end matters. */
import { isClosedPage } from '../../store/upgrade/index-page.ts';

/** Whether the page shows the rows that are appended to it. */
export function acceptsRows(path: string): boolean {
  return !isClosedPage(path);
}
