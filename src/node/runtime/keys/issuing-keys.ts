/**
 * Rotates the *issuing key*, with which a running node signs audit certificates. A new key waits as `issuing.next.key` until an order puts it
 * in force; once that order is applied, the node signs with the new key, without a restart. The new key's file then replaces the old key's
 * file, which is destroyed, and the node records the destruction.
 */

import { join } from 'node:path';
import { shellQuote } from '#base/safe-text.js';
import { equalBytes } from '#base/bytes.js';
import { codeOf } from '#base/thrown.js';
import type { Logger, NodeSigner } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { StalledReadError } from '#platform/files/read-lane.js';
import { destroyRetiredKey, rotateKeyFile } from '#platform/pki/key-store.js';
import type { SignDone } from '#platform/pki/signer.js';
import { keyDigest } from '#state-machine/members/retired-keys.js';
import type { IssuingFiles } from './credentials.js';
import type { IssuingAnswer } from './credentials-worker.js';
import { fingerprintOf, openKeysInWorker } from './credentials-renewal.js';
import type { KeyPlace, SigningKey, SigningKeys } from './signing-keys.js';
import type { NodeConfig } from '../config/index.js';
import { operatorMessage } from '#platform/program/failure.js';

const POLL_MS = 5_000;

/** What the log says of this node's issuing keys. */
export interface OrderedKeys {
  /** DER SubjectPublicKeyInfo; null while this node is no member. */
  readonly inForce: () => Uint8Array | null;
  /** Hexadecimal SHA-256 digests of the keys whose destruction is not recorded yet. */
  readonly toDestroy: () => readonly string[];
  readonly destroyed: (key: Uint8Array, done: () => void) => void;
}

const KEY_FILES = 'the key files';

export class IssuingKeys implements Pick<NodeSigner, 'issue' | 'issuesWith'> {
  readonly #config: Pick<NodeConfig, 'keys'>;
  readonly #signingKeys: SigningKeys;
  readonly #logger: Logger;
  readonly #open: () => Promise<IssuingAnswer>;
  #present: SigningKey;
  #next: SigningKey | null;
  /** The previous key, kept until the certificates that are being signed with it are done. */
  #former: SigningKey | null = null;
  #ordered: OrderedKeys | null = null;
  #timer: NodeJS.Timeout | null = null;
  /** Fingerprints of the files when they were last loaded, and (`#seen`) at the last poll. */
  #loaded = '';
  #seen: string | null = null;
  readonly #alarm: CheckAlarm;
  #isRecordingDestruction = false;

  constructor(
    config: NodeConfig,
    files: IssuingFiles,
    signingKeys: SigningKeys,
    logger: Logger,
    open = (): Promise<IssuingAnswer> => openKeysInWorker({ issuingOf: config }),
  ) {
    this.#config = config;
    this.#signingKeys = signingKeys;
    this.#logger = logger;
    this.#alarm = new CheckAlarm('ISSUING_KEY_NOT_REPLACED', logger, 'warning');
    this.#open = open;
    this.#present = signingKeys.open('issuing', files.present);
    this.#next = files.next === null ? null : signingKeys.open('issuing.next', files.next);
    this.#alarm.update(files.unusable, KEY_FILES);
  }

  issue(message: Uint8Array, done: SignDone): void {
    const signer = this.#inForce();
    if (signer === undefined) done(new Error('the issuing key that is in force is not in the key directory'));
    else signer.sign(message, done);
  }

  issuesWith(issuingKey: Uint8Array): boolean {
    return this.#find(issuingKey) !== undefined;
  }

  /** The token of the key in force; null if that is a file, or not here. */
  get token(): string | null {
    return this.#inForce()?.token ?? null;
  }

  /** Empty if this node does not have the key. */
  place(issuingKey: Uint8Array): Promise<KeyPlace> {
    return this.#find(issuingKey)?.place(issuingKey) ?? Promise.resolve({});
  }

  /** A key whose token has not answered yet may be the one. */
  #find(issuingKey: Uint8Array): SigningKey | undefined {
    const held = this.#held();
    return held.find((key) => isKey(key, issuingKey)) ?? held.find(({ spki }) => spki === null);
  }

  #held(): readonly SigningKey[] {
    return [this.#present, this.#next, this.#former].filter((signer) => signer !== null);
  }

  #inForce(): SigningKey | undefined {
    const ordered = this.#ordered?.inForce() ?? null;
    return ordered === null ? this.#present : this.#find(ordered);
  }

  /** Starts polling the files and following the orders. */
  start(ordered: OrderedKeys): void {
    this.#ordered = ordered;
    const again = (): void => {
      this.#timer = setTimeout(() => void this.poll().then(again), POLL_MS);
      this.#timer.unref();
    };
    again();
  }

  close(): void {
    this.#ordered = null;
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  /** Never rejects. */
  async poll(): Promise<void> {
    try {
      const { directory, passphraseFile } = this.#config.keys;
      const files = ['issuing.key', 'issuing.next.key'].map((name) => join(directory, name));
      const found = await fingerprintOf([...files, passphraseFile]);
      const isSettled = found === this.#seen;
      this.#seen = found;
      // Load only after two polls agree: the files may still be being written.
      if (isSettled && found !== this.#loaded) {
        const answer = await this.#open();
        this.#loaded = found;
        this.#load(answer);
      }
      if (isSettled) this.#alarm.update(await this.#reconcile());
    } catch (error) {
      // A file that hangs has its own finding.
      if (!(error instanceof StalledReadError)) this.#alarm.update(operatorMessage(error));
    }
  }

  #load(files: IssuingAnswer): void {
    if ('problem' in files) {
      this.#alarm.update(files.problem, KEY_FILES);
      return;
    }
    const present = this.#signingKeys.open('issuing', files.present);
    if (present.spki !== null && !isKey(this.#present, present.spki)) this.#former = this.#present;
    this.#present = present;
    this.#next = files.next === null ? null : this.#signingKeys.open('issuing.next', files.next);
    this.#alarm.update(files.unusable, KEY_FILES);
  }

  /** Promotes the next key once it is in force, and records the destruction of keys that are no longer here. @returns what a person has to do for that */
  async #reconcile(): Promise<string | null> {
    const ordered = this.#ordered;
    const inForce = ordered?.inForce() ?? null;
    if (ordered === null || inForce === null) return null;
    const obstacle =
      this.#next !== null && isKey(this.#next, inForce) ? await this.#promote(this.#next) : null;
    const held = [this.#present, this.#next].filter((key) => key !== null);
    const mayBeHeld = (digest: string): boolean =>
      held.some(({ spki }) => spki === null || keyDigest(spki) === digest);
    const gone = ordered.toDestroy().find((digest) => !mayBeHeld(digest));
    if (gone === undefined || this.#isRecordingDestruction) return obstacle;
    // Somebody who replaces a key reference by hand leaves the key on its token.
    if (this.#former?.spki != null && keyDigest(this.#former.spki) === gone)
      await this.#destroy(this.#former);
    destroyRetiredKey(this.#config.keys.directory, 'issuing');
    this.#isRecordingDestruction = true;
    ordered.destroyed(new Uint8Array(Buffer.from(gone, 'hex')), () => {
      this.#isRecordingDestruction = false;
    });
    return obstacle;
  }

  /** @returns what a person has to do first; null if the key is promoted */
  async #promote(next: SigningKey): Promise<string | null> {
    const { directory, issuing } = this.#config.keys;
    if (issuing !== undefined)
      return 'the new issuing key is in force, but keys.issuing in taad.yaml still takes the place of issuing.key; destroy the old key on its token, remove that line, rename issuing.next.key to issuing.key, and restart the node';
    // The key before its reference: after a crash in between, the reference still says what is to be destroyed.
    const isLost =
      next.spki !== null && !isKey(this.#present, next.spki) && !(await this.#destroy(this.#present));
    try {
      rotateKeyFile(directory, 'issuing', 'issuing.next');
    } catch (error) {
      const from = join(directory, 'issuing.next.key');
      const to = join(directory, 'issuing.key');
      // A pod does not start while its volume lists an item that the Secret lacks.
      const inSecret =
        codeOf(error) === 'EROFS'
          ? " (for a Kubernetes Secret, also remove issuing.next.key from the volume's items, and delete the pod)"
          : '';
      return `the new issuing key is in force, and this process may not destroy the old one (${operatorMessage(error)}); do it as the owner of the files${inSecret}: mv ${shellQuote(from)} ${shellQuote(to)}`;
    }
    this.#former = null;
    this.#present = next;
    this.#next = null;
    this.#logger.notify({
      severity: 'info',
      code: 'ISSUING_KEY_REPLACED',
      message: isLost
        ? 'the new issuing key is in force, and the reference to the old one was removed; if its token is found, destroy the key there'
        : 'the new issuing key is in force, and the old one was destroyed; destroy its copies, too',
    });
    return null;
  }

  /** False if the token did not destroy the key, and the log no longer demands it. @throws Error while the log does */
  async #destroy(key: SigningKey): Promise<boolean> {
    const { spki } = key;
    try {
      await key.destroyOnToken();
      return true;
    } catch (cause) {
      const due = this.#ordered?.toDestroy().find((digest) => spki === null || keyDigest(spki) === digest);
      if (due === undefined && this.#ordered !== null) return false;
      const remedy = `See taactl status. If the token is lost for good, run: taactl key lost ${due ?? 'SHA256'} --reason TEXT`;
      throw new Error(
        `the new issuing key is in force, but the old one cannot be destroyed (${operatorMessage(cause)}). ${remedy}`,
        { cause },
      );
    }
  }
}

const isKey = ({ spki }: SigningKey, wanted: Uint8Array): boolean =>
  spki !== null && equalBytes(spki, wanted);
