/**
 * The documents that a reader keeps in his own folders: honest ones in every usual layout, and edited ones.
 */

import { posix } from 'node:path';
import type { Prng } from '../../simulation/prng.js';
import { withAmountChanged } from '../documents/pdf-updates.js';
import { revised, zipped, type Contents, type Folder, type Stamp, type Workshop } from './contents.js';
import { days, type Day } from './timeline.js';
import type { UnitName, World } from './world.js';

export interface OwnDocument {
  /** The name of its line. */
  readonly path: string;
  readonly contents: Contents;
  /** The stamps that were made for the document, the earliest first. */
  readonly stamps: readonly Stamp[];
  /** The document with its stamp files. */
  readonly files: Folder;
  /** The first stamp, if it is a file. */
  readonly token?: Contents;
  /** Only for an edited document: what the first stamp was made for. */
  readonly original?: Contents;
  /** Only a stamp of a part dates it, and its name calls for another program. */
  readonly hasFalseName?: true;
}

/** What the reader and the sender make their files with. */
export interface Party {
  readonly world: World;
  readonly prng: Prng;
  readonly shop: Workshop;
  /** A unit stands here as often as its share of the genuine stamps demands. */
  readonly honestUnits: readonly UnitName[];
  /** The sender holds their keys, and the reader's sources say so. */
  readonly stolenUnits: readonly UnitName[];
}

export interface Desk extends Party {
  /** The folder and the name of the new document, without an ending. */
  readonly stem: string;
  /** The documents so far. */
  readonly earlier: readonly OwnDocument[];
}

export const honestStamp = ({ prng, honestUnits }: Party, day: Day): Stamp => ({
  unit: prng.pick(honestUnits),
  day,
});

const tokenPlaces = {
  beside: (path: string) => `${path}.tsr`,
  withoutEnding: (path: string) => path.replace(/(\.\w+)?$/, '.tsr'),
  oneFolderDown: (path: string) => `${posix.dirname(path)}/tokens/${posix.basename(path)}.tsr`,
  siblingFolder: (path: string) => `${posix.dirname(path)}-tokens/${posix.basename(path)}.tsr`,
};

const namedAfter = (path: string, prng: Prng): string => prng.pick(Object.values(tokenPlaces))(path);

function withToken(
  desk: Desk,
  path: string,
  contents: Contents,
  { place = namedAfter(path, desk.prng), stamp = honestStamp(desk, days.stamped) } = {},
) {
  const token = desk.shop.token(contents, stamp);
  return { path, contents, stamps: [stamp], token, files: { [path]: contents, [place]: token } };
}

const alone = (path: string, contents: Contents, ...stamps: readonly Stamp[]): OwnDocument => ({
  path,
  contents,
  stamps,
  files: { [path]: contents },
});

const textWithToken = (desk: Desk) => withToken(desk, `${desk.stem}.txt`, desk.shop.text(days.written));
const pdfWithToken = (desk: Desk) => withToken(desk, `${desk.stem}.pdf`, desk.shop.pdf(days.written));

/** The document's bytes change, and its stamp files stay. */
const changed = <Document extends OwnDocument>(document: Document, contents: Contents) => ({
  ...document,
  contents,
  files: { ...document.files, [document.path]: contents },
});

const edited = (document: OwnDocument, contents: Contents): OwnDocument => ({
  ...changed(document, contents),
  original: document.contents,
});

const withNewAmount = (document: OwnDocument): OwnDocument =>
  edited(document, revised(withAmountChanged(document.contents.bytes), days.theft));

/** @param stamped the document or its token */
function withFurtherToken(desk: Desk, document: OwnDocument, stamped: Contents, day: Day): OwnDocument {
  const stamp = honestStamp(desk, day);
  const files = { ...document.files, [`${desk.stem}-again.tsr`]: desk.shop.token(stamped, stamp) };
  return { ...document, stamps: [...document.stamps, stamp], files };
}

const withData = ({ shop, world }: Desk, pdf: Contents): Contents =>
  shop.pdfWithData(pdf, [world.crlBeforeTheft, world.rootCrl], days.extended);

async function stampedPdf(desk: Desk, path: string, stamp = honestStamp(desk, days.stamped)) {
  return alone(path, await desk.shop.stampedPdf(desk.shop.pdf(days.written), stamp), stamp);
}

async function renewedPdf(desk: Desk, document: OwnDocument): Promise<OwnDocument> {
  const stamp = honestStamp(desk, days.renewed);
  const contents = await desk.shop.stampedPdf(withData(desk, document.contents), stamp);
  return { ...changed(document, contents), stamps: [...document.stamps, stamp] };
}

async function pdfWithData(desk: Desk, path: string): Promise<OwnDocument> {
  const document = await stampedPdf(desk, path);
  return changed(document, withData(desk, document.contents));
}

function attachedSignature(desk: Desk, path: string): OwnDocument {
  const { shop } = desk;
  const stamp = honestStamp(desk, days.stamped);
  return alone(path, shop.signature(shop.text(days.written), stamp, { isAttached: true }), stamp);
}

function copyOfText(desk: Desk): Contents {
  const texts = desk.earlier.filter(({ path, original }) => path.endsWith('.txt') && original === undefined);
  return texts.length === 0 ? desk.shop.text(days.written) : desk.prng.pick(texts).contents;
}

export const ownDocuments = {
  'a text with a token': textWithToken,
  'a text whose token is named by a hash': (desk) => {
    const place = `hashes/${desk.prng.uint32().toString(16)}.tsr`;
    return withToken(desk, `${desk.stem}.txt`, desk.shop.text(days.written), { place });
  },
  'a text with two tokens': (desk) => {
    const document = textWithToken(desk);
    return withFurtherToken(desk, document, document.contents, days.renewed);
  },
  'a text with a stamp on its token': (desk) => {
    const document = textWithToken(desk);
    return withFurtherToken(desk, document, document.token, days.renewed);
  },
  'a text whose token was renewed before its key was stolen': (desk) => {
    const stamp = { unit: desk.prng.pick(desk.stolenUnits), day: days.stamped };
    const document = withToken(desk, `${desk.stem}.txt`, desk.shop.text(days.written), { stamp });
    return withFurtherToken(desk, document, document.token, days.renewed);
  },
  'a draft without a stamp': ({ stem, shop }) => alone(`${stem}.txt`, shop.text(days.written)),
  'a draft whose name has a token for an older file': (desk) => {
    const draft = alone(`${desk.stem}.txt`, desk.shop.text(days.written));
    const place = tokenPlaces.oneFolderDown(draft.path);
    const older = withToken(desk, `older/${draft.path}`, desk.shop.text(days.written), { place });
    return { ...draft, files: { ...draft.files, ...older.files } };
  },
  'a copy without a token': (desk) => alone(`${desk.stem}.txt`, copyOfText(desk)),
  'a copy with its own token': (desk) => withToken(desk, `${desk.stem}.txt`, copyOfText(desk)),
  'a stamped PDF whose copy has a later token': async (desk) => {
    const document = await stampedPdf(desk, `${desk.stem}.pdf`);
    const path = `copies/${document.path}`;
    const copy = withToken(desk, path, document.contents, { stamp: honestStamp(desk, days.renewed) });
    return { ...document, files: { ...document.files, ...copy.files } };
  },
  'a PDF with a token': pdfWithToken,
  'a PDF with a token for an earlier revision, and its copy': (desk) => {
    const document = pdfWithToken(desk);
    const contents = withData(desk, document.contents);
    const { files } = changed(document, contents);
    return { ...document, contents, files: { ...files, [`copies/${desk.stem}-copy`]: contents } };
  },
  'a stamped PDF': (desk) => stampedPdf(desk, desk.stem + desk.prng.pick(['.pdf', '.PDF', '.tmp'])),
  'a PDF with validation data': (desk) =>
    pdfWithData(desk, desk.stem + desk.prng.pick(['.pdf', '', ' 2026.04'])),
  'a renewed PDF': async (desk) => renewedPdf(desk, await stampedPdf(desk, `${desk.stem}.pdf`)),
  'a PDF that was renewed before its key was stolen': async (desk) => {
    const stamp = { unit: desk.prng.pick(desk.stolenUnits), day: days.stamped };
    return renewedPdf(desk, await stampedPdf(desk, `${desk.stem}.pdf`, stamp));
  },
  'a signed PDF': (desk) => {
    const { shop, stem } = desk;
    const stamp = honestStamp(desk, days.stamped);
    return alone(`${stem}.pdf`, shop.signedPdf(days.written, stamp), stamp);
  },
  'a text in CAdES': (desk) => attachedSignature(desk, desk.stem + desk.prng.pick(['.p7m', '.sig', ''])),
  'a text with a detached signature': (desk) => {
    const { shop, stem } = desk;
    const stamp = honestStamp(desk, days.stamped);
    const document = alone(`${stem}.txt`, shop.text(days.written), stamp);
    const signature = shop.signature(document.contents, stamp);
    return { ...document, files: { ...document.files, [`${document.path}.p7s`]: signature } };
  },
  'a stamped ZIP file': (desk) =>
    withToken(desk, `${desk.stem}.zip`, zipped({ 'invoice.txt': desk.shop.text(days.written) })),
  'a text and its token in a ZIP file': (desk) => {
    const packed = withToken(desk, 'invoice.txt', desk.shop.text(days.written), { place: 'invoice.txt.tsr' });
    const archive = `${desk.stem}.zip`;
    return { ...packed, path: `${archive}/${packed.path}`, files: { [archive]: zipped(packed.files) } };
  },
  'a PDF with validation data under a false name': async (desk) => ({
    ...(await pdfWithData(desk, `${desk.stem}.tmp`)),
    hasFalseName: true,
  }),
  'CAdES under a false name': (desk) => ({
    ...attachedSignature(desk, `${desk.stem}.tmp`),
    hasFalseName: true,
  }),
  'an edited text': (desk) => edited(textWithToken(desk), desk.shop.text(days.theft)),
  'a text that was edited and stamped again': (desk) => {
    const document = edited(textWithToken(desk), desk.shop.text(days.theft));
    return withFurtherToken(desk, document, document.contents, days.forged);
  },
  'a text that was overwritten with an older one': (desk) =>
    edited(textWithToken(desk), desk.shop.text(days.written)),
  'a stamped PDF with a new amount': async (desk) =>
    withNewAmount(await stampedPdf(desk, `${desk.stem}.pdf`)),
  'a PDF with a token, a new amount and a new token': (desk) => {
    const document = withNewAmount(pdfWithToken(desk));
    return withFurtherToken(desk, document, document.contents, days.forged);
  },
} satisfies Record<string, (desk: Desk) => OwnDocument | Promise<OwnDocument>>;

export type OwnKind = keyof typeof ownDocuments;
