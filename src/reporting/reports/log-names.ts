/**
 * Looks up the names, and the further facts from the log (./core/background.ts), with which a monthly report is rendered. The names are
 * detached bodies, and may have been erased.
 */

import { decodeOrderStatement } from '#state-machine/orders/index.js';
import { decodeDetails } from '#state-machine/subscribers/details.js';
import { hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import type { CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { nameStolenUnits, unitsInLists } from '#evidence/doubts/unit-names.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { decodeUnits } from '#evidence/moment/units.js';
import { BackgroundLog, backgroundRecordTypes } from './core/background.js';
import type { MonthlyReport } from './core/format.js';
import type { ReportLog } from './derive.js';
import { findBackground } from './find-background.js';
import type { DeviceNames, ReportNames } from './rendering/names.js';
import type { Language } from '#base/language.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';

/** A detached body by its hash; null if it is not kept any more. */
export type ReadBody = (hash: Uint8Array) => Promise<Uint8Array | null>;

/** @param subjectOf returns a certificate's distinguished name in readable form */
export async function readReportNames(
  log: ReportLog,
  body: ReadBody,
  report: MonthlyReport,
  subjectOf: (certificate: Uint8Array) => string,
): Promise<{ readonly names: ReportNames; readonly language: Language }> {
  const reported = new Set(report.content.devices.map(({ device }) => device));
  const devices = new Map<string, DeviceNames>();
  let details: Uint8Array | null = null;
  const unitLists: (Uint8Array | null)[] = [];
  // The pages look up only the thefts that the report lists as those of units.
  const thefts: Pick<Doubt, 'id' | 'cause' | 'key'>[] = [];
  const backgroundLog = new BackgroundLog();
  const types = [...backgroundRecordTypes, 'units', 'subscriber', 'keyCompromised'];
  for await (const { index, leaf } of log.records(types, { leaf: 0 })) {
    const record = recordOf(leaf) ?? new Map();
    backgroundLog.add(index, record);
    const { type, device = '' } = commonOf(record);
    if (type === 'subscriber') {
      const fields = fieldsOf(type, record);
      if (fields.subscriber === report.subscriber) details = fields.details ?? null;
      continue;
    }
    const stolen = type === 'keyCompromised' ? fieldsOf(type, record).spki : undefined;
    if (stolen !== undefined) thefts.push({ id: index, cause: 'unitKey', key: sha256(stolen) });
    if (!reported.has(device) || (type !== 'registration' && type !== 'units')) continue;
    const known = devices.get(device) ?? { name: device, units: [] };
    const bytes = await bodyOf(body, record);
    if (type === 'registration') devices.set(device, { ...known, name: registeredNameIn(bytes) ?? device });
    else {
      unitLists.push(bytes);
      devices.set(device, { ...known, units: ((bytes && decodeUnits(bytes)) ?? []).map(subjectOf) });
    }
  }
  const subscriber = details === null ? null : decodeDetails((await body(details)) ?? new Uint8Array(0));
  const notes = new Map<string, string>();
  for (const { details: hash } of report.content.notes) {
    const text = await body(hash);
    if (text !== null) notes.set(hexOf(hash), new TextDecoder().decode(text));
  }
  const background = await findBackground(
    backgroundLog,
    log.firstRecords,
    report.subscriber,
    report.log.size,
  );
  const names = {
    issuer: report.cluster,
    subscriber: subscriber?.name ?? report.subscriber,
    devices,
    notes,
    stolenUnits: nameStolenUnits(thefts, unitsInLists(unitLists), subjectOf),
    background,
  };
  return { names, language: subscriber?.language ?? 'ja' };
}

/** The body of a registration or of units; null if the record has none, or it is erased. */
async function bodyOf(body: ReadBody, record: CborMap): Promise<Uint8Array | null> {
  const hash =
    commonOf(record).type === 'registration'
      ? fieldsOf('registration', record).statementHash
      : fieldsOf('units', record).details;
  return hash === undefined ? null : body(hash);
}

function registeredNameIn(statement: Uint8Array | null): string | null {
  const order = statement && orNull(() => decodeOrderStatement(statement).order);
  const identity = order !== null && 'identity' in order ? order.identity : null;
  return identity && identity.slice(identity.lastIndexOf('/') + 1);
}
