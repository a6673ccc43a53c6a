/** Turns a verification outcome into text: the answer first, then the evidence for it. */

import { hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import { chooseNextStep, type NextStep } from '#evidence/answer/next-step.js';
import {
  asSentence,
  bidiIsolate,
  joinSentences,
  laboratoryCaveat,
  bilingual,
  untranslated,
  type Presentation,
  type Bilingual,
  type Section,
} from '#evidence/messages/text.js';
import { describeOutsideEvidence } from '#evidence/messages/details/anchor.js';
import { summariseCertificate, type JudgedCertificate } from '#evidence/answer/certificate.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import type { Refusal } from '#evidence/reasons/reason.js';
import {
  describeCertificate,
  describeMoment,
  describeRefusal,
  type AnswerWords,
} from '#evidence/messages/answers.js';
import { outcomes } from '../documents/outcomes.js';
import {
  aboutAttachments,
  askToCompare,
  comparisonLines,
  describeAttachedCertificate,
  describePrintedFault,
  onlyAttachmentIsGenuine,
  withoutGreen,
  type Envelope,
} from '../documents/output/printed-messages.js';
import { pendingPublication, type StepAdvice } from '../examination/advice.js';
import { describeVerdict } from '../documents/output/verdict-words.js';
import { mayBeDocument, type InputProblem, type NoAnswer, type VerifyOutcome } from './outcome.js';
import { problemWords } from './banner/advice.js';
import { aboutFiles } from './banner/banner.js';
import { auditSection, listedAuditSection } from './audit-sections.js';
import { inputProblemMessages } from './input-messages.js';
import { fingerprintLabel } from './page-messages.js';
import { statusAnswer } from './status-messages.js';
import type { TrustedGenesis } from './trust.js';

/** Its `lead` has the grounds and the limits of the answer, which stand below the banner. */
export interface PageAnswer extends Presentation {
  /** The one limit that must stand in the banner, in one sentence. */
  readonly limit?: Bilingual;
  /** The step that brings further evidence. */
  readonly advice?: StepAdvice;
  /** What to do if no evidence is missing, in one sentence. */
  readonly hint?: Bilingual;
}

/** @param tsa the name of a certificate's TSA, if its evidence file is known */
export function presentAnswer(outcome: VerifyOutcome, now: TaiNs, tsa: string | null = null): PageAnswer {
  const answer = presentOutcome(outcome, now, tsa);
  const setAside = 'setAside' in outcome ? outcome.setAside : [];
  if (setAside.length === 0) return answer;
  const names = setAside.flatMap(({ name }) => name ?? []);
  const lead = joinSentences(answer.lead, aboutFiles(names, problemWords.evidenceNotNeeded));
  // A file of no known kind may be the visitor's document, and a green answer would seem to apply to it.
  return setAside.some(mayBeDocument) ? withoutTicks({ ...answer, lead }) : { ...answer, lead };
}

function presentOutcome(finding: VerifyOutcome, now: TaiNs, tsa: string | null): PageAnswer {
  switch (finding.is) {
    case 'lacking':
    case 'refused':
      return presentNoAnswer(finding);
    case 'unopened':
      return {
        tone: 'doubt',
        title: bilingual('The attached certificate cannot be read', '添付の時刻差証明書を読み取れません'),
        lead: joinSentences(...describePrintedFault(finding.fault).map(asSentence)),
        sections: [],
      };
    case 'attachedCertificate':
      return withoutTicks(
        withTaa(
          withStep(attachedAnswer(finding, tsa), chooseNextStep(summariseCertificate(finding.judged))),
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
        withTaa(
          withStepFor(
            toPresentation(describeVerdict(finding.verdict, finding.genTime, now), []),
            finding,
            now,
          ),
          finding.trusted,
        ),
      );
    case 'status':
      return withTaa(statusAnswer(finding.status, now), finding.trusted);
    case 'certificate':
      return withTaa(
        withStep(
          certificateAnswer(finding.judged, tsa),
          chooseNextStep(summariseCertificate(finding.judged)),
        ),
        finding.trusted,
      );
    case 'moment': {
      const answer = withTaa(withStepFor(momentAnswer(finding), finding, now), finding.trusted);
      return finding.genTime === null ? answer : withoutDocument(answer);
    }
  }
}

/** The lead begins with the files that are the cause. */
export function presentNoAnswer(outcome: NoAnswer): Presentation {
  const shown = outcome.is === 'refused' ? presentRefusal(outcome) : presentProblem(outcome.lack);
  const { files = [] } = outcome;
  if (files.length === 0) return shown;
  const lead = outcome.is === 'refused' ? stepAfterRefusal(outcome) : shown.lead;
  return { ...shown, lead: aboutFiles(files, lead) };
}

const stepAfterRefusal = ({ codes }: Refusal): Bilingual =>
  codes.some((code) => code === 'OTHER_GENESIS')
    ? bilingual(
        'Compare the fingerprint that you typed with the published one. If the two agree, press “Remove”, and get the genesis from the TAA.',
        '入力した識別値を、TAA の公表値と照合してください。入力に誤りがなければ、「外す」を押し、ジェネシスを TAA から入手してください。',
      )
    : bilingual(
        'Press “Remove”, and get this file again from its sender or from the TAA.',
        '「外す」を押し、このファイルを提供者か TAA から入手し直してください。',
      );

function presentProblem(problem: InputProblem): Presentation {
  const [title, lead] = inputProblemMessages[problem];
  return { tone: 'plain', title, lead, sections: [] };
}

export function presentRefusal(refusal: Refusal & { readonly attachedTo?: Envelope }): Presentation {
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
function withStep(answer: PageAnswer, step: NextStep, facts: Partial<StepAdvice> = {}): PageAnswer {
  if (step === 'none' || step === 'askSender') return answer;
  const advice: StepAdvice = {
    cause: 'other',
    askAgainAt: null,
    publishedAt: null,
    missingLists: [],
    ...facts,
    step,
  };
  return { ...answer, advice };
}

const isSignerUnknown = (verdict: Verdict | null): boolean =>
  verdict === null || (verdict.isSignerUnknown === true && verdict.mayBecomeKnown !== true);

const withStepFor = (
  answer: Presentation,
  { verdict, genTime }: Extract<VerifyOutcome, { is: 'token' | 'moment' }>,
  now: TaiNs,
): PageAnswer =>
  withStep(answer, chooseNextStep(verdict ?? outcomes.noEvidence, now), {
    cause: isSignerUnknown(verdict) ? 'unknownTsa' : 'other',
    askAgainAt: verdict?.askAgainAt ?? null,
    publishedAt: genTime === null ? null : pendingPublication(genTime, now),
    missingLists: verdict?.missingLists ?? [],
  });

/** Says on which TAA the answer rests. */
const withTaa = (answer: PageAnswer, trusted: TrustedGenesis): PageAnswer => ({
  ...answer,
  lead: joinSentences(answer.lead, trusted.genesis.lab ? laboratoryCaveat : null),
  sections: [...answer.sections, trustSection(trusted)],
});

/** A good token says nothing about the document that the visitor holds, so its answer is never green. */
function withoutDocument(answer: PageAnswer): PageAnswer {
  const hint = bilingual(
    'To learn whether a document is unchanged, add that document with “Choose files”.',
    '文書が変更されていないことを確認するには、その文書を「ファイルを選択」から追加してください。',
  );
  const title = bilingual('No document was checked', '文書は検証していません');
  if (answer.tone !== 'good')
    return withoutTicks({ ...answer, limit: bilingual(`${title.en}.`, `${title.ja}。`), hint });
  const { en, ja } = joinSentences(answer.title, answer.lead);
  const lead = bilingual(`For the token alone: ${en}`, `トークンのみの判定：${ja}`);
  return withoutTicks({ ...answer, tone: 'doubt', title, lead, hint });
}

const toPresentation = (
  { tone, title, scope, lines }: AnswerWords,
  audits: readonly Section[],
): Presentation => ({
  tone,
  title,
  lead: scope ?? untranslated(''),
  sections: [{ heading: bilingual('The answer', '判定'), lines }, ...audits],
});

function certificateAnswer(judged: JudgedCertificate, tsa: string | null): PageAnswer {
  return {
    ...toPresentation(describeCertificate(judged, tsa), [auditSection(judged.audit)]),
    limit: bilingual('It proves one measurement.', 'この証明書が証明するのは、1 回の測定の結果です。'),
    hint: bilingual(
      'To ask about another moment, type it, or add a time-stamp token.',
      '別の時点について検証するには、時点を入力するか、タイムスタンプトークンを追加してください。',
    ),
  };
}

const printedTextUnchecked = bilingual(
  'The printed text is not checked.',
  '書面の記載内容は検証していません。',
);

function attachedAnswer(
  { judged, attachedTo }: Extract<VerifyOutcome, { is: 'attachedCertificate' }>,
  tsa: string | null,
): PageAnswer {
  const words = describeAttachedCertificate(judged, attachedTo, tsa);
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
  const hint = bilingual(`${askToCompare.en}.`, `${askToCompare.ja}。`);
  if (!judged.covered) return { ...shown, limit: printedTextUnchecked };
  if (judged.answer === 'provisional') {
    const title = bilingual(
      'The answer about the attached certificate is provisional',
      '添付の時刻差証明書の判定は暫定です',
    );
    return { ...shown, title, lead: answer, limit: printedTextUnchecked, hint };
  }
  const lines = [{ label: bilingual('The answer', '判定'), text: answer }, ...words.lines];
  return {
    tone: words.tone,
    title: askToCompare,
    limit: bilingual(
      'The attached certificate is genuine, but the printed text is not checked.',
      '添付の時刻差証明書は真正ですが、書面の記載内容は検証していません。',
    ),
    lead: onlyAttachmentIsGenuine(judged, attachedTo),
    sections: [comparison, { heading, lines }, audit],
  };
}

const withoutTicks = (answer: PageAnswer): PageAnswer => ({
  ...answer,
  tone: withoutGreen(answer.tone),
  sections: answer.sections.map(({ heading, lines }) => ({
    heading,
    lines: lines.map((line) => ({ ...line, tone: withoutGreen(line.tone ?? 'plain') })),
  })),
});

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
  const listed = (judged.isOfOtherDevice ? [] : (judged.explanation?.audits ?? []))
    .filter(({ kind }) => kind === 'recorded')
    .map(({ sequence }) => sequence);
  return toPresentation(
    { ...words, lines: [...words.lines, ...describeOutsideEvidence(judged, outside).lines] },
    [...audits]
      .sort(([a], [b]) => a - b)
      .map(([sequence, audit]) =>
        listed.includes(sequence) ? listedAuditSection(audit) : auditSection(audit),
      ),
  );
}
