/** The evidence of a moment, fetched and judged like `taactl cert get --at`. */

import { bracketFromLog } from '../../auditor/bracket-from-log.js';
import { nodeVerifier } from '../../base/crypto.js';
import { readInstant } from '../../files/written-instant.js';
import type { Connection } from '../../operator/connection.js';
import { nameOf } from '../../operator/device-name.js';
import { LogReader } from '../../operator/log-reader.js';
import { OwnLog } from '../../operator/own-log.js';
import { builtinLeapTable } from '../../time/leap-table.js';
import { trustOfGenesis, type VerifiedBundle } from '../../verify/certificate-bundle.js';
import { verifyGenesis } from '../../verify/genesis.js';
import { judgeMoment } from '../../verify/moment.js';
import { Refusal, type Given } from '../route.js';
import type { Evidence, EvidentAudit, Moment } from '../view/tsas/api.js';
import { clientOf } from './devices.js';
import { label } from './instants.js';

export async function bracketOf(asked: Given<Moment>, connection: Connection) {
  const at = readInstant(asked.text('at'), builtinLeapTable);
  const client = await clientOf(connection, asked.text('device'));
  const { device, lastSequence } = client;
  const moment = { earliest: at, latest: at };
  const reader = connection.isOfSubscriber ? new OwnLog(connection, device) : new LogReader(connection);
  return {
    name: nameOf(client),
    moment,
    bytes: await bracketFromLog(reader, device, moment, Number(lastSequence)),
  };
}

/**
 * @param own the genesis that the person trusts; null: that of a node
 * @throws Refusal if what the node gave does not verify
 */
export async function evidenceOf(
  asked: Given<Moment>,
  connection: Connection,
  own: Uint8Array | null,
): Promise<Evidence> {
  const { name, moment, bytes } = await bracketOf(asked, connection);
  const file = own ?? new Uint8Array((await connection.call('GetGenesis', {})).value.genesis);
  const { genesis } = verifyGenesis(file, nodeVerifier);
  const judged = judgeMoment([bytes], { atUtc: moment }, trustOfGenesis(genesis), nodeVerifier);
  if (!judged.ok) throw new Refusal('PROOF_INVALID', `the evidence does not verify: ${judged.message}`);
  const { clock, issuing } = judged;
  return {
    name,
    moment: label(moment.earliest),
    laboratory: genesis.lab,
    isOwnGenesis: own !== null,
    clock: { yes: clock.vouched, code: clock.vouched ? clock.by : clock.because },
    issuing: {
      yes: issuing.permitted,
      code: issuing.permitted ? (issuing.settled ? 'settled' : 'provisional') : issuing.because,
    },
    before: judged.before && auditIn(judged.before),
    after: judged.after && auditIn(judged.after),
  };
}

const auditIn = ({ statement: { sequence, measuredAt, auditor, result } }: VerifiedBundle): EvidentAudit => ({
  sequence,
  label: measuredAt.utc,
  node: auditor.node,
  found: { low: Number(result.low), high: Number(result.high) },
});
