// The script of the status page. It shows only data that it has verified against the signature.

import { fromBase64 } from '#base/base64.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { inLanguage, show } from './drawing.js';
import { examine } from './outcome.js';
import { answerOf } from './outcome-messages.js';
import { statusWords } from './page-messages.js';

const now = () => taiFromDate(Date.now());
const { dataset } = document.querySelector('main');
const fileOf = (name) => fromBase64(dataset[name]) ?? new Uint8Array(0);
const finding = examine({
  builtIn: { genesis: fileOf('genesis') },
  files: [{ kind: 'status', bytes: fileOf('status') }],
  at: '',
  published: '',
});
const draw = () => show(answerOf(finding, now()));

document.querySelector('footer').hidden = finding.is !== 'status';
inLanguage(statusWords, draw);
// Redraw regularly, because the status can go stale while the page is open.
setInterval(draw, 1000);
