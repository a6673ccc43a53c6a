/** Asks for a PIN on the controlling terminal, which works even while standard input and output are redirected. */

import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { decodePassphrase } from '../../passphrase.js';

/** A terminal in bracketed paste mode puts these around pasted text. As a part of the PIN, they would cost one of the token's tries. */
const PASTE_START = '\x1b[200~';
const PASTE_END = '\x1b[201~';

/** Null if there is no terminal that can hide what is typed. */
export function askForPin(prompt: string): Uint8Array | null {
  let terminal: number;
  try {
    terminal = openSync('/dev/tty', 'r+');
  } catch {
    return null;
  }
  const stty = (mode: string): boolean =>
    spawnSync('stty', [mode], { stdio: [terminal, 'ignore', 'ignore'] }).status === 0;
  try {
    if (!stty('-echo')) return null;
    writeSync(terminal, prompt);
    const line = Buffer.alloc(1024);
    const typed = decodePassphrase(line.subarray(0, readSync(terminal, line)));
    writeSync(terminal, '\n');
    return Buffer.from(typed.replaceAll(PASTE_START, '').replaceAll(PASTE_END, ''));
  } finally {
    stty('echo');
    closeSync(terminal);
  }
}
