/** Tests decoding PEM and Base64 in the forms in which shells, editors and mail programs pass them on. */

import test from 'ava';
import { decodePem, pemContents, withoutArmour } from '#base/pem.js';
import { decodedText } from '#evidence/token/envelope.js';

const CONTENTS = Uint8Array.of(0x30, 0x02, 0xfb, 0xff);
const BASE64 = 'MAL7/w==';
const block = (label: string, body = BASE64): string =>
  `-----BEGIN ${label}-----\r\n${body}\r\n-----END ${label}-----\r\n`;

test('PEM and Base64 give the same bytes in UTF-8 and in UTF-16 of either order', (t) => {
  for (const text of [`${BASE64}\r\n`, block('RECEIPT')])
    for (const mark of ['', '\ufeff']) {
      const utf16 = (): Buffer => Buffer.from(mark + text, 'utf16le');
      for (const file of [Buffer.from(mark + text), utf16(), utf16().swap16()])
        t.deepEqual(withoutArmour(file), CONTENTS);
    }
  t.is(withoutArmour(CONTENTS), CONTENTS);
});

test('evidence is found also when a mail has quoted it', (t) => {
  const mail = `Hello\n${block('RECEIPT')}`.replace(/^/gm, '> ');
  t.deepEqual(withoutArmour(Buffer.from(mail)), CONTENTS);
  t.deepEqual(decodedText(Buffer.from(mail)), CONTENTS);
});

test('a certificate counts only if nothing but white space precedes its BEGIN', (t) => {
  const others = block('PUBLIC KEY', 'AA==');
  for (const indent of ['', '    ', '\t', '\u00a0', '\ufeff'])
    t.deepEqual(pemContents(others + block('CERTIFICATE').replace(/^/gm, indent), 'CERTIFICATE'), [CONTENTS]);
  for (const mark of ['#', '# ', '  # ', '> ', '// ', 'old: ']) {
    t.deepEqual(pemContents(others + block('CERTIFICATE').replace(/^/gm, mark), 'CERTIFICATE'), []);
    t.deepEqual(pemContents(mark + block('CERTIFICATE', 'AA==') + block('CERTIFICATE'), 'CERTIFICATE'), [
      CONTENTS,
    ]);
  }
});

test('files that lack their last line break are all read when they are joined', (t) => {
  const unended = block('CERTIFICATE').trimEnd();
  for (const glue of ['', ' ', '\ufeff'])
    t.deepEqual(pemContents([block('PRIVATE KEY').trimEnd(), unended, unended].join(glue), 'CERTIFICATE'), [
      CONTENTS,
      CONTENTS,
    ]);
  const onOneLine = block('CERTIFICATE').repeat(3).replaceAll('\r\n', ' ');
  t.deepEqual(pemContents(onOneLine, 'CERTIFICATE'), [CONTENTS, CONTENTS, CONTENTS]);
});

test('joining files brings back no certificate that is commented out', (t) => {
  const kept = block('CERTIFICATE').trimEnd();
  const off = block('CERTIFICATE', 'AA==').trimEnd();
  for (const joined of [
    kept + off.replace(/^/gm, '# '),
    kept + off.replaceAll('\n', '\n# '),
    `#${off}${kept}`,
    `${(off + off).replace(/^/gm, '# ')}\n${kept}`,
    `# ${(off + off).replaceAll('\r\n', ' ')}\n${kept}`,
  ])
    t.deepEqual(pemContents(joined, 'CERTIFICATE'), [CONTENTS], joined);
});

test('a damaged block is listed without contents, so that a chain is not silently shortened', (t) => {
  t.deepEqual(decodePem(block('CERTIFICATE', 'MAL7/')), [{ label: 'CERTIFICATE', der: new Uint8Array(0) }]);
});
