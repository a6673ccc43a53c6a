/** Helpers that operate the console in a browser tab, as a user would. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Page } from 'playwright-core';
import type { HasTeardown } from '../teardown.js';

export const sees = (page: Page, words: string | RegExp): Promise<void> =>
  page.locator('main').getByText(words).first().waitFor();

export const follow = (page: Page, name: string): Promise<void> =>
  page.locator('main').getByRole('link', { name, exact: true }).first().click();

export async function open(page: Page, id: string): Promise<void> {
  await page.locator(`nav a[href="#/${id}"]`).click();
  await page
    .locator(`body:has([aria-current][href="#/${id}"]):has(#trouble:empty) main[aria-busy=false]`)
    .waitFor();
}

/** `taactl console` as a process. Its prompts appear on `child.stderr`. @param flags say who connects, and to which nodes */
export async function spawnConsole(
  t: HasTeardown,
  flags: readonly string[],
  program = join(import.meta.dirname, '../../../cmd/taactl.js'),
) {
  const child = spawn(process.execPath, [program, 'console', '--no-open', ...flags]);
  t.teardown(() => child.kill());
  child.stderr.resume();
  const [address] = (await once(createInterface(child.stdout), 'line')) as [string];
  return { child, address };
}
