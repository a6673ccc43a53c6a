/** What a subscriber reads first while the TAA is out of service. The cause is the TAA's affair, and is shown only to staff. */

import { banner } from './components.js';
import { h, type Tag } from './html.js';
import { bilingual, type Language } from './language.js';

const messages = bilingual({
  en: {
    title: 'The TAA is out of service: no node that answers from here can certify your TSAs.',
    text: 'The fault is the TAA’s. A TSA with an interlock stops issuing when its lease ends, and resumes by itself once the TAA is back.',
  },
  ja: {
    title:
      'TAA のサービスが停止しています。この端末に応答するノードは、いずれも時刻差証明書を発行できません。',
    text: '原因は TAA 側の障害です。インターロックのある TSA は、リースが切れると発行を止め、TAA が復旧すると自動的に再開します。',
  },
});

export function noServiceBanner(language: Language): Tag {
  const { title, text } = messages[language];
  return banner('bad', title, h('p', {}, text));
}
