/** Simulates a TSA that records many tokens for some hours, with its published evidence, and the documents of its customers. */

import { randomBytes } from 'node:crypto';
import { sha256 } from '#base/crypto.js';
import { DAY, HOUR, MINUTE, NS_PER_S } from '#base/time/types.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { encodeTokenListsFile, listFileName } from '#evidence/moment/list-file.js';
import {
  readTimeStampToken,
  readUnitCertificate,
  tokenHash,
  type TimeStampToken,
} from '#evidence/time-stamp-token.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { requestFor } from '../verifier/documents/documents.js';
import { AuditedDevice } from './audited-device.js';
import { optIn, publishedEvidence } from './coverage.js';

const HASHES_OF_RECORD = 256;

export interface Load {
  readonly hours: number;
  /** A multiple of 60, and of `customers`. With 1,320 records, an hourly list has 12 MB. */
  readonly recordsOfHour: number;
  /** Each gets one stamp an hour. The first customer has PDFs, and the others have texts with a token file. */
  readonly customers: number;
}

export interface CustomerFile {
  /** Counted from 0. */
  readonly hour: number;
  readonly customer: number;
  readonly ending: string;
  readonly bytes: Uint8Array;
}

export async function busyHours({ hours, recordsOfHour, customers }: Load) {
  const tsa = new AuditedDevice();
  const { cluster, device } = tsa;
  const taiMinusUtc = BigInt(tsa.taiMinusUtc) * NS_PER_S;
  const start = (cluster.now / DAY + 1n) * DAY + HOUR;
  const unit = createUnit('Busy TSA', { notBefore: 1e9, notAfter: 4e9 });
  cluster.now = start + taiMinusUtc - 2n * MINUTE;
  tsa.interlock = { checks: 'token', probed: true, records: true };
  tsa.units([unit.certificate], [sha256(readUnitCertificate(unit.certificate)?.spki as Uint8Array)]);
  optIn(tsa);
  tsa.wait(MINUTE);
  tsa.audit();
  tsa.wait(MINUTE);

  const documents: CustomerFile[] = [];
  const recordOnce = async (hour: number, record: number): Promise<number> => {
    if (record % (recordsOfHour / 60) === 0) tsa.audit();
    const earliest = cluster.now;
    tsa.wait(HOUR / BigInt(recordsOfHour));
    // A first hash of zeros marks the list as confirmed.
    const hashes = randomBytes(HASHES_OF_RECORD * HASH_BYTES).fill(0, 0, HASH_BYTES);
    const ask = (request: Uint8Array): Uint8Array => {
      const token = answerTimeStampRequest(request, unit, earliest - taiMinusUtc + NS_PER_S);
      hashes.set(tokenHash(readTimeStampToken(token) as TimeStampToken), HASH_BYTES);
      return token;
    };
    const customer = (record - 1) / (recordsOfHour / customers);
    const text = Buffer.from(`invoice ${hour} ${customer}`);
    const add = (ending: string, bytes: Uint8Array) => documents.push({ hour, customer, ending, bytes });
    if (customer === 0) add('.pdf', (await stampedPdf(ask, String(hour))) as Uint8Array);
    else if (Number.isInteger(customer)) {
      add('.txt', text);
      add('.txt.tsr', ask(requestFor(text)));
    }
    tsa.sendReport({ report: 'tokenList', at: cluster.now, earliest, latest: cluster.now, hashes });
    return cluster.leaves.length - 1;
  };
  const leavesOfHours = Array.from({ length: hours }, (): number[] => []);
  for (const [hour, leaves] of leavesOfHours.entries())
    for (let record = 0; record < recordsOfHour; record++) leaves.push(await recordOnce(hour, record));
  for (let i = 0; i < 3; i++) {
    tsa.audit();
    tsa.wait(MINUTE);
  }

  const evidence = await publishedEvidence(tsa);
  const log = tsa.log();
  const { note: checkpoint, size } = await log.checkpoint();
  const lists = new Map<string, Uint8Array>();
  for (const [i, leaves] of leavesOfHours.entries()) {
    const hour = Number(start / HOUR) + i;
    const records = await Promise.all(
      leaves.map(async (index) => ({ index, ...(await log.inclusionProof(index, size)) })),
    );
    lists.set(listFileName(device, hour), encodeTokenListsFile({ checkpoint, device, hour, records }));
  }
  return { tsa, evidence, lists, documents };
}

export const pathByTime = ({ hour, customer, ending }: CustomerFile): string =>
  `hour-${100 + hour}/customer-${100 + customer}${ending}`;

export const pathByCustomer = ({ hour, customer, ending }: CustomerFile): string =>
  `customer-${100 + customer}/hour-${100 + hour}${ending}`;
