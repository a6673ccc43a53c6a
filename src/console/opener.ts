/** Opens the console in a browser. The URL is passed in a file, because any local user can read a command line. */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

/** Null on a machine without a screen. */
function browserOf(environment: Environment): string | null {
  if (environment['BROWSER']) return environment['BROWSER'];
  if (process.platform === 'darwin') return 'open';
  // By its whole path, because Windows would look in the current folder first.
  if (process.platform === 'win32') return join(environment['SystemRoot'] ?? 'C:\\Windows', 'explorer.exe');
  return environment['DISPLAY'] || environment['WAYLAND_DISPLAY'] ? 'xdg-open' : null;
}

/**
 * @param address the console's URL, which needs no escaping
 * @param onFailure receives the reason if no browser could be started
 * @returns an idempotent function that removes the file
 */
export function openInBrowser(
  address: string,
  environment: Environment,
  onFailure: (why: string) => void,
): () => void {
  const browser = browserOf(environment);
  if (browser === null) return () => undefined;
  const file = join(tmpdir(), `taactl-console-${randomUUID()}.html`);
  const page = `<!doctype html><title>TAA</title><meta http-equiv="refresh" content="0;url=${address}">\n`;
  try {
    writeFileSync(file, page, { mode: 0o600, flag: 'wx' });
  } catch (error) {
    onFailure((error as Error).message);
    return () => undefined;
  }
  // The browser gets its own process group, so that Ctrl-C ends the console but not the user's other tabs.
  spawn(browser, [file], { stdio: 'ignore', detached: true })
    .on('error', ({ message }) => onFailure(message))
    .unref();
  return () => rmSync(file, { force: true });
}
