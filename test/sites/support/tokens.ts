/** The move of a running site to SoftHSM2, typed as hsm.md says. */

import { block, commandsOf } from './guides.js';
import type { Machine } from './machine.js';

/** @returns the minutes of the ceremony, as text */
export async function moveToToken(site: Machine): Promise<string> {
  const preparation = commandsOf(block('hsm.md', 'sudo adduser taad').replaceAll('osaka', site.name));
  const inShell = [
    'set -e',
    block('hsm.md', 'new_token()'),
    'new_token $SITE',
    'new_token spare',
    block('hsm.md', 'cat > move-'),
    block('hsm.md', 'ceremony import --script'),
  ];
  // The last command opens a shell, and reads what a person would type into it.
  await site.run(
    `sudo apt-get install -y softhsm2\n${preparation.join('\n')} <<'TYPED'\n${inShell.join('\n')}\nTYPED`,
  );
  await site.run('sudo systemctl restart taad');
  return site.run(`sudo cat /etc/taad/${site.name}.minutes.txt`);
}
