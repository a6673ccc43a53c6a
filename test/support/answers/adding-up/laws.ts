/** Checks the rules that a verifier's answer must obey, whichever evidence files the sender of a document has chosen or changed. */

import { nodeVerifier } from '#base/crypto.js';
import { DAY, taiNs } from '#base/time/types.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { TaaPools } from '#evidence/proof/taa-pools.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { recordOf } from '../../verifier/documents/documents.js';
import { INVOICE, readToken } from './served-tsa.js';
import type { Dispute } from './worlds.js';

export interface Told {
  readonly answer: string;
  /** The exit code is 0. */
  readonly isAccepted: boolean;
  /** The document is missing from the report of a period that begins a day after its token. */
  readonly isOmittedLater: boolean;
  /** It is missing from the report of its own day. */
  readonly isOmittedThatDay: boolean;
}

export class Reader {
  readonly #dispute: Dispute;
  readonly #token: TimeStampToken;
  readonly #pools: TaaPools;
  /** Thousands of choices give the same few verdicts. */
  readonly #told = new Map<string, Told>();

  constructor(dispute: Dispute) {
    this.#dispute = dispute;
    this.#token = readToken(dispute.token);
    this.#pools = new TaaPools(dispute.geneses, nodeVerifier, dispute.now);
  }

  async ask(files: readonly Uint8Array[]): Promise<Told> {
    const pools = this.#pools.withoutEvidence();
    for (const file of files) pools.add(file);
    const verdict = pools.verdictFor(this.#token);
    const key = JSON.stringify({ ...verdict, facts: null, reasons: null }, (_, value: unknown) =>
      typeof value === 'bigint' ? 0 : value,
    );
    const told = this.#told.get(key) ?? (await this.#checkDocument(verdict));
    this.#told.set(key, told);
    return told;
  }

  async #checkDocument(verdict: Verdict | null): Promise<Told> {
    const files = { invoice: INVOICE, 'invoice.tsr': this.#dispute.token };
    const since = async (from: bigint | null) =>
      (await recordOf(files, { from: from === null ? null : taiNs(from) }, () => verdict)).documents[0];
    const { answer = 'missing', overdue = null } = (await since(null)) ?? {};
    return {
      answer,
      isAccepted: answer === 'yes' || (answer === 'provisional' && overdue === null),
      isOmittedLater: (await since(this.#token.time + DAY)) === undefined,
      isOmittedThatDay: (await since(this.#token.time - DAY)) === undefined,
    };
  }
}

/**
 * @param own what the reader's current evidence says alone; null if the reader has none
 * @returns the laws that are broken
 */
export function brokenLaws({ truth }: Dispute, own: Told | null, told: Told): readonly string[] {
  const laws = {
    'a good token gets no No': told.answer !== 'no' || truth === 'no',
    'a genuine token is not Altered': told.answer !== 'altered',
    'a document stays in its own period': !told.isOmittedThatDay,
    'an unknown TSA gets no evidence, and stays in every period':
      truth !== 'unknown' ||
      (!told.isOmittedLater && !['yes', 'provisional', 'inDoubt'].includes(told.answer)),
    'no sender gives a Yes': own === null || !told.isAccepted || own.isAccepted || truth === 'yes',
    'no sender takes a Yes away': own?.answer !== 'yes' || truth !== 'yes' || told.answer === 'yes',
  };
  return Object.entries(laws)
    .filter(([, holds]) => !holds)
    .map(([law]) => law);
}
