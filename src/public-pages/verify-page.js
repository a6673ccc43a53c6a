// The script of verify.html: accepts files and shows the result of verifying them.

import { equalBytes } from '../base/bytes.js';
import { taiFromDate } from '../time/leap-table.js';
import { element, inLanguage, language, show } from './drawing.js';
import { examine, MAX_FILE_BYTES, recognise } from './examination.js';
import { answerOf } from './outcome-messages.js';
import { brokenWords, verifyWords } from './page-messages.js';
import { kindWords } from './input-messages.js';

const form = document.querySelector('form');
const { chosen, at, published } = form.elements;
let files = [];

async function read(file) {
  const without = (kind) => ({ name: file.name, kind, bytes: new Uint8Array(0) });
  try {
    if (file.size > MAX_FILE_BYTES) {
      // Recognise a PDF as such, whatever its size.
      const head = new Uint8Array(await file.slice(0, 1024).arrayBuffer());
      return new TextDecoder().decode(head).includes('%PDF-')
        ? { name: file.name, ...recognise(head) }
        : without('tooLarge');
    }
    return { name: file.name, ...recognise(new Uint8Array(await file.arrayBuffer())) };
  } catch {
    // A folder, or a file that is gone.
    return without('unreadable');
  }
}

async function add(given) {
  for (const each of given) {
    const file = await read(each);
    const isThere = ({ kind, bytes }) =>
      kind === file.kind && bytes.length > 0 && equalBytes(bytes, file.bytes);
    if (!files.some(isThere)) files.push(file);
  }
  draw();
}

function rowOf(file) {
  const word = verifyWords.remove[language()];
  const remove = element('button', { type: 'button', 'aria-label': `${word}: ${file.name}` }, word);
  remove.addEventListener('click', () => {
    files = files.filter((other) => other !== file);
    draw();
    chosen.focus();
  });
  const kind = element('span', { class: `kind ${file.kind}` }, kindWords[file.kind][language()]);
  return element('li', {}, kind, element('bdi', {}, file.name), remove);
}

function answer() {
  const now = taiFromDate(Date.now());
  try {
    show(answerOf(examine({ files, at: at.value, published: published.value }), now));
  } catch (error) {
    // Replace the previous answer, which was about other files.
    show({ tone: 'doubt', title: brokenWords[0], lead: brokenWords[1], sections: [] });
    throw error;
  }
}

function draw() {
  document.getElementById('files').replaceChildren(...files.map(rowOf));
  answer();
}

chosen.addEventListener('change', () => {
  void add([...chosen.files]);
  // Reset the input, so that a removed file can be chosen again.
  chosen.value = '';
});
for (const field of [at, published]) field.addEventListener('change', answer);
form.addEventListener('submit', (event) => {
  event.preventDefault();
  answer();
  document.getElementById('verdict').scrollIntoView({ block: 'nearest' });
});
// Listen on the whole window: a file dropped beside the field would otherwise replace the page.
addEventListener('dragover', (event) => event.preventDefault());
addEventListener('drop', (event) => {
  if (event.dataTransfer.files.length === 0) return;
  event.preventDefault();
  void add([...event.dataTransfer.files]);
});
inLanguage(verifyWords, draw);
