/** The laboratory's terminal, shared by the console's prompts and the TSAs' output. */

import type { Question, Terminal } from '../../src/console/signing.js';
import { terminalOn, type ConsoleTerminal } from '../shared/console-terminal.js';
import type { Sink } from '../shared/output/output.js';

export class LabTerminal implements Terminal {
  readonly #input: NodeJS.ReadableStream;
  readonly #output: Sink;
  /** Created for the first prompt, because a shell stops a background job that reads its terminal. */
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

  /** Output is buffered during a prompt, so that nothing comes between the order and the answer. */
  #flush(): void {
    if (this.#asker?.isAsking === true || this.#keptBack === '') return;
    this.#output.write(this.#keptBack);
    this.#keptBack = '';
  }
}
