import test from 'ava';
import { sha256 } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import { TrustedRoots } from '#node/runtime/keys/trusted-roots.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { NodeCore } from '#node/core/node.js';

const rootUntil = (notAfter: number): Uint8Array =>
  createUnit('Root', { notBefore: 1_600_000_000, notAfter }).root;
const now = Math.floor(Date.now() / 1000);
const first = rootUntil(now + 10 ** 8);
const second = rootUntil(now + 10 ** 8);

function notesOf(
  trustAnchors: readonly Uint8Array[],
  { distrusted = [] as Uint8Array[], role = 'leader', lab = false } = {},
): string {
  const core = {
    options: { genesis: { trustAnchors, lab } },
    raft: { status: () => ({ role }) },
    stateMachine: {
      distrustedRoots: () => distrusted.map((der) => ({ key: sha256(parseCertificate(der).spki) })),
    },
  };
  return new TrustedRoots(core as unknown as NodeCore, { notify: () => undefined }).notes.join();
}

test('the leader notes that only one trusted root is left, after a theft, an expiry, or from the start', (t) => {
  t.is(notesOf([first, second]), '');
  t.regex(notesOf([first, second], { distrusted: [first] }), /^ONE_ROOT_LEFT: /);
  t.regex(notesOf([first, rootUntil(1_600_000_001)]), /^ONE_ROOT_LEFT: /);
  t.regex(notesOf([first]), /^ONE_ROOT_LEFT: /);
  t.deepEqual([notesOf([first], { role: 'follower' }), notesOf([first], { lab: true })], ['', '']);
});
