/** Puts a site's keys on a PKCS#11 token of SoftHSM2, by the commands of hsm.md. */

import { currentPackage } from './artifacts.js';
import { install } from './cluster.js';
import { block, commandsOf } from './guides.js';
import type { Machine } from './machine.js';

/** Gives the node access to tokens, and types these lines into the shell of its account. @returns their output */
function inNodeShell(site: Machine, ...lines: readonly string[]): Promise<string> {
  const preparation = commandsOf(block('hsm.md', 'sudo adduser taad').replaceAll('osaka', site.name));
  const typed = ['set -e', block('hsm.md', 'new_token()'), ...lines];
  return site.run(
    `sudo apt-get install -y softhsm2\n${preparation.join('\n')} <<'TYPED'\n${typed.join('\n')}\nTYPED`,
  );
}

/** Prepares a site that has no node yet. @returns the function that gives the URI of a key */
export async function newToken(site: Machine): Promise<(object: string) => string> {
  await install(site, await currentPackage('taad'));
  const uri = /^pkcs11:.*/m.exec(await inNodeShell(site, 'new_token $SITE', 'uri $SITE OBJECT'))?.[0] ?? '';
  return (object) => uri.replace('OBJECT', object);
}

/** Makes the keys of a new node in a ceremony. @returns the file of the minutes */
export async function requestOnToken(site: Machine): Promise<Uint8Array> {
  await install(site, await currentPackage('taad'));
  await inNodeShell(site, `ADDRESS=${site.address}`, block('hsm.md', 'cat > request-'));
  return Buffer.from(await site.run(`sudo base64 /etc/taad/${site.name}-keys.minutes`), 'base64');
}

/** Moves the keys of a running node. @returns the minutes of the ceremony, as text */
export async function moveToToken(site: Machine): Promise<string> {
  const move = [block('hsm.md', 'cat > move-'), block('hsm.md', 'ceremony import --script')];
  await inNodeShell(site, 'new_token $SITE', 'new_token spare', ...move);
  await site.run('sudo systemctl restart taad');
  return site.run(`sudo cat /etc/taad/${site.name}.minutes.txt`);
}
