import type { Page } from 'playwright-core';

/** Opens a tab of a report as a reader does. */
export async function openTab(page: Page, name: string): Promise<void> {
  await page.getByRole('navigation').getByRole('link', { name, exact: true }).click();
}

/** Opens each tab of a report in turn. */
export async function inEachTab(page: Page, use: (name: string) => Promise<void>): Promise<void> {
  await page.locator('nav a').first().waitFor();
  for (const name of await page.locator('nav a').allTextContents()) {
    await openTab(page, name);
    await use(name);
  }
}
