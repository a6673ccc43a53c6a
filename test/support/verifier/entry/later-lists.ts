/** Builds a recording TSA with one invoice, and lists that a busy TSA could have published for the following hours. */

import { randomBytes } from 'node:crypto';
import { bytesOf } from '#base/bytes.js';
import { decodeTokenListsFile, encodeTokenListsFile, hourOf } from '#evidence/moment/list-file.js';
import { publishedEvidence } from '../../evidence/coverage.js';
import { StampingTsa } from './stamping-tsa.js';

const bytes = bytesOf('an invoice');

/** @param length the records of 256 tokens in each later list; 1,400 make 12 MiB */
export async function withBusyHours(length: number) {
  const tsa = new StampingTsa({ isRecording: true });
  const invoice = { name: 'invoice.txt', bytes, token: tsa.stamp(bytes) };
  const ownList = (await tsa.hourlyList()).bytes;
  const at = tsa.tsa.cluster.now;
  tsa.tsa.sendReport({ report: 'tokenList', at, earliest: at, latest: at, hashes: randomBytes(256 * 32) });
  const list = decodeTokenListsFile((await tsa.hourlyList()).bytes);
  const records = Array.from({ length }, () => list.records.slice(-1)).flat();
  const laterList = (hours: number) =>
    encodeTokenListsFile({ ...list, records, hour: hourOf(tsa.read) + hours });
  return { tsa, invoice, ownList, laterList, evidence: await publishedEvidence(tsa.tsa) };
}
