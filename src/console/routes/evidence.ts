/** Fetches and verifies the evidence for a moment or a token, in the same way as `taactl cert get`. */

import { freeTextIn } from '#operations/auditor/evidence/free-text.js';
import {
  clusterSource,
  evidenceOfMoment,
  type EvidenceSource,
  type MomentEvidence,
} from '#operations/auditor/evidence/source.js';
import { unitsInCluster } from '#operations/auditor/evidence/unit-directory.js';
import { UnitHolders } from '#operations/auditor/evidence/unit-holders.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { bidiIsolate, bilingual, joinSentences } from '#evidence/messages/text.js';
import { nodeVerifier } from '#base/crypto.js';
import { readInstant } from '#platform/files/written-instant.js';
import type { ClusterAccess, Connection } from '#operations/cluster-client/connection.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { labelOf, parseTypedMoment, utcMomentOf } from '#evidence/moment/question/leap-seconds.js';
import { describeAnchors } from '#evidence/messages/details/anchor.js';
import { describeMoment, describeRefusal } from '#evidence/messages/answers.js';
import { trustOfGenesis, type VerifiedBundle } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { judgeAnchors, readAnchorsFile } from '#evidence/moment/anchors.js';
import {
  queryOfToken,
  readMomentQuery,
  type MomentQuery,
  type MomentRefusal,
} from '#evidence/moment/index.js';
import { proofPartsOf } from '#operations/auditor/evidence/proof-parts.js';
import { JUST_FETCHED } from '#evidence/age/present.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { judgeFetchedMoment } from '#evidence/proof/fetched-moment.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { jsonHandler, Refusal, fileHandler, type RequestFields, type Handler } from '../route.js';
import * as api from '../view/tsas/evidence-api.js';
import { clientOf } from '#operations/cluster-client/devices.js';
import { requireCurrent } from '#operations/cluster-client/possibly-old.js';

type Roots = readonly Uint8Array[] | null;

/**
 * @param genesis the genesis that the user trusts; null to use a node's
 * @param roots those of the outside services that the user trusts; null to say nothing of anchors
 */
export const evidenceRoutes = (genesis: Uint8Array | null, roots: Roots): readonly Handler[] => [
  jsonHandler(api.evidence, async (query, { connection }) => {
    const { source, question, when } = await readTimeQuery(query, connection);
    const found = await evidenceOfMoment(source, question, when);
    const result = await evidenceOf({ source, query: { when, token: null }, found }, genesis, roots);
    if ('ok' in result) throw new Refusal('MALFORMED_MESSAGE', result.message);
    return { ...result, moment: labelOf(when) };
  }),
  jsonHandler(api.tokenEvidence, async (fields, access) => {
    const { source, question } = await readTokenQuery(fields, access.connection);
    const query = readMomentQuery(question);
    const result =
      'ok' in query
        ? query
        : await evidenceOf(
            { source, query, found: await fetchOfMaker(source, query, access) },
            genesis,
            roots,
          );
    if ('ok' in result) return { name: source.name, refusal: describeRefusal(result).title };
    return { ...result, hasProofFile: access.connection.possiblyOld === null };
  }),
  fileHandler(api.proofFile, async (query, access) => {
    const { connection } = access;
    const { source, question } = await readTokenQuery(query, connection);
    const token = readToken(question.token);
    if ('fault' in token) throw new Refusal('MALFORMED_MESSAGE', token.en);
    const found = await fetchOfMaker(source, queryOfToken(token), access);
    const files = await proofPartsOf(found);
    requireCurrent(connection.possiblyOld, 'no proof file is made');
    return {
      name: `${found.source.name}-${token.genTime}.proof`,
      bytes: encodeProofFile([{ token, files }]),
    };
  }),
  fileHandler(api.anchorsFile, async (query, { connection }) => {
    const { source, when, fileName } = await readTimeQuery(query, connection);
    const bytes = roots && (await source.anchors((await source.momentFiles(when)).bracket, roots));
    if (bytes === null) throw new Refusal('NOT_FOUND', 'no outside time-stamp covers these audits yet');
    return { name: `${fileName}.anchors`, bytes };
  }),
  fileHandler(api.evidenceFile, async (query, { connection }) => {
    const { source, question, when, fileName } = await readTimeQuery(query, connection);
    return { name: `${fileName}.bracket`, bytes: (await evidenceOfMoment(source, question, when)).bracket };
  }),
  fileHandler(api.supplementFile, async (query, { connection }) => {
    const { source, when, fileName } = await readTimeQuery(query, connection);
    const { supplement } = await source.momentFiles(when);
    if (supplement === null) throw new Refusal('NOT_FOUND', 'this moment needs no supplement');
    return { name: `${fileName}.supplement`, bytes: supplement };
  }),
  fileHandler(api.doubtsFile, async (query, { connection }) => {
    const { source, fileName } = await readTimeQuery(query, connection);
    const doubts = await source.doubts();
    if (!doubts.ok) throw new Refusal('NOT_FOUND', doubts.message);
    return { name: `${fileName}.doubts`, bytes: doubts.file };
  }),
];

async function sourceOf(connection: Connection, device: string): Promise<EvidenceSource> {
  const client = await clientOf(connection, device);
  // This read shows an outage to the connection, so that no later read waits for a checkpoint that cannot come.
  await connection.call('GetCheckpoint', {});
  return clusterSource(connection, client);
}

async function readTimeQuery(query: RequestFields<api.Moment>, connection: Connection) {
  const question = parseTypedMoment(query.text('at'), (text) => readInstant(text, builtinLeapTable));
  const when = utcMomentOf(question.atUtc, question.isLeapSecond);
  const source = await sourceOf(connection, query.text('device'));
  const label = labelOf(when);
  // All files have one name, so that `taactl cert verify` finds the others beside the bracket.
  return {
    source,
    question,
    when,
    fileName: `${source.name}-${label.slice(0, 19).replaceAll(':', '')}Z`,
  };
}

async function readTokenQuery(query: RequestFields<api.Token>, connection: Connection) {
  const source = await sourceOf(connection, query.text('device'));
  return { source, question: { token: new Uint8Array(Buffer.from(query.text('token'), 'base64')) } };
}

/** The evidence of the page's device, or else of the device that `taactl check` would choose for the token. */
async function fetchOfMaker(
  source: EvidenceSource,
  query: MomentQuery,
  access: ClusterAccess,
): Promise<MomentEvidence> {
  const named = await evidenceOfMoment(source, query, query.when);
  if (query.token === null || named.joint?.isOfOtherDevice !== true) return named;
  const units = await unitsInCluster(access);
  const holders = new UnitHolders(units, (client) => clusterSource(access.connection, client));
  try {
    return (await holders.evidenceFor(query.token)) ?? named;
  } catch (error) {
    // Without the index, the page's device is all that can be asked.
    if (error instanceof EvidenceNotReady) return named;
    throw error;
  }
}

interface Inquiry {
  /** The device of the page. */
  readonly source: EvidenceSource;
  readonly query: MomentQuery;
  readonly found: MomentEvidence;
}

const answeredByAnother = (page: string, maker: string) =>
  bilingual(
    `This is not a token of ${bidiIsolate(page)}, so the answer is from the records of ${bidiIsolate(maker)}.`,
    `${bidiIsolate(page)} のトークンではないため、${bidiIsolate(maker)} の記録で判定しました。`,
  );

const tones = { good: 'good', doubt: 'warn', bad: 'bad', plain: 'quiet' } as const;

/** @returns the answer, or what is wrong with the question @throws Refusal if what the node gave does not verify */
async function evidenceOf(
  { source, query, found }: Inquiry,
  own: Uint8Array | null,
  roots: Roots,
): Promise<api.Evidence | MomentRefusal> {
  const { name } = source;
  const { bracket, supplement, files, fetched, fromLog, inLog, genesisFile } = found;
  const { genesis } = verifyGenesis(own ?? genesisFile, nodeVerifier);
  const judged = judgeFetchedMoment(
    files,
    { ...query, fromLog },
    { trust: trustOfGenesis(genesis), verifier: nodeVerifier, inLog, present: JUST_FETCHED },
  );
  if (!judged.ok) {
    if ('messageJa' in judged) return judged;
    throw new Refusal('PROOF_INVALID', `the evidence does not verify: ${judged.message}`);
  }
  const { tone, title, scope, lines } = describeMoment(judged, found.source.name);
  const isOfPage = found.source.device === source.device;
  const anchors = roots && (await found.source.anchors(bracket, roots));
  const outside = roots
    ? describeAnchors(judgeAnchors(judged, (anchors && readAnchorsFile(anchors)) ?? [], roots))
    : [];
  return {
    name,
    laboratory: genesis.lab,
    isOwnGenesis: own !== null,
    answer: judged.answer,
    tone: tones[tone],
    title: isOfPage ? title : joinSentences(title, answeredByAnother(name, found.source.name)),
    scope,
    lines: [...lines, ...outside].map(({ label, text, exact = null, tone = 'plain' }) => ({
      label,
      text,
      exact,
      tone: tones[tone],
    })),
    freeText: [...new Set(files.flatMap(freeTextIn).map(({ text }) => text))],
    hasSupplement: supplement !== null,
    hasDoubtsFile: fetched.ok,
    hasAnchorsFile: anchors !== null,
    before: judged.before && auditIn(judged.before),
    after: judged.after && auditIn(judged.after),
  };
}

const auditIn = ({ statement: { audited, sequence } }: VerifiedBundle): api.EvidenceAudit => ({
  device: audited.device,
  sequence,
});
