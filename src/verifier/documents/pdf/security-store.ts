/** Reads the certificates, CRLs and OCSP responses in a PDF's document security store (ISO 32000-2 §12.8.4.3). */

import { PdfError } from './errors.js';
import { isReference, isStream, type Dictionary, type Entry } from './objects.js';
import type { Revision } from './revision.js';

/** The store's own arrays, and those of its entries for single signatures. */
const KEYS = ['Certs', 'CRLs', 'OCSPs', 'Cert', 'CRL', 'OCSP'];

/** What cannot be read is left out, just as a sender could have left it out. @throws only what the file's source throws */
export async function readSecurityStore(
  revision: Revision,
  catalog: Dictionary,
): Promise<readonly Uint8Array[]> {
  const store = await unlessDamaged(() => revision.dictionary(catalog.get('DSS')));
  if (store === undefined) return [];
  const bySignature = await unlessDamaged(() => revision.dictionary(store.get('VRI')));
  const items = new Map<number, Uint8Array | undefined>();
  for (const holder of [store, ...(bySignature?.values() ?? [])])
    for (const key of KEYS) {
      const list = await unlessDamaged(async () =>
        revision.list((await revision.dictionary(holder)).get(key)),
      );
      for (const item of list ?? [])
        if (isReference(item) && !items.has(item.number))
          items.set(item.number, await unlessDamaged(() => readItem(revision, item)));
    }
  return [...items.values()].filter((item) => item !== undefined);
}

async function readItem(revision: Revision, reference: Entry): Promise<Uint8Array | undefined> {
  const stream = await revision.resolve(reference);
  if (!isStream(stream)) return undefined;
  const decrypt = await revision.decryption?.wholeDecrypter(stream, (entry) => revision.resolve(entry));
  return revision.file.decode(stream, decrypt);
}

async function unlessDamaged<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof PdfError) return undefined;
    throw error;
  }
}
