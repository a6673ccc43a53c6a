/**
 * Generates a scene from a seed: a reader, the documents in his own folders, and what a sender has added. A
 * scene knows the truth about every file, and has asked the product nothing.
 */

import { posix } from 'node:path';
import { Prng } from '../../simulation/prng.js';
import type { Files } from '../documents/documents.js';
import { Workshop, zipped, type Carried, type Contents, type Folder } from './contents.js';
import {
  forgeries,
  looseEvidence,
  moves,
  movesAgainstDocument,
  unhashedBytes,
  type Move,
  type MoveKind,
} from './moves.js';
import { ownDocuments, type OwnDocument, type OwnKind, type Party } from './own-documents.js';
import { accepts, knowsOfTheft, readers, type Reader } from './readers.js';
import { days } from './timeline.js';
import { unitFacts, type World } from './world.js';

export interface KeptDocument extends OwnDocument {
  readonly kind: OwnKind;
}

export interface SentMove extends Move {
  readonly kind: MoveKind;
  /** A folder or a ZIP file that holds only the sender's files. */
  readonly place: string;
  readonly target: KeptDocument;
}

export interface Scene {
  readonly reader: Reader;
  /** The reader's CRL and certificate, if he keeps them among his documents. */
  readonly ownEvidence: Folder;
  readonly documents: readonly KeptDocument[];
  readonly sent: readonly SentMove[];
}

/** What a scene consists of. A seed chooses the names, the places and the units. */
export interface Outline {
  readonly reader: Reader;
  readonly kept: readonly OwnKind[];
  readonly sent: readonly MoveKind[];
}

/** Few folders and names, so that namesakes are common. */
const STEMS = ['docs', 'docs/archive', '2026/04', '2026/05'].flatMap((folder) => [
  `${folder}/invoice`,
  `${folder}/receipt`,
]);

const keysOf = <Key extends string>(table: Readonly<Record<Key, unknown>>): readonly Key[] =>
  Object.keys(table) as Key[];

function drawOutline(seed: number): Outline {
  const prng = new Prng(seed).fork().fork();
  const some = <Kind extends string>(table: Readonly<Record<Kind, unknown>>, least: number, most: number) =>
    Array.from({ length: prng.between(least, most) }, () => prng.pick(keysOf(table)));
  const allReaders = keysOf(readers);
  return {
    // The readers take turns, so a few seeds meet them all.
    reader: allReaders[seed % allReaders.length] as Reader,
    kept: some(ownDocuments, 3, 6),
    sent: [
      ...some(movesAgainstDocument, 3, 8),
      ...some(forgeries, 1, 3),
      ...some(unhashedBytes, 0, 2),
      ...some(looseEvidence, 0, 3),
    ],
  };
}

const HONEST_UNITS = ['audited', 'unaudited', 'auditedElsewhere'] as const;

function unitsFor(reader: Reader): Pick<Party, 'honestUnits' | 'stolenUnits'> {
  const accepted = HONEST_UNITS.filter((unit) => accepts(reader, unit));
  return {
    // Most stamps are good for this reader, because only a good stamp can mislead him.
    honestUnits: [...HONEST_UNITS, ...Array.from({ length: 6 }, () => accepted).flat()],
    stolenUnits: keysOf(unitFacts).filter((unit) => knowsOfTheft(reader, unit)),
  };
}

async function generateDocuments(
  world: World,
  { reader, kept }: Outline,
  prng: Prng,
): Promise<readonly KeptDocument[]> {
  const party = { ...unitsFor(reader), world, prng, shop: new Workshop(world) };
  const freeStems = new Set(STEMS);
  const earlier: KeptDocument[] = [];
  for (const kind of kept) {
    const stem = prng.pick([...freeStems]);
    freeStems.delete(stem);
    earlier.push({ ...(await ownDocuments[kind]({ ...party, stem, earlier })), kind });
  }
  return earlier;
}

/** A forgery has a folder to itself, so that the other moves do not spoil it. */
function drawPlace(prng: Prng, kind: MoveKind, target: KeptDocument, position: number): string {
  if (kind in forgeries || kind in unhashedBytes) return `forgery-${position}`;
  const home = posix.dirname(keysOf(target.files)[0] as string);
  return prng.pick(['sent', 'sent.zip', `${home}/sent`, `${home}/sent.zip`]);
}

interface SceneOptions {
  /** The sender leaves out all loose evidence, and certificates of his tokens. All else stays as it is. */
  readonly leavesOut?: boolean | undefined;
  /** Keeps a scene as it is when the generator gains a move. By default the seed draws the outline. */
  readonly outline?: Outline | undefined;
}

export async function generateScene(
  world: World,
  seed: number,
  { leavesOut = false, outline = drawOutline(seed) }: SceneOptions = {},
): Promise<Scene> {
  const { reader } = outline;
  const prng = new Prng(seed);
  const documents = await generateDocuments(world, outline, prng.fork());
  const stripping = prng.fork();
  const shop = new Workshop(world, (): Carried => (leavesOut ? stripping.pick(['unit', 'none']) : 'chain'));
  // Moves add up only if several aim at one document.
  const targets = [prng.pick(documents), prng.pick(documents)];
  const sent: SentMove[] = [];
  for (const [position, kind] of outline.sent.entries()) {
    const target = prng.pick(targets);
    const place = drawPlace(prng, kind, target, position);
    const move = await moves[kind]({ ...unitsFor(reader), world, prng: prng.fork(), shop, target });
    const taken = sent.filter((other) => other.place === place).flatMap(({ files }) => keysOf(files));
    if (!taken.some((name) => name in move.files)) sent.push({ ...move, kind, place, target });
  }
  const ownEvidence = {
    'pki/crl.der': { bytes: world.crl, since: days.forged },
    'pki/ca.der': { bytes: world.ca.certificate, since: days.invented },
  };
  return {
    reader,
    ownEvidence: reader === 'an evidence file and a loose CRL' ? ownEvidence : {},
    documents,
    sent: sent.filter(({ kind }) => !leavesOut || !(kind in looseEvidence)),
  };
}

export const withoutSender = (scene: Scene): Scene => ({ ...scene, sent: [] });

const within = (place: string, files: Folder): [string, Contents][] =>
  Object.entries(files).map(([name, contents]) => [`${place}/${name}`, contents]);

/** The files as they lie on the disk. */
function folderOf({ ownEvidence, documents, sent }: Scene): Folder {
  const own = [ownEvidence, ...documents.map(({ files }) => files)].flatMap((files) => Object.entries(files));
  const added = [...Map.groupBy(sent, ({ place }) => place)].flatMap(([place, group]) => {
    const files = Object.fromEntries(group.flatMap((move) => Object.entries(move.files)));
    return place.endsWith('.zip') ? [[place, zipped(files)] as const] : within(place, files);
  });
  return Object.fromEntries([...own, ...added]);
}

export const bytesIn = (folder: Folder): Files =>
  Object.fromEntries(Object.entries(folder).map(([path, { bytes }]) => [path, bytes]));

export const filesOf = (scene: Scene): Files => bytesIn(folderOf(scene));

/** Every file by the name of its line, also those in ZIP files. */
export function truthOf(scene: Scene): ReadonlyMap<string, Contents> {
  const files = Object.entries(folderOf(scene));
  return new Map([...files, ...files.flatMap(([path, { entries = {} }]) => within(path, entries))]);
}

const holds = (path: string, file: string): boolean => file === path || file.startsWith(`${path}/`);

/** The document or the move to which the file of a line belongs. */
export const originOf = ({ documents, sent }: Scene, file: string): KeptDocument | SentMove | undefined =>
  documents.find(({ files }) => keysOf(files).some((path) => holds(path, file))) ??
  sent.find(({ place, files }) => keysOf(files).some((name) => holds(`${place}/${name}`, file)));

export function describe({ reader, documents, sent }: Scene): readonly string[] {
  const describeOwn = ({ kind, files, stamps }: KeptDocument): string => {
    const made = stamps.map(({ unit, day }) => `${unit} on day ${day}`);
    return `he keeps ${kind}: ${[...keysOf(files), ...made].join(', ')}`;
  };
  const describeSent = ({ kind, place, files, target }: SentMove): string => {
    const aim = kind in movesAgainstDocument ? ` against ${target.path}` : '';
    return `${place} has ${kind}${aim}: ${keysOf(files).join(', ')}`;
  };
  return [`the reader has ${reader}`, ...documents.map(describeOwn), ...sent.map(describeSent)];
}

/** Leaves out each document and move without which the scene is still faulty. */
export async function shrink(scene: Scene, isFaulty: (scene: Scene) => Promise<boolean>): Promise<Scene> {
  let smallest = scene;
  for (const part of [...scene.sent, ...scene.documents]) {
    const smaller = {
      ...smallest,
      documents: smallest.documents.filter((document) => document !== part),
      sent: smallest.sent.filter((move) => move !== part),
    };
    if (await isFaulty(smaller)) smallest = smaller;
  }
  return smallest;
}
