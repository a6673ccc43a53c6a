/** Finds the free text that people wrote into the records of an evidence file. The text cannot be removed, so whoever shares the file should know. */

import { decode } from '#base/cbor.js';
import { isMap, orNull } from '#base/cbor-reader.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { decodeEvidenceFile } from '#evidence/coverage/file.js';
import { decodeDoubtsFile } from '#evidence/doubts/file.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import { openMomentFile, type MomentFile } from '#evidence/moment/files.js';
import { readRestriction } from '#evidence/moment/restriction.js';
import type { SignedOrder } from '#evidence/orders.js';

export interface FreeText {
  /** The record of the stop, release or refused key; null for an order that changed the cluster's members or administrators. */
  readonly leaf: number | null;
  readonly text: string;
}

/** The proofs of one check have most of their parts in common. */
const MAX_KEPT_FILES = 64;

export const freeTextIn: (file: Uint8Array) => readonly FreeText[] = remembering(
  readFreeText,
  contentKey,
  MAX_KEPT_FILES,
);

function readFreeText(file: Uint8Array): readonly FreeText[] {
  const opened = openMomentFile(file);
  const records = opened.excerpt?.records ?? [];
  const orders = membersIn(file, opened).flatMap(({ order, people = [] }) => [...people, order]);
  return [
    ...records.map(({ leaf, index }) => ({ leaf: index, text: readRestriction(leaf, index)?.reason ?? '' })),
    ...orders.map((order) => ({ leaf: null, text: reasonOf(order) })),
  ].filter(({ text }) => text !== '');
}

/** A file and the doubts in it each carry the changes up to their own checkpoint, so the longest list holds the others. */
function membersIn(file: Uint8Array, { excerpt, lists, doubts }: MomentFile): readonly MembershipStep[] {
  const evidence = kindOfEvidence(file) === 'evidence' ? orNull(() => decodeEvidenceFile(file)) : null;
  const doubtsFiles = (evidence?.doubts ?? [doubts]).map((one) => one && orNull(() => decodeDoubtsFile(one)));
  return [excerpt, lists, evidence, ...doubtsFiles]
    .map((part) => part?.members ?? [])
    .reduce((a, b) => (b.length > a.length ? b : a));
}

function reasonOf({ statement }: SignedOrder): string {
  const order = orNull(() => decode(statement));
  const body = (isMap(order) ? order.get('body') : null) ?? null;
  const reason = isMap(body) ? body.get('reason') : null;
  return typeof reason === 'string' ? reason : '';
}
