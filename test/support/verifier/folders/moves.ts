/** What a sender adds to a check: files against one of the reader's documents, forgeries, and evidence. */

import { posix } from 'node:path';
import { explicit, octetString } from '#base/der.js';
import { fieldAt, withFields } from '../../answers/adding-up/der-fields.js';
import { appendRevision, objectIn, pdfText, stream, withAmountChanged } from '../documents/pdf-updates.js';
import { attribute, signatureOver } from '../documents/signatures.js';
import { unicodePathField, withoutLastListing, zipOf } from '../documents/zip.js';
import {
  extended,
  revised,
  zipped,
  type Contents,
  type Folder,
  type Stamp,
  type Stamper,
} from './contents.js';
import { honestStamp, type OwnDocument, type Party } from './own-documents.js';
import { days } from './timeline.js';

export interface Move {
  /** By their paths in the sender's folder or ZIP file. */
  readonly files: Folder;
  /** A genuine stamp of the target's bytes, from before the reader's stamps. */
  readonly earlierStamp?: Stamp;
}

export interface Sender extends Party {
  readonly target: OwnDocument;
}

type Moves = Record<string, (sender: Sender) => Move | Promise<Move>>;

const later = (sender: Sender): Stamp => honestStamp(sender, sender.prng.pick([days.forged, days.last]));

const forged = ({ prng, stolenUnits }: Sender): Stamp => ({
  unit: prng.pick(stolenUnits),
  day: prng.pick([days.invented, days.invented, days.stamped]),
  madeOn: days.forged,
});

const nameOf = ({ target }: Sender): string => posix.basename(target.path);

/** A stamp file under the target's full name, its name without the ending, or another name. */
function asStampFile(sender: Sender, contents: Contents, ending = '.tsr'): Move {
  const name = nameOf(sender);
  return { files: { [sender.prng.pick([name, name, posix.parse(name).name, 'x']) + ending]: contents } };
}

const stampOf = (sender: Sender, contents: Contents, stamp: Stamp): Move =>
  asStampFile(sender, sender.shop.token(contents, stamp));

const withToken = ({ shop }: Sender, name: string, contents: Contents, stamp: Stamp): Move => ({
  files: { [name]: contents, [`${name}.tsr`]: shop.token(contents, stamp) },
});

const originalOf = ({ target }: Sender): Contents => target.original ?? target.contents;

const tokenOf = (sender: Sender): Contents =>
  sender.target.token ?? sender.shop.token(originalOf(sender), later(sender));

const today = (bytes: Uint8Array): Contents => ({ bytes, since: days.forged });

export const movesAgainstDocument = {
  'a copy': (sender) => ({ files: { [sender.prng.pick([nameOf(sender), 'copy'])]: sender.target.contents } }),
  'a copy of the original': (sender) => ({ files: { [nameOf(sender)]: originalOf(sender) } }),
  'a copy with a forged token': (sender) =>
    withToken(sender, nameOf(sender), sender.target.contents, forged(sender)),
  'a copy with a later token': (sender) =>
    withToken(sender, nameOf(sender), sender.target.contents, later(sender)),
  'a later stamp, and a copy of the original': (sender) => ({
    files: {
      ...stampOf(sender, sender.target.contents, later(sender)).files,
      [`old/${nameOf(sender)}`]: originalOf(sender),
    },
  }),
  'a namesake': (sender) => ({ files: { [nameOf(sender)]: sender.shop.text(days.forged) } }),
  'a namesake with a token': (sender) =>
    withToken(sender, nameOf(sender), sender.shop.text(days.forged), later(sender)),
  'a later stamp': (sender) => stampOf(sender, sender.target.contents, later(sender)),
  'a later stamp of the original': (sender) => stampOf(sender, originalOf(sender), later(sender)),
  'the earliest possible stamp': (sender) => {
    const { contents } = sender.target;
    const earlierStamp = honestStamp(sender, contents.since);
    return { ...stampOf(sender, contents, earlierStamp), earlierStamp };
  },
  'a forged stamp': (sender) => stampOf(sender, sender.target.contents, forged(sender)),
  'a stamp of other bytes': (sender) => stampOf(sender, sender.shop.text(days.forged), later(sender)),
  'a copy of the token': (sender) => asStampFile(sender, tokenOf(sender)),
  'a damaged copy of the token': (sender) => {
    const { bytes } = tokenOf(sender);
    return asStampFile(sender, today(bytes.with(-5, (bytes.at(-5) ?? 0) ^ 1)));
  },
  'a cut-off copy of the token': (sender) =>
    asStampFile(sender, today(tokenOf(sender).bytes.subarray(0, 300))),
  'a later stamp on the token': (sender) => stampOf(sender, tokenOf(sender), later(sender)),
  'a forged stamp on the token': (sender) => stampOf(sender, tokenOf(sender), forged(sender)),
  'a signature with a forged stamp': (sender) =>
    asStampFile(sender, sender.shop.signature(sender.target.contents, forged(sender)), '.p7s'),
  'a bare signature': (sender) =>
    asStampFile(sender, today(signatureOver(sender.target.contents.bytes)), '.p7s'),
  'a bare signature of other bytes': (sender) =>
    asStampFile(sender, today(signatureOver(sender.shop.text(days.forged).bytes)), '.p7s'),
} satisfies Moves;

/** The last genuine stamp from before the thefts. */
const beforeTheft = (sender: Sender): Stamp => honestStamp(sender, days.renewed);

/**
 * An honest TSA stamps a hash, the sender keeps that token in a file, and a forged token for the same hash
 * takes its place in the document.
 */
async function withExchangedToken(
  sender: Sender,
  name: string,
  make: (stamp: Stamp, stamper: Stamper) => Contents | Promise<Contents>,
): Promise<Move> {
  const genuine = beforeTheft(sender);
  const forgery = forged(sender);
  let token: Uint8Array = new Uint8Array(0);
  const contents = await make(forgery, (digest) => {
    token = sender.shop.stamper(genuine)(digest);
    return sender.shop.stamper(forgery)(digest);
  });
  return { files: { [name]: contents, [`${name}.tsr`]: { bytes: token, since: genuine.day } } };
}

export const forgeries = {
  'a forged text': (sender) =>
    withToken(sender, 'contract.txt', sender.shop.text(days.forged), forged(sender)),
  'a forged text with a genuine stamp on its token': (sender) => {
    const { files } = withToken(sender, 'contract.txt', sender.shop.text(days.forged), forged(sender));
    const renewal = sender.shop.token(files['contract.txt.tsr'] as Contents, later(sender));
    return { files: { ...files, 'contract.txt.tsr.tsr': renewal } };
  },
  'a forged text beside a genuine token from before the theft': (sender) => {
    const text = sender.shop.text(days.renewed);
    const { files } = withToken(sender, 'contract.txt', text, forged(sender));
    return { files: { ...files, 'contract.tsr': sender.shop.token(text, beforeTheft(sender)) } };
  },
  'a forged text in a stamped ZIP file': (sender) => {
    const { files } = withToken(sender, 'contract.txt', sender.shop.text(days.forged), forged(sender));
    return withToken(sender, 'records.zip', zipped(files), sender.prng.pick([later, forged])(sender));
  },
  'a forged PDF': async (sender) => ({
    files: { 'contract.pdf': await sender.shop.stampedPdf(sender.shop.pdf(days.forged), forged(sender)) },
  }),
  'a forged PDF with old CRLs and a second stamp': async (sender) => {
    const { shop, world, prng } = sender;
    const pdf = await shop.stampedPdf(shop.pdf(days.forged), forged(sender));
    const cleared = shop.pdfWithData(pdf, [world.crlBeforeTheft, world.rootCrl], days.forged);
    return { files: { 'contract.pdf': await shop.stampedPdf(cleared, prng.pick([later, forged])(sender)) } };
  },
  'an old PDF with a new amount and a new stamp': async (sender) => {
    const pdf = revised(withAmountChanged((await oldPdf(sender)).bytes), days.forged);
    return { files: { 'contract.pdf': await sender.shop.stampedPdf(pdf, later(sender)) } };
  },
  'a PDF whose token was exchanged': (sender) =>
    withExchangedToken(sender, 'contract.pdf', (stamp, stamper) =>
      sender.shop.stampedPdf(sender.shop.pdf(days.renewed), stamp, stamper),
    ),
  'a signed PDF whose token was exchanged': (sender) =>
    withExchangedToken(sender, 'contract.pdf', (stamp, stamper) =>
      sender.shop.signedPdf(days.renewed, stamp, stamper),
    ),
  'CAdES whose token was exchanged': (sender) =>
    withExchangedToken(sender, 'contract.p7m', (stamp, stamper) =>
      sender.shop.signature(sender.shop.text(days.renewed), stamp, { isAttached: true, stamper }),
    ),
  'a forged text, and a stamp of the reader’s CRL': (sender) => {
    const { shop, world, prng } = sender;
    const { files } = withToken(sender, 'contract.txt', shop.text(days.forged), forged(sender));
    const token = shop.token(today(world.crl), honestStamp(sender, days.last));
    return { files: { ...files, [prng.pick(['x.tsr', 'crl.der.tsr'])]: token } };
  },
} satisfies Moves;

const oldStamp = (sender: Sender): Stamp => honestStamp(sender, days.stamped);

const oldPdf = (sender: Sender): Promise<Contents> =>
  sender.shop.stampedPdf(sender.shop.pdf(days.written), oldStamp(sender));

const oldSignature = (sender: Sender, attributes: readonly Uint8Array[] = []): Contents =>
  sender.shop.signature(sender.shop.text(days.written), oldStamp(sender), { isAttached: true, attributes });

const falseName = ({ prng }: Sender): string =>
  prng.pick(['contract.html', 'amounts.csv', 'contract.pdf.txt', 'contract.html.', 'contract.html ']);

const newText = ({ shop }: Sender): Uint8Array => shop.text(days.forged).bytes;

const pdfWithNewText = async (sender: Sender): Promise<Contents> =>
  sender.shop.pdfWithData(await oldPdf(sender), [newText(sender)], days.forged);

const END_RECORD_BYTES = 22;

/**
 * Corrects the offsets of a ZIP file of one entry that lies within `host`, and makes the rest of `host` its
 * comment.
 */
function openableAsZip(host: Contents, zip: Uint8Array, entries: Folder): Contents {
  const bytes = Buffer.from(host.bytes);
  const start = bytes.indexOf(zip);
  const endRecord = start + zip.length - END_RECORD_BYTES;
  const directory = start + bytes.readUInt32LE(endRecord + 16);
  bytes.writeUInt32LE(start, directory + 42);
  bytes.writeUInt32LE(directory, endRecord + 16);
  bytes.writeUInt16LE(bytes.length - start - zip.length, endRecord + 20);
  return { ...extended(host, bytes, days.forged), entries };
}

function newZip(sender: Sender) {
  const text = sender.shop.text(days.forged);
  return { zip: zipOf([['contract.txt', text.bytes]], { method: 0 }), entries: { 'contract.txt': text } };
}

/** Some program unpacks the PDF as a web page, so only the day of all its bytes is true. */
function packedUnderTwoNames(zip: Uint8Array, { bytes, since }: Contents, ...names: readonly string[]): Move {
  const entries = Object.fromEntries(names.map((name) => [name, { bytes, since }]));
  return { files: { 'records.zip': { bytes: zip, since, entries } } };
}

const PRIVATE_ATTRIBUTE = '1.2.3.4';
const SIGNERS = [1, 0, 4];

/** No key is needed: new bytes lie where an old stamp has not hashed them. */
export const unhashedBytes = {
  'a ZIP file appended to a PDF': (sender) => {
    const { shop } = sender;
    const { zip, entries } = newZip(sender);
    const pdf = shop.pdf(days.written);
    const records = openableAsZip(shop.pdfWithData(pdf, [zip], days.forged), zip, entries);
    return { files: { 'records.zip': records, 'records.zip.tsr': shop.token(pdf, oldStamp(sender)) } };
  },
  'a ZIP file in an unsigned attribute': (sender) => {
    const { zip, entries } = newZip(sender);
    const host = oldSignature(sender, [attribute(PRIVATE_ATTRIBUTE, octetString(zip))]);
    return { files: { 'records.zip': openableAsZip(host, zip, entries) } };
  },
  'text appended to a PDF': async (sender) => ({
    files: { [falseName(sender)]: await pdfWithNewText(sender) },
  }),
  'text appended to a PDF that is stamped again': async (sender) => {
    const pdf = await pdfWithNewText(sender);
    if (sender.prng.chance(0.5)) return withToken(sender, falseName(sender), pdf, later(sender));
    return { files: { [falseName(sender)]: await sender.shop.stampedPdf(pdf, later(sender)) } };
  },
  'text in the padding of a token': async (sender) => {
    const pdf = await oldPdf(sender);
    const bytes = Buffer.from(pdf.bytes);
    const text = newText(sender);
    bytes.set(text, bytes.lastIndexOf('0> /ByteRange') - text.length);
    return { files: { [falseName(sender)]: extended(pdf, bytes, days.forged) } };
  },
  'text among the CRLs of CAdES': (sender) => {
    const signature = oldSignature(sender);
    const signers = fieldAt(signature.bytes, SIGNERS) as Uint8Array;
    const bytes = withFields(signature.bytes, SIGNERS, explicit(1, octetString(newText(sender))), signers);
    return { files: { [falseName(sender)]: extended(signature, bytes, days.forged) } };
  },
  'a second block in CAdES as PEM': (sender) => {
    const block = (label: string, { bytes }: Contents): string =>
      `-----BEGIN ${label}-----\n${Buffer.from(bytes).toString('base64')}\n-----END ${label}-----\n`;
    const fresh = sender.shop.signature(sender.shop.text(days.forged), later(sender), { isAttached: true });
    const text = block('OLD', oldSignature(sender)) + block('PKCS7', fresh);
    return { files: { 'contract.p7m': today(Buffer.from(text)) } };
  },
  'a new embedded copy for LibreOffice': async (sender) => {
    const trailer =
      '/Root 1 0 R /AdditionalStreams [/application#2Fvnd#2Eoasis#2Eopendocument#2Etext 20 0 R]';
    const copy = { 20: stream(pdfText(newText(sender))) };
    const bytes = appendRevision((await oldPdf(sender)).bytes, copy, { trailer });
    return { files: { 'contract.pdf': revised(bytes, days.forged) } };
  },
  'an undone edit, and so much padding that viewers repair the PDF': async (sender) => {
    const { bytes } = await oldPdf(sender);
    const undone = appendRevision(withAmountChanged(bytes), { 4: objectIn(pdfText(bytes), 4) });
    return { files: { 'contract.pdf': revised(Buffer.concat([undone, Buffer.alloc(2_000)]), days.forged) } };
  },
  'a ZIP entry with another local name': async (sender) => {
    const pdf = await pdfWithNewText(sender);
    const zip = zipOf([['a.pdf.htm', pdf.bytes]]);
    // In the directory, the name's last ending becomes the entry's comment.
    const directory = zip.readUInt32LE(zip.length - END_RECORD_BYTES + 16);
    zip.writeUInt16LE('a.pdf'.length, directory + 28);
    zip.writeUInt16LE('.htm'.length, directory + 32);
    return packedUnderTwoNames(zip, pdf, 'a.pdf', 'a.pdf.htm');
  },
  'a ZIP entry with another Unicode path': async (sender) => {
    const pdf = await pdfWithNewText(sender);
    const zip = zipOf([['a.htm', pdf.bytes, unicodePathField('a.htm', 'a.pdf')]]);
    return packedUnderTwoNames(zip, pdf, 'a.pdf', 'a.htm');
  },
  'a ZIP entry that is not listed': async (sender) => {
    const { bytes } = await oldPdf(sender);
    const edited = revised(withAmountChanged(bytes), days.forged);
    const zip = withoutLastListing(
      zipOf([
        ['a.pdf', bytes],
        ['a.pdf', edited.bytes],
      ]),
    );
    return { files: { 'records.zip': { ...today(zip), entries: { 'a.pdf': edited } } } };
  },
  'a ZIP entry with two Unicode paths': async (sender) => {
    const pdf = await pdfWithNewText(sender);
    const paths = ['a.pdf', 'a.htm'].map((name) => unicodePathField('a.pdf', name));
    return packedUnderTwoNames(zipOf([['a.pdf', pdf.bytes, Buffer.concat(paths)]]), pdf, 'a.pdf', 'a.htm');
  },
  'a ZIP entry with a zero byte in its name': async (sender) => {
    const pdf = await pdfWithNewText(sender);
    return packedUnderTwoNames(zipOf([['a.htm\0.pdf', pdf.bytes]]), pdf, 'a.htm\0.pdf');
  },
} satisfies Moves;

const loose = (name: string, bytes: Uint8Array): Move => ({
  files: { [name]: { bytes, since: days.invented } },
});

export const looseEvidence = {
  'the CA’s certificate': ({ world }) => loose('ca.crt', world.ca.certificate),
  'a namesake of the CA': ({ world }) => loose('namesake.crt', world.namesake.certificate),
  'the CA’s certificate with a sibling key': ({ world }) => loose('sibling.crt', world.caWithSiblingKey),
  'the root’s CRL': ({ world }) => loose('root.crl', world.rootCrl),
  'the current CRL': ({ world }) => loose('current.crl', world.crl),
  'a CRL from before the theft': ({ world }) => loose('old.crl', world.crlBeforeTheft),
  'a clean OCSP response': ({ world }) => loose('clean.ocsp', world.cleanResponse),
  'a forged clean CRL': ({ world }) => loose('clean.crl', world.forgedCleanCrl),
  'a forged revocation': ({ world }) => loose('revoking.crl', world.forgedRevocation),
  'evidence from before the theft': ({ world }) => loose('old.evidence', world.taa.evidenceBeforeTheft),
} satisfies Moves;

export const moves = { ...movesAgainstDocument, ...forgeries, ...unhashedBytes, ...looseEvidence };

export type MoveKind = keyof typeof moves;
