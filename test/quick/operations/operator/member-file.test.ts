import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { readMemberFile } from '#operations/operator/genesis-making.js';
import { initAuthority, issueNode, openAuthorityDirectory } from '#operations/operator/issuing.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-member-'));
test.after.always(() => rmSync(directory, { recursive: true }));

test('a second spelling of a site is refused', (t) => {
  initAuthority({ directory, commonName: 'Root', organization: null, years: 1, passphrase: null });
  const { member } = issueNode({
    authority: openAuthorityDirectory(directory, null),
    identity: { clusterId: 'taa.example.jp', role: 'node', name: 'n1' },
    site: 'tokyo',
    kind: 'full',
    out: join(directory, 'n1'),
    days: 30,
    passphrase: null,
    dnsNames: [],
    ipAddresses: [],
  });
  const text = readFileSync(member, 'utf8');
  const siteIn = (site: string): string => {
    writeFileSync(member, text.replace('site: tokyo', `site: ${site}`));
    return readMemberFile(member, 'taa.example.jp', 'a:1').site;
  };
  t.is(siteIn('osaka'), 'osaka');
  for (const site of ['Tokyo', 'ｔｏｋｙｏ', 'tokyo.', '"tokyo "'])
    t.throws(() => siteIn(site), { code: 'GENESIS_INPUT', message: /cannot be the name of a site/ }, site);
});
