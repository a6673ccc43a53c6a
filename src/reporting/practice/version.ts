/**
 * A published version of the TAA policy, stored as a document of the register. The register entry lists the newest version first, then that
 * version's HTML page; each version names the previous version. A version holds both the source and the text with the variables filled in,
 * so that no later program can change the wording.
 */

import { languages } from '#state-machine/subscribers/details.js';
import { encode } from '#base/cbor.js';
import { asText, decodeMap, isMap, orNull, type CborReader } from '#base/cbor-reader.js';
import type { Day } from '#state-machine/register/entry.js';
import { faultsOf, fillPlaceholders, MAX_SOURCE_BYTES, readSource, variablesUsedBy } from './source.js';
import { variables, type PracticeTerms } from './terms.js';
import type { Language } from '#base/language.js';

export interface PracticeText {
  readonly language: Language;
  /** The text as it was written, with placeholders. */
  readonly source: string;
  /** The text with the placeholders filled in. */
  readonly text: string;
}

/** One row of the revision history on every page. */
export interface Revision {
  readonly number: number;
  /** The day, in Japanese time, from which the version is in force. */
  readonly from: Day;
  /** What changed, in the operator's words. */
  readonly summary: string;
}

export interface PracticeVersion extends Revision {
  /** The public address of the version's page. */
  readonly url: string;
  readonly texts: readonly PracticeText[];
  /** The values that it states, by name. */
  readonly stated: ReadonlyMap<string, string>;
  /** Newest first. */
  readonly earlier: readonly Revision[];
}

export interface RegisteredVersion extends PracticeVersion {
  /** The document hashes of this version's page and of the previous version. */
  readonly page: Uint8Array;
  readonly before: Uint8Array | null;
}

export const MAX_SUMMARY = 500;
export const MAX_URL = 2_000;
const MAX_VERSIONS = 10_000;

/** @param sources the texts, which must have no faults */
export function nextVersion(
  last: PracticeVersion | null,
  revision: Pick<PracticeVersion, 'from' | 'summary' | 'url'>,
  sources: readonly Omit<PracticeText, 'text'>[],
  terms: PracticeTerms,
): PracticeVersion {
  const names = sources.flatMap(({ source }) => variablesUsedBy(readSource(source)));
  return {
    ...revision,
    number: (last?.number ?? 0) + 1,
    texts: sources.map((one) => ({ ...one, text: fillPlaceholders(one.source, terms, one.language) })),
    stated: new Map(names.map((name) => [name, variables[name].value(terms)])),
    earlier: last === null ? [] : [revisionOf(last), ...last.earlier],
  };
}

const revisionOf = ({ number, from, summary }: Revision): Revision => ({ number, from, summary });

/** Whether every language has all items. */
export const isComplete = ({ texts }: PracticeVersion): boolean =>
  texts.length > 0 && texts.every(({ source }) => faultsOf(readSource(source)).length === 0);

/**
 * Whether a text shows the SHA-256 of the genesis file, as releases up to 0.12 filled it in. Its readers would compare that value with the
 * fingerprint that the verifiers show.
 */
export function statesFileHash({ texts, stated }: PracticeVersion): boolean {
  const fileHash = stated.get('genesis');
  return fileHash !== undefined && texts.some(({ text }) => text.includes(fileHash));
}

export const encodeVersion = (version: RegisteredVersion): Uint8Array =>
  encode({
    v: 1,
    ...version,
    texts: version.texts.map((text) => ({ ...text })),
    stated: new Map(version.stated),
    earlier: version.earlier.map((revision) => ({ ...revision })),
  });

const readRevision = (reader: CborReader): Revision => ({
  number: reader.uint('number'),
  from: reader.uint('from'),
  summary: reader.text('summary', { max: MAX_SUMMARY }),
});

const readText = (reader: CborReader): PracticeText => ({
  language: reader.oneOf('language', languages),
  source: reader.text('source', { max: MAX_SOURCE_BYTES }),
  text: reader.text('text', { max: 4 * MAX_SOURCE_BYTES }),
});

function readVersion(reader: CborReader): RegisteredVersion {
  reader.version(1);
  const stated = reader.value('stated');
  return {
    ...readRevision(reader),
    url: reader.text('url', { max: MAX_URL }),
    texts: reader.maps('texts', readText, languages.length),
    stated: new Map(
      [...(isMap(stated) ? stated : [])].map(([name, value]) => [name, asText(value, {}, 'stated')]),
    ),
    earlier: reader.maps('earlier', readRevision, MAX_VERSIONS),
    page: reader.bytes('page', { length: 32 }),
    before: reader.value('before') === null ? null : reader.bytes('before', { length: 32 }),
  };
}

/** Null for any other document. */
export const decodeVersion = (bytes: Uint8Array): RegisteredVersion | null =>
  orNull(() => decodeMap(bytes, 'version', readVersion, { maxBytes: 20_000_000, maxDepth: 4 }));
