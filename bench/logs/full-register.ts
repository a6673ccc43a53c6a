/**
 * Fills the register of a cluster by real orders. The nodes would take most of an hour to pass ten gigabytes on, so the documents are put
 * into their directories while they are stopped: files of zeros that take no room, each with its own salt and its true hash.
 */

import { createHash, randomBytes } from 'node:crypto';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAX_OPENED } from '../../src/state-machine/orders/open-entry.js';
import type { NewEntry } from '../../src/state-machine/entries/register.js';
import { hexOf } from '../../src/base/bytes.js';
import type { LabCluster } from '../../src/lab/lab-cluster.js';
import { documentOf } from '../../src/client/documents.js';
import { signAndSubmit } from '../../src/operator/submit-order.js';
import { entryKindNames, entryKinds, stagesOf } from '../../src/register/kinds.js';
import { encodeTexts } from '../../src/register/texts.js';

const papers = entryKindNames.filter(
  (kind) => kind !== 'taa-policy' && entryKinds[kind].since === undefined && stagesOf(kind).length === 1,
);

/** @param bytes of the document of each entry */
export async function fillRegister(cluster: LabCluster, count: number, bytes: number): Promise<void> {
  const { names, files } = cluster;
  await Promise.all(names.map((node) => cluster.process(node).stop()));
  const pathsOf = (hash: Uint8Array, salt: Uint8Array): readonly string[] =>
    names.map((node) => join(cluster.dataDirectory(node), 'documents', `${hexOf(hash)}.${hexOf(salt)}`));
  const zeros = new Uint8Array(bytes);
  const from = Math.floor(Date.now() / 86_400_000);
  console.error(`hashing ${count} documents`);
  const entries = Array.from({ length: count }, (_, n): NewEntry => {
    const salt = randomBytes(16);
    const hash = new Uint8Array(createHash('sha256').update(salt).update(zeros).digest());
    for (const path of pathsOf(hash, salt)) {
      writeFileSync(path, '', { mode: 0o600 });
      truncateSync(path, bytes);
    }
    const texts = documentOf(
      salt,
      encodeTexts({ title: `Paper ${n}`, people: '', note: '', files: ['scan.pdf'] }),
    );
    for (const path of pathsOf(texts.hash, texts.salt)) writeFileSync(path, texts.bytes, { mode: 0o600 });
    const kind = papers[n % papers.length] ?? 'training';
    const sites = entryKinds[kind].each === 'site' ? names : [];
    return {
      kind,
      fields: { sites, from, responsible: files.administrator.name, documents: [hash], texts: texts.hash },
    };
  });
  await Promise.all(names.map((node) => cluster.startNode(node)));
  for (let at = 0; at < count; at += MAX_OPENED) {
    const order = { command: 'openEntry', entries: entries.slice(at, at + MAX_OPENED) } as const;
    await signAndSubmit(cluster.operator, files.administrator, order);
  }
}
