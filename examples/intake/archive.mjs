// The archive of the intake. It has a folder for each document and stamp, in `pending`, `accepted` or `returned`. No file is ever overwritten.
import { createHash, randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

/** @typedef {import('taa/verify').SentDocument} SentDocument */
/** @typedef {import('taa/verify').DocumentAnswer} DocumentAnswer */
/** @typedef {'pending' | 'accepted' | 'returned'} Status */

const DRAFT = '.draft-';
/** A younger draft may belong to another process that is still writing it. */
const MAX_DRAFT_AGE_MS = 86_400_000;

/** @param {string} path */
export const readIfPresent = (path) => (existsSync(path) ? readFileSync(path) : null);

/** @param {Uint8Array} bytes */
const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');

/**
 * The same invoice may come again with a later stamp, so the token is a part of the id. The sender chose the name, so no path is made of it.
 * @param {SentDocument} document
 */
export const idOf = ({ bytes, token }) => sha256(bytes) + (token ? `-${sha256(token).slice(0, 32)}` : '');

export class Archive {
  #root;

  /** @param {string} root */
  constructor(root) {
    this.#root = root;
  }

  /** False until a verifier has been opened for this archive. */
  get exists() {
    return existsSync(join(this.#root, 'geneses'));
  }

  /** The cache of revocation lists. Unlike the other files, these are replaced. */
  get crlFolder() {
    return join(this.#root, 'crls');
  }

  /** @param {Status} status */
  ids(status) {
    const folder = join(this.#root, status);
    // A file manager may leave files of its own, such as .DS_Store.
    return existsSync(folder) ? readdirSync(folder).filter((name) => /^[\da-f-]{64,}$/.test(name)) : [];
  }

  /**
   * @param {Status} status
   * @param {string} id
   */
  has(status, id) {
    return existsSync(join(this.#root, status, id));
  }

  /**
   * @param {Status} status
   * @param {string} id
   * @returns {{ document: SentDocument, storedAt: Date }}
   */
  read(status, id) {
    const { name, storedAt } = this.label(status, id);
    const paths = this.paths(status, id);
    const document = {
      name,
      bytes: readFileSync(paths.document),
      token: paths.token === null ? null : readFileSync(paths.token),
      proof: paths.proof === null ? null : readFileSync(paths.proof),
    };
    return { document, storedAt };
  }

  /**
   * The name under which a document came in, and when it was stored.
   * @param {Status} status
   * @param {string} id
   * @returns {{ name: string, storedAt: Date }}
   */
  label(status, id) {
    const { file, storedAt } = JSON.parse(readFileSync(join(this.#root, status, id, 'result.json'), 'utf8'));
    return { name: file, storedAt: new Date(storedAt) };
  }

  /**
   * @param {Status} status
   * @param {string} id
   */
  paths(status, id) {
    const folder = join(this.#root, status, id);
    /** @param {string} name */
    const ifPresent = (name) => (existsSync(join(folder, name)) ? join(folder, name) : null);
    return {
      document: join(folder, 'document'),
      token: ifPresent('document.tsr'),
      proof: ifPresent('withdrawn.proof') ?? ifPresent('document.proof'),
    };
  }

  /**
   * Does nothing if this document is stored with this stamp and this status already.
   * @param {Status} status
   * @param {SentDocument} document
   * @param {DocumentAnswer} result
   * @param {Date} storedAt
   */
  store(status, document, result, storedAt) {
    const files = {
      document: document.bytes,
      'document.tsr': document.token,
      'document.proof': document.proof,
      'result.json': `${JSON.stringify({ ...result, storedAt }, null, 2)}\n`,
    };
    this.#create(join(status, idOf(document)), (draft) => {
      mkdirSync(draft);
      for (const [name, contents] of Object.entries(files))
        if (contents) writeFileSync(join(draft, name), contents, { flush: true });
    });
  }

  /** @param {string} id */
  endPending(id) {
    if (!this.has('pending', id)) return;
    // A removal that is interrupted must not leave half a folder in `pending`.
    const removed = this.#newDraft();
    renameSync(join(this.#root, 'pending', id), removed);
    rmSync(removed, { recursive: true, force: true });
  }

  /**
   * Keeps the proof that took the Yes away. Later checks use that proof, so a server cannot hide the doubt again.
   * @param {string} id
   * @param {Uint8Array} proof
   */
  storeWithdrawal(id, proof) {
    this.#createFile(join('accepted', id, 'withdrawn.proof'), proof);
  }

  /**
   * Whether a person has looked at the document's signs of an edit, and has accepted them by making this file.
   * @param {string} id
   */
  isReviewed(id) {
    return existsSync(join(this.#root, 'reviewed', id));
  }

  /** A process that is killed leaves its draft, which may hold a whole document. */
  removeOldDrafts() {
    for (const name of readdirSync(this.#root).filter((one) => one.startsWith(DRAFT))) {
      const path = join(this.#root, name);
      const stats = statSync(path, { throwIfNoEntry: false });
      if (stats !== undefined && Date.now() - stats.mtimeMs > MAX_DRAFT_AGE_MS)
        rmSync(path, { recursive: true, force: true });
    }
  }

  /** @param {string} fingerprint */
  genesis(fingerprint) {
    return readIfPresent(join(this.#root, 'geneses', fingerprint.toLowerCase()));
  }

  /**
   * The proofs need this file in years, when the TAA's web site may be gone.
   * @param {string} fingerprint
   * @param {Uint8Array} genesis
   */
  storeGenesis(fingerprint, genesis) {
    this.#createFile(join('geneses', fingerprint), genesis);
  }

  /**
   * @param {string} name
   * @param {Uint8Array} contents
   */
  #createFile(name, contents) {
    this.#create(name, (draft) => writeFileSync(draft, contents, { flush: true }));
  }

  /**
   * Writes a draft and renames it, so that a crash leaves the whole file or folder, or nothing.
   * @param {string} name
   * @param {(draft: string) => void} write
   */
  #create(name, write) {
    const path = join(this.#root, name);
    if (existsSync(path)) return;
    mkdirSync(dirname(path), { recursive: true });
    const draft = this.#newDraft();
    try {
      write(draft);
      renameSync(draft, path);
    } catch (error) {
      rmSync(draft, { recursive: true, force: true });
      // Another process may have stored the same document meanwhile.
      if (!existsSync(path)) throw error;
    }
  }

  #newDraft() {
    return join(this.#root, DRAFT + randomUUID());
  }
}
