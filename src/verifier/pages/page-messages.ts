/** The fixed texts of the TAA's public status page, and the label of the fingerprint that all public pages share. */

import { bilingual } from '#evidence/messages/text.js';

export const statusWords = {
  title: bilingual('Service status', '稼働状況'),
  check: bilingual(
    'Your browser has checked the signature, but with a script and a genesis from this same server. To be independent of it, give status.json to your own copy of verify.html.',
    '署名はこのブラウザで確認しましたが、スクリプトとジェネシスは同じサーバから取得したものです。サーバに依存せずに検証するには、お手元の verify.html に、status.json を指定してください。',
  ),
  unchecked: bilingual(
    'Without scripts the signature is not checked.',
    'スクリプトが無効なため、署名は確認していません。',
  ),
} as const;

export const fingerprintLabel = bilingual('Fingerprint of the TAA', 'TAA の識別値');
