/**
 * Decides whether to remove a TSA's published evidence files when the log shows no consent to their publication.
 *
 * Invariant: only a recorded withdrawal removes a file, and only when the node has proved to be current. A consent that is merely missing may
 * be lost in a recovery, and the files may then be the only evidence of the lost period.
 */

import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { listChoices, recordsOfType, type Choice } from '../auditor/coverage/records.js';
import type { Connection } from '../cluster-client/connection.js';
import { nameOf } from '../cluster-client/device-lookup.js';
import type { Log } from '../cluster-client/log/log.js';
import type { Client } from '../cluster-client/messages.js';
import type { VerifiedEvidence } from '#evidence/coverage/file.js';
import type { Genesis } from '#evidence/genesis.js';
import { TEMPORARY_SUFFIX } from '#platform/files/atomic-file.js';
import { fileOfAnotherTaaKept, isEvidenceOfAnotherTaa, isForeignPage } from './foreign-files.js';
import { listFilesByDevice } from './list-publication.js';
import {
  attempt,
  EvidenceKept,
  filesOf,
  namesOfEvidence,
  readPublished,
  readPublishedOrNull,
  type NotUpdated,
} from './published-files.js';

export interface ConsentSource {
  readonly connection: Pick<Connection, 'possiblyOld'>;
  readonly log: Log;
  readonly genesis: Genesis;
  readonly clients: readonly Client[];
  /** About coverage statements, by device. */
  readonly choices: ReadonlyMap<string, Choice>;
}

interface Removal {
  readonly name: string;
  /** `evidence` includes the page and the token lists. */
  readonly files: 'evidence' | 'lists';
}

export interface Withdrawals {
  readonly removed: readonly Removal[];
  /** The files that stay without a consent, and are not updated. */
  readonly kept: readonly NotUpdated[];
}

/** A TSA that has published files, and lacks a consent to some of them. */
interface Unconsented {
  readonly name: string;
  readonly device: string;
  readonly lacksCoverage: boolean;
  readonly lacksListConsent: boolean;
  /** As paths. */
  readonly lists: readonly string[];
}

/** @throws RpcError */
export async function removeWithdrawnFiles(source: ConsentSource, directory: string): Promise<Withdrawals> {
  const removed = [] as Removal[];
  const kept = [] as NotUpdated[];
  const tsas = await findUnconsented(source, directory);
  const consentsToLists = tsas.some((tsa) => tsa.lacksListConsent) ? await listChoices(source.log) : null;
  const decide = async ({
    name,
    device,
    lacksCoverage,
    lacksListConsent,
    lists,
  }: Unconsented): Promise<void> => {
    const { page, evidence } = filesOf(directory, name);
    const choice = source.choices.get(device);
    const held = await readPublished(evidence, source.genesis);
    const isWithdrawn = await withdraws(source.log, choice, held);
    const areListsWithdrawn =
      lacksListConsent && (await withdraws(source.log, consentsToLists?.get(device), held));
    if (source.connection.possiblyOld !== null) return;
    const isOfAnotherTaa = await isEvidenceOfAnotherTaa(evidence, source.genesis);
    const pages = await ownFilesOf(directory, name, source.genesis, isOfAnotherTaa);
    // The evidence file goes last, because its date lets the next run finish an interrupted removal.
    const withdrawn = isWithdrawn ? [...lists, ...pages] : areListsWithdrawn ? lists : [];
    // A killed run leaves a temporary file, which the web server serves too, and which no later run would replace.
    const leftovers = (isWithdrawn ? [...lists, page, evidence] : withdrawn).map(
      (path) => path + TEMPORARY_SUFFIX,
    );
    for (const path of [...leftovers, ...withdrawn]) await rm(path, { force: true });
    if (withdrawn.length > 0) removed.push({ name, files: isWithdrawn ? 'evidence' : 'lists' });
    // The subscriber expects that nothing of this name stays public.
    if (isWithdrawn && isOfAnotherTaa) throw fileOfAnotherTaaKept(evidence);
    if (isWithdrawn) return;
    // Without any choice on record, a file that does not verify is not taken for a publication of this TAA.
    const isStranger = choice === undefined && held === null && existsSync(evidence);
    if (lacksCoverage && lists.length + pages.length > 0 && !isStranger)
      kept.push(keptWithoutConsent(name, 'files', 'coverage enable'));
    if (lacksListConsent && !areListsWithdrawn)
      kept.push(keptWithoutConsent(name, 'token lists', 'client publish-lists'));
  };
  for (const tsa of tsas) kept.push(...(await attempt(tsa.name, () => decide(tsa))));
  return { removed, kept };
}

/** The page and the evidence file of a TSA, as far as they exist and are ours. */
async function ownFilesOf(
  directory: string,
  name: string,
  genesis: Genesis,
  isEvidenceForeign: boolean,
): Promise<readonly string[]> {
  const { page, evidence } = filesOf(directory, name);
  const isPageForeign = await isForeignPage(page, genesis, 'ofTsa');
  return [...(isPageForeign ? [] : [page]), ...(isEvidenceForeign ? [] : [evidence])].filter(existsSync);
}

async function findUnconsented(source: ConsentSource, directory: string): Promise<readonly Unconsented[]> {
  // The temporary file of a killed run counts as the file that it was to become.
  const names = [...new Set((await readdir(directory)).map((name) => basename(name, TEMPORARY_SUFFIX)))];
  const present = new Set(names.map((name) => join(directory, name)));
  const listsOf = listFilesByDevice(names);
  const unconsented: Unconsented[] = [];
  for (const { name, device, publishesLists } of await tsasIn(source, directory, names)) {
    const lists = (listsOf.get(device) ?? []).map((file) => join(directory, file));
    const hasFiles =
      lists.length > 0 || Object.values(filesOf(directory, name)).some((path) => present.has(path));
    const lacksCoverage = hasFiles && source.choices.get(device)?.isPublic !== true;
    const lacksListConsent = lists.length > 0 && !publishesLists;
    if (lacksCoverage || lacksListConsent)
      unconsented.push({ name, device, lacksCoverage, lacksListConsent, lists });
  }
  return unconsented;
}

/** The registered TSAs, and those that have only an evidence file, because they were deregistered or a recovery has lost them. */
async function tsasIn({ clients, genesis }: ConsentSource, directory: string, files: readonly string[]) {
  const tsas = clients.map((client) => {
    const { device, publishesLists } = client;
    return { name: nameOf(client), device, publishesLists };
  });
  const registered = new Set(tsas.map(({ name }) => name));
  for (const name of namesOfEvidence(files).filter((one) => !registered.has(one))) {
    const held = await readPublishedOrNull(filesOf(directory, name).evidence, genesis);
    if (held !== null) tsas.push({ name, device: held.device, publishesLists: false });
  }
  return tsas;
}

/**
 * Whether the choice withdraws the consent under which `held` was published. For example, a subscriber withdraws on Monday and agrees again on
 * Tuesday, and a recovery on Friday loses Tuesday. The log then ends with the withdrawal, but the files of Thursday are newer.
 */
async function withdraws(
  log: Log,
  choice: Choice | undefined,
  held: VerifiedEvidence | null,
): Promise<boolean> {
  if (choice === undefined || choice.isPublic) return false;
  const isOlder = held?.doubts.every(({ asOf }) => asOf <= choice.time) === true;
  return isOlder || (await recordsOfType(log, 'recovery', choice.leaf)).length === 0;
}

const keptWithoutConsent = (name: string, files: string, command: string): NotUpdated => ({
  name,
  error: new EvidenceKept(
    `the ${files} of ${name} are kept but not updated, because the log has no consent to them; a recovery may have lost it. If the subscriber still agrees, run taactl ${command} ${name} --reason TEXT. If not, delete the ${files}`,
  ),
});
