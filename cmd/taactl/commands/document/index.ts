/** `taactl document …`: the files that the register refers to. They are stored beside the log, which has only their salted hashes. */

import { hexOf } from '#base/bytes.js';
import { documentMaker } from '../register/entry-options.js';
import { command, group, reason, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';
import { print, withConnection } from '../../cli/settings.js';
import { renderTable } from '../../../shared/output/table.js';
import {
  downloadNameOf,
  readDocument,
  sendDocuments,
  listDocuments,
  lookUpDocument,
} from '#operations/operator/register/entry-documents.js';
import { expandWildcards } from '#platform/files/wildcards.js';
import { requiredString, optionalString, requiredStrings } from '../../../shared/options.js';

const hash = requiredString('hash of the document, or its beginning (taactl document list)');

const add = command(
  'add <file..>',
  {
    summary: 'Upload files of up to 20 MB each to the nodes',
    details: 'An entry of the register must name them within two weeks.',
    examples: ['taactl document add contract.pdf'],
  },
  (sub) => sub.positional('file', requiredStrings('files to upload')),
  async (flags, session) => {
    const make = await documentMaker(flags, session);
    const documents = expandWildcards(flags.file).map((path) => readDocument(path, make));
    await withConnection(flags, session, (connected) => sendDocuments(connected, documents));
    const rows = documents.map((document) => ({
      name: document.name,
      bytes: document.size,
      hash: hexOf(document.hash),
    }));
    print(session, flags, { documents: rows }, () =>
      renderTable(
        [
          { title: 'name', value: ({ name }) => name },
          { title: 'bytes', value: ({ bytes }) => String(bytes), right: true },
          { title: 'hash', value: (row) => row.hash },
        ],
        rows,
      ),
    );
  },
);

const list = command(
  'list',
  {
    summary: 'List all documents that the log names',
    examples: ['taactl document list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const documents = (await listDocuments(connected)).map((each) => ({
        hash: hexOf(each.hash),
        name: each.name,
        entry: each.entry === 0n ? null : Number(each.entry),
        leaf: each.leafIndex,
        here: each.here,
      }));
      print(session, flags, { documents }, () =>
        renderTable(
          [
            { title: 'hash', value: (row) => row.hash.slice(0, 16) },
            { title: 'name', value: (row) => row.name || (row.entry === null ? '-' : '(texts)') },
            { title: 'entry', value: (row) => String(row.entry ?? '-'), right: true },
            { title: 'record', detail: true, value: (row) => `leaf ${row.leaf}` },
            { title: 'here', value: (row) => (row.here ? 'yes' : 'on its way') },
          ],
          documents,
        ),
      );
    }),
);

const get = command(
  'get <hash>',
  {
    summary: 'Download a document, and check it against its hash in the log',
    examples: ['taactl document get 9c41e7ab --out contract.pdf'],
  },
  (sub) =>
    sub
      .positional('hash', hash)
      .option('out', optionalString("new file to write; default: the document's name, in this directory")),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { fetchDocument } = await import('#operations/cluster-client/documents.js');
      const { refuseExisting, writeTogether } = await import('#operations/operator/new-files.js');
      const found = await lookUpDocument(connected, flags.hash);
      const contents = await fetchDocument(connected.connection, found.hash);
      const file = flags.out ?? downloadNameOf(found);
      refuseExisting([file]);
      writeTogether([{ file, contents }]);
      print(session, flags, { file, bytes: contents.length }, () => `${file}  ${contents.length} bytes\n`);
    }),
);

const erase = command(
  'erase <hash>',
  {
    summary: 'Erase a document, or the texts of an entry, from every node, for ever',
    examples: ['taactl document erase 9c41e7ab --reason "it holds personal data"'],
  },
  (sub) => withDryRun(sub).positional('hash', hash).option('reason', reason),
  (flags, session) =>
    submitOrder(flags, session, async (connected) => ({
      command: 'eraseDocument',
      document: (await lookUpDocument(connected, flags.hash)).hash,
      reason: flags.reason,
    })),
);

export const documentCommands = group(
  'document',
  'Store, fetch and erase the files that belong to register entries',
  [add, get, list, erase],
);
