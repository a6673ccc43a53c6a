/** The interactive dialogue that leads from the review of a recovery to the release of the held devices. If the input ends early, nothing is released. */

import { createInterface } from 'node:readline';
import type { Order } from '#state-machine/orders/index.js';
import { namesIn } from '#platform/files/device-list.js';
import { fileKinds, NamedFileError } from '#platform/files/named-file.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { selectDevice } from '#operations/cluster-client/device-lookup.js';
import type { Session } from '../../cli/settings.js';
import { readWrittenFile, type EncodingFlags } from '../../cli/written-file.js';
import { printable, renderFields } from '../../../shared/output/table.js';
import { noteWaiting } from '../../order/waiting.js';
import {
  type DeviceFindings,
  type RecoveryFindings,
  lostPeriod,
  needsStopAgain,
  reasonToStopAgain,
} from '#operations/procedures/recovery/findings.js';
import { devicesText, PARTIAL_REENTRY, peopleText, summaryText, WHEN_TO_LIFT } from './text.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import {
  parseListedDevices,
  planRelease,
  type ReleasePlan,
} from '#operations/procedures/recovery/release.js';
import { removalFields } from '#operations/procedures/key-compromise.js';
import { REENTRY_REASON } from '#operations/procedures/recovery/lost-reports.js';
import { isEnterable, reenter } from '#operations/procedures/recovery/reentry.js';

const notConfirmed = (what: string): CliError =>
  new CliError(exitCodes.notFullyChecked, 'NOT_CONFIRMED', `${what}; no device was released`);

export class RecoveryGuide {
  readonly #connected: ClusterAccess;
  readonly #flags: EncodingFlags;
  readonly #session: Session;
  readonly #refresh: () => Promise<RecoveryFindings>;
  readonly #lines;
  readonly #answers: AsyncIterator<string, undefined>;

  /** @param refresh fetches the findings from the cluster again */
  constructor(
    connected: ClusterAccess,
    flags: EncodingFlags,
    session: Session,
    refresh: () => Promise<RecoveryFindings>,
  ) {
    this.#connected = connected;
    this.#flags = flags;
    this.#session = session;
    this.#refresh = refresh;
    this.#lines = createInterface({ input: session.stdin ?? process.stdin, terminal: false });
    this.#answers = this.#lines[Symbol.asyncIterator]();
  }

  /** @returns the releases that the person wants @throws CliError if the person does not confirm */
  async run(findings: RecoveryFindings): Promise<ReleasePlan> {
    try {
      this.#print(
        `${summaryText(findings)}\nWhatever was stopped, suspended, reported or rejected ${lostPeriod(findings)} is lost.\nAsk your colleagues and the subscribers before you answer.\n`,
      );
      await this.#reenterReports(findings);
      await this.#reviewPeople(findings);
      await this.#reviewStops(findings);
      const now = await this.#refresh();
      await this.#confirm(now);
      const isWaived =
        now.uncomparedFiles.length > 0 &&
        (await this.#askYesNo(
          'Files that are NOT COMPARED may show lost restrictions. Release all the same?',
        ));
      const named = await this.#chooseDevices(now);
      if ((await this.#refresh()).confirmation !== now.confirmation)
        throw notConfirmed('people or keys have changed meanwhile; run this command again');
      return planRelease(now, named, 'staff, keys and stops were checked', isWaived);
    } finally {
      this.#lines.close();
    }
  }

  async #reenterReports({ lostReports }: RecoveryFindings): Promise<void> {
    if (!lostReports.some(isEnterable)) return;
    if (!(await this.#askYesNo('\nEnter the lost reports above again?')))
      throw notConfirmed('the lost reports were not entered');
    const { waiting, partial, unitsToRemove } = await reenter(this.#connected, lostReports);
    if (partial) this.#print(`Note: ${PARTIAL_REENTRY}.\n`);
    if (unitsToRemove.length > 0) this.#print(renderFields(removalFields(unitsToRemove)));
    if (waiting.length > 0)
      throw new CliError(
        exitCodes.waiting,
        'NOT_CONFIRMED',
        'some of them wait for approval (taactl approval list); run this command again afterwards',
      );
  }

  async #reviewPeople(findings: RecoveryFindings): Promise<void> {
    this.#print(`\nStep 1 of 4: people\n${peopleText(findings)}`);
    const names = await this.#ask(
      'Which of them was suspended in that time? Type the names, or nothing:',
      (answer) =>
        namesIn(answer).map((name) => {
          if (findings.people.some((person) => person.name === name)) return name;
          throw usageError(`${name} is not in the table`);
        }),
    );
    for (const name of new Set(names))
      await this.#order({ command: 'suspendPerson', name, reason: REENTRY_REASON }, `${name} is suspended`);
  }

  async #reviewStops(findings: RecoveryFindings): Promise<void> {
    this.#print(`\nStep 2 of 4: stops\n${devicesText(findings)}`);
    const stopped = new Set(findings.devices.filter(({ stop }) => stop !== null));
    const stop = async (one: DeviceFindings, reason: string): Promise<void> => {
      if (stopped.has(one)) return;
      stopped.add(one);
      await this.#order({ command: 'stopClient', device: one.device, reason }, `${one.name} is stopped`);
    };
    for (const one of findings.devices.filter(needsStopAgain))
      if (
        await this.#askYesNo(
          `${one.name} ${one.lostStop === null ? 'stores' : 'obeys'} a lost stop. Enter it again? It works only after that stop is released.`,
        )
      )
        await stop(one, reasonToStopAgain(one));
    const others = await this.#ask(
      'Which other devices were stopped in that time? Type the names, or nothing:',
      (answer) => devicesIn(answer, findings),
    );
    for (const one of others) await stop(one, REENTRY_REASON);
    if (stopped.size > 0) this.#print(`${WHEN_TO_LIFT}\n`);
  }

  async #confirm(findings: RecoveryFindings): Promise<void> {
    this.#print(`\nStep 3 of 4: keys\n${peopleText(findings)}\n${devicesText(findings)}`);
    const question =
      'Was a key suspended or reported as stolen in that time: one of these, of a time-stamping unit, or of a node?';
    if (await this.#askYesNo(question))
      throw notConfirmed(
        'enter it again with taactl key compromise KEY --since TIME --reason TEXT or taactl client suspend-key, then run this command again',
      );
    if (await this.#askYesNo('Was the service suspended or terminated for anybody in that time?'))
      throw notConfirmed(
        'enter it again with taactl service suspend or terminate, then run this command again',
      );
    if (!(await this.#askYesNo('Do you confirm that all these people and keys may work?')))
      throw notConfirmed('people and keys were not confirmed');
  }

  /** Resolves to null for all devices. */
  #chooseDevices(findings: RecoveryFindings): Promise<readonly DeviceFindings[] | null> {
    this.#print('\nStep 4 of 4: release\nA device that is stopped stays stopped.\n');
    return this.#ask(
      'Which devices are released? Type the names, "all", "list FILE", or nothing:',
      async (answer) => {
        const [, file] = /^list\s+["']?(.+?)["']?$/i.exec(answer) ?? [];
        if (file !== undefined) return parseListedDevices(file, await this.#readList(file), findings);
        return namesIn(answer).join() === 'all' ? null : devicesIn(answer, findings);
      },
    );
  }

  #readList(file: string): Promise<string> {
    const ask = (question: string): Promise<boolean> => this.#askYesNo(question);
    return readWrittenFile(this.#flags, this.#session, file, fileKinds.configuration, ask);
  }

  #askYesNo(question: string): Promise<boolean> {
    return this.#ask(`${question} (yes/no)`, (answer) => {
      const word = namesIn(answer).join();
      if (['yes', 'y', 'はい'].includes(word)) return true;
      if (['no', 'n', 'いいえ'].includes(word)) return false;
      throw usageError('type yes or no');
    });
  }

  /** Repeats the question until `read` accepts the answer. */
  async #ask<T>(question: string, read: (answer: string) => T | Promise<T>): Promise<T> {
    for (;;) {
      this.#print(`${question} `);
      const { value: answer } = await this.#answers.next();
      if (answer === undefined) throw notConfirmed('the input ended before the last question');
      try {
        return await read(answer.trim());
      } catch (error) {
        if (!(error instanceof CliError || error instanceof NamedFileError)) throw error;
        this.#print(`${printable(error.message)}\n`);
      }
    }
  }

  async #order(order: Order, done: string): Promise<void> {
    const { connection, credentials } = this.#connected;
    const committed = await signAndSubmit(connection, credentials.person, order);
    if (noteWaiting(committed, this.#session) !== null)
      throw new CliError(
        exitCodes.waiting,
        'NOT_CONFIRMED',
        `${order.command} waits for approval (taactl approval show ${committed.leaf}); run this command again afterwards`,
      );
    this.#print(`${done}.\n`);
  }

  #print(text: string): void {
    this.#session.stderr.write(text);
  }
}

const devicesIn = (answer: string, { devices }: RecoveryFindings): DeviceFindings[] =>
  namesIn(answer).map((name) => selectDevice(devices, name));
