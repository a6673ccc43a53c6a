/** Renders a *matter* (a restriction such as a stop, a key compromise, a doubt or an incident) for the Overview, TSA and Register pages. */

import type { AlertState } from '../../operations/cluster-client/device-troubles.js';
import { recordedTime } from './format.js';
import { h, untrustedText, type Child, type Tag } from './html.js';
import { bilingual, type Bilingual, type Language } from './language.js';
import { badge, code, link, type Tone } from './components.js';

/** Nothing here depends on the kind, so a kind that is added to src/state-machine/concerns appears by itself. */
export interface Matter {
  readonly title: Bilingual;
  /** The number of an incident or a doubt. */
  readonly number: number | null;
  readonly devices: readonly { readonly id: string; readonly name: string }[];
  /** Nodes, sites and subscribers that it is about. */
  readonly about: readonly string[];
  /** As a person wrote it, or empty. */
  readonly reason: string;
  /** Null if the start is unknown. */
  readonly since: string | null;
  /** Null: it has no end yet. */
  readonly until: string | null;
  /** Present if cluster time may have stood still at one of these times, which is then only a lower bound. */
  readonly frozen?: { readonly since: boolean; readonly until: boolean };
  readonly status: 'open' | 'planned' | 'ended' | 'withdrawn';
  /** The state in which it keeps its devices while it is open, such as `stopped` for a stop order. */
  readonly deviceState?: AlertState | undefined;
  /** For a doubt after a theft: what the stolen key signs. */
  readonly stolenKeySigns?: 'tokens' | 'audits' | undefined;
  /** For the incident of a TSA's stop, once that stop has been lifted. The incident stays open until somebody closes it. */
  readonly release?: { readonly at: string; readonly isFrozen: boolean } | undefined;
}

const messages = bilingual({
  en: {
    number: (number: number) => ` (no. ${number})`,
    period: (since: Child, until: Child): Child => ['From ', since, ' to ', until],
    since: (since: Child): Child => ['From ', since],
    began: (when: Child): Child => ['Began ', when],
    ended: (when: Child): Child => [', ended ', when],
    mayBeFrozen: ' (the TAA may have had no time)',
    unknown: 'an unknown time',
    reason: 'Reason: ',
    released: (when: Child): Child => ['Released ', when],
    afterTheft: {
      tokens:
        'Tokens of the stolen key that are on record keep their answer, and so do the tokens of other keys. Every other token of the stolen key is in doubt, whatever its date.',
      audits: 'A token keeps its answer unless that answer rests on an audit certificate of this period.',
    },
    checkTokens: (command: Child): Child => [' To learn the answer for each token, run ', command, '.'],
    comma: ', ',
    more: (count: number) => ` and ${count} more`,
    statuses: { planned: 'planned', withdrawn: 'withdrawn' },
  },
  ja: {
    number: (number) => ` No. ${number}`,
    period: (since, until) => [since, '～', until],
    since: (since) => [since, '～'],
    began: (when) => ['開始：', when],
    ended: (when) => ['、終了：', when],
    mayBeFrozen: '（TAA に時刻がなかった可能性があります）',
    unknown: '開始時期不明',
    reason: '理由：',
    released: (when) => ['解除：', when],
    afterTheft: {
      tokens:
        '危殆化した鍵のトークンのうち記録済みのものと、ほかの鍵のトークンは、判定が変わりません。危殆化した鍵のそれ以外のトークンには、日時にかかわらず疑義があります。',
      audits: 'この期間の時刻差証明書を根拠としないトークンは、判定が変わりません。',
    },
    checkTokens: (command) => ['トークンごとの判定は ', command, ' で確認できます。'],
    comma: '、',
    more: (count) => ` ほか ${count} 件`,
    statuses: { planned: '予定', withdrawn: '撤回' },
  },
});

const MOST_NAMED = 5;

export function matterTitle({ title, number }: Matter, language: Language): Child {
  return [untrustedText(title[language]), number !== null && messages[language].number(number)];
}

function matterPeriod({ since, until, frozen }: Matter, language: Language): Child {
  const say = messages[language];
  const from = since === null ? say.unknown : recordedTime(since, frozen?.since, language);
  const to = until === null ? null : recordedTime(until, frozen?.until, language);
  if (frozen !== undefined) return [say.began(from), to !== null && say.ended(to), say.mayBeFrozen];
  return to === null ? say.since(from) : say.period(from, to);
}

/** Whom it concerns, when, and why. */
export function matterFacts(matter: Matter, language: Language): Child {
  const { devices, about, reason, release } = matter;
  const say = messages[language];
  const names = [
    ...devices.map(({ id, name }) => link(untrustedText(name), 'tsas', { device: id })),
    ...about.map(untrustedText),
  ];
  return [
    names.length > 0 && [
      names.slice(0, MOST_NAMED).map((name, i) => [i > 0 && say.comma, name]),
      names.length > MOST_NAMED && say.more(names.length - MOST_NAMED),
      ' · ',
    ],
    matterPeriod(matter, language),
    reason !== '' && [' · ', say.reason, untrustedText(reason)],
    release !== undefined && [' · ', say.released(recordedTime(release.at, release.isFrozen, language))],
  ];
}

/** Which tokens stay good after a theft. Empty for any other matter. */
export function theftAdvice({ stolenKeySigns }: Matter, language: Language): Child {
  if (stolenKeySigns === undefined) return null;
  const say = messages[language];
  return [
    h('br'),
    say.afterTheft[stolenKeySigns],
    say.checkTokens(code('taactl check FOLDER --csv-file tokens.csv')),
  ];
}

export function matterItem(matter: Matter, language: Language): Tag {
  const { status } = matter;
  const tone: Tone = status === 'open' ? 'warn' : 'quiet';
  return h(
    'li',
    { class: 'concern' },
    badge(
      tone,
      h(
        'strong',
        {},
        matterTitle(matter, language),
        (status === 'planned' || status === 'withdrawn') &&
          h('span', { class: 'aside' }, messages[language].statuses[status]),
      ),
    ),
    h('p', {}, matterFacts(matter, language)),
  );
}
