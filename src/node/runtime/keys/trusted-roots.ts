/** Keeps the root certificates that this node's TLS accepts in step with the replicated state, because an order can distrust a root. */

import { nodeVerifier } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import type { Logger } from '../../core/environment.js';
import type { NodeCore } from '../../core/node.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { isIssuedUnder, trustedRoots } from '#evidence/roots.js';

export class TrustedRoots {
  readonly #core: NodeCore;
  readonly #logger: Logger;
  #warnings: readonly string[] = [];
  #stop: () => void = () => undefined;

  constructor(core: NodeCore, logger: Logger) {
    this.#core = core;
    this.#logger = logger;
  }

  /** DER certificates. */
  get roots(): readonly Uint8Array[] {
    const distrusted = this.#core.stateMachine.distrustedRoots().map(({ key }) => key);
    return trustedRoots(this.#core.options.genesis.trustAnchors, distrusted);
  }

  /** About the credentials that were last passed to `restrict`. */
  get warnings(): readonly string[] {
    return this.#warnings;
  }

  /** Only the leader says it, because every node has the same roots. A laboratory needs no second root. */
  get notes(): readonly string[] {
    const { options, raft } = this.#core;
    if (options.genesis.lab || raft.status().role !== 'leader') return [];
    const valid = this.roots.filter((der) => parseCertificate(der).notAfter > Date.now() / 1000);
    const message =
      'ONE_ROOT_LEFT: only one trusted root is left, and none can be added. If its key is lost or stolen, no certificate can be renewed. Keep two copies of that key in safes at different places, and plan a new cluster with two roots';
    return valid.length === 1 ? [message] : [];
  }

  /** Returns the credentials with only the trusted roots, and raises an alarm if the node's own certificate needs another. */
  restrict(tls: TlsMaterial): TlsMaterial {
    const { roots } = this;
    const { genesis, node } = this.#core.options;
    const isUsable =
      roots.length === genesis.trustAnchors.length ||
      isIssuedUnder(tls.chain, roots, Date.now() / 1000, nodeVerifier);
    const message = `the TLS certificate of ${node} is issued under a distrusted root, so nodes and TSAs refuse it; have another root renew it, and put the new certificate in its place (docs/guides/certificates.md)`;
    if (!isUsable && this.#warnings.length === 0)
      this.#logger.notify({ severity: 'alarm', code: 'ROOT_DISTRUSTED', message });
    this.#warnings = isUsable ? [] : [message];
    return { ...tls, trustAnchors: roots };
  }

  /** Calls `onChange` whenever a root has been distrusted, and at once if one has been already. */
  watch(onChange: () => void): void {
    let known = 0;
    const check = (): void => {
      const { length } = this.#core.stateMachine.distrustedRoots();
      if (length === known) return;
      known = length;
      // Deferred, because the change closes connections, and the node is in the middle of applying entries.
      queueMicrotask(onChange);
    };
    this.#stop = this.#core.onGrowth(check);
    check();
  }

  close(): void {
    this.#stop();
  }
}
