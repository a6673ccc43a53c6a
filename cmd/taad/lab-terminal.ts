/** The laboratory's terminal, shared by the console's prompts and the TSAs' output. */

import type { SigningPrompt, Terminal } from '#console/signing.js';
import { createConsoleTerminal, type ConsoleTerminal } from '../shared/console-terminal.js';
import type { Sink } from '../shared/output/output.js';

export class LabTerminal implements Terminal {
  readonly #input: NodeJS.ReadableStream;
  readonly #output: Sink;
  /** Created for the first prompt, because a shell stops a background job that reads its terminal. */
  #prompter: ConsoleTerminal | null = null;
  #buffered = '';

  constructor(input: NodeJS.ReadableStream, output: Sink) {
    this.#input = input;
    this.#output = output;
  }

  readonly print = (line: string): void => {
    this.#buffered += `${line}\n`;
    this.#flush();
  };

  async confirm(question: SigningPrompt, withdrawn: AbortSignal): Promise<void> {
    this.#prompter ??= createConsoleTerminal(this.#input, this.#output);
    await this.#prompter.confirm(question, withdrawn).finally(() => this.#flush());
  }

  close(): void {
    this.#prompter?.close();
  }

  /** Output is buffered during a prompt, so that nothing comes between the order and the answer. */
  #flush(): void {
    if (this.#prompter?.isAsking === true || this.#buffered === '') return;
    this.#output.write(this.#buffered);
    this.#buffered = '';
  }
}
