/** What a subscriber reads first while the TAA is out of service. The cause is the TAA's affair, and is shown only to staff. */

import { banner } from './components.js';
import { h, type Tag } from './html.js';
import { bilingual, type Language } from './language.js';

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

/** It takes the place of the warning about old data, which is only a consequence. ../browser/console.css hides that warning. */
export function noServiceBanner(language: Language): Tag {
  const { title, text, mayBeOld } = noServiceMessages[language];
  return h('div', { class: 'no-service' }, banner('bad', title, h('p', {}, text), h('p', {}, mayBeOld)));
}
