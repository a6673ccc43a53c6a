/**
 * Implements a document store in memory that behaves like the real store (test/medium/node/store/documents.test.ts). It can imitate a full disk and
 * damaged documents.
 */

import type { Document, DocumentStore } from '#node/core/environment.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { hex, text } from '../../evidence/random.js';
import type { DocumentPiece } from '#platform/wire/node-types.js';

export class MemoryDocuments implements DocumentStore {
  readonly whole = new Map<string, Document>();
  readonly parts = new Map<string, Uint8Array>();
  isFull = false;

  has(hash: Uint8Array): boolean {
    return this.whole.has(hex(hash));
  }

  put(hash: Uint8Array, document: Document, done: (error: Error | null) => void): void {
    this.whole.set(hex(hash), document);
    done(null);
  }

  get(hash: Uint8Array, done: (error: Error | null, document?: Document | null) => void): void {
    done(null, this.whole.get(hex(hash)) ?? null);
  }

  read(
    hash: Uint8Array,
    at: number,
    length: number,
    done: (error: Error | null, piece?: DocumentPiece | null) => void,
  ): void {
    const document = this.whole.get(hex(hash));
    if (document === undefined) done(null, null);
    else {
      const { salt, bytes } = document;
      done(null, { salt, size: bytes.length, at, bytes: bytes.slice(at, at + length) });
    }
  }

  add(hash: Uint8Array, piece: DocumentPiece, done: (error: Error | null, have?: number) => void): void {
    const name = hex(hash);
    const { salt, size, at, bytes } = piece;
    const before = this.parts.get(name) ?? new Uint8Array(0);
    if (this.isFull) done(new Error('the disk is full'));
    else if (this.has(hash)) done(null, size);
    else if (at !== before.length) done(null, before.length);
    else {
      const now = concat([before, bytes]);
      this.parts.set(name, now);
      if (now.length < size) done(null, now.length);
      else {
        this.parts.delete(name);
        if (hex(sha256(concat([salt, now]))) !== name) done(new Error('it is damaged'));
        else this.put(hash, { salt, bytes: now }, () => done(null, size));
      }
    }
  }

  erase(hash: Uint8Array, done: (error: Error | null) => void): void {
    this.whole.delete(hex(hash));
    done(null);
  }

  tidy(_isNamed: (hash: string) => boolean, done: (error: Error | null) => void): void {
    done(null);
  }
}

/** @returns it with its hash */
export function documentOf(name: string, size: number): Document & { readonly hash: Uint8Array } {
  const salt = sha256(text(name)).slice(0, 16);
  const bytes = new Uint8Array(size).map((_, i) => (i * 31 + name.length) & 0xff);
  return { salt, bytes, hash: sha256(concat([salt, bytes])) };
}
