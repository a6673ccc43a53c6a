/** Runs the advised commands for protecting a node's keys in a real shell, and tests what the node then reports about its passphrase. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { NodeReport } from '#state-machine/members/node-report.js';
import { passphraseProtection } from '#node/runtime/monitors/safeguards.js';
import { openKeyDirectory, readPassphrase } from '#platform/pki/key-store.js';
import { sound, Story } from '../../../support/reporting/compliance/story.js';
import { needs } from '../../../support/needs.js';

const hasTools = ['openssl', 'shred'].every(
  (tool) => spawnSync('sh', ['-c', `command -v ${tool}`]).status === 0,
);

(hasTools ? test : needs('openssl', test.skip))(
  'the printed lines encrypt a key, give it a strong passphrase, and move that',
  async (t) => {
    const home = mkdtempSync(join(tmpdir(), 'taa-host-remedies-'));
    t.teardown(() => rmSync(home, { recursive: true }));
    const directory = join(home, 'keys');
    const spki = openKeyDirectory({ directory, passphrase: null }).generate('log', 'ed25519');
    openKeyDirectory({ directory, passphrase: null }).generate('tls', 'ecdsa-p256');
    writeFileSync(join(directory, 'issuing.key'), 'pkcs11:object=issuing?module-path=/lib/p11.so\n');
    const follow = async (
      reported: (report: NodeReport) => Partial<NodeReport>,
      old: string,
      next: string,
    ) => {
      const story = new Story();
      story.report(reported);
      const printed = (await story.row('O10.2')).findings[0]?.remedy ?? [];
      // The test has no account taad, no systemd and no editor.
      const script = printed
        .filter((line) => !/^sudoedit|systemctl/.test(line))
        .join('\n')
        .replaceAll(/sudo (-u taad )?|-o taad -g taad /g, '')
        .replaceAll('/etc/taad', home)
        .replaceAll('OLD_PASSPHRASE_FILE', join(home, old))
        .replaceAll('PASSPHRASE_FILE', join(home, next));
      execFileSync('sh', ['-ec', script]);
      const passphraseFile = join(home, next);
      t.deepEqual(
        openKeyDirectory({ directory, passphrase: readPassphrase(passphraseFile) }).signer('log').spki,
        spki,
      );
      t.deepEqual(await passphraseProtection({ directory, passphraseFile }), {
        besideKeys: true,
        weak: false,
      });
    };
    const withPassphrase = (besideKeys: boolean, weak: boolean) => () => ({
      safeguards: { ...sound, passphrase: { besideKeys, weak } },
    });
    await follow(({ keys }) => ({ keys: keys.map((key) => ({ ...key, encrypted: false })) }), '', 'first');
    await follow(withPassphrase(false, true), 'first', 'second');
    await follow(withPassphrase(true, false), 'second', 'third');
    t.false(existsSync(join(home, 'second')));
    writeFileSync(join(home, 'weak'), 'a\n', { mode: 0o600 });
    t.like(await passphraseProtection({ directory, passphraseFile: join(home, 'weak') }), { weak: true });
  },
);
