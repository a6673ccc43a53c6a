/** Plays an operator who knows no procedure, and only runs the command lines that the programs print, with the placeholders filled in. */

import { until } from '../cluster/until.js';
import type { ProductionCluster } from './production-cluster.js';

/** A command ends its line, and follows a colon, a label, or a condition as in "If you have their certificates, run taactl …". */
const commandsIn = (text: string): readonly string[] =>
  text.match(/(?<=: |, run |^to approve +)taactl .*$/gm) ?? [];

export class Operator {
  /** What was typed since `beginYear`. */
  commands: string[] = [];
  readonly #cluster: ProductionCluster;
  /** The directory of the root that was last asked for. */
  #root = 'ca';

  constructor(cluster: ProductionCluster) {
    this.#cluster = cluster;
  }

  beginYear(): void {
    this.commands = [];
  }

  /** Runs a line, and then each line that it prints. */
  async type(line: string, person = 'yamada'): Promise<void> {
    const filled = line.replaceAll(/\b[A-Z][A-Z_]{4,}\b/g, (placeholder) => this.#valueOf(placeholder));
    const output = await this.#count(filled, person);
    const root = /^root +(.*)$/m.exec(output)?.[1];
    if (root !== undefined) this.#root = root.endsWith('root 2') ? 'ca2' : 'ca';
    for (const next of commandsIn(output))
      await this.type(next, next.includes(' approval ') ? 'suzuki' : person);
  }

  /** Reads `taactl status` until it asks for no more commands. @returns every warning that it has shown */
  async followWarnings(): Promise<string> {
    const shown: string[] = [];
    for (let round = 0; round < 4; round++) {
      const expiry = await this.#readWarnings();
      const fresh = expiry.filter(
        (warning) =>
          commandsIn(warning).length > 0 &&
          !shown.some((earlier) => commandsIn(earlier)[0] === commandsIn(warning)[0]),
      );
      shown.push(...expiry);
      if (fresh.length === 0) break;
      for (const warning of fresh) await this.#follow(warning);
    }
    return shown.join('\n');
  }

  /** Waits for the holders that fetch by themselves. It only looks, so it is not counted. @param lasting warnings that may remain */
  async awaitQuiet(...lasting: readonly RegExp[]): Promise<void> {
    let warnings: readonly string[] = [];
    await until('the end of all warnings', async () => {
      ({ warnings } = JSON.parse(await this.#cluster.succeed('taactl expiry -o json')) as {
        warnings: string[];
      });
      return warnings.every((warning) => lasting.some((pattern) => pattern.test(warning)));
    }).catch((cause: unknown) => {
      throw new Error(`warnings remain: ${warnings.join('\n')}`, { cause });
    });
  }

  /** On a busy machine a node may answer too late, and the look is repeated. */
  async #readWarnings(): Promise<readonly string[]> {
    const line = 'taactl status -o json';
    this.commands.push(line);
    let expiry: readonly string[] = [];
    await until('the status of all nodes', async () => {
      ({ expiry } = JSON.parse(await this.#cluster.succeed(line)) as { expiry: string[] });
      return true;
    });
    return expiry;
  }

  async #follow(warning: string): Promise<void> {
    const [line = ''] = commandsIn(warning);
    const people = warning.match(/(?<=admin\/)\w+/g) ?? [];
    if (line === 'taactl status') for (const person of people) await this.#count(line, person);
    else
      await this.type(line.replace('CERTIFICATE_FILE', people.map((name) => `people/${name}.crt`).join(' ')));
  }

  #count(line: string, person?: string): Promise<string> {
    this.commands.push(line);
    return this.#cluster.succeed(line, person);
  }

  #valueOf(placeholder: string): string {
    if (placeholder === 'UNIT_CERTIFICATE') return this.#cluster.newUnit();
    const values: Record<string, string> = {
      GENESIS_FILE: 'genesis',
      CA_DIR: this.#root,
      CA_PASSPHRASE_FILE: `${this.#root}.pass`,
      DEVICE: 'tsa-1',
    };
    return values[placeholder] ?? placeholder;
  }
}
