/** Tests that a file which cannot become a document of the register is refused, with the cause, before it is uploaded. */

import { appendFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { documentOf } from '#operations/cluster-client/documents.js';
import { MAX_DOCUMENT } from '#node/store/documents.js';
import { directoryFor } from '../../../support/directory-for.js';
import { readDocument } from '#operations/operator/register/entry-documents.js';

const make = (bytes: Uint8Array) => documentOf(new Uint8Array(32), bytes);

test('a document is accepted up to the node’s size limit, and refused if it is larger or empty', (t) => {
  const path = join(directoryFor(t, 'taa-document-'), 'scan.pdf');
  writeFileSync(path, '');
  t.throws(() => readDocument(path, make), { message: /scan\.pdf is empty/ });
  truncateSync(path, MAX_DOCUMENT);
  t.is(readDocument(path, make).size, MAX_DOCUMENT);
  truncateSync(path, MAX_DOCUMENT + 1);
  t.throws(() => readDocument(path, make), { code: 'FILE_TOO_LARGE', message: /scan\.pdf.* 20 MB/ });
});

test('a file that is written while it is read becomes no document', (t) => {
  const path = join(directoryFor(t, 'taa-document-'), 'scan.pdf');
  writeFileSync(path, 'page 1');
  const whileScanning = (bytes: Uint8Array) => {
    appendFileSync(path, 'one more page');
    return make(bytes);
  };
  t.throws(() => readDocument(path, whileScanning).readAgain(), {
    code: 'FILE_CHANGED',
    message: /scan\.pdf changed while it was read; close the program/,
  });
});
