/** Turns a verification outcome into text: the answer first, then the evidence for it. */

import { hexOf } from '#base/bytes.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { VerifiedBundle } from '#evidence/certificate/bundle.js';
import { recoveryLine } from '#evidence/certificate/messages.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import {
  instant,
  bidiIsolate,
  joinSentences,
  length,
  laboratoryCaveat,
  bilingual,
  untranslated,
  type Presentation,
  type Bilingual,
  type Section,
} from '#evidence/answer/text.js';
import { describeOutsideEvidence } from '#evidence/answer/anchor-messages.js';
import { methodLine } from '#evidence/answer/token-audit-messages.js';
import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import { leapTableOf } from '#evidence/answer/leap-seconds.js';
import type { Refusal } from '#evidence/answer/refusal-messages.js';
import {
  describeCertificate,
  describeMoment,
  describeRefusal,
  type AnswerWords,
} from '#evidence/answer/messages.js';
import { asSentences, explainAnswer } from '#evidence/answer/reason.js';
import { inHolderTerms } from '../documents/holder-terms.js';
import { outcomes } from '../documents/outcomes.js';
import {
  aboutAttachments,
  askToCompare,
  comparisonLines,
  describeAttachedCertificate,
  onlyAttachmentIsGenuine,
  withoutGreen,
  type Envelope,
} from '../documents/printed-messages.js';
import {
  chooseNextStep,
  nextStepOfCertificate,
  type NextStep,
  type StepFacts,
} from '#evidence/answer/next-step.js';
import { verdictOfMoment, withoutPassedDate } from '#evidence/answer/token-verdict.js';
import { shownAnswer } from '#evidence/answer/plain-yes.js';
import { headwords, timeText, warned } from '../documents/table.js';
import { isCovered } from '../documents/rows.js';
import { stolenKey } from '../documents/warnings.js';
import type { InputProblem, NoAnswer, VerifyOutcome } from './examination.js';
import { aboutFiles, stepText } from './banner/advice.js';
import { inputProblemMessages } from './input-messages.js';
import { fingerprintLabel } from './page-messages.js';
import { statusAnswer } from './status-messages.js';
import type { TrustedGenesis } from './trust.js';

export function answerOf(finding: VerifyOutcome, now: TaiNs): Presentation {
  switch (finding.is) {
    case 'lacking':
    case 'refused':
      return presentNoAnswer(finding);
    case 'unopened':
      return {
        tone: 'doubt',
        title: bilingual('The attached certificate cannot be read', '添付の時刻差証明書を読み取れません'),
        lead: asSentences(finding.fault.reason),
        sections: [],
      };
    case 'attachedCertificate':
      return withoutTicks(
        withTaa(
          withStep(attachedAnswer(finding), nextStepOfCertificate(finding.judged), null),
          finding.trusted,
        ),
      );
    case 'documents':
      return {
        tone: 'plain',
        title: bilingual('Checking …', '検証しています…'),
        lead: untranslated(''),
        sections: [],
      };
    case 'token':
      return withoutDocument(
        withTaa(withStepFor(tokenAnswer(finding, now), finding.verdict, now), finding.trusted),
      );
    case 'status':
      return withTaa(statusAnswer(finding.status, now), finding.trusted);
    case 'certificate':
      return withTaa(
        withStep(certificateAnswer(finding.judged), nextStepOfCertificate(finding.judged), null),
        finding.trusted,
      );
    case 'moment': {
      const answer = withTaa(
        withStepFor(momentAnswer(finding), verdictOfMoment(finding.judged), now),
        finding.trusted,
      );
      return finding.isOfToken ? withoutDocument(answer) : answer;
    }
  }
}

/** The lead begins with the files that are the cause. */
export function presentNoAnswer(outcome: NoAnswer): Presentation {
  const shown = outcome.is === 'refused' ? refusalOf(outcome) : problemOf(outcome.lack);
  const { files = [] } = outcome;
  if (files.length === 0) return shown;
  const lead = outcome.is === 'refused' ? stepAfterRefusal(outcome) : shown.lead;
  return { ...shown, lead: aboutFiles(files, lead) };
}

const stepAfterRefusal = ({ codes }: Refusal): Bilingual =>
  codes.some((code) => code === 'OTHER_GENESIS')
    ? bilingual(
        'Compare the fingerprint that you typed with the published one. If the two agree, remove this file, and get the genesis from the TAA.',
        '入力した識別値を、TAA の公表値と照合してください。入力に誤りがなければ、このファイルを外し、ジェネシスを TAA から入手してください。',
      )
    : bilingual(
        'Remove this file, and get it again from its sender or from the TAA.',
        'このファイルを外し、提供者か TAA から入手し直してください。',
      );

function problemOf(problem: InputProblem): Presentation {
  const [title, lead] = inputProblemMessages[problem];
  return { tone: 'plain', title, lead, sections: [] };
}

export function refusalOf(refusal: Refusal & { readonly attachedTo?: Envelope }): Presentation {
  const { codes, message } = refusal;
  const words = describeRefusal(refusal);
  const { tone, title, scope } = refusal.attachedTo ? aboutAttachments(words, refusal.attachedTo) : words;
  const detail = {
    label: bilingual('In detail', '詳細（英語）'),
    text: untranslated(bidiIsolate(message)),
    exact: codes.join(' '),
  };
  return {
    tone,
    title,
    lead: scope ?? untranslated(''),
    sections: [{ heading: bilingual('For an expert', '専門家向けの情報'), lines: [detail] }],
  };
}

const fingerprintSources = {
  typedHash: bilingual('It is the one that you typed.', '入力された値と一致します。'),
  typedFileHash: bilingual(
    'The value that you typed is the SHA-256 of this genesis file, so the genesis is the one that you mean. The fingerprint leaves out the file’s signatures, and is:',
    '入力された値は、このジェネシスのファイル全体の SHA-256 と一致します。TAA の識別値は署名を除いた部分から求めるため、次の値になります。',
  ),
  page: bilingual('This page trusts this TAA only.', 'このページは、この TAA 専用です。'),
  pageOfSeveral: bilingual('This page trusts this TAA.', 'このページに登録されている TAA です。'),
} as const;

function trustSection({ genesis, hash, pinnedBy }: TrustedGenesis): Section {
  return {
    heading: bilingual('Where trust starts', '信頼の起点'),
    lines: [
      { label: untranslated('TAA'), text: untranslated(genesis.clusterId) },
      {
        label: fingerprintLabel,
        tone: 'good',
        text: fingerprintSources[pinnedBy],
        exact: hexOf(hash),
      },
    ],
  };
}

/** For a check of documents, whose report shows each fingerprint but does not say why the visitor typed another value. */
export const fileHashSections = (trusted: readonly TrustedGenesis[]): readonly Section[] =>
  trusted.filter(({ pinnedBy }) => pinnedBy === 'typedFileHash').map(trustSection);

/** Only a step that brings evidence is added. Without a document, there is no original to ask for. */
function withStep(answer: Presentation, step: NextStep, askAgainAt: TaiNs | null): Presentation {
  if (step === 'none' || step === 'askSender') return answer;
  return { ...answer, lead: joinSentences(answer.lead, stepText(step, askAgainAt)) };
}

/** @param verdict null without evidence */
const withStepFor = (answer: Presentation, verdict: StepFacts | null, now: TaiNs): Presentation =>
  withStep(answer, chooseNextStep(verdict ?? outcomes.noEvidence, now), verdict?.askAgainAt ?? null);

/** Says on which TAA the answer rests. */
const withTaa = (answer: Presentation, trusted: TrustedGenesis): Presentation => ({
  ...answer,
  lead: joinSentences(answer.lead, trusted.genesis.lab ? laboratoryCaveat : null),
  sections: [...answer.sections, trustSection(trusted)],
});

/** A good token says nothing about the document that the visitor holds, so its answer is never green. */
function withoutDocument(answer: Presentation): Presentation {
  const request = bilingual(
    'To learn whether a document is unchanged, add that document, with its proof file if it has one.',
    '文書が変更されていないことを確認するには、その文書を（証明ファイルがあれば、あわせて）追加してください。',
  );
  const title = bilingual('No document was checked', '文書は検証していません');
  if (answer.tone !== 'good') {
    const unchecked = bilingual(`${title.en}.`, `${title.ja}。`);
    return withoutTicks({ ...answer, lead: joinSentences(answer.lead, unchecked, request) });
  }
  const { en, ja } = joinSentences(answer.title, answer.lead);
  const lead = bilingual(
    `${request.en}\nFor the token alone: ${en}`,
    `${request.ja}\nトークンのみの判定：${ja}`,
  );
  return withoutTicks({ ...answer, tone: 'doubt', title, lead });
}

const verdictMessages = {
  pass: bilingual('the audit was passed', '判定は合格です'),
  fail: bilingual('the audit FAILED', '判定は不合格です'),
  inconclusive: bilingual('the audit decided nothing', '合否は判定できませんでした'),
} as const;

const toPresentation = (
  { tone, title, scope, lines }: AnswerWords,
  audits: readonly VerifiedBundle[],
): Presentation => ({
  tone,
  title,
  lead: scope ?? untranslated(''),
  sections: [{ heading: bilingual('The answer', '判定'), lines }, ...audits.map(auditSection)],
});

function certificateAnswer(judged: JudgedCertificate): Presentation {
  const shown = toPresentation(describeCertificate(judged), [judged.audit]);
  const hint = bilingual(
    'It proves one measurement. To ask about another moment, type it, or add a time-stamp token.',
    'この証明書が証明するのは、1 回の測定の結果です。別の時点について検証するには、時点を入力するか、タイムスタンプトークンを追加してください。',
  );
  return { ...shown, lead: joinSentences(shown.lead, hint) };
}

function attachedAnswer({
  judged,
  attachedTo,
}: Extract<VerifyOutcome, { is: 'attachedCertificate' }>): Presentation {
  const words = describeAttachedCertificate(judged, attachedTo);
  const answer = joinSentences(words.title, words.scope);
  const comparison = {
    heading: bilingual('Compare with the sheet', '書面との照合'),
    lines: comparisonLines(judged.audit.statement),
  };
  const audit = auditSection(judged.audit);
  const heading = bilingual('The attached certificate', '添付の時刻差証明書');
  const shown = {
    ...toPresentation(words, []),
    sections: [{ heading, lines: words.lines }, comparison, audit],
  };
  if (!judged.covered) return shown;
  if (judged.answer === 'provisional') return { ...shown, title: askToCompare, lead: answer };
  const lines = [{ label: bilingual('The answer', '判定'), text: answer }, ...words.lines];
  return {
    tone: words.tone,
    title: askToCompare,
    lead: onlyAttachmentIsGenuine(judged, attachedTo),
    sections: [comparison, { heading, lines }, audit],
  };
}

const withoutTicks = (answer: Presentation): Presentation => ({
  ...answer,
  tone: withoutGreen(answer.tone),
  sections: answer.sections.map(({ heading, lines }) => ({
    heading,
    lines: lines.map((line) => ({ ...line, tone: withoutGreen(line.tone ?? 'plain') })),
  })),
});

function tokenAnswer(
  { genTime, verdict }: Extract<VerifyOutcome, { is: 'token' }>,
  now: TaiNs,
): Presentation {
  const found = verdict === null ? outcomes.noEvidence : withoutPassedDate(verdict, now);
  const [tone, word] = headwords[shownAnswer(found.answer, verdict?.isConfirmed)];
  const reason = explainAnswer(found.answer, inHolderTerms(found.reason));
  const lines = [
    { label: bilingual('Time in the token', 'トークンに記載の時刻'), text: instant(genTime) },
    { label: untranslated('TSA'), text: untranslated(bidiIsolate(verdict?.tsa ?? '-')) },
    ...(verdict?.theftReportedAt !== undefined && isCovered(verdict.answer)
      ? [{ label: warned[1], tone: warned[0], text: asSentences(stolenKey(verdict.theftReportedAt).text) }]
      : []),
    ...(verdict?.knownAt == null
      ? []
      : [{ label: bilingual('As known on', '情報の基準時点'), text: timeText(verdict.knownAt) }]),
  ];
  return {
    tone,
    title: bilingual(`${word.en}: ${reason.en}`, `${word.ja}：${reason.ja}`),
    lead: untranslated(''),
    sections: [{ heading: bilingual('The answer', '判定'), lines }],
  };
}

function momentAnswer({
  judged,
  audit: given,
  outside,
}: Extract<VerifyOutcome, { is: 'moment' }>): Presentation {
  const words = describeMoment(judged);
  const { inForce, before, after } = judged;
  const audits = new Map(
    [given, inForce, before, after].filter((one) => one !== null).map((one) => [one.statement.sequence, one]),
  );
  return toPresentation(
    { ...words, lines: [...words.lines, ...describeOutsideEvidence(judged, outside).lines] },
    [...audits].sort(([a], [b]) => a - b).map(([, audit]) => audit),
  );
}

function auditSection({ statement, checkpoint, lines, recoveries }: VerifiedBundle): Section {
  const { sequence, audited, auditor, measuredAt, result, limits, source, validity, verdict } = statement;
  const leapTable = leapTableOf([statement]);
  const at = instant(taiNs((measuredAt.earliest + measuredAt.latest) / 2n), leapTable);
  const from = instant(validity.from.tai, leapTable);
  const to = instant(validity.to.tai, leapTable);
  const low = length(result.low, true);
  const high = length(result.high, true);
  const limit = length(limits.offset);
  const scale = bidiIsolate(source.name);
  const site = bidiIsolate(auditor.site);
  const signers = lines.plain.join(', ');
  const named = audited.distinguishedName === null ? '' : ` (${bidiIsolate(audited.distinguishedName)})`;
  return {
    heading: bilingual(`Audit ${sequence}`, `時刻監査 ${sequence}`),
    lines: [
      {
        label: bilingual('Device', '対象機器'),
        text: untranslated(`${bidiIsolate(audited.device)}${named}`),
      },
      {
        label: bilingual('Measured', '測定'),
        text: bilingual(
          `${at.en}, by node ${auditor.node} at ${site}.`,
          `${at.ja}、拠点 ${site} のノード ${auditor.node} が測定しました。`,
        ),
      },
      {
        label: bilingual('Result', '結果'),
        tone: verdict === 'pass' ? 'good' : 'bad',
        text: bilingual(
          `The clock of the TSA differed from ${scale} by between ${low} and ${high}. The limit is ±${limit}: ${verdictMessages[verdict].en}.`,
          `TSA の時計と ${scale} との時刻差は ${low} から ${high} の間でした。許容範囲は ±${limit} で、${verdictMessages[verdict].ja}。`,
        ),
      },
      ...(statement.tokenAudit ? [methodLine(statement.tokenAudit, statement.legs.tsaMinusTaa.samples)] : []),
      {
        label: bilingual('The clock that measured', '測定に使用した TAA 時計'),
        text: confirmationOf(statement),
      },
      {
        label: bilingual('Evidence', '証拠の有効期間'),
        text: bilingual(`From ${from.en} until ${to.en}.`, `${from.ja}から ${to.ja}まで。`),
      },
      {
        label: bilingual('Log', 'ログ'),
        text: bilingual(
          `It is among the ${checkpoint.size} records that these nodes have signed: ${signers}.`,
          `ノード ${signers} が署名した ${checkpoint.size} 件の記録に含まれています。`,
        ),
      },
      ...recoveries.map(recoveryLine),
    ],
  };
}

const confirmations = {
  reference: bilingual(
    'A later sample of the reference confirmed it.',
    'その後の基準時刻源のサンプルで確認されました。',
  ),
  peers: bilingual(
    'Two later rounds among the nodes confirmed it.',
    'その後 2 回のノード間の比較で確認されました。',
  ),
  agree: bilingual('A majority of the nodes agreed with it.', '過半数のノードと時刻が一致しました。'),
  disagree: bilingual('The other nodes disagreed with it.', 'ほかのノードと時刻が一致しませんでした。'),
  unknown: bilingual(
    'Too few other nodes answered to compare it.',
    '応答したノードが不足し、比較できませんでした。',
  ),
  unmonitored: bilingual('No monitor source was heard.', '監視用時刻源からの応答はありませんでした。'),
  none: bilingual(
    'No monitor source contradicted the reference.',
    '基準時刻源と矛盾する監視用時刻源はありませんでした。',
  ),
  suspected: bilingual(
    'A monitor source found the reference wrong.',
    '監視用時刻源の 1 つが、基準時刻源の誤りを示しました。',
  ),
  confirmed: bilingual(
    'The monitor sources found the reference wrong.',
    '複数の監視用時刻源が、基準時刻源の誤りを示しました。',
  ),
} as const;

const confirmationOf = ({ clock, confirmation }: TimeAuditStatement): Bilingual =>
  confirmation === null
    ? bilingual('What confirmed it is not stated.', '確認方法は記載されていません。')
    : joinSentences(
        confirmations[confirmation.by],
        confirmations[confirmation.peers],
        confirmations[clock.unmonitored ? 'unmonitored' : confirmation.anomaly],
      );
