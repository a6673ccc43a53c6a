/** The evidence page: whether one TSA was certified and permitted to issue at a given moment, or when it made a given token. */

import { failureOf, type Failure } from '../api.js';
import { time } from '../format.js';
import { h, untrustedText, type Child } from '../html.js';
import { bilingual, type Language } from '../language.js';
import {
  badge,
  banner,
  button,
  card,
  code,
  facts,
  field,
  heading,
  link,
  note,
  table,
  type TableColumn,
} from '../components.js';
import { failureBanner } from '../shell.js';
import type { Visit } from '../visit.js';
import {
  anchorsFile,
  certificatePdf,
  doubtsFile,
  evidence,
  evidenceFile,
  MAX_TOKEN_FILE_BYTES,
  proofFile,
  supplementFile,
  tokenEvidence,
  type Evidence,
  type EvidenceAudit,
  type Moment,
  type Token,
} from './evidence-api.js';
import { messages } from './messages.js';

const evidenceMessages = bilingual({
  en: {
    ofToken: 'Evidence of a token',
    token: 'Time-stamp token (.tsr or .tst)',
    tooLarge: `The console takes tokens of up to ${MAX_TOKEN_FILE_BYTES / 1_000} kB. For a document, use taactl check.`,
    onlyTime:
      'This answer is about a time. Anybody can write that time into a token, so check the token itself.',
    onlyToken: 'This answer is about the token. To learn whether a document matches it, use taactl check.',
    downloadProof: 'Download the proof file',
    noProofFile:
      'A proof file can be downloaded once the TAA is back in service. One that was made now could lack a doubt.',
    download: 'Download the evidence',
    downloadSupplement: 'Download the supplement',
    freeText: 'Whoever gets the files can read this reason: ',
    downloadDoubts: 'Download the doubts file',
    downloadAnchors: 'Download the anchors file',
    parts: 'The answer in detail',
    restsOn: 'The certificates on which this rests',
    before: 'Before',
    after: 'After',
    verified:
      'The console has verified signatures and proofs against the genesis that the cluster gave it. To judge the files with your own genesis, save them in one folder:',
    verifiedByOwn:
      'The console has verified signatures and proofs against your genesis. To judge the files elsewhere, save them in one folder:',
    laboratory: 'A laboratory proves no traceability to UTC(NICT).',
  },
  ja: {
    ofToken: 'トークンの証拠',
    token: 'タイムスタンプトークン（.tsr または .tst）',
    tooLarge: `コンソールで扱えるトークンは ${MAX_TOKEN_FILE_BYTES / 1_000} kB までです。文書の検証には taactl check を使ってください。`,
    onlyTime:
      'これは時刻についての判定です。同じ時刻を記載したトークンは誰でも作れるため、トークン自体も検証してください。',
    onlyToken:
      'これはトークンについての判定です。文書がトークンと一致するかどうかは、taactl check で確認してください。',
    downloadProof: '証明ファイルをダウンロード',
    noProofFile:
      '証明ファイルは、TAA の復旧後にダウンロードできます。現在作成すると、疑義が漏れるおそれがあります。',
    download: '証拠をダウンロード',
    downloadSupplement: '補足ファイルをダウンロード',
    freeText: 'ファイルを受け取った人は、次の理由を読むことができます：',
    downloadDoubts: '疑義ファイルをダウンロード',
    downloadAnchors: 'アンカーファイルをダウンロード',
    parts: '判定の詳細',
    restsOn: '根拠となる証明書',
    before: '時点の前',
    after: '時点の後',
    verified:
      '署名と証明は、クラスタから取得したジェネシスを基にコンソールが検証しました。お手元のジェネシスで検証するには、すべてのファイルを同じフォルダに保存して次を実行します。',
    verifiedByOwn:
      '署名と証明は、指定されたジェネシスを基にコンソールが検証しました。別の場所で検証するには、すべてのファイルを同じフォルダに保存して次を実行します。',
    laboratory: '実験環境の証拠は、UTC(NICT) へのトレーサビリティを証明しません。',
  },
});

/** The token goes into the address, so that the answer survives a reload and a change of language. */
export function tokenField(visit: Visit, device: string): Child {
  const own = evidenceMessages[visit.language];
  const open = async (file: Blob): Promise<void> => {
    if (file.size > MAX_TOKEN_FILE_BYTES) {
      visit.announce(own.tooLarge);
      return;
    }
    visit.go('tsas', {
      device,
      stamp: btoa(String.fromCharCode(...new Uint8Array(await file.arrayBuffer()))),
    });
  };
  return h(
    'div',
    { class: 'toolbar' },
    field(own.token, { type: 'file', onFile: (file: Blob) => visit.attempt(open(file)) }),
  );
}

export function momentForm(visit: Visit, { device, at }: Moment, placeholder?: string): Child {
  const say = messages[visit.language];
  return h(
    'form',
    { class: 'toolbar', onSubmit: (typed) => visit.go('tsas', { device, at: typed['at'] ?? '' }) },
    field(say.moment, { name: 'at', required: true, value: at, placeholder }),
    h('button', { type: 'submit', class: 'primary' }, say.look),
  );
}

/** Gives the button that downloads the printed certificate of an audit. */
export type PrintButton = (device: string, sequence: number) => Child;

export function printButtonOf(visit: Visit): PrintButton {
  const { language } = visit;
  return (device, sequence) =>
    h(
      'button',
      {
        type: 'button',
        'aria-label': messages[language].printedOf(sequence),
        onClick: () => visit.save(certificatePdf, { device, sequence, language }),
      },
      'PDF',
    );
}

const backLink = (name: string, device: string): Child =>
  h('p', { class: 'back' }, link(['← ', untrustedText(name)], 'tsas', { device }));

/** A refusal is an answer to what the person typed. Any other failure is thrown again, and so gets the usual banner and retries. */
function refusalOf(error: unknown): Failure {
  const failure = failureOf(error);
  if (failure.kind !== 'failed') throw error;
  return failure;
}

function refusedMomentView(visit: Visit, moment: Moment, failure: Failure): Child {
  const say = messages[visit.language];
  return [
    h('p', { class: 'back' }, link(['← ', say.about], 'tsas', { device: moment.device })),
    heading(say.ofMoment),
    failure.code === 'VALUE_INVALID'
      ? banner('bad', say.unreadable, h('p', { class: 'note', lang: 'en' }, untrustedText(failure.message)))
      : failureBanner(failure, visit.language),
    momentForm(visit, moment),
  ];
}

export function openEvidence(visit: Visit, moment: Moment): void {
  const { language } = visit;
  const own = evidenceMessages[language];
  const save = (file: typeof evidenceFile) => (): void => visit.save(file, moment);
  visit.live(
    () => visit.request(evidence, moment).catch(refusalOf),
    (shown) =>
      'kind' in shown
        ? refusedMomentView(visit, moment, shown)
        : [
            backLink(shown.name, moment.device),
            heading(
              messages[language].ofMoment,
              [untrustedText(shown.name), ' · ', time(shown.moment)],
              button(own.download, save(evidenceFile), 'primary'),
              shown.hasSupplement && button(own.downloadSupplement, save(supplementFile)),
              shown.hasDoubtsFile && button(own.downloadDoubts, save(doubtsFile)),
              shown.hasAnchorsFile && button(own.downloadAnchors, save(anchorsFile)),
            ),
            answerView(
              shown,
              [note(own.onlyTime), momentForm(visit, moment), tokenField(visit, moment.device)],
              `taactl cert verify FILE.bracket --at ${shown.moment} --genesis GENESIS${shown.hasAnchorsFile ? ' --tsa-roots ROOTS' : ''}`,
              language,
              printButtonOf(visit),
            ),
          ],
    null,
  );
}

export function openTokenEvidence(visit: Visit, token: Token): void {
  const { language } = visit;
  const own = evidenceMessages[language];
  const another = tokenField(visit, token.device);
  visit.live(
    () => visit.request(tokenEvidence, token),
    (shown) => [
      backLink(shown.name, token.device),
      heading(
        own.ofToken,
        untrustedText(shown.name),
        !('refusal' in shown) &&
          shown.hasProofFile &&
          button(own.downloadProof, () => visit.save(proofFile, token), 'primary'),
      ),
      'refusal' in shown
        ? [banner('bad', shown.refusal[language]), another]
        : answerView(
            shown,
            [!shown.hasProofFile && note(own.noProofFile), note(own.onlyToken), another],
            'taactl check DOCUMENT --evidence FILE.proof --genesis GENESIS',
            language,
            printButtonOf(visit),
          ),
    ],
    null,
  );
}

/** @param caveat what the answer does not say @param command judges the downloaded files */
export function answerView(
  shown: Evidence,
  caveat: Child,
  command: string,
  language: Language,
  printButton: PrintButton = () => null,
): Child {
  const say = messages[language];
  const own = evidenceMessages[language];
  const lines = shown.lines.map(
    ({ label, text, exact, tone }) =>
      [
        tone === 'quiet' ? label[language] : badge(tone, label[language]),
        [text[language], exact !== null && [' ', code(exact)]],
      ] as const,
  );
  const audits = (['before', 'after'] as const).flatMap((side) =>
    shown[side] ? [{ ...shown[side], side }] : [],
  );
  // The lines have the time and the offset of each audit.
  const ofAudit: readonly TableColumn<EvidenceAudit & { readonly side: 'before' | 'after' }>[] = [
    { title: say.audit, cell: ({ side, sequence }) => [sequence, h('span', { class: 'aside' }, own[side])] },
    { title: say.printed, number: true, cell: ({ device, sequence }) => printButton(device, sequence) },
  ];
  return [
    banner(shown.tone, shown.title[language], shown.scope && h('p', {}, shown.scope[language])),
    caveat,
    card(own.parts, facts(lines)),
    audits.length > 0 &&
      card(
        own.restsOn,
        table(own.restsOn, ofAudit, audits, ({ side }) => side),
      ),
    shown.freeText.map((text) => note([own.freeText, untrustedText(text)])),
    note(shown.isOwnGenesis ? own.verifiedByOwn : own.verified),
    h('pre', {}, command),
    shown.laboratory && note(own.laboratory),
  ];
}
