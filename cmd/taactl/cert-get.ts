/** `taactl cert get`: evidence of any age from the log: the certificate of one audit, or the bracket around a moment. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileKinds } from '../../src/files/named-file.js';
import type { TaiInterval } from '../../src/time/types.js';
import { hexOf } from '../../src/base/bytes.js';
import { nodeVerifier } from '../../src/base/crypto.js';
import { verifyGenesis } from '../../src/verify/genesis.js';
import type { Asked } from '../../src/verify/moment.js';
import { decodeReceipt } from '../../src/verify/receipt.js';
import { parseTimeStampToken } from '../../src/verify/time-stamp-token.js';
import { askedIn, judge } from './cert-verify.js';
import { deviceNamed, theDevice } from './devices.js';
import { usageError } from './outcome.js';
import {
  deviceId,
  printFields,
  resolveFlags,
  withConnection,
  type Connected,
  type GlobalFlags,
  type Session,
} from './settings.js';
import { readFileOf, readGenesisFile } from './trust.js';
import { command, needed, optional } from './options.js';

interface Wanted extends GlobalFlags {
  readonly device: string;
  readonly out: string;
  readonly dataDir?: string | undefined;
}

export const getCommand = command(
  'get <device> [sequence]',
  'fetch evidence of any age: the certificate of one audit with its receipt, or with --at or --token all about a moment',
  (sub) =>
    sub
      .positional('device', deviceId)
      .positional('sequence', { type: 'number', describe: 'number of the audit, from 1' })
      .option('at', optional('instead of an audit: the audits around this time, 2026-11-24T12:00:00Z'))
      .option(
        'token',
        optional('the same around the time at which this time-stamp token was made (RFC 3161)'),
      )
      .conflicts('at', 'token')
      .option('out', needed('writes OUT.receipt and OUT.p7m, or for a moment OUT.bracket'))
      .option('data-dir', optional('from a copied data directory, when no node runs any more')),
  async (flags, session) => {
    const { sequence } = flags;
    const asked = askedIn(flags);
    if ((sequence === undefined) === (asked === null))
      throw usageError('give the number of an audit, or --at TIME or --token FILE for all about a moment');
    if (asked !== null) await getBracket(flags, session, asked);
    else if (sequence !== undefined) await getReceipt(flags, session, sequence);
  },
);

function requireNew(names: readonly string[]): void {
  for (const name of names) if (existsSync(name)) throw usageError(`${name} exists; choose another --out`);
}

async function readerFor({ connection }: Connected, device: string) {
  const { LogReader } = await import('../../src/operator/log-reader.js');
  const { OwnLog } = await import('../../src/operator/own-log.js');
  return connection.isOfSubscriber ? new OwnLog(connection, device) : new LogReader(connection);
}

// ---- one audit -----------------------------------------------------------------------------------------------------

async function getReceipt(flags: Wanted, session: Session, sequence: number): Promise<void> {
  if (!Number.isSafeInteger(sequence) || sequence < 1) throw usageError('SEQUENCE is a whole number from 1');
  const names = { receipt: `${flags.out}.receipt`, certificate: `${flags.out}.p7m` };
  requireNew(Object.values(names));
  const receipt = await fetchReceipt(flags, session, sequence);
  const { writeTogether } = await import('../../src/operator/new-files.js');
  writeTogether([
    { file: names.receipt, contents: receipt },
    { file: names.certificate, contents: decodeReceipt(receipt).certificate },
  ]);
  printFields(session, flags, names);
}

async function fetchReceipt(flags: Wanted, session: Session, sequence: number): Promise<Uint8Array> {
  const { receiptFromLog, receiptOf } = await import('../../src/auditor/receipt-from-log.js');
  if (flags.dataDir !== undefined) {
    const { withDirectoryLog } = await import('../../src/auditor/directory-log.js');
    return withDirectoryLog(flags.dataDir, (log) =>
      receiptFromLog(log, theDevice(log.devices, flags.device).device, sequence),
    );
  }
  return withConnection(flags, session, async (connected) => {
    // Refused at once; the whole log would be read for a device that is not in it.
    const { device } = await deviceNamed(connected, flags.device);
    return receiptOf(await readerFor(connected, device), device, sequence);
  });
}

// ---- a moment ------------------------------------------------------------------------------------------------------

async function getBracket(flags: Wanted, session: Session, asked: Asked): Promise<void> {
  const name = `${flags.out}.bracket`;
  requireNew([name]);
  const moment = momentOf(asked);
  const given = resolveFlags(flags, session).genesis;
  const { bracket, genesis } = await fetchBracket(flags, session, moment);
  const { writeTogether } = await import('../../src/operator/new-files.js');
  writeTogether([{ file: name, contents: bracket }]);
  // Without one of your own, what is shown rests on the word of the node. The file can be judged again elsewhere.
  const trusted = given === undefined ? verifyGenesis(genesis, nodeVerifier) : readGenesisFile(given);
  const { genesis: own, hash } = trusted;
  judge(
    flags,
    session,
    [bracket],
    asked,
    { genesis: own, hash: hexOf(hash), isTheirs: given === undefined },
    [['bracket', name]],
  );
}

function momentOf(asked: Asked): TaiInterval {
  if ('atUtc' in asked) return asked.atUtc;
  if ('at' in asked) return asked.at;
  const token = parseTimeStampToken(asked.token);
  if (typeof token === 'string') throw usageError(`--token: ${token}`);
  return token.made;
}

async function fetchBracket(flags: Wanted, session: Session, moment: TaiInterval) {
  const { bracketFromLog } = await import('../../src/auditor/bracket-from-log.js');
  const { dataDir } = flags;
  if (dataDir !== undefined) {
    const { withDirectoryLog } = await import('../../src/auditor/directory-log.js');
    const bracket = await withDirectoryLog(dataDir, (log) =>
      bracketFromLog(log, theDevice(log.devices, flags.device).device, moment),
    );
    return { bracket, genesis: readFileOf('--data-dir', join(dataDir, 'genesis'), fileKinds.genesis) };
  }
  return withConnection(flags, session, async (connected) => {
    const { device, lastSequence } = await deviceNamed(connected, flags.device);
    const reader = await readerFor(connected, device);
    const { value } = await connected.connection.call('GetGenesis', {});
    return {
      bracket: await bracketFromLog(reader, device, moment, Number(lastSequence)),
      genesis: new Uint8Array(value.genesis),
    };
  });
}
