/** The evidence of one device, from a running cluster or from a copied data directory. `taactl cert get` and the console use it. */

import { nodeVerifier } from '../base/crypto.js';
import type { Connection } from '../operator/connection.js';
import { nameOf } from '../operator/device-name.js';
import { LogReader } from '../operator/log-reader.js';
import { OwnLog } from '../operator/own-log.js';
import { decodeBracket, encodeBracket } from '../verify/bracket.js';
import { trustOfGenesis, type BundleTrust } from '../verify/certificate-bundle.js';
import { verifyGenesis } from '../verify/genesis.js';
import { judgeMoment, type Asked, type Question } from '../verify/moment.js';
import { bracketFromLog } from './bracket-from-log.js';
import type { DirectoryLog } from './directory-log.js';
import { receiptFromLog, receiptOf } from './receipt-from-log.js';

/** A cluster of before state machine version 7 has no doubts file, and `message` says so. */
export type FetchedDoubts =
  { readonly ok: true; readonly file: Uint8Array } | { readonly ok: false; readonly message: string };

const noDoubtsFile = (): Promise<FetchedDoubts> =>
  Promise.resolve({ ok: false, message: 'the nodes do not give one' });

export interface EvidenceSource {
  /** Of the device, in the register. */
  readonly name: string;
  readonly receipt: (sequence: number) => Promise<Uint8Array>;
  readonly bracket: (when: Question['when']) => Promise<Uint8Array>;
  readonly doubts: () => Promise<FetchedDoubts>;
  readonly genesisFile: () => Promise<Uint8Array>;
}

interface Device {
  readonly device: string;
  readonly identity: string;
}

export function clusterSource(
  connection: Connection,
  client: Device & { readonly lastSequence: string },
): EvidenceSource {
  const { device, lastSequence } = client;
  const reader = connection.isOfSubscriber ? new OwnLog(connection, device) : new LogReader(connection);
  return {
    name: nameOf(client),
    receipt: (sequence) => receiptOf(reader, device, sequence),
    bracket: (when) => bracketFromLog(reader, device, when, Number(lastSequence)),
    doubts: noDoubtsFile,
    genesisFile: async () => new Uint8Array((await connection.call('GetGenesis', {})).value.genesis),
  };
}

export const directorySource = (
  log: DirectoryLog & { readonly genesisFile: Uint8Array },
  client: Device,
): EvidenceSource => ({
  name: nameOf(client),
  receipt: (sequence) => receiptFromLog(log, client.device, sequence),
  bracket: (when) => bracketFromLog(log, client.device, when),
  doubts: noDoubtsFile,
  genesisFile: () => Promise.resolve(log.genesisFile),
});

export interface MomentEvidence {
  readonly name: string;
  readonly bracket: Uint8Array;
  readonly doubts: FetchedDoubts;
  /** Both, as `judgeMoment` takes them. */
  readonly files: readonly Uint8Array[];
  /** As the source has it. */
  readonly genesisFile: Uint8Array;
}

/** @param when the time that `asked` names @throws RpcError; ProofError when what the node gave does not hold */
export async function evidenceOfMoment(
  source: EvidenceSource,
  asked: Asked,
  when: Question['when'],
): Promise<MomentEvidence> {
  const plain = await source.bracket(when);
  // After the bracket, so that it knows every compromise that the bracket shows.
  const doubts = await source.doubts();
  const genesisFile = await source.genesisFile();
  const trust = trustOfGenesis(verifyGenesis(genesisFile, nodeVerifier).genesis);
  const bracket = doubts.ok ? withDoubt(plain, doubts.file, asked, trust) : plain;
  return {
    name: source.name,
    bracket,
    doubts,
    files: doubts.ok ? [bracket, doubts.file] : [bracket],
    genesisFile,
  };
}

/**
 * The bracket with the doubts file in it if a doubt applies to what is asked, otherwise unchanged. Whoever is handed the bracket
 * alone then learns of the doubt, and a verifier that does not know doubts refuses it.
 */
export function withDoubt(
  bracket: Uint8Array,
  doubts: Uint8Array,
  asked: Asked,
  trust: BundleTrust,
): Uint8Array {
  const judged = judgeMoment([bracket, doubts], asked, trust, nodeVerifier);
  const applies = judged.ok && judged.doubts.standing.length > 0;
  return applies ? encodeBracket({ ...decodeBracket(bracket), doubts }) : bracket;
}
