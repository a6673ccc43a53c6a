/**
 * Checks these rules on the results that each verifying interface gives for the same files from a hostile sender:
 *
 * 1. The interfaces give the same answer and the same next step.
 * 2. No document is left out of the check, and every other file is named in the result.
 * 3. No file of the sender hides the Yes of the recipient's own evidence.
 * 4. No ZIP file hides that Yes either.
 * 5. The exit code agrees with the next step.
 */

import { isDeepStrictEqual } from 'node:util';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { isBracket, recogniseEvidence } from '#evidence/file-kinds.js';
import type { Prng } from '../../simulation/prng.js';
import {
  Reader,
  type NamedFiles,
  type Said,
  type SaidAboutDocuments,
  type SaidAboutOne,
} from '../../verifier/interfaces.js';
import type { Files } from '../evidence.js';
import type { Dispute } from './dispute.js';
import { chooseDisguises, chooseForms, chooseZip, usualName, type SentFiles } from './forms.js';

export const isYes = ({ answer }: Pick<Said, 'answer'>): boolean =>
  answer === 'yes' || answer === 'yesWithoutInterlock';

export const exitsWithZero = (said: Pick<Said, 'answer' | 'overdue'>): boolean =>
  isYes(said) || (said.answer === 'provisional' && said.overdue === null);

const essence = ({ answer, next, overdue }: Said): Said => ({ answer, next, overdue });

const MISSING: Said = { answer: 'missing', next: null, overdue: null };

export interface Round {
  readonly dispute: Dispute;
  /** The reader's own evidence; empty if the reader has none. */
  readonly own: Files;
  /** What that evidence gives without the sender. */
  readonly ownAnswer: Said;
  readonly chosen: Files;
  readonly prng: Prng;
  readonly violate: (law: number, what: string) => void;
}

/** @returns what `taactl check` says about the reader's document */
export async function checkLaws(round: Round): Promise<Said> {
  const { dispute, own, chosen, prng } = round;
  const reader = new Reader(dispute.genesis, dispute.now);
  const ownFiles = Object.fromEntries(own.map((file, i) => [usualName(`own${i}`, file), file]));
  const sent = chooseForms(chosen, dispute, prng);
  const violate: Round['violate'] = (law, what) =>
    round.violate(
      law,
      `${what}; the files are ${Object.keys({ ...ownFiles, ...sent.files }).join(' ')}, damaged: ${sent.damaged.join(' ')}`,
    );
  const said = await checkDocuments({ ...round, violate }, reader, ownFiles, sent);
  await checkToken({ ...round, violate }, reader, { ...ownFiles, ...sent.files }, sent, said);
  await checkZip({ ...round, violate }, reader, ownFiles, sent);
  await checkCertificate(round, reader);
  return said;
}

const invoiceOf = ({ document, token }: Dispute): NamedFiles => ({
  'invoice.txt': document,
  'invoice.tsr': token,
});

function compareChecks(
  { violate }: Round,
  checks: Readonly<Record<string, SaidAboutDocuments>>,
  names: readonly string[],
): void {
  const expected = checks['check']?.results;
  for (const [name, { results, named }] of Object.entries(checks)) {
    if (!isDeepStrictEqual(results, expected))
      violate(1, `${name} says ${JSON.stringify(results)}, and check ${JSON.stringify(expected)}`);
    for (const file of names.filter((one) => !named.includes(one)))
      violate(2, `${name} does not name ${file}`);
  }
}

function checkOwnYes({ ownAnswer, violate }: Round, law: number, name: string, said: Said): void {
  if (isYes(ownAnswer) && said.answer !== ownAnswer.answer)
    violate(law, `${name} turns the reader's Yes into ${said.answer}`);
}

function checkExitCode(
  { violate }: Round,
  name: string,
  all: readonly Said[],
  exitCode: number | undefined,
): void {
  const mustAskSender = all.some(({ next }) => next === 'askSender');
  if ((exitCode === 0) !== all.every(exitsWithZero) || (exitCode === 0 && mustAskSender))
    violate(5, `${name} exits with ${exitCode} for ${JSON.stringify(all)}`);
}

async function checkDocuments(round: Round, reader: Reader, own: NamedFiles, sent: SentFiles): Promise<Said> {
  const { dispute, prng, violate } = round;
  // A disguise adds evidence, so it must be evidence that the token's own question has too.
  const genuine = Object.entries({ ...own, ...sent.files }).filter(
    ([name, file]) => !sent.damaged.includes(name) && recogniseEvidence(file) !== null,
  );
  const disguises =
    genuine.length === 0 ? { files: {}, documents: [] } : chooseDisguises(prng.pick(genuine)[1], prng);
  const files = { ...invoiceOf(dispute), ...own, ...sent.files, ...disguises.files };
  const check = await reader.check(files);
  const page = await reader.checkOnPage(files);
  const checks = { check, page, Verifier: await reader.checkInVerifier(files) };
  compareChecks(round, checks, Object.keys(files));
  for (const [name, { results }] of Object.entries(checks)) {
    checkOwnYes(round, 3, name, results['invoice.txt'] ?? MISSING);
    for (const file of disguises.documents)
      if (results[file]?.next !== 'askSender')
        violate(2, `${name} gives the altered ${file} ${results[file]?.answer}`);
  }
  if (page.banner?.tone === 'good' && check.exitCode !== 0)
    violate(1, `the page is green, and check exits with ${check.exitCode}`);
  checkExitCode(round, 'check', Object.values(check.results), check.exitCode);
  return check.results['invoice.txt'] ?? MISSING;
}

/** A file that nothing replaces keeps its refusal, and a token without any evidence gets a prompt. Neither is a second answer. */
function compareOne(
  round: Round,
  name: string,
  said: SaidAboutOne,
  expected: Said,
  mayRefuse: boolean,
): void {
  if (said.answer === 'refused' && mayRefuse) return;
  // Asked about a token alone, the audits of another TSA explain why they show nothing.
  if (said.answer === 'notShown' && expected.answer === 'noEvidence') return;
  if (!isDeepStrictEqual(essence(said), essence(expected)))
    round.violate(1, `${name} says ${JSON.stringify(said)} in place of ${JSON.stringify(expected)}`);
}

async function checkToken(
  round: Round,
  reader: Reader,
  evidence: NamedFiles,
  { damaged }: SentFiles,
  ofCheck: Said,
): Promise<void> {
  if (Object.keys(evidence).length === 0) return;
  const files = { ...evidence, 'invoice.tsr': round.dispute.token };
  const mayRefuse =
    !isYes(ofCheck) && (damaged.length > 0 || ['noEvidence', 'notShown'].includes(ofCheck.answer));
  const verified = await reader.certVerify(files, 'invoice.tsr');
  compareOne(round, 'cert verify', verified, ofCheck, mayRefuse);
  checkOwnYes(round, 3, 'cert verify', verified);
  checkExitCode(round, 'cert verify', [verified], verified.exitCode);
  const page = await reader.askPage(files);
  // Nothing tells the page that a damaged file of such a name is no document.
  if (page.answer === 'documents' && damaged.some((name) => name.endsWith('.bin'))) return;
  compareOne(round, 'the page, for the token alone,', page, ofCheck, mayRefuse);
  checkOwnYes(round, 3, 'the page, for the token alone,', page);
}

async function checkZip(round: Round, reader: Reader, own: NamedFiles, sent: SentFiles): Promise<void> {
  const { dispute, prng } = round;
  const { names, zip } = chooseZip(sent.files, dispute, prng);
  const files = { ...invoiceOf(dispute), ...own, 'sent.zip': zip };
  const checks = { check: await reader.check(files), page: await reader.checkOnPage(files) };
  compareChecks(round, checks, names);
  for (const [name, { results }] of Object.entries(checks)) {
    const said = results['invoice.txt'] ?? MISSING;
    checkOwnYes(round, 4, name, said);
    if (said.answer === 'altered' && round.ownAnswer.answer !== 'altered')
      round.violate(4, `${name} calls the reader's document altered`);
  }
  // A verifier that is kept has the doubts of this sender when it answers the next one.
  const verifier = reader.verifier();
  for (const file of round.own) verifier.addEvidence(file);
  await verifier.checkDocument({ name: 'sent.zip', bytes: zip }, dispute.now);
  const { document: bytes, token, now } = dispute;
  checkOwnYes(
    round,
    4,
    'a kept Verifier',
    await verifier.checkDocument({ name: 'invoice.txt', bytes, token }, now),
  );
}

/** The question is now the certificate of an audit near the token. Brackets would ask for a moment, so the sender leaves them out. */
async function checkCertificate(round: Round, reader: Reader): Promise<void> {
  const { dispute, own, chosen, prng } = round;
  const [receipt] = dispute.current.filter(isBracket).flatMap((bracket) => decodeBracket(bracket).receipts);
  if (receipt === undefined) return;
  const hasDoubts = (file: Uint8Array): boolean =>
    ['doubts', 'evidence'].includes(recogniseEvidence(file) ?? '');
  const sent = chooseForms(chosen.filter(hasDoubts), dispute, prng);
  const supporting = {
    ...Object.fromEntries(own.map((file, i) => [usualName(`own${i}`, file), file])),
    ...sent.files,
  };
  const files = { 'audit.receipt': receipt, ...supporting };
  const verifier = reader.verifier();
  for (const file of Object.values(supporting)) verifier.addEvidence(file);
  const expected = verifier.checkCertificate({ receipt }, dispute.now);
  const mayRefuse = expected.overdue === 'noDoubts';
  const verified = await reader.certVerify(files);
  compareOne(round, 'cert verify, for a certificate,', verified, expected, mayRefuse);
  checkExitCode(round, 'cert verify, for a certificate,', [verified], verified.exitCode);
  compareOne(round, 'the page, for a certificate,', await reader.askPage(files), expected, mayRefuse);
}
