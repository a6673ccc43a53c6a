/** The evidence page: whether one TSA was certified and permitted to issue at a given moment. */

import { foundText } from '../devices.js';
import { time } from '../format.js';
import { h, untrustedText, type Child } from '../html.js';
import { bilingual, type Language } from '../language.js';
import {
  badge,
  banner,
  button,
  card,
  facts,
  heading,
  link,
  note,
  table,
  type TableColumn,
} from '../components.js';
import type { Visit } from '../visit.js';
import {
  anchorsFile,
  doubtsFile,
  evidence,
  evidenceFile,
  supplementFile,
  type Evidence,
  type EvidenceAudit,
  type Moment,
} from './evidence-api.js';
import { messages } from './messages.js';

const evidenceMessages = bilingual({
  en: {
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
    download: '証拠をダウンロード',
    downloadSupplement: '補足ファイルをダウンロード',
    freeText: 'ファイルを受け取った人は、次の理由を読むことができます：',
    downloadDoubts: '疑義ファイルをダウンロード',
    downloadAnchors: 'アンカーファイルをダウンロード',
    parts: '回答の詳細',
    restsOn: '根拠となる証明書',
    before: '直前',
    after: '直後',
    verified:
      '署名と証明は、クラスタから取得したジェネシスを基にコンソールが検証しました。お手元のジェネシスで検証するには、すべてのファイルを同じフォルダーに保存して次を実行します。',
    verifiedByOwn:
      '署名と証明は、指定されたジェネシスを基にコンソールが検証しました。別の場所で検証するには、すべてのファイルを同じフォルダーに保存して次を実行します。',
    laboratory: '実験環境の証拠は、UTC(NICT) へのトレーサビリティを証明しません。',
  },
});

type Save = (file: typeof evidenceFile) => void;

export function openEvidence(visit: Visit, moment: Moment): void {
  visit.live(
    () => visit.request(evidence, moment),
    (answer) => evidenceView(answer, moment.device, (file) => visit.save(file, moment), visit.language),
    null,
  );
}

export function evidenceView(shown: Evidence, device: string, save: Save, language: Language): Child {
  const [say, own] = [messages[language], evidenceMessages[language]];
  const lines = shown.lines.map(
    ({ label, text, tone }) =>
      [tone === 'quiet' ? label[language] : badge(tone, label[language]), text[language]] as const,
  );
  const audits = (['before', 'after'] as const).flatMap((side) =>
    shown[side] ? [{ ...shown[side], side }] : [],
  );
  const ofAudit: readonly TableColumn<EvidenceAudit & { readonly side: 'before' | 'after' }>[] = [
    { title: say.audit, cell: ({ side, sequence }) => [sequence, h('span', { class: 'aside' }, own[side])] },
    { title: say.time, cell: ({ label }) => time(label) },
    { title: say.node, cell: ({ node }) => untrustedText(node) },
    { title: say.found, number: true, cell: ({ found }) => foundText(found) },
  ];
  return [
    h('p', { class: 'back' }, link(['← ', untrustedText(shown.name)], 'tsas', { device })),
    heading(
      say.ofMoment,
      [untrustedText(shown.name), ' · ', time(shown.moment)],
      button(own.download, () => save(evidenceFile), 'primary'),
      shown.hasSupplement && button(own.downloadSupplement, () => save(supplementFile)),
      shown.hasDoubtsFile && button(own.downloadDoubts, () => save(doubtsFile)),
      shown.hasAnchorsFile && button(own.downloadAnchors, () => save(anchorsFile)),
    ),
    banner(shown.tone, shown.title[language], shown.scope && h('p', {}, shown.scope[language])),
    card(own.parts, facts(lines)),
    audits.length > 0 &&
      card(
        own.restsOn,
        table(own.restsOn, ofAudit, audits, ({ side }) => side),
      ),
    shown.freeText.map((text) => note([own.freeText, untrustedText(text)])),
    note(shown.isOwnGenesis ? own.verifiedByOwn : own.verified),
    h(
      'pre',
      {},
      `taactl cert verify FILE.bracket --at ${shown.moment} --genesis GENESIS${shown.hasAnchorsFile ? ' --tsa-roots ROOTS' : ''}`,
    ),
    shown.laboratory && note(own.laboratory),
  ];
}
