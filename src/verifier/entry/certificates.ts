/** Converts the options of a `Verifier` about the X.509 certificates of TSAs into the form that ../examination takes. */

import { readValidationFile } from '#evidence/validity/containers.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { joinData } from '#evidence/validity/validation-data.js';
import type { CertificateOptions } from '../documents/validity/certificate-judge.js';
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
  const files = Array.isArray(roots) && roots.every(isBytes) ? roots.map(readValidationFile) : [];
  if (files.length === 0 || files.some(({ certificates }) => certificates.length === 0))
    throw new TypeError(
      'roots must be an array of files with certificates in PEM or DER, each a Uint8Array or a Buffer',
    );
  const validationData = joinData(...files);
  const fetch = settings.fetchCrl;
  return {
    roots: validationData.certificates,
    validationData,
    fetchCrl: fetch && ((address) => download(fetch, address)),
  };
}

/** A failure gives the stamps that need this CRL the reason `CRL_NOT_FETCHED`. */
async function download(fetchCrl: FetchCrl, address: string): Promise<Uint8Array | null> {
  try {
    const given = await unlessStalled(async (signal) => fetchCrl(address, { signal }));
    if (given === null || isBytes(given)) return given;
    if (given.status === 200 && given.body !== null) return await readBody(given.body, MAX_CRL_BYTES);
    await given.body?.cancel();
    return null;
  } catch {
    return null;
  }
}
