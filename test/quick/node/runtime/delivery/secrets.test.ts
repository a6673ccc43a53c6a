/** Tests reading the file with the password for the mail server, in the encodings in which editors save it. */

import test from 'ava';
import { readAccount } from '#node/runtime/delivery/secrets.js';

test('a password is read in UTF-8 and UTF-16, and its encoding is never guessed', (t) => {
  const accountIn = (bytes: Buffer) => readAccount('account', () => bytes);
  for (const encoding of ['utf8', 'utf16le'] as const)
    t.deepEqual(accountIn(Buffer.from('\ufefftaa\r\nお知らせ\r\n', encoding)), {
      user: 'taa',
      pass: 'お知らせ',
    });
  const inShiftJis = Buffer.from('7461610a82a8926d82e782b9', 'hex');
  t.throws(() => accountIn(inShiftJis), { message: /neither in UTF-8 nor in UTF-16/ });
});
