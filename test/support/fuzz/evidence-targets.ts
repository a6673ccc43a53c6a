/** Defines fuzz targets for the parsers of evidence about a moment, which anybody may hand to a court: brackets and time-stamp tokens. */

import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import { decodeSupplement, encodeSupplement } from '#evidence/moment/supplement.js';
import { orNull } from '#base/cbor-reader.js';
import { bytesOf, concat, equalBytes } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import { bitString, DerReader, integer, sequence, Tag, utf8String } from '#base/der.js';
import { decodeEvidenceFile, encodeEvidenceFile, SALT_BYTES } from '#evidence/coverage/file.js';
import { decodeCoverageStatement, encodeCoverageStatement } from '#evidence/coverage/statement.js';
import { looksLikeToken } from '#evidence/file-kinds.js';
import {
  checkSignature,
  isTokenOf,
  readTimeStampToken,
  readToken,
  readUnitCertificate,
} from '#evidence/time-stamp-token.js';
import { decodeUnits } from '#evidence/moment/units.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import { nodeVerifier, trustOfGenesis, verifyGenesis, type TimeStampToken } from '#verifier/index.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { fixture } from '../evidence/fixtures.js';
import { inBer } from '../evidence/token-maker.js';
import { must, type FuzzTarget } from './target.js';
import { askPool } from '../evidence/asking.js';

const file = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(name)));

const bracketFiles: FuzzTarget = {
  name: 'bracket',
  corpus: [file('formats/bracket.cbor')],
  run: (input) => {
    try {
      const bracket = decodeBracket(input);
      must(bracket.receipts.length <= 2, 'at most two receipts');
      must(equalBytes(encodeBracket(bracket), input), 'one encoding');
      return bracket.units === null || decodeUnits(bracket.units.body) === null ? 'without units' : 'whole';
    } catch (error) {
      if (error instanceof CborError) return 'refused';
      throw error;
    }
  },
};

const supplements: FuzzTarget = {
  name: 'supplement',
  corpus: [file('formats/supplement.cbor')],
  run: (input) => {
    const supplement = orNull(() => decodeSupplement(input));
    must(supplement === null || equalBytes(encodeSupplement(supplement), input), 'one encoding');
    return supplement === null ? 'refused' : 'whole';
  },
};

const original = readTimeStampToken(file('tokens/rsa.tsr'));
const streamed = inBer(file('tokens/pss.tst'), 'indefinite');
const signers = [
  file('tokens/rsa.crt'),
  ...(readTimeStampToken(streamed)?.signer.certificates ?? []),
].flatMap((der) => readUnitCertificate(der) ?? []);

/** Both signers signed the same TSTInfo and nothing else. */
function runToken(input: Uint8Array): string {
  const token = readToken(input);
  if ('fault' in token) return token.fault === 'altered' ? 'altered' : 'refused';
  must(looksLikeToken(input), 'what is read is recognised');
  must(token.made.earliest <= token.made.latest, 'an interval');
  const signature = checkSignature(token, signers);
  if (!signers.some((signer) => isTokenOf(token, signer)))
    return typeof signature === 'string' ? signature : 'not judged';
  must(signature === 'sound', 'one opinion of the signature');
  must(isDeepStrictEqual({ ...token, signer: null }, { ...original, signer: null }), 'what was signed');
  return 'signed';
}

const tokens: FuzzTarget = {
  name: 'time-stamp-token',
  corpus: [file('tokens/rsa.tsr'), file('tokens/ec.tsr'), file('tokens/sha1.tsr')],
  run: runToken,
};

const response = DerReader.whole(file('tokens/rsa.tsr'), Tag.sequence);
response.any();
const bare = response.any().bytes;

const foreignTokens: FuzzTarget = {
  name: 'time-stamp-token-ber',
  corpus: [
    streamed,
    inBer(bare, 'indefinite'),
    concat([inBer(bare, 'padded'), new Uint8Array(40)]),
    sequence(sequence(integer(2), sequence(utf8String('no')), bitString(Uint8Array.of(0x80), 7))),
  ],
  // Damage to a text would mostly end at its decoding, so the damaged bytes are written as text afterwards.
  repair: (input, random) =>
    random.chance(0.7)
      ? input
      : bytesOf(Buffer.from(input).toString(random.pick(['hex', 'base64', 'base64url'] as const))),
  run: runToken,
};

const evidenceFile = file('formats/coverage/tsa.evidence');

const coverage: FuzzTarget = {
  name: 'coverage',
  corpus: [
    evidenceFile,
    ...decodeEvidenceFile(evidenceFile).days.map(({ statement }) => statement.leaf.slice(SALT_BYTES)),
  ],
  run: (input) => {
    const again =
      orNull(() => encodeEvidenceFile(decodeEvidenceFile(input))) ??
      orNull(() => encodeCoverageStatement(decodeCoverageStatement(input)));
    must(again === null || equalBytes(again, input), 'one encoding');
    return again === null ? 'refused' : 'whole';
  },
};

const proofTrust = trustOfGenesis(verifyGenesis(file('formats/proof/genesis.cbor'), nodeVerifier).genesis);
const recordedToken = readTimeStampToken(file('formats/proof/token.tst')) as TimeStampToken;
const proofVerifier = cachingVerifier(nodeVerifier);

const proofs: FuzzTarget = {
  name: 'proof',
  corpus: ['token.proof', 'hour.tokens', 'tsa.evidence'].map((name) => file(`formats/proof/${name}`)),
  run: (input) => {
    const pool = new PooledEvidence(proofTrust, proofVerifier, recordedToken.time);
    if (!pool.add(input).ok) return 'refused';
    must(askPool(pool, recordedToken)?.answer !== 'no', 'damage gives no No');
    return 'whole';
  },
};

export const evidenceTargets: readonly FuzzTarget[] = [
  proofs,
  coverage,
  bracketFiles,
  supplements,
  tokens,
  foreignTokens,
];
