/** The banner with which every page opens while the service is down. It tells staff the cause, and tells a subscriber that the TAA is at fault. */

import { verdictTexts, type ServiceVerdict } from '../../reporting/diagnosis/verdicts.js';
import { route, type EmptyQuery } from './api.js';
import { outageText, type ClockOutage } from './clock-state.js';
import { banner, link, type Tone } from './components.js';
import { h, type Tag } from './html.js';
import { bilingual, type Language } from './language.js';

export interface Outage {
  /** `ownNoService` is what a subscriber gets instead of the cause. */
  readonly verdict: ServiceVerdict | 'ownNoService';
  /** Null while a clock serves time, and for a subscriber. */
  readonly clocks: ClockOutage | null;
}

/** Answers null while the service runs. */
export const currentOutage = route<EmptyQuery, Outage | null>('outage');

export const noServiceMessages = bilingual({
  en: {
    title: 'The TAA is out of service: no node that answers from here can certify your TSAs.',
    text: 'The fault is the TAA’s. A TSA with an interlock stops issuing when its lease ends, and resumes by itself once the TAA is back.',
    mayBeOld: 'Until then, newer stops and doubts may be missing from this page.',
  },
  ja: {
    title:
      'TAA のサービスが停止しています。この端末に応答するノードは、いずれも時刻差証明書を発行できません。',
    text: '原因は TAA 側の障害です。インターロックのある TSA は、リースが切れると発行を止め、TAA が復旧すると自動的に再開します。',
    mayBeOld: '復旧するまでは、新しい停止指示や疑義がこのページに反映されていないことがあります。',
  },
});

const remedies = { en: 'The Overview says what to do.', ja: '対処方法は「概要」で確認できます。' };

export const serviceTones: Readonly<Record<Outage['verdict'], Tone>> = {
  well: 'good',
  closed: 'quiet',
  attention: 'warn',
  tsas: 'warn',
  partlySeen: 'warn',
  fragileByDesign: 'warn',
  unchecked: 'warn',
  holdover: 'warn',
  fragile: 'warn',
  interrupted: 'warn',
  notServed: 'bad',
  impaired: 'bad',
  noTime: 'bad',
  noAnswer: 'bad',
  minority: 'bad',
  noMajority: 'bad',
  ownNoService: 'bad',
};

/** @param page the id of the page below the banner */
export function outageBanner({ verdict, clocks }: Outage, page: string, language: Language): Tag {
  const tone = serviceTones[verdict];
  if (verdict === 'ownNoService') {
    const { title, text, mayBeOld } = noServiceMessages[language];
    // The last sentence takes the place of the warning about old data, which ../browser/console.css hides.
    return h('div', { class: 'no-service' }, banner(tone, title, h('p', {}, text), h('p', {}, mayBeOld)));
  }
  const lines = clocks === null ? [] : [outageText(clocks, language)];
  const hasRemedy = verdict !== 'noAnswer' && verdict !== 'closed';
  if (hasRemedy && page !== 'overview') lines.push(h('p', {}, link(remedies[language], 'overview')));
  return banner(tone, verdictTexts[language][verdict], ...lines);
}
