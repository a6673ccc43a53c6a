/** Tests the comparison of later revisions in encrypted PDFs, with or without a password. */

import test from 'ava';
import { asClauses } from '#evidence/messages/render.js';
import * as ofNode from '#base/crypto.js';
import * as ofBrowser from '#verifier/pages/crypto.js';
import { bytesSource, CHUNK_BYTES } from '#verifier/documents/source.js';
import { findHiddenStamps } from '#verifier/documents/pdf/hidden-stamps.js';
import { runs } from '../../../../support/runs.js';
import {
  compared,
  contract,
  Draft,
  edits,
  type Edit,
} from '../../../../support/verifier/documents/pdf-edits.js';
import { handlers, protect, type Handler } from '../../../../support/verifier/documents/pdf-protection.js';
import {
  appendRevision,
  newPdf,
  pdfBytes,
  pdfText,
  stream,
  xrefFormats,
  type Protection,
  type RevisionOptions,
} from '../../../../support/verifier/documents/pdf-updates.js';

async function summary(first: Uint8Array, file: Uint8Array): Promise<string> {
  const result = await compared(first, file);
  return `${result.verdict}: ${'reason' in result ? asClauses([result.reason], 'holder').en : result.additions.join()}`;
}

interface Story extends RevisionOptions {
  /** What the author did before the stamp. */
  readonly prepare?: Edit;
  /** What differs for the later revision. */
  readonly later?: RevisionOptions;
}

function afterEdit(edit: Edit | undefined, { prepare, later, ...options }: Story): Promise<string> {
  const original = new Draft();
  prepare?.(original);
  const first = newPdf(original.objects, options);
  const draft = new Draft(original.objects);
  edit?.(draft);
  return summary(first, draft.saveOnto(first, { ...options, ...later }));
}

const writeAgain =
  (number: number): Edit =>
  (d) =>
    d.replace(number, '<<', '<< ');

/** A writer that stores the objects as it is given them. */
const careless = (protection: Protection): Protection => ({ ...protection, encrypt: (_, body) => body });

const allHandlers: Record<string, Handler> = {
  ...handlers,
  'plain strings': { ...handlers['AES-128'], strings: 'Identity' },
  'plain streams': { ...handlers['AES-128'], streams: 'Identity', strings: 'AESV2' },
};

for (const [handlerName, handler] of Object.entries(allHandlers))
  test(`a PDF with ${handlerName} and no password gets the verdicts of a plain one`, async (t) => {
    const protection = protect(handler);
    let turn = 0;
    for (const [verdict, named] of Object.entries(edits))
      for (const [name, edit] of Object.entries(named)) {
        // Encrypted data hold no keyword.
        if (name === 'an object inside a stream') continue;
        const [format = 'table', laterFormat = 'table'] = [turn % 3, Math.floor(turn++ / 3) % 3].map(
          (i) => xrefFormats[i],
        );
        const story = { protection, format, later: { format: laterFormat } };
        t.regex(await afterEdit(edit, story), new RegExp(`^${verdict}`), name);
      }
  });

test('AES-256 opens with any salt, which decides the rounds of its hash', async (t) => {
  for (let seed = 1; seed <= runs(300); seed++)
    t.is(
      await afterEdit(writeAgain(9), { protection: protect(handlers['AES-256'], { seed }) }),
      'unchanged: ',
    );
});

test('each string of a protected PDF is decrypted under the number of its own object', async (t) => {
  for (const handler of [handlers['RC4 of 128 bits'], handlers['AES-128']]) {
    const protection = protect(handler);
    t.is(await afterEdit((d) => d.replace(9, '(North)', d.add('(North)')), { protection }), 'unchanged: ');
    const first = newPdf(contract, { protection });
    const [field = '', value = ''] = /(?<=\n9 0 obj\n).*\/V (<\w+>).*/.exec(pdfText(first)) ?? [];
    const moved = { 9: field.replace(value, '16 0 R'), 16: value };
    t.regex(
      await summary(first, appendRevision(first, moved, { protection: careless(protection) })),
      handler.streams === 'V2' ? /^changed/ : /^cannotTell.*unusual or wrong/,
    );
  }
});

test('the generation of an object goes into its key', async (t) => {
  const protection = protect(handlers['RC4 of 128 bits']);
  const first = newPdf(
    { ...contract, 9: contract[9]?.replace('(North)', '16 0 R') ?? '', 16: '(North)' },
    { protection },
  );
  const copies = [9, 16].map((number) => [
    number,
    new RegExp(`\\n${number} 0 obj\\n(.*)`).exec(pdfText(first))?.[1],
  ]);
  const file = appendRevision(first, Object.fromEntries(copies), { protection: careless(protection) });
  t.is(await summary(first, file), 'unchanged: ');
  const update = pdfText(file.subarray(first.length))
    .replace(/16 0 (R|obj)/g, '16 1 $1')
    .replace(/(\n16 1\n\d{10}) 00000/, '$1 00001');
  t.regex(await summary(first, Buffer.concat([first, pdfBytes(update)])), /^changed/);
});

test('a long encrypted stream is compared across the border between its chunks, and to its end', async (t) => {
  const data = `${' '.repeat(CHUNK_BYTES - 10)}1 g${' '.repeat(100)}1 G`;
  const story: Story = {
    protection: protect(handlers['AES-256']),
    prepare: (d) => (d.objects[13] = stream(data)),
  };
  t.is(await afterEdit(writeAgain(13), story), 'unchanged: ');
  for (const operator of ['g', 'G'])
    t.regex(await afterEdit((d) => d.replace(13, `1 ${operator}`, `0 ${operator}`), story), /^changed/);
});

test('a stream that is stored plainly in a protected PDF is compared as it is', async (t) => {
  const protection = protect(handlers['AES-128 and plain metadata']);
  for (const entries of [
    '/Type /Metadata',
    '/Filter /Crypt',
    '/Filter [/Crypt] /DecodeParms [<< /Name /Identity >>]',
  ]) {
    const prepare: Edit = (d) => d.replace(4, '<<', `<< ${entries}`);
    t.is(await afterEdit(writeAgain(4), { protection, prepare }), 'unchanged: ', entries);
    t.regex(await afterEdit(edits.changed['another amount'], { protection, prepare }), /^changed/, entries);
  }
});

test('what viewers may decrypt in different ways gives "cannot tell"', async (t) => {
  const protection = protect(handlers['AES-128']);
  const unusual = /^cannotTell.*unusual or wrong/;
  const prepare: Edit = (d) => d.replace(4, '<<', '<< /Filter /Crypt /DecodeParms << /Name /StdCF >>');
  t.regex(await afterEdit(edits.changed['another amount'], { protection, prepare }), unusual);
  t.regex(
    await afterEdit(writeAgain(9), { protection, later: { protection: careless(protection) } }),
    unusual,
  );
  for (const [from, to] of [
    ['/Standard', '/Adobe.PubSec'],
    ['/AESV2', '/AESV3'],
    ['/V 4 /R 4', '/V 6 /R 7'],
    ['/R 4', '/R 3'],
    [/\/P -\d+/, ''],
  ] as const) {
    const other = { ...protection, entries: protection.entries.replace(from, to) };
    t.regex(await afterEdit(writeAgain(4), { protection: other }), unusual, to);
  }
});

test('a damaged encryption dictionary gives "cannot tell"', async (t) => {
  const damages = [
    ['RC4 of 128 bits', '/Length 128', '/Length 32'],
    ['RC4 of 128 bits', '/Length 128', '/Length 256'],
    ['RC4 of 128 bits', '/Length 128', '/Length 100'],
    ['RC4 of 128 bits', '/Length 128', '/Length (128)'],
    ['AES-256 in revision 5', /\/UE <\w\w/, '/UE <'],
    ['AES-256 in revision 5', /\w\w> \/UE/, '> /UE'],
    ['AES-256 in revision 5', '/AESV3', '/AESV2'],
  ] as const;
  for (const [name, from, to] of damages) {
    const sound = protect(handlers[name]);
    const protection = { ...sound, entries: sound.entries.replace(from, to) };
    t.regex(await afterEdit(edits.changed['another amount'], { protection }), /^cannotTell.*encrypted/, to);
  }
});

test('the text of a note in a protected PDF is decrypted, unlike the value of a signature', async (t) => {
  const story: Story = {
    protection: protect(handlers['AES-128']),
    prepare: (d) => d.replace(14, ']', ` ${d.add('<< /Subtype /Text /Contents (Paid) /T () >>')}]`),
  };
  t.is(await afterEdit(writeAgain(16), story), 'unchanged: ');
  t.regex(await afterEdit((d) => d.replace(16, 'Paid', 'Void'), story), /^changed/);
});

test('with a password, a further font may be the one for which a text waits', async (t) => {
  const story: Story = {
    protection: protect(handlers['AES-128'], { password: 'secret' }),
    prepare: (d) => d.extend(6, 'NeedAppearances', 'true'),
  };
  t.regex(
    await afterEdit((d) => d.replace(6, '/F1', '/F3 5 0 R /F1'), story),
    /^cannotTell.*a font was added/,
  );
});

test('the value of a signature in a protected PDF is not decrypted', async (t) => {
  const story: Story = {
    protection: protect(handlers['AES-256']),
    prepare: (d) => d.extend(15, 'V', d.add('<< /ByteRange [0 1 2 3] /Contents <3000> >>')),
  };
  t.is(await afterEdit(writeAgain(16), story), 'unchanged: ');
  t.regex(await afterEdit((d) => d.replace(16, '3000', '3001'), story), /^changed/);
  t.regex(await afterEdit((d) => d.replace(15, '16 0 R', d.add(d.objects[16] ?? '')), story), /^cannotTell/);
});

test('the encrypted text of a field shows which font it waits for', async (t) => {
  const story: Story = {
    protection: protect(handlers['AES-256']),
    prepare: (d) => [d.extend(6, 'NeedAppearances', 'true'), d.replace(9, '/F1', '/F2')],
  };
  t.regex(
    await afterEdit((d) => d.replace(6, '/F1', '/F2 5 0 R /F1'), story),
    /^cannotTell.*a font was added/,
  );
  t.is(await afterEdit((d) => d.replace(6, '/F1', '/F3 5 0 R /F1'), story), 'unchanged: ');
});

test('a PDF with a password is compared only as far as that needs no key', async (t) => {
  for (const handler of Object.values(handlers)) {
    const protection = protect(handler, { password: 'secret' });
    const needsPassword = /^cannotTell.*with a password/;
    t.regex(await afterEdit(edits.unchanged['validation data'], { protection }), /^unchanged/);
    t.regex(await afterEdit(edits.changed['a cropped page'], { protection }), /^changed/);
    t.regex(await afterEdit(edits.changed['another amount'], { protection }), needsPassword);
    t.regex(
      await afterEdit(edits.cannotTell['a signature with the name of a text field'], { protection }),
      needsPassword,
    );
    t.regex(await afterEdit(undefined, { protection, format: 'objectStream' }), needsPassword);
  }
});

test('the encryption and the first half of the identifier must stay, wherever they are written', async (t) => {
  const protection = protect(handlers['AES-128']);
  const withEntries = (entries: string, edit?: Edit): Promise<string> =>
    afterEdit(edit, {
      protection,
      format: 'objectStream',
      later: { format: 'table', protection: careless({ ...protection, entries }) },
    });
  const { entries } = protection;
  for (const other of [
    '',
    entries.replace('[<', '[<00'),
    entries.replace('/P -', '/P '),
    protect(handlers['AES-256']).entries,
  ])
    t.is(await withEntries(other), 'changed: the encryption differs');
  t.is(await afterEdit(undefined, { later: { protection } }), 'changed: the encryption differs');
  t.is(await withEntries(entries.replace('<00>]', '<01>]')), 'unchanged: ');
  const [settings = ''] = /<<.*>>/.exec(entries) ?? [];
  t.is(await withEntries(entries.replace(settings, '16 0 R'), (d) => d.add(settings)), 'unchanged: ');
});

test('an encryption dictionary inside an encrypted object stream is refused', async (t) => {
  const protection = { ...protect(handlers['AES-128']), entries: ' /Encrypt 5 0 R' };
  t.regex(await afterEdit(undefined, { protection, format: 'objectStream' }), /^cannotTell/);
});

test('the object streams of a PDF without a password are searched for stamps', async (t) => {
  const signed = { ...contract, 16: '<< /ByteRange [0 1 2 3] /Contents <3000> >>' };
  const hidden = (password: string): Promise<unknown> =>
    findHiddenStamps(
      bytesSource(
        newPdf(signed, { format: 'objectStream', protection: protect(handlers['AES-256'], { password }) }),
      ),
    );
  t.like(await hidden(''), { signatures: [Uint8Array.of(0x30, 0)], unopened: null });
  t.like(await hidden('secret'), { signatures: [], unopened: { answer: 'notOpened' } });
});

test('browsers decrypt PDFs with the same results as Node', (t) => {
  // A view into the middle of a buffer, as the reader passes them.
  const bytes = Uint8Array.from({ length: 100 }, (_, i) => 7 * i).subarray(3, 67);
  t.deepEqual(ofBrowser.md5(bytes), ofNode.md5(bytes));
  for (const direction of ['encrypt', 'decrypt'] as const)
    for (const keyBytes of [16, 32]) {
      const given = [direction, bytes.subarray(0, keyBytes), bytes.subarray(40, 56), bytes] as const;
      t.deepEqual(ofBrowser.aesCbc(...given), ofNode.aesCbc(...given));
    }
});

test('a further stamp needs no password if the form has only signatures, whose names may repeat', async (t) => {
  const story: Story = {
    protection: protect(handlers['AES-128'], { password: 'secret' }),
    prepare: (d) => {
      d.replace(3, '[9 0 R ', '[');
      d.replace(6, '[9 0 R ', '[');
    },
  };
  t.is(await afterEdit(edits.unchanged['a further stamp'], story), 'unchanged: stamp');
});
