// The browser script of the TAA's public status page. The script shows the status only after verifying the status file's signature.

import { fromBase64 } from '#base/base64.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { inLanguage, requireElement, show } from './drawing.js';
import { answerRequest } from '../outcome.js';
import { presentAnswer } from '../outcome-messages.js';
import { statusWords } from '../page-messages.js';

const now = (): TaiNs => taiFromDate(Date.now());
const { dataset } = requireElement('main');
const fileOf = (name: string): Uint8Array => fromBase64(dataset[name] ?? '') ?? new Uint8Array(0);
const finding = answerRequest({
  builtIn: { genesis: fileOf('genesis') },
  files: [{ kind: 'status', bytes: fileOf('status') }],
  at: '',
  published: '',
});
const draw = (): void => show(presentAnswer(finding, now()));

requireElement('footer').hidden = finding.is !== 'status';
inLanguage(statusWords, draw);
// Redraw regularly, because the status can go stale while the page is open.
setInterval(draw, 1000);
