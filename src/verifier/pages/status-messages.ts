/** Turns the TAA's verified public status file into text. The text makes claims about the present only until the status goes stale. */

import { taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import {
  instant,
  bidiIsolate,
  joinSentences,
  bilingual,
  untranslated,
  type Presentation,
  type Line,
  type Bilingual,
  type Tone,
} from '#evidence/messages/text.js';
import type { PublicStatus, ServiceState, SiteState, VerifiedStatus } from './status.js';

/** How far a visitor's clock may be slow before the page warns about it. */
const SLOW_CLOCK = 300n * NS_PER_S;

const taiOf = (seconds: number): TaiNs => taiFromDate(seconds * 1000);
const when = (seconds: number): Bilingual => instant(taiOf(seconds));

const serviceMessages: Readonly<Record<ServiceState, readonly [Tone, Bilingual]>> = {
  operating: ['good', bilingual('All sites are in service', 'すべての拠点が稼働しています')],
  reduced: ['doubt', bilingual('In service, but not at every site', '一部の拠点を除いて稼働しています')],
  impaired: [
    'bad',
    bilingual('No site that measures is known to be in order', '正常に測定している拠点を確認できません'),
  ],
  interrupted: ['bad', bilingual('The service is interrupted', 'サービスを一時停止しています')],
  ended: ['bad', bilingual('The service has ended', 'サービスは終了しました')],
  unreachable: ['bad', bilingual('No site answered', 'どの拠点からも応答がありません')],
};

const siteMessages: Readonly<Record<SiteState, readonly [Tone, Bilingual]>> = {
  measuring: [
    'good',
    bilingual(
      'In service: it measures and certifies.',
      '稼働中です。時刻監査と時刻差証明書の発行を行っています。',
    ),
  ],
  supporting: [
    'good',
    bilingual('In service: it keeps a copy of the log.', '稼働中です。ログの複製を保持しています。'),
  ],
  interrupted: ['doubt', bilingual('Interrupted by order.', '運用者の指示により一時停止中です。')],
  impaired: ['bad', bilingual('It cannot do all of its work.', '一部の機能が停止しています。')],
  silent: ['bad', bilingual('No answer.', '応答がありません。')],
};

/** The state and its period of validity as sentences, also shown by browsers that run no scripts. */
export function statusSentences({
  service,
  made,
  stale,
}: PublicStatus): readonly [state: Bilingual, age: Bilingual] {
  const from = when(made);
  const until = when(stale);
  return [
    serviceMessages[service][1],
    bilingual(
      `As of ${from.en}. This is out of date from ${until.en} on.`,
      `${from.ja}時点の情報です。${until.ja}まで有効です。`,
    ),
  ];
}

export function statusAnswer(status: VerifiedStatus, now: TaiNs): Presentation {
  const isStale = now >= taiOf(status.stale);
  const isAhead = now < taiOf(status.made) - SLOW_CLOCK;
  const isFresh = !isStale && !isAhead;
  const [title, age] = statusSentences(status);
  const made = when(status.made);
  const sites = status.sites.map(({ site, state }): Line => {
    const [tone, text] = siteMessages[state];
    return { label: untranslated(bidiIsolate(site)), text, tone: isFresh ? tone : 'plain' };
  });
  const sections = [
    {
      heading: isFresh
        ? bilingual('Sites', '拠点')
        : bilingual(`Sites, as of ${made.en}`, `拠点（${made.ja}時点）`),
      lines: sites,
    },
    {
      heading: bilingual('Interruptions', 'サービスの一時停止・終了'),
      lines: status.interruptions.map(interruptionLine),
    },
    { heading: bilingual('Signature', '署名'), lines: signatureLines(status) },
  ].filter(({ lines }) => lines.length > 0);
  if (isFresh) return { tone: serviceMessages[status.service][0], title, lead: age, sections };
  const then = bilingual(
    `On ${made.en} it said: “${title.en}”.`,
    `${made.ja}時点では「${title.ja}」でした。`,
  );
  const unknown = bilingual('How the service stands now is not known.', '現在の稼働状況は確認できません。');
  return {
    tone: 'doubt',
    title: isStale
      ? bilingual('This status is out of date', 'この情報は古くなっています')
      : bilingual(
          'This status is dated later than your clock',
          'この情報の日時が、お使いの端末の時刻より後になっています',
        ),
    lead: joinSentences(then, unknown),
    sections,
  };
}

function interruptionLine({ site, from, until, final }: PublicStatus['interruptions'][number]): Line {
  const begin = when(from);
  const end = until === null ? null : when(until);
  return {
    label: site === null ? bilingual('The whole service', 'サービス全体') : untranslated(bidiIsolate(site)),
    text: final
      ? bilingual(`Ends for good on ${begin.en}.`, `${begin.ja}をもって終了。`)
      : bilingual(
          `From ${begin.en} until ${end?.en ?? 'further notice'}.`,
          `${begin.ja}から${end === null ? '当面の間' : ` ${end.ja}まで`}。`,
        ),
  };
}

const signatureLines = ({ signer }: VerifiedStatus): readonly Line[] => [
  {
    label: bilingual('Signed by', '署名者'),
    text: bilingual(
      `${signer.name} (${signer.role}), with a certificate of ${signer.clusterId} that was valid then.`,
      `${signer.name}（${signer.role}）。署名の時点で有効な ${signer.clusterId} の証明書によります。`,
    ),
  },
  {
    label: bilingual('What that proves', '証明される範囲'),
    text: bilingual(
      'That this key signed the states and times above, as the word of the staff. It does not show whether the signer has been suspended, and it is no evidence about the clock of any TSA.',
      '上記の状態と日時に、担当者がこの鍵で署名したことに限ります。署名者の権限が現在も有効であることや、個々の TSA の時計の正確さを証明するものではありません。',
    ),
  },
];
