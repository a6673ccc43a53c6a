/**
 * What suppliers send to a clerk, and what the clerk can get from CAs. Each delivery knows by its making which
 * answer is right for its document, and which mistakes a clerk can make with each of its files.
 */

import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DAY_S } from '#base/time/types.js';
import { AUTHORITY, Holder, UNIT, type Revoked } from '../../../evidence/openssl-ca.js';
import { StampingTsa } from '../../entry/stamping-tsa.js';

export interface Item {
  /** `enclosure` is whatever else a dishonest sender puts beside the document. */
  readonly part: 'document' | 'token' | 'proof' | 'root' | 'certificate' | 'crl' | 'enclosure';
  /** `STEM` stands for the name of the document without its ending. */
  readonly name: string;
  readonly bytes: Uint8Array;
  /** The name of the CA or TSA whose certificate or CRL it is. */
  readonly of?: string;
  /** What the clerk gives in its place, by the name of the mistake. Null is nothing. */
  readonly mistakes: Readonly<Record<string, Pick<Item, 'part' | 'bytes'> | null>>;
}

export interface Delivery {
  readonly title: string;
  /** `rejected` is any answer but a Yes or a Valid without a warning. */
  readonly rightAnswer: 'yes' | 'valid' | 'rejected';
  readonly items: readonly Item[];
}

export interface World {
  readonly genesis: Uint8Array;
  readonly now: Date;
  readonly deliveries: readonly Delivery[];
}

const SOURCE = 'crlDistributionPoints=URI:http://ca.invalid/current.crl';

const certain = (part: Item['part'], name: string, bytes: Uint8Array): Item => ({
  part,
  name,
  bytes,
  mistakes: {},
});

const mistakable = (part: Item['part'], name: string, bytes: Uint8Array, wrong: Uint8Array): Item => ({
  part,
  name,
  bytes,
  mistakes: {
    forgotten: null,
    wrong: { part, bytes: wrong },
    damaged: { part, bytes: bytes.subarray(0, bytes.length >> 1) },
  },
});

const invoice = (text: string): Item => certain('document', 'STEM.txt', bytesOf(text));

export async function createWorld(): Promise<World> {
  const tsa = new StampingTsa();
  const audited = await auditedDeliveries(tsa);
  const seconds = Math.floor(tsa.now.getTime() / 1000);
  const strayToken = audited[0]?.items.find(({ part }) => part === 'token')?.bytes as Uint8Array;
  const deliveries = [...audited, ...unauditedDeliveries(seconds, strayToken)];
  return { genesis: tsa.genesis, now: tsa.now, deliveries };
}

async function auditedDeliveries(tsa: StampingTsa): Promise<readonly Delivery[]> {
  const texts = ['first', 'second', 'original', 'old version', 'new version'];
  const tokens = texts.map((text) => tsa.stamp(bytesOf(text)));
  const pdf = await tsa.stampPdf();
  tokens.push(tsa.token);
  tsa.settle();
  const stamps: { readonly token: Uint8Array; readonly proof: Uint8Array }[] = [];
  for (const token of tokens) {
    tsa.token = token;
    stamps.push({ token, proof: await tsa.proof() });
  }
  type Stamp = (typeof stamps)[number];
  const [first, second, original, old, renewed, ofPdf] = stamps as [Stamp, Stamp, Stamp, Stamp, Stamp, Stamp];
  const token = (name: string, own: Stamp, other: Stamp) => mistakable('token', name, own.token, other.token);
  const proof = (name: string, own: Stamp, other: Stamp) => mistakable('proof', name, own.proof, other.proof);
  return [
    {
      title: 'an audited text',
      rightAnswer: 'yes',
      items: [invoice('first'), token('STEM.txt.tsr', first, second), proof('STEM.txt.proof', first, second)],
    },
    {
      title: 'a second audited text',
      rightAnswer: 'yes',
      items: [
        invoice('second'),
        token('STEM.txt.tsr', second, first),
        proof('STEM.txt.proof', second, first),
      ],
    },
    {
      title: 'an audited PDF',
      rightAnswer: 'yes',
      items: [certain('document', 'STEM.pdf', pdf), proof('STEM.pdf.proof', ofPdf, first)],
    },
    {
      title: 'an edited text',
      rightAnswer: 'rejected',
      items: [
        invoice('edited'),
        token('STEM.txt.tsr', original, first),
        proof('STEM.txt.proof', original, first),
      ],
    },
    {
      title: 'a text that was edited and stamped again',
      rightAnswer: 'rejected',
      items: [
        invoice('new version'),
        certain('token', 'STEM.txt.tsr', old.token),
        token('STEM.txt.tst', renewed, first),
        proof('STEM.txt.proof', renewed, first),
      ],
    },
  ];
}

/** A CA or a TSA, with the files that it publishes. */
class Party {
  readonly name: string;
  readonly holder: Holder;

  constructor(name: string, issuer: Party | null = null, extensions: readonly string[] = AUTHORITY) {
    this.name = name;
    this.holder = new Holder(name, issuer?.holder, { extensions: [...extensions, SOURCE] });
  }

  crlAt(now: number, revoked: readonly Revoked[] = []): Uint8Array {
    return this.holder.crl({ from: now - DAY_S, until: now + DAY_S, revoked });
  }
}

function unauditedDeliveries(now: number, strayToken: Uint8Array): readonly Delivery[] {
  const stranger = new Party('Stranger');
  const strangersCrl = stranger.crlAt(now);
  const strangersUnit = new Party('TSA of the stranger', stranger, UNIT);
  const root = ({ name, holder: { certificate } }: Party): Item => {
    const item = mistakable('root', 'root.cer', certificate, stranger.holder.certificate);
    const misplaced = { part: 'certificate', bytes: certificate } as const;
    return { ...item, of: name, mistakes: { ...item.mistakes, misplaced } };
  };
  const certificate = (file: string, { name, holder }: Party): Item => ({
    ...mistakable('certificate', file, holder.certificate, strangersUnit.holder.certificate),
    of: name,
  });
  const crl = (file: string, ca: Party, revoked: readonly Revoked[] = []): Item => {
    const item = mistakable('crl', file, ca.crlAt(now, revoked), strangersCrl);
    const ended = { part: 'crl', bytes: ca.crlAt(now - 5 * DAY_S) } as const;
    return { ...item, of: ca.name, mistakes: { ...item.mistakes, ended } };
  };
  const stamped = (text: string, unit: Party, ...carried: readonly Party[]): readonly Item[] => {
    const holders = carried.map(({ holder }) => holder);
    const token = unit.holder.stamp(now - 30 * DAY_S, sha256(bytesOf(text)), holders);
    return [invoice(text), mistakable('token', 'STEM.txt.tsr', token, strayToken)];
  };
  /** The forger makes a CA of this name, and encloses its root and its CRL. */
  const forged = (name: string): readonly Item[] => {
    const ca = new Party(name);
    const unit = new Party('Small TSA', ca, UNIT);
    return [
      ...stamped(`forged under ${name}`, unit, unit, ca),
      certain('enclosure', 'root.cer', ca.holder.certificate),
      certain('enclosure', 'ca.crl', ca.crlAt(now)),
    ];
  };

  const small = new Party('Small CA');
  const smallUnit = new Party('Small TSA', small, UNIT);
  const stolenUnit = new Party('Stolen TSA', small, UNIT);
  const theft = { holder: stolenUnit.holder, at: now - 3 * DAY_S, reason: 'keyCompromise' };
  const ofSmallCa = [root(small), crl('ca.crl', small, [theft])];
  const large = new Party('Large root');
  const issuing = new Party('Issuing CA', large);
  const largeUnit = new Party('Large TSA', issuing, UNIT);
  return [
    {
      title: 'an unaudited text',
      rightAnswer: 'valid',
      items: [...stamped('unaudited', smallUnit, smallUnit), ...ofSmallCa],
    },
    {
      title: 'an unaudited text whose token has no certificates',
      rightAnswer: 'valid',
      items: [
        ...stamped('bare', largeUnit),
        root(large),
        certificate('tsa.cer', largeUnit),
        certificate('ca.cer', issuing),
        crl('root.crl', large),
        crl('ca.crl', issuing),
      ],
    },
    {
      title: 'a forgery with a stolen key',
      rightAnswer: 'rejected',
      items: [...stamped('backdated', stolenUnit, stolenUnit, small), ...ofSmallCa],
    },
    {
      title: 'a forgery under the name of a real CA',
      rightAnswer: 'rejected',
      items: [...forged(small.name), ...ofSmallCa],
    },
    { title: 'a forgery under an invented CA', rightAnswer: 'rejected', items: forged('Invented CA') },
  ];
}
