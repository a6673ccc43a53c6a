/** Converts the options of a `Verifier` about the X.509 certificates of TSAs into the form that ../examination takes. */

import { explainRefusal } from '#evidence/messages/render.js';
import type { CertificateOptions } from '../documents/validity/certificate-gatherer.js';
import { maxBytesOf, type KeptRevocations } from '#evidence/validity/revocation-source.js';
import { readRootsFiles } from '../examination/roots-files.js';
import { readBody } from '../fetching/response.js';
import { unlessStalled } from '../fetching/stall.js';
import { isBytes } from './arguments.js';
import type { FetchCrl, VerifierSettings } from './options.js';

/** @throws TypeError */
export function readCertificateOptions(settings: VerifierSettings): CertificateOptions {
  const { roots, fetchCrl }: Partial<Record<keyof VerifierSettings, unknown>> = settings;
  if (fetchCrl !== undefined && (typeof fetchCrl !== 'function' || roots === undefined))
    throw new TypeError('fetchCrl must be a function, such as fetch, and needs roots');
  if (roots === undefined) return {};
  if (!Array.isArray(roots) || roots.length === 0 || !roots.every(isBytes))
    throw new TypeError(
      'roots must be an array of files with certificates in PEM or DER, each a Uint8Array or a Buffer',
    );
  const read = readRootsFiles(roots);
  if ('reason' in read) throw new TypeError(`roots[${read.index}]: ${explainRefusal(read).en}`);
  const fetch = settings.fetchCrl;
  return {
    ...read,
    revocationSource: fetch && {
      fetch: (address, kind) => download(fetch, address, maxBytesOf[kind]),
      // The caller's function may be a plain `fetch`.
      isGuarded: false,
      kept: keptInMemory(),
    },
  };
}

/** It grows only by the verified revocation of a certificate under the caller's roots. */
function keptInMemory(): KeptRevocations {
  const lists = new Map<string, Uint8Array>();
  return {
    read: (key) => Promise.resolve(lists.get(key) ?? null),
    write: (key, list) => Promise.resolve(void lists.set(key, list)),
  };
}

/** A failure gives the stamps that need this CRL the reason `CRL_NOT_FETCHED`. */
async function download(fetchCrl: FetchCrl, address: string, maxBytes: number): Promise<Uint8Array | null> {
  try {
    const given = await unlessStalled(async (signal) => fetchCrl(address, { signal }));
    if (given === null || isBytes(given)) return given;
    if (given.status === 200 && given.body !== null) return await readBody(given.body, maxBytes);
    await given.body?.cancel();
    return null;
  } catch {
    return null;
  }
}
