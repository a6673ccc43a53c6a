/** The evidence of a moment, fetched and judged like `taactl cert get --at`. */

import { freeTextIn } from '../../auditor/evidence/free-text.js';
import { clusterSource, evidenceOfMoment } from '../../auditor/evidence/source.js';
import { nodeVerifier } from '../../base/crypto.js';
import { readInstant } from '../../files/written-instant.js';
import type { Connection } from '../../client/connection.js';
import { builtinLeapTable } from '../../time/leap-table.js';
import { labelOf, parseTypedMoment, utcMomentOf } from '../../verify/answer/leap-seconds.js';
import { describeAnchors } from '../../verify/answer/anchor-messages.js';
import { describeMoment } from '../../verify/answer/messages.js';
import { trustOfGenesis, type VerifiedBundle } from '../../verify/certificate/bundle.js';
import { verifyGenesis } from '../../verify/genesis.js';
import { judgeAnchors, readAnchorsFile } from '../../verify/moment/anchors.js';
import { judgeMoment } from '../../verify/moment/index.js';
import { jsonHandler, Refusal, fileHandler, type RequestFields, type Handler } from '../route.js';
import * as api from '../view/tsas/evidence-api.js';
import { clientOf } from '../../client/devices.js';

type Roots = readonly Uint8Array[] | null;

/**
 * @param genesis the genesis that the user trusts; null to use a node's
 * @param roots those of the outside services that the user trusts; null to say nothing of anchors
 */
export const evidenceRoutes = (genesis: Uint8Array | null, roots: Roots): readonly Handler[] => [
  jsonHandler(api.evidence, (query, { connection }) => evidenceOf(query, connection, genesis, roots)),
  fileHandler(api.anchorsFile, async (query, { connection }) => {
    const { source, when, fileName } = await readMomentQuery(query, connection);
    const bytes = roots && (await source.anchors((await source.momentFiles(when)).bracket, roots));
    if (bytes === null) throw new Refusal('NOT_FOUND', 'no outside time-stamp covers these audits yet');
    return { name: `${fileName}.anchors`, bytes };
  }),
  fileHandler(api.evidenceFile, async (query, { connection }) => {
    const { source, question, when, fileName } = await readMomentQuery(query, connection);
    return { name: `${fileName}.bracket`, bytes: (await evidenceOfMoment(source, question, when)).bracket };
  }),
  fileHandler(api.supplementFile, async (query, { connection }) => {
    const { source, when, fileName } = await readMomentQuery(query, connection);
    const { supplement } = await source.momentFiles(when);
    if (supplement === null) throw new Refusal('NOT_FOUND', 'this moment needs no supplement');
    return { name: `${fileName}.supplement`, bytes: supplement };
  }),
  fileHandler(api.doubtsFile, async (query, { connection }) => {
    const { source, fileName } = await readMomentQuery(query, connection);
    const doubts = await source.doubts();
    if (!doubts.ok) throw new Refusal('NOT_FOUND', doubts.message);
    return { name: `${fileName}.doubts`, bytes: doubts.file };
  }),
];

async function readMomentQuery(query: RequestFields<api.Moment>, connection: Connection) {
  const question = parseTypedMoment(query.text('at'), (text) => readInstant(text, builtinLeapTable));
  const when = utcMomentOf(question.atUtc, question.isLeapSecond);
  const source = clusterSource(connection, await clientOf(connection, query.text('device')));
  const label = labelOf(when);
  // All files have one name, so that `taactl cert verify` finds the others beside the bracket.
  return {
    source,
    question,
    when,
    label,
    fileName: `${source.name}-${label.slice(0, 19).replaceAll(':', '')}Z`,
  };
}

const tones = { good: 'good', doubt: 'warn', bad: 'bad', plain: 'quiet' } as const;

/** @throws Refusal if what the node gave does not verify */
async function evidenceOf(
  query: RequestFields<api.Moment>,
  connection: Connection,
  own: Uint8Array | null,
  roots: Roots,
): Promise<api.Evidence> {
  const { source, question, when, label } = await readMomentQuery(query, connection);
  const { name } = source;
  const { bracket, supplement, files, fetched, inLog, genesisFile } = await evidenceOfMoment(
    source,
    question,
    when,
  );
  const { genesis } = verifyGenesis(own ?? genesisFile, nodeVerifier);
  const judged = judgeMoment(files, question, trustOfGenesis(genesis), nodeVerifier, inLog);
  if (!judged.ok)
    throw 'messageJa' in judged
      ? new Refusal('MALFORMED_MESSAGE', judged.message)
      : new Refusal('PROOF_INVALID', `the evidence does not verify: ${judged.message}`);
  const { tone, title, scope, lines } = describeMoment(judged, name);
  const anchors = roots && (await source.anchors(bracket, roots));
  const outside = roots
    ? describeAnchors(judgeAnchors(judged, (anchors && readAnchorsFile(anchors)) ?? [], roots))
    : [];
  return {
    name,
    moment: label,
    laboratory: genesis.lab,
    isOwnGenesis: own !== null,
    answer: judged.answer,
    tone: tones[tone],
    title,
    scope,
    lines: [...lines, ...outside].map(({ label, text, tone = 'plain' }) => ({
      label,
      text,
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

const auditIn = ({
  statement: { sequence, measuredAt, auditor, result },
}: VerifiedBundle): api.EvidenceAudit => ({
  sequence,
  label: measuredAt.utc,
  node: auditor.node,
  found: { low: Number(result.low), high: Number(result.high) },
});
