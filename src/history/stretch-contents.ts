/** The first part of a stored stretch: where it lies, and what its other parts refer to. */

import { encode } from '../base/cbor.js';
import { asText, decodeMap, type CborReader } from '../base/cbor-reader.js';
import { durNs } from '../time/types.js';
import { verdicts } from '../verify/certificate/statement-facts.js';
import type { InCommon, Terms } from './audit-table.js';
import type { Period } from './stretch.js';

export interface Contents extends InCommon {
  readonly first: number;
  readonly end: number;
  /** RFC 6962 leaf hash of its last leaf: it was made from this log. */
  readonly lastHash: Uint8Array;
  readonly measured: Period | null;
  /** ./mentions.ts */
  readonly mentions: string;
  /** In the order of their parts. */
  readonly devices: readonly string[];
}

const VERSION = 5;
/** No id has it. The ids stand in one text: a question reads those of hundreds of stretches. */
const BETWEEN = '\n';

export const encodeContents = ({ terms, measured, devices, ...contents }: Contents): Uint8Array =>
  encode({
    v: VERSION,
    ...contents,
    devices: devices.map((device) => `${device}${BETWEEN}`).join(''),
    measured: measured && { ...measured },
    terms: terms.map((each) => ({ ...each })),
  });

/** @throws CborError for other bytes, and for those of another version */
export const decodeContents = (encoded: Uint8Array): Contents =>
  decodeMap(encoded, 'contents', (reader) => {
    reader.version(VERSION);
    return {
      first: reader.uint('first'),
      end: reader.uint('end'),
      lastHash: reader.bytes('lastHash', { length: 32 }),
      measured: reader.value('measured') === null ? null : reader.map('measured', readPeriod),
      mentions: reader.text('mentions'),
      devices: reader.text('devices').split(BETWEEN).slice(0, -1),
      terms: reader.maps('terms', readTerms),
      endings: reader.array('endings', (reason, path) => asText(reason, {}, path)),
    };
  });

const readPeriod = (reader: CborReader): Period => ({ from: reader.int64('from'), to: reader.int64('to') });

const readTerms = (reader: CborReader): Terms => ({
  node: reader.text('node'),
  taiMinusUtc: reader.int('taiMinusUtc'),
  verdict: reader.oneOf('verdict', verdicts),
  reason: reader.text('reason'),
  limit: durNs(reader.int64('limit')),
  interval: durNs(reader.int64('interval')),
  lease: durNs(reader.int64('lease')),
  certificateLife: durNs(reader.int64('certificateLife')),
  policyVersion: reader.uint('policyVersion'),
  hasFound: reader.bool('hasFound'),
});
