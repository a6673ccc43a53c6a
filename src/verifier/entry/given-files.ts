/** Lays the files of `Verifier.checkFiles` out as a folder. A file is opened whenever the check needs it, and is not kept. */

import { openFolder, type Folder } from '../documents/folder.js';
import { PROOF_EXTENSION, systemFolderAround } from '../documents/names.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import {
  blobSource,
  CHUNK_BYTES,
  readBetween,
  withOpenFile,
  type ByteSource,
  type DocumentFile,
} from '../documents/source.js';
import { isBytes } from './arguments.js';
import { endingOfToken } from './sent-folder.js';

/**
 * Gives the contents of a file, and is called several times, for a ZIP file again for each file in it. So give a large file as a `Blob`,
 * as from `fs.openAsBlob`, which is read in parts. If the function throws, the file gets the answer `unreadable`.
 */
export type OpenFile = () => Promise<Uint8Array | Blob> | Uint8Array | Blob;

/** A file for `Verifier.checkFiles`: a document, a token, a ZIP file or evidence. */
export interface FileToCheck {
  /** Its path, which no other file may have. As in a folder, `a.pdf.tsr` and `a.pdf.proof` lie beside `a.pdf`. */
  readonly name: string;
  readonly open: OpenFile;
  /** For a service that stores the token or the detached signature with the document, and not as a file with a name. */
  readonly token?: OpenFile | null | undefined;
  /** The same for the document's proof file. */
  readonly proof?: OpenFile | null | undefined;
}

export interface GivenFolder {
  readonly folder: Folder;
  /** The system's own folders and recycle bins, whose files are left out. */
  readonly skippedFolders: readonly string[];
}

export async function layOutFiles(given: readonly FileToCheck[]): Promise<GivenFolder> {
  const files: DocumentFile[] = [];
  const proofs: DocumentFile[] = [];
  const skippedFolders = new Set<string>();
  for (const { name, open, token, proof } of given) {
    const systemFolder = systemFolderAround(name.replaceAll('\\', '/'));
    if (systemFolder !== null) {
      skippedFolders.add(systemFolder);
      continue;
    }
    files.push(asDocumentFile(name, open));
    if (token != null) files.push(await asTokenFile(name, token));
    if (proof != null) proofs.push(asDocumentFile(name + PROOF_EXTENSION, proof));
  }
  const folder = await openFolder(files);
  return {
    // The caller has said that the proofs are evidence, so even a PDF in the place of one is no second document.
    folder: { ...folder, evidence: [...proofs, ...folder.evidence] },
    skippedFolders: [...skippedFolders],
  };
}

async function asTokenFile(documentName: string, open: OpenFile): Promise<DocumentFile> {
  const head = await unlessUnreadable(
    withOpenFile(asDocumentFile(documentName, open), (source) => readBetween(source, 0, CHUNK_BYTES)),
  );
  return asDocumentFile(documentName + endingOfToken(head ?? new Uint8Array(0)), open);
}

const asDocumentFile = (name: string, open: OpenFile): DocumentFile => ({
  name,
  open: async () => sourceOf(await open()),
});

function sourceOf(contents: unknown): ByteSource {
  if (isBlob(contents)) return blobSource(contents);
  if (!isBytes(contents)) throw new TypeError('open must return a Uint8Array, a Buffer or a Blob');
  return {
    size: contents.length,
    // A copy, because the doubts in a file outlive the check, and the caller may use its buffer again.
    read: (offset, length) => Promise.resolve(new Uint8Array(contents.subarray(offset, offset + length))),
  };
}

/** `instanceof` would refuse the `Blob` of another library. */
const isBlob = (value: unknown): value is Blob =>
  typeof value === 'object' && value !== null && 'arrayBuffer' in value && 'size' in value;
