/** Builds an audit log with records that this program does not know, as a later release would write it. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encode, type CborObject } from '#base/cbor.js';
import { ArchivedLog } from './archived-log.js';

/** Writes a record that no known version allows. */
export function addStrangeRecord({ tsa: { cluster } }: ArchivedLog, fields: CborObject = {}): void {
  const { leaves, now: time, index, random } = cluster;
  leaves.push(
    encode({
      v: 1,
      type: 'stopOrder',
      ret: 'permanent',
      time,
      index,
      node: 'n1',
      rnd: random.bytes(16),
      ...fields,
    }),
  );
}

/** Ends the log with a raise beyond this program's version, and one record after it. @param forged replaces fields of the raise */
export function newerLog(
  forged: CborObject = {},
  log = new ArchivedLog(SUPPORTED_VERSION).audit(1),
): ArchivedLog {
  const version = SUPPORTED_VERSION + 1;
  const { statement, signature, signer, algorithm } = log.tsa.signed({ command: 'raiseVersion', version });
  addStrangeRecord(log, {
    type: 'versionRaised',
    version,
    statement,
    signature,
    signer,
    algorithm,
    ...forged,
  });
  addStrangeRecord(log);
  return log;
}
