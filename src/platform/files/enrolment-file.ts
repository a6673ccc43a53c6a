/**
 * The one file that the operator hands to a new TSA (docs/reference/formats.md, "Enrolment file"). `taactl client enrol` writes it, and the
 * SDK reads it. The file holds no secret. It is JSON, so that a client in another language can parse it.
 */

import { fromBase64, toBase64 } from '#base/base64.js';

const FORMAT = 'taa enrolment';
const VERSION = 1;

export interface EnrolmentFile {
  /** PEM: the TSA's certificate, followed by any intermediate CA certificates. */
  readonly certificate: string;
  /** The signed genesis file. */
  readonly genesis: Uint8Array;
  /** `hint` marks an address that the nodes announced, rather than one that the operator chose. */
  readonly endpoints: readonly { readonly node: string; readonly address: string; readonly hint?: boolean }[];
}

/** The message continues a sentence that begins with the name of the file. */
export class EnrolmentFileError extends Error {
  override readonly name = 'EnrolmentFileError';
}

export function formatEnrolment({ certificate, genesis, endpoints }: EnrolmentFile): string {
  const document = { format: FORMAT, v: VERSION, endpoints, certificate, genesis: toBase64(genesis) };
  return `${JSON.stringify(document, null, 2)}\n`;
}

/** Checks the form only. @throws EnrolmentFileError */
export function parseEnrolment(text: string): EnrolmentFile {
  const { format, v, certificate, genesis, endpoints } = fieldsOf(jsonIn(text));
  if (format !== FORMAT) throw new EnrolmentFileError('is not an enrolment file');
  if (typeof v === 'number' && v > VERSION)
    throw new EnrolmentFileError('has a format version that only a newer release can read');
  if (v !== VERSION) throw damaged('v');
  const genesisBytes = typeof genesis === 'string' ? fromBase64(genesis) : null;
  if (genesisBytes === null) throw damaged('genesis');
  if (typeof certificate !== 'string') throw damaged('certificate');
  if (!Array.isArray(endpoints)) throw damaged('endpoints');
  return { certificate, genesis: genesisBytes, endpoints: endpoints.map(endpointOf) };
}

/** Lines around the document are ignored, as around a PEM block: it may have been copied from a message. */
function jsonIn(text: string): unknown {
  if (text.trim() === '') throw new EnrolmentFileError('is empty');
  try {
    return JSON.parse(text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1));
  } catch (cause) {
    const label = /-----BEGIN ([A-Z0-9 ]+)-----/.exec(text)?.[1];
    if (text.includes(FORMAT)) throw new EnrolmentFileError('is cut short or damaged', { cause });
    const holds = label === undefined ? '' : ` (it holds a ${label.toLowerCase()} in PEM)`;
    throw new EnrolmentFileError(`is not an enrolment file${holds}`, { cause });
  }
}

function endpointOf(value: unknown): EnrolmentFile['endpoints'][number] {
  const { node, address, hint } = fieldsOf(value);
  if (typeof node !== 'string' || typeof address !== 'string') throw damaged('endpoints');
  return hint === true ? { node, address, hint } : { node, address };
}

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};

const damaged = (field: string): EnrolmentFileError =>
  new EnrolmentFileError(`is damaged: its field "${field}" cannot be read`);
