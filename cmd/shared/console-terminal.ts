/** The terminal in which the web console runs. It shows each order that a web page proposes, and asks for confirmation before signing. */

import { randomInt } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Refusal } from '#console/route.js';
import type { SigningPrompt, Terminal } from '#console/signing.js';
import { fileFields, statementFields } from '#operations/operator/orders/text.js';
import type { Sink } from './output/output.js';
import { renderFields } from './output/table.js';

/** Well below the time for which a statement is valid. */
const CONFIRM_TIMEOUT_MS = 180_000;

export interface ConsoleTerminal extends Terminal {
  /** True while a prompt is on the screen. */
  readonly isAsking: boolean;
  close(): void;
}

/** Makes bidirectional control characters visible. Tables drop them, but a signer should see that the text has them. */
const escapeBidiControls = (text: string): string =>
  text.replace(
    /\p{Bidi_Control}/gu,
    (mark) => `<U+${mark.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}>`,
  );

async function textOf({ person, statement, order, details, notes = [] }: SigningPrompt): Promise<string> {
  const attached = details === undefined ? [] : await fileFields(order, details.bytes);
  const signed = renderFields(
    [...statementFields(statement), ...attached].map(([name, value]) => [name, escapeBidiControls(value)]),
  );
  const beside = notes.length === 0 ? '' : `\n${renderFields(notes)}`;
  return `\nThe console asks you to sign this as ${person}:\n\n${signed}${beside}\n`;
}

export function createConsoleTerminal(input: NodeJS.ReadableStream, output: Sink): ConsoleTerminal {
  const lines = createInterface({ input, terminal: false });
  let isEnded = false;
  /** Null while there is no prompt, so that input typed then is ignored. */
  let onLine: ((line: string | null) => void) | null = null;
  lines.on('line', (line) => onLine?.(line));
  lines.on('close', () => {
    isEnded = true;
    onLine?.(null);
  });

  /** Resolves to null if nobody answers. */
  const answer = (withdrawn: AbortSignal): Promise<string | null> =>
    new Promise((resolve) => {
      const giveUp = (): void => onLine?.(null);
      const timer = setTimeout(giveUp, CONFIRM_TIMEOUT_MS);
      withdrawn.addEventListener('abort', giveUp);
      onLine = (line) => {
        onLine = null;
        clearTimeout(timer);
        withdrawn.removeEventListener('abort', giveUp);
        resolve(line);
      };
    });

  return {
    get isAsking() {
      return onLine !== null;
    },
    close: () => lines.close(),
    async confirm(question, withdrawn) {
      const text = await textOf(question);
      if (isEnded)
        throw new Refusal(
          'NO_TERMINAL',
          'the console has no terminal to ask in; start it in one, or use taactl',
        );
      if (onLine !== null)
        throw new Refusal('TERMINAL_BUSY', 'another order waits in the terminal; answer that one first');
      withdrawn.throwIfAborted();
      // A random code is used because a "yes" meant for one order would confirm another that replaces it at the last moment.
      const number = String(randomInt(1_000, 10_000));
      const answered = answer(withdrawn);
      output.write(`${text}To sign it, type ${number} and Enter; anything else refuses: `);
      const line = await answered;
      const agrees = line?.normalize('NFKC').trim() === number;
      output.write(
        agrees ? 'Signed; the page shows the result.\n' : `${line === null ? '\n' : ''}Not signed.\n`,
      );
      if (!agrees)
        throw new Refusal('NOT_CONFIRMED', 'the order was not confirmed in the terminal; nothing was signed');
    },
  };
}
