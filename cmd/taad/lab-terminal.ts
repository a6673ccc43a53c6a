/** The terminal of a laboratory, which its console asks in and its TSAs write to. */

import type { Question, Terminal } from '../../src/console/signing.js';
import { terminalOn, type ConsoleTerminal } from '../shared/console-terminal.js';
import type { Sink } from '../shared/output/output.js';

export class LabTerminal implements Terminal {
  readonly #input: NodeJS.ReadableStream;
  readonly #output: Sink;
  /** Made for the first question: a shell stops a job in the background that reads its terminal. */
  #asker: ConsoleTerminal | null = null;
  #keptBack = '';

  constructor(input: NodeJS.ReadableStream, output: Sink) {
    this.#input = input;
    this.#output = output;
  }

  readonly print = (line: string): void => {
    this.#keptBack += `${line}\n`;
    this.#flush();
  };

  async confirm(question: Question, withdrawn: AbortSignal): Promise<void> {
    this.#asker ??= terminalOn(this.#input, this.#output);
    await this.#asker.confirm(question, withdrawn).finally(() => this.#flush());
  }

  close(): void {
    this.#asker?.close();
  }

  /** Nothing comes between what is to be signed and the answer. */
  #flush(): void {
    if (this.#asker?.isAsking === true || this.#keptBack === '') return;
    this.#output.write(this.#keptBack);
    this.#keptBack = '';
  }
}
