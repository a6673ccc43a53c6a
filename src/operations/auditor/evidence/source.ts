/**
 * Fetches the evidence about a moment from a running cluster or from a copy of its log, for `taactl check`, `taactl cert get` and the console.
 * One *source* object fetches the evidence of one device. If devices share the token's key, `evidenceOfMoment` asks the source of each device.
 */

import { orNull } from '#base/cbor-reader.js';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { constantContentKey, remembering } from '#base/caches/remember.js';
import type { TaiNs } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { decodeDoubtsFile, verifyDoubts } from '#evidence/doubts/file.js';
import { addsToDoubts } from '#evidence/doubts/histories.js';
import { readDoubtRootRecord } from '#evidence/doubts/lists.js';
import { verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { cannotProveCurrent } from '#evidence/messages/sentences/covered.js';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import {
  momentJudge,
  queryOfToken,
  readMomentQuery,
  type Asked,
  type FromLog,
  type JudgedMoment,
  type MomentJudge,
  type MomentQuery,
  type MomentRefusal,
} from '#evidence/moment/index.js';
import { decodeSupplement, encodeSupplement, MAX_SUPPLEMENT_LISTS } from '#evidence/moment/supplement.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { Connection } from '../../cluster-client/connection.js';
import { fetchDoubtsFile, listDoubts } from '../../cluster-client/doubts.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { ListAnchors } from './lists/anchored-lists.js';
import { anchorsFileFromLog } from './anchors.js';
import { BracketBuilder, type BracketOptions, type MomentFiles } from './bracket.js';
import { cachedLog } from './cached-log.js';
import { deviceLog } from './device-log.js';
import { doubtsFileFromLog, doubtsFromLog } from './doubts-from-log.js';
import { ReadAhead } from './read-ahead.js';
import { receiptFromLog, receiptOf } from './receipt.js';
import { isIndexAwaited } from './gaps.js';
import { scanning, WHOLE_LOG } from '../scanning.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import type { Log } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Client } from '../../cluster-client/messages.js';
import { fetchClients } from '../../cluster-client/answers.js';

/** Without an index, a log is searched for doubts only if it can be read in about a minute. */
const MAX_SEARCHED_LEAVES = 500_000;

export type FetchedDoubts =
  | { readonly ok: true; readonly file: Uint8Array }
  /** `error` is set if the call failed, for example without a quorum. The other evidence is still useful. */
  | {
      readonly ok: false;
      readonly message: string;
      readonly error?: RpcError;
      /** What a node knows whose state may be old. Its file could lack a doubt, so nobody gets that file. */
      readonly known?: readonly Doubt[];
    };

function failedCall(error: unknown): FetchedDoubts {
  if (!(error instanceof RpcError)) throw error;
  return { ok: false, message: `The node gave no doubts file: ${error.message}`, error };
}

async function currentDoubtsFile(connection: Connection, device: string): Promise<FetchedDoubts> {
  const fetched = await fetchDoubtsFile(connection, device).catch(failedCall);
  if (connection.possiblyOld === null) return fetched;
  const message = `The node ${cannotProveCurrent(connection.possiblyOld.node).en}.`;
  const known = (await listDoubts(connection))?.doubts;
  return { ok: false, message, error: new RpcError('NO_QUORUM', message), ...(known && { known }) };
}

export interface EvidenceSource {
  readonly device: string;
  /** The registered name of the device. */
  readonly name: string;
  readonly receipt: (sequence: number) => Promise<Uint8Array>;
  readonly momentFiles: (when: MomentQuery['when'], options?: BracketOptions) => Promise<MomentFiles>;
  /** Names the tokens that will be asked about next, so that the source can search for their lists together. */
  readonly expect?: (tokens: readonly TimeStampToken[]) => void;
  /** Makes later brackets follow the log as it is now. Absent for a copy of the log, which does not grow. */
  readonly catchUp?: () => void;
  /** The same source for another device; null if the caller may not read its evidence. */
  readonly ofDevice: (device: string) => Promise<EvidenceSource | null>;
  readonly doubts: () => Promise<FetchedDoubts>;
  /** The anchors file; null if no outside time-stamp under these roots covers an audit of the bracket. */
  readonly anchors: (bracket: Uint8Array, roots: readonly Uint8Array[]) => Promise<Uint8Array | null>;
  readonly listFile: (token: TimeStampToken) => Promise<Uint8Array>;
  readonly listAnchors: ListAnchors;
  /** The log of a cluster with its coverage statements. Null for a subscriber, who cannot read them, and for a copy, which has no index. */
  readonly indexedLog: Log | null;
  /** Null for a subscriber, who cannot read the records that cause doubts. */
  readonly wholeLog: Log | null;
  readonly genesisFile: () => Promise<Uint8Array>;
  /** Present for a copy of the log, whose evidence grows old. */
  readonly isCopy?: true;
}

interface Device {
  readonly device: string;
  readonly identity: string;
}

/** Its brackets are all of the log as it was at the first of them, until `catchUp` is called. */
export function clusterSource(connection: Connection, client: Client): EvidenceSource {
  const { device, lastSequence } = client;
  const reader = openLog(connection, device);
  const log = cachedLog(connection, device);
  const first = new BracketBuilder(deviceLog(log, device), device);
  let builder = first;
  const fetchFiles: EvidenceSource['momentFiles'] = (when, options) =>
    builder.momentFiles(when, { ...options, lastSequence: Number(lastSequence) });
  let ahead = new ReadAhead<MomentFiles>();
  return {
    device,
    name: nameOf(client),
    receipt: (sequence) => receiptOf(connection, device, sequence),
    momentFiles: (when, options) =>
      options?.token
        ? ahead.read(options.token, (token) => fetchFiles(queryOfToken(token).when, { ...options, token }))
        : fetchFiles(when, options),
    expect: (tokens) => {
      log.expect(tokens);
      builder.lists.expect(tokens);
      ahead.expect(tokens);
    },
    catchUp: () => {
      builder = new BracketBuilder(deviceLog(cachedLog(connection, device), device), device);
      ahead = new ReadAhead();
    },
    ofDevice: async (id) => {
      const other = (await fetchClients(connection)).find((one) => one.device === id);
      return other === undefined ? null : clusterSource(connection, other);
    },
    doubts: () => currentDoubtsFile(connection, device),
    anchors: (bracket, roots) => anchorsFileFromLog(reader, bracket, roots),
    listFile: (token) => first.lists.fileOf(token),
    listAnchors: new ListAnchors(log),
    indexedLog: reader.isPartial ? null : log,
    wholeLog: reader.isPartial ? null : reader,
    genesisFile: async () => (await connection.call('GetGenesis', {})).value.genesis,
  };
}

export function directorySource(
  log: Parameters<typeof doubtsFileFromLog>[0] & {
    readonly genesisFile: Uint8Array;
    readonly devices?: readonly Device[];
  },
  client: Device,
): EvidenceSource {
  const builder = new BracketBuilder(log, client.device);
  return {
    device: client.device,
    name: nameOf(client),
    receipt: (sequence) => receiptFromLog(log, client.device, sequence),
    momentFiles: (when, options) => builder.momentFiles(when, options),
    expect: (tokens) => builder.lists.expect(tokens),
    ofDevice: (device) =>
      Promise.resolve(
        directorySource(
          log,
          log.devices?.find((one) => one.device === device) ?? { device, identity: device },
        ),
      ),
    doubts: () => doubtsFileFromLog(log, client.device),
    anchors: (bracket, roots) => anchorsFileFromLog(log, bracket, roots),
    listFile: (token) => builder.lists.fileOf(token),
    listAnchors: new ListAnchors(log),
    indexedLog: null,
    wholeLog: log,
    isCopy: true,
    genesisFile: () => Promise.resolve(log.genesisFile),
  };
}

export interface CurrentDoubts {
  readonly fetched: FetchedDoubts;
  /** What the log shows, if there is no complete doubts file and the log can be searched. */
  readonly inLog: readonly Doubt[];
  /** Why the log was not searched: the nodes are still building their index. */
  readonly indexRefusal?: RpcError;
}

function isCompleteDoubtsFile(bytes: Uint8Array): boolean {
  const file = orNull(() => decodeDoubtsFile(bytes));
  return file !== null && readDoubtRootRecord(file.record.leaf)?.complete === true;
}

/**
 * Falls back to the log: a cluster that cannot prove its doubts yet still has their causes on record, and the answer must not ignore them.
 */
export async function currentDoubts(
  source: EvidenceSource,
  { members }: Genesis,
  isComplete = isCompleteDoubtsFile,
): Promise<CurrentDoubts> {
  const { wholeLog } = source;
  const fetched = await source.doubts();
  if (!fetched.ok && fetched.known !== undefined) return { fetched, inLog: fetched.known };
  if ((fetched.ok && isComplete(fetched.file)) || wholeLog === null) return { fetched, inLog: [] };
  const size = await wholeLog.size();
  const isShort = size <= MAX_SEARCHED_LEAVES;
  // Without them, the answer says that doubts are missing.
  const unsearched = { fetched, inLog: [] };
  if (wholeLog.isStored && !isShort) return unsearched;
  try {
    const found = await doubtsFromLog(scanning(wholeLog, isShort ? WHOLE_LOG : 0), size, members);
    return { fetched, inLog: found.doubts() };
  } catch (error) {
    if (!isShort && isIndexAwaited(error)) return { ...unsearched, indexRefusal: error };
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return unsearched;
    throw error;
  }
}

/**
 * Whether the doubts file already held is more complete than one just fetched. The fetched file may come from an old copy of the log, a
 * lagging node, or a cluster that lost a doubt in a recovery. False for a file of another device or cluster.
 */
export function knowsMore(held: Uint8Array, fetched: Uint8Array, genesisFile: Uint8Array): boolean {
  const trust = trustOfGenesis(verifyGenesis(genesisFile, nodeVerifier).genesis);
  const old = verifyDoubts(held, trust, nodeVerifier);
  const now = verifyDoubts(fetched, trust, nodeVerifier);
  return old.ok && (!now.ok || (old.device === now.device && addsToDoubts([old], now)));
}

export interface DeviceEvidence extends CurrentDoubts, MomentFiles {
  readonly source: EvidenceSource;
  /** The answer from these files alone; null if they do not verify. */
  readonly judged: JudgedMoment | null;
}

export interface MomentEvidence extends DeviceEvidence {
  /** For a token, the other devices of the group. */
  readonly others: readonly DeviceEvidence[];
  /** The files of all devices, as `judgeFetchedMoment` takes them. */
  readonly files: readonly Uint8Array[];
  /** Gives these files the weight of a search of the log, which they lose once they are saved. */
  readonly fromLog: FromLog;
  /** The answer from all these files, without `inLog`; null if they do not verify. */
  readonly joint: JudgedMoment | null;
  /** The genesis as the source supplied it. */
  readonly genesisFile: Uint8Array;
}

/** The work that the questions of one run share, such as all tokens of one `taactl check`. */
export interface SharedJudging {
  readonly verifier: SignatureVerifier;
  /** Verifies a genesis file, and gives a judge that trusts this genesis alone. */
  readonly under: (genesisFile: Uint8Array) => { readonly genesis: Genesis; readonly judge: MomentJudge };
  readonly isComplete: (doubtsFile: Uint8Array) => boolean;
}

/** The hosts of a pair have a doubts file each, and a folder may have tokens of several TSAs. */
const MAX_DOUBTS_FILES = 16;

/** @param now the reader's present time, against which the evidence in a copy of the log ages; absent for a running cluster */
export function sharedJudging(verifier: SignatureVerifier = nodeVerifier, now?: TaiNs): SharedJudging {
  const under = (genesisFile: Uint8Array) => {
    const { genesis } = verifyGenesis(genesisFile, verifier);
    return { genesis, judge: momentJudge(trustOfGenesis(genesis), verifier, now) };
  };
  return {
    verifier,
    under: remembering(under, constantContentKey, 1),
    isComplete: remembering(isCompleteDoubtsFile, constantContentKey, MAX_DOUBTS_FILES),
  };
}

/**
 * @param asked a caller that has read the token gives its query, so that the token is not read again
 * @param when the time that `asked` names
 * @throws RpcError; ProofError if the node's answer does not verify
 */
export async function evidenceOfMoment(
  source: EvidenceSource,
  asked: Asked | MomentQuery,
  when: MomentQuery['when'],
  { verifier, under, isComplete }: SharedJudging = sharedJudging(),
): Promise<MomentEvidence> {
  const genesisFile = await source.genesisFile();
  const { genesis, judge } = under(genesisFile);
  const query = 'when' in asked ? asked : readMomentQuery(asked);
  const judgeAll = (files: readonly Uint8Array[]) =>
    'ok' in query ? query : judge(files, { ...query, fromLog: { files } });
  const fetchOnce = async (from: EvidenceSource): Promise<DeviceEvidence> => {
    const files = await from.momentFiles(when, { token: 'ok' in query ? null : query.token, verifier });
    // Fetched after the bracket, so that the doubts file covers every compromise that the bracket shows.
    const { fetched, inLog, indexRefusal } = await currentDoubts(from, genesis, isComplete);
    // The index may show a doubt that the file lacks.
    if (indexRefusal !== undefined) throw indexRefusal;
    const judged = judgeAll(filesOf({ ...files, fetched }));
    const bracket = fetched.ok ? embedDoubts(files.bracket, fetched.file, judged) : files.bracket;
    return { source: from, ...files, bracket, fetched, inLog, judged: judged.ok ? judged : null };
  };
  const fetch = async (from: EvidenceSource): Promise<DeviceEvidence> => {
    const first = await fetchOnce(from);
    if (from.catchUp === undefined || !hasLogMovedOn(first)) return first;
    from.catchUp();
    return fetchOnce(from);
  };
  const own = await fetch(source);
  const others: DeviceEvidence[] = [];
  // A recorded token needs only the device whose list holds it, but older verifiers need the whole group.
  const groupOf = ({ judged }: DeviceEvidence): readonly string[] =>
    judged?.signer == null ? [] : [...judged.group.map(({ device }) => device), ...judged.partners];
  const group = new Set(groupOf(own));
  for (const device of group) {
    const next = device === source.device ? null : await source.ofDevice(device);
    if (next === null) continue;
    const other = await fetch(next);
    others.push(other);
    for (const member of groupOf(other)) group.add(member);
  }
  const joint = group.size === 0 ? own.judged : judgeAll([own, ...others].flatMap(filesOf));
  const [first = own, ...rest] = [own, ...others].map((one) =>
    joint?.ok === true && isOverruled(one, joint) ? withUnitsInSupplement(one) : one,
  );
  const files = [first, ...rest].flatMap(filesOf);
  return {
    ...first,
    others: rest,
    files,
    fromLog: { files },
    joint: joint?.ok === true ? joint : null,
    genesisFile,
  };
}

/**
 * Whether the bracket is too old for a no, and the log now has a checkpoint that is new enough. A cluster whose only TSA is stopped records
 * nothing for minutes, but it records a root of the doubts when their file is fetched.
 */
function hasLogMovedOn({ judged }: DeviceEvidence): boolean {
  const own = judged?.group.find(({ device }) => device === judged.device)?.judged ?? judged;
  return own?.askAgainAt !== undefined && (own.doubts.asOf ?? 0n) >= own.askAgainAt;
}

/**
 * Whether only a rule that older verifiers lack stands against a yes: the group, a removed unit, a record that is missing or is another
 * device's, or a stop just after the token.
 */
function isOverruled({ source, supplement }: DeviceEvidence, joint: JudgedMoment): boolean {
  if (joint.group.length === 0 && joint.device !== source.device) return !joint.covered;
  const { covered, clock, issuing, signer, moment } =
    joint.group.find(({ device }) => device === source.device)?.judged ?? joint;
  if (joint.covered || signer === null || !clock.vouched) return false;
  if (joint.record?.recorded === false) return true;
  const isStoppedAfter = !issuing.permitted && (issuing.restriction?.from ?? 0n) > moment.latest;
  return covered || isStoppedAfter || (!signer.registered && supplement !== null);
}

/** An older verifier would say yes to this bracket. Without the units it cannot. */
function withUnitsInSupplement(files: DeviceEvidence): DeviceEvidence {
  const { units, ...bracket } = decodeBracket(files.bracket);
  const supplement = files.supplement
    ? decodeSupplement(files.supplement)
    : { ...bracket, receipts: [], records: [], units: [] };
  // A receipt says whose supplement it is.
  const receipts = supplement.receipts.length > 0 ? supplement.receipts : bracket.receipts.slice(0, 1);
  const lists = [units ?? [], supplement.units].flat().slice(0, MAX_SUPPLEMENT_LISTS);
  return {
    ...files,
    bracket: encodeBracket({ ...bracket, units: null }),
    supplement: encodeSupplement({ ...supplement, receipts, units: lists }),
  };
}

const filesOf = ({
  bracket,
  supplement,
  tokens,
  fetched,
}: MomentFiles & Pick<CurrentDoubts, 'fetched'>): readonly Uint8Array[] =>
  [bracket, fetched.ok ? fetched.file : null, supplement, tokens].filter((file) => file !== null);

/**
 * Embeds the doubts file in the bracket if a doubt applies to the query. A recipient of the bracket alone then learns of the doubt, and a
 * verifier that does not support doubts refuses the bracket.
 */
export const embedDoubts = (
  bracket: Uint8Array,
  doubts: Uint8Array,
  judged: JudgedMoment | MomentRefusal,
): Uint8Array =>
  judged.ok && judged.doubts.inForce.length > 0
    ? encodeBracket({ ...decodeBracket(bracket), doubts })
    : bracket;
