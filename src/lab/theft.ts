/**
 * The laboratory's scenario of a stolen TSA key, with which a thief stamps a backdated invoice. The forged invoice is judged as
 * `taactl check` does, before and after the theft is reported, and is compared with a genuine invoice.
 */

import { join } from 'node:path';
import { readResponse } from '#agent/core/tokens.js';
import { shellQuote } from '#base/safe-text.js';
import { clusterSource } from '#operations/auditor/evidence/source.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { logGatherer } from '#operations/auditor/evidence/log-gatherer.js';
import { unitsInCluster } from '#operations/auditor/evidence/unit-directory.js';
import type { Narration } from '#console/view/lab/api.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { spkiOf } from '#platform/pki/signer.js';
import { planReport, submitSteps } from '#operations/procedures/key-compromise.js';
import { checkFolder } from '#verifier/documents/check.js';
import { openFolder } from '#verifier/documents/folder.js';
import { isCovered, type Shown } from '#evidence/moment/rules/answer.js';
import { shownResult, type RowAnswer } from '#verifier/documents/rows.js';
import { bytesSource } from '#verifier/documents/source.js';
import { headwords } from '#verifier/documents/output/table.js';
import type { Laboratory } from './laboratory.js';
import { answerTimeStampRequest } from './rfc3161/responder.js';
import { stampedPdf } from './rfc3161/sample-pdf.js';
import { waitForAudits, type SkipMonitor } from './skipped-time/time-skip.js';
import type { Bilingual } from '#base/language.js';

const wordOf = (answer: Shown<RowAnswer>): Bilingual => headwords[answer][1];

/** Has no timeout of its own. @throws the signal's reason, or Error if the TSA does not record its tokens */
export async function stealKey(lab: Laboratory, { tell, begin, signal }: SkipMonitor): Promise<Narration> {
  const { cluster, gate } = lab;
  const stolen = gate.unit;
  if (!(await gate.isRecording()))
    throw new Error('the TSA of this laboratory does not record its tokens; start a new laboratory');
  begin({ en: 'Stamping two invoices …', ja: '2 通の請求書にタイムスタンプを付与しています…' });
  const { genuine, posixNs } = await stampGenuine(lab, signal);
  const forged = await stampedPdf((request) => answerTimeStampRequest(request, stolen, posixNs), '', 90_000);
  if (forged === null) throw new Error('the forged invoice got no stamp');
  const paths: string[] = [];
  for (const [name, pdf] of Object.entries({ genuine, forged })) {
    const path = join(cluster.files.plan.directory, `${name}-invoice.pdf`);
    await writeFileAtomically(path, pdf, 0o644);
    paths.push(shellQuote(path));
  }
  const unreported = await answerFor(lab, forged);
  tell({
    en: `The TSA stamped an invoice for 10,000 yen. Then a thief used its key to stamp one for 90,000 yen, backdated to the same moment. Nobody knows of the theft yet, but the forged token is not on record. Its answer is “${wordOf(unreported).en}”.`,
    ja: `TSA が 10,000 円の請求書にタイムスタンプを付与しました。その後、鍵を盗んだ者が同じ時刻にさかのぼって、90,000 円の請求書にタイムスタンプを付与しました。盗難にはまだ誰も気づいていませんが、偽造トークンは記録にありません。判定は「${wordOf(unreported).ja}」です。`,
  });

  begin({ en: 'Replacing the key, and reporting the theft …', ja: '鍵を交換し、盗難を届け出ています…' });
  // The new key comes first, so that a laboratory that is stopped in between can start again.
  await gate.replaceUnit(() => waitForAudits(lab, signal));
  const key = { spki: spkiOf(stolen.key), certificate: stolen.certificate };
  const { steps } = await planReport(cluster.access, key, null, 'the laboratory shows a theft');
  await submitSteps(cluster.access, steps);
  lab.site.outdate();
  await waitForAudits(lab, signal);
  const ofGenuine = await answerFor(lab, genuine);
  const ofForged = await answerFor(lab, forged);
  const command = `taactl check ${paths.join(' ')}`;
  return {
    ending: isCovered(ofGenuine) && !isCovered(ofForged) && !isCovered(unreported) ? 'goesOn' : 'wrong',
    sentences: [
      {
        en: `The TSA got a new key, and the theft was reported. The forged invoice now gets “${wordOf(ofForged).en}”. The genuine one is on record, and gets “${wordOf(ofGenuine).en}”. See for yourself: ${command}`,
        ja: `TSA の鍵を交換し、盗難を届け出ました。偽造された請求書の判定は「${wordOf(ofForged).ja}」、記録のある本物の請求書の判定は「${wordOf(ofGenuine).ja}」です。次のコマンドで確認できます：${command}`,
      },
    ],
  };
}

/**
 * On a busy machine the gate may be closed for a moment, or an audit inconclusive.
 * @returns also the time in the token. By the time that the response arrives, the lease may have ended
 */
async function stampGenuine(
  lab: Laboratory,
  signal: AbortSignal,
): Promise<{ readonly genuine: Uint8Array; readonly posixNs: bigint }> {
  for (;;) {
    let posixNs = 0n;
    const genuine = await stampedPdf(async (request) => {
      const response = await lab.gate.ask(request, signal);
      const token = readResponse(response);
      if (token.kind === 'token') posixNs = token.from;
      return response;
    });
    await waitForAudits(lab, signal);
    if (genuine !== null && isCovered(await answerFor(lab, genuine))) return { genuine, posixNs };
  }
}

async function answerFor({ cluster, trust }: Laboratory, pdf: Uint8Array): Promise<Shown<RowAnswer>> {
  const connection = cluster.operator.forTask();
  const log = logGatherer(
    await unitsInCluster(cluster.access),
    (client) => clusterSource(connection, client),
    trust,
  );
  const askTaas: AskTaas = async (token) => answerToken([{ log: await log.gather(token) }]);
  const file = { name: 'invoice.pdf', open: () => Promise.resolve(bytesSource(pdf)) };
  const { value: checked } = await checkFolder(await openFolder([file]), askTaas, {}).next();
  return checked?.result ? shownResult(checked.result) : 'noStamp';
}
