/** Generates documents that a recording TSA has stamped over many hours, and the published folder of its TAA. */

import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '#base/crypto.js';
import { DAY, HOUR, MINUTE, NS_PER_S, taiNs } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { encodeTokenListsFile, hourOf, listFileName } from '#evidence/moment/list-file.js';
import {
  readTimeStampToken,
  readUnitCertificate,
  tokenHash,
  type TimeStampToken,
} from '#evidence/time-stamp-token.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { publishFolderFiles } from '#operations/procedures/folder-publication.js';
import { requestFor } from '../verifier/documents/documents.js';
import { AuditedDevice } from './audited-device.js';
import { optIn, publishedEvidence } from './coverage.js';

/** The tokens of other customers are in each list too. */
const TOKENS_IN_LIST = 256;
const TAI_MINUS_UTC = 37n * NS_PER_S;

export interface StampedHour {
  /** The name of its list. */
  readonly list: string;
  /** The paths of its documents. Each has its token beside it, as `PATH.tsr`. */
  readonly documents: readonly string[];
}

/**
 * Writes the folders `documents` and `evidence` into `root`.
 * @param endsAt an instant of TAI shortly before which the log ends, for a reader who has the real date
 */
export async function stampHours(root: string, hourCount: number, documentsPerHour: number, endsAt?: bigint) {
  const documents = join(root, 'documents');
  const www = join(root, 'evidence');
  for (const folder of [documents, www]) mkdirSync(folder, { recursive: true });
  const tsa = new AuditedDevice();
  const { cluster, device, genesis, genesisFile } = tsa;
  const days = BigInt(Math.ceil(hourCount / 24));
  const firstDay = endsAt === undefined ? cluster.now / DAY + 1n : endsAt / DAY - days - 3n;
  const start = firstDay * DAY + 10n * MINUTE + TAI_MINUS_UTC;
  cluster.now = taiNs(start - 2n * MINUTE);
  const unit = createUnit('Example TSA', { notBefore: 1e9, notAfter: 4e9 });
  tsa.interlock = { checks: 'token', probed: true, records: true };
  tsa.units([unit.certificate], [sha256(readUnitCertificate(unit.certificate)?.spki ?? unit.certificate)]);
  optIn(tsa);
  tsa.wait(MINUTE);
  tsa.audit();

  const recorded: { hour: number; leaf: number; paths: string[] }[] = [];
  for (let i = 0; i < hourCount; i++) {
    tsa.wait(start + BigInt(i) * HOUR + 2n * MINUTE - cluster.now);
    tsa.audit();
    tsa.wait(5n * NS_PER_S);
    const earliest = cluster.now;
    tsa.wait(20n * NS_PER_S);
    const hashes = randomBytes(32 * Math.max(TOKENS_IN_LIST, documentsPerHour));
    const paths: string[] = [];
    let hour = 0;
    for (let n = 0; n < documentsPerHour; n++) {
      const path = join(documents, `invoice-${String(i).padStart(4, '0')}-${n}.xml`);
      const bytes = Buffer.from(`<Invoice>${i} ${n}</Invoice>`);
      const response = answerTimeStampRequest(requestFor(bytes), unit, earliest + NS_PER_S - TAI_MINUS_UTC);
      const token = readTimeStampToken(response) as TimeStampToken;
      writeFileSync(path, bytes);
      writeFileSync(`${path}.tsr`, response);
      hashes.set(tokenHash(token), 32 * n);
      paths.push(path);
      hour = hourOf(token);
    }
    tsa.sendReport({ report: 'tokenList', at: cluster.now, earliest, latest: cluster.now, hashes });
    recorded.push({ hour, leaf: cluster.leaves.length - 1, paths });
    tsa.wait(30n * NS_PER_S);
    tsa.audit();
  }

  writeFileSync(join(www, 'tsa.evidence'), await publishedEvidence(tsa));
  const log = tsa.log();
  const { note: checkpoint, size } = await log.checkpoint();
  const hours: StampedHour[] = [];
  for (const { hour, leaf, paths } of recorded) {
    const list = listFileName(device, hour);
    const records = [{ index: leaf, ...(await log.inclusionProof(leaf, size)) }];
    writeFileSync(join(www, list), encodeTokenListsFile({ checkpoint, device, hour, records }));
    hours.push({ list, documents: paths });
  }
  await publishFolderFiles({ genesis, genesisFile, choices: new Map(), clients: [] }, www);
  return {
    documents,
    www,
    hours,
    genesisFile,
    fingerprint: hashGenesisFile(genesisFile).fingerprint,
    now: cluster.now,
  };
}
