/**
 * Makes the files of generated folders. Each file carries the truth about the day since which its bytes
 * exist.
 */

import { posix } from 'node:path';
import { sha256 } from '#base/crypto.js';
import { DerReader, integer, sequence } from '#base/der.js';
import { fieldAt } from '../../answers/adding-up/der-fields.js';
import {
  fillSignature,
  attribute,
  emptySignature,
  SIGNATURE_TIME_STAMP,
  signatureOver,
} from '../documents/signatures.js';
import { newPdf, pdfText, stream, withStamp, withValidationData } from '../documents/pdf-updates.js';
import { zipOf } from '../documents/zip.js';
import { noonOf, type Day } from './timeline.js';
import type { UnitName, World } from './world.js';

export interface Contents {
  readonly bytes: Uint8Array;
  /** The first day on which all of these bytes existed. */
  readonly since: Day;
  /**
   * Since when a program for this format shows what it shows now. Later stamps and validation data change
   * nothing there.
   */
  readonly shown?: { readonly format: 'pdf' | 'cades'; readonly since: Day };
  /** The files in a ZIP file. */
  readonly entries?: Folder;
}

/** By path. */
export type Folder = Readonly<Record<string, Contents>>;

export interface Stamp {
  readonly unit: UnitName;
  /** The day that the token states. */
  readonly day: Day;
  /** Only for a forgery: the day on which it was really made. */
  readonly madeOn?: Day;
}

/** The certificates in a token. */
export type Carried = 'chain' | 'unit' | 'none';

const ENDINGS = { pdf: ['.pdf'], cades: ['.p7m', '.p7s', '.p7', '.sig', '.cms'] };

/** Whether the name calls for another program than that of the file's format. */
export function isUnderOtherName(name: string, { shown }: Contents): boolean {
  const ending = posix.extname(name.replace(/[. ]+$/, '')).toLowerCase();
  return shown !== undefined && /[a-z]/.test(ending) && !ENDINGS[shown.format].includes(ending);
}

/** The first day on which somebody who opens the file under this name could have seen what he sees now. */
export const existsSince = (name: string, contents: Contents): Day =>
  isUnderOtherName(name, contents) ? contents.since : (contents.shown ?? contents).since;

const latest = (...all: readonly Day[]): Day => Math.max(...all) as Day;
const dayOfMaking = ({ day, madeOn }: Stamp): Day => madeOn ?? day;

/** The same document for its own program, in other bytes. */
export const extended = (contents: Contents, bytes: Uint8Array, day: Day): Contents => ({
  ...contents,
  bytes,
  since: latest(contents.since, day),
});

/** A PDF that shows something new. */
export const revised = (bytes: Uint8Array, since: Day): Contents => ({
  bytes,
  since,
  shown: { format: 'pdf', since },
});

export function zipped(entries: Folder): Contents {
  const all = Object.entries(entries);
  return {
    bytes: zipOf(all.map(([name, { bytes }]) => [name, bytes])),
    since: latest(...all.map(([, { since }]) => since)),
    entries,
  };
}

const pageWith = (text: string, field: string) => ({
  1: `<< /Type /Catalog /Pages 2 0 R /AcroForm << /Fields [${field}] /SigFlags 3 >> >>`,
  2: '<< /Type /Pages /Kids [3 0 R] /Count 1 >>',
  3: `<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R /Annots [${field}] >>`,
  4: stream(`BT 72 750 Td (${text}) Tj ET`),
});

const SIGNATURE_FIELD =
  '<< /Subtype /Widget /FT /Sig /T (Signature) /F 132 /Rect [0 0 0 0] /P 3 0 R /V 6 0 R >>';

/** Makes the tokens for the hashes that a format asks to have stamped. */
export type Stamper = (digest: Uint8Array) => Uint8Array;

let documentCount = 0;

/** The tools of one party. No two documents that any party writes are equal. */
export class Workshop {
  readonly #world: World;
  readonly #carried: () => Carried;

  /** @param carried is asked for each token */
  constructor(world: World, carried: () => Carried = () => 'chain') {
    this.#world = world;
    this.#carried = carried;
  }

  stamper({ unit, day }: Stamp): Stamper {
    const { units, ca, namesake } = this.#world;
    const holder = units[unit];
    const certificates = { chain: [holder, unit === 'homeMade' ? namesake : ca], unit: [holder], none: [] };
    return (digest) => holder.stamp(noonOf(day), digest, certificates[this.#carried()]);
  }

  text(since: Day): Contents {
    return { bytes: Buffer.from(`Invoice ${++documentCount} over 10000 yen`), since };
  }

  pdf(since: Day): Contents {
    return revised(newPdf(pageWith(pdfText(this.text(since).bytes), '')), since);
  }

  token({ bytes, since }: Contents, stamp: Stamp): Contents {
    return { bytes: this.stamper(stamp)(sha256(bytes)), since: latest(since, dayOfMaking(stamp)) };
  }

  /** Appends a document time-stamp. */
  async stampedPdf(pdf: Contents, stamp: Stamp, stamper = this.stamper(stamp)): Promise<Contents> {
    const askTsa = (request: Uint8Array): Uint8Array => {
      const digest = new DerReader(fieldAt(request, [1, 1]) as Uint8Array).octets();
      return sequence(sequence(integer(0)), stamper(digest));
    };
    return extended(pdf, await withStamp(pdf.bytes, askTsa), dayOfMaking(stamp));
  }

  /** Appends a document security store. */
  pdfWithData(pdf: Contents, items: readonly Uint8Array[], day: Day): Contents {
    return extended(pdf, withValidationData(pdf.bytes, items.map(pdfText)), day);
  }

  /** A PDF whose signature has a time-stamp. */
  signedPdf(since: Day, stamp: Stamp, stamper = this.stamper(stamp)): Contents {
    const page = pageWith(pdfText(this.text(since).bytes), '5 0 R');
    const unsigned = (value: Uint8Array) => [attribute(SIGNATURE_TIME_STAMP, stamper(sha256(value)))];
    const empty = newPdf({ ...page, 5: SIGNATURE_FIELD, 6: emptySignature });
    const bytes = fillSignature(empty, (range) => signatureOver(range, { unsigned }));
    return extended(revised(bytes, since), bytes, dayOfMaking(stamp));
  }

  /** CAdES with a signature time-stamp. */
  signature(
    document: Contents,
    stamp: Stamp,
    { isAttached = false, stamper = this.stamper(stamp), attributes = [] as readonly Uint8Array[] } = {},
  ): Contents {
    const unsigned = (value: Uint8Array) => [
      attribute(SIGNATURE_TIME_STAMP, stamper(sha256(value))),
      ...attributes,
    ];
    return {
      bytes: signatureOver(document.bytes, { isAttached, unsigned }),
      since: latest(document.since, dayOfMaking(stamp)),
      shown: { format: 'cades', since: document.since },
    };
  }
}
