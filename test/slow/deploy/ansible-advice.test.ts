/** Tests the Ansible role's checks of an inventory and of a site's state, and their messages. These tasks change nothing, so they run on this machine. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { attempt } from '../../sites/support/shell.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';
import { put } from '../../support/operations/installer/machine.js';

const hasAnsible = spawnSync('sh', ['-c', 'command -v ansible-playbook']).status === 0;
const withAnsible = hasAnsible ? test : needs('ansible-core', test.skip);

const STATE = {
  package: 'taad amd64',
  architecture: 'amd64',
  wanted: '1',
  installed: '1',
  is_downgrade: false,
  is_enabled: false,
  is_running: false,
  configuration: '',
  has_safe: true,
  has_offsite: true,
};
const MAILING = { notices: { staff: [{ email: 'on-call@example.jp' }] } };
const MONITOR = { name: 'own', role: 'monitor', address: '127.0.0.1:123' };

/** @returns the warnings and refusals, by site */
async function adviceFor(
  t: ExecutionContext,
  hosts: Readonly<Record<string, object>>,
  files = ['check', 'safeguards'],
  flags: readonly string[] = [],
): Promise<Readonly<Record<string, string>>> {
  const directory = directoryFor(t, 'taa-ansible-');
  const name = join(findPackageRoot(), 'deploy/ansible/roles/taad');
  const tasks = files.map((file) => ({ import_role: { name, tasks_from: file } }));
  const vars = {
    ansible_connection: 'local',
    ansible_host: '127.0.0.1',
    taad_package: 'a',
    taad_state: STATE,
    taad_settings: MAILING,
  };
  const { output } = await attempt([
    ...['env', `HOME=${directory}`, 'LC_ALL=C.UTF-8', 'ansible-playbook', '--inventory'],
    put(join(directory, 'inventory.yaml'), JSON.stringify({ all: { vars, hosts } })),
    put(join(directory, 'play.yaml'), JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }])),
    ...flags,
  ]);
  t.regex(output, /PLAY RECAP/);
  const advice: Record<string, string> = {};
  for (const [, site = '', text] of output.matchAll(/^(?:ok|fatal): \[(\w+)\][^{\n]*\{[^}]*?"msg": "(.*)"/gm))
    advice[site] = `${advice[site] ?? ''}${text}\n`;
  return advice;
}

withAnsible(
  'the playbook warns of each safeguard that a site lacks, and refuses a bare source for chronyd',
  async (t) => {
    t.timeout(300_000);
    const { bare, wrong, ...sound } = await adviceFor(t, {
      bare: { taad_state: { ...STATE, has_safe: false, has_offsite: false }, taad_settings: {} },
      wrong: { taad_chrony_sources: ['192.0.2.123'] },
      monitored: { taad_monitors: [MONITOR], taad_chrony_sources: ['server 192.0.2.123', '# leased'] },
      listed: { taad_settings: { ...MAILING, clock: { sources: [MONITOR] } } },
      decided: { taad_monitors: [] },
    });
    t.regex(bare ?? '', /has no monitors.*\n.*alarms to nobody.*\n.*taad fill-safe.*\n.*no off-site backup/);
    t.regex(wrong ?? '', /whole lines .* \[server 192\.0\.2\.123\]/);
    t.deepEqual(sound, {});
  },
);

withAnsible("the playbook enrols no node without the TAA's fingerprint", async (t) => {
  t.timeout(300_000);
  const answers = directoryFor(t, 'taa-answers-');
  const hosts = { unset: {}, blank: { taad_genesis_hash: ' ' }, empty: { taad_genesis_hash: null } };
  for (const site of Object.keys(hosts)) put(join(answers, `${site}.enrolment`), '');
  // The earlier tasks would make keys on this machine.
  const flags = [
    '--check',
    '--start-at-task',
    "Check that the inventory names the TAA's fingerprint",
    '-e',
    `taad_answers=${answers}`,
  ];
  const advice = await adviceFor(t, hosts, ['enrol'], flags);
  for (const site of Object.keys(hosts)) t.regex(advice[site] ?? '', /^Set taad_genesis_hash/, site);
});
