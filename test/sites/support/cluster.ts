/** Administers the test cluster from the administrators' machine (`office`), and reads the cluster's state. */

import { stringify } from 'yaml';
import { until } from '../../support/cluster/until.js';
import { block } from './guides.js';
import type { Machine } from './machine.js';
import type { Result } from './shell.js';
import { REFERENCE, office, setFaults, sites, tsa } from './testbed.js';

/** The router is the only time source that the machines can reach. */
export const TIME_SOURCE = {
  clock: {
    profile: 'leased',
    sources: [{ name: 'UTC(NICT)', address: `${REFERENCE}:123`, role: 'reference' }],
  },
};
export const CHRONY_SOURCE = `server ${REFERENCE} minpoll 0 maxpoll 2`;

export const install = async (machine: Machine, file: string): Promise<string> =>
  machine.run(`sudo apt-get install --yes --allow-downgrades --reinstall ./${await machine.receive(file)}`);

/** Sets up the clock of a site by hand. */
export async function startChrony(site: Machine): Promise<void> {
  await site.run(`
    sudo systemctl mask chrony # until it has the server of the test
    sudo apt-get install -y chrony
    sed 's/^server .*/${CHRONY_SOURCE}/' /usr/lib/taad/deploy/chrony.conf | sudo tee /etc/chrony/chrony.conf >/dev/null
    sudo systemctl unmask chrony
    sudo systemctl enable --now chrony
    chronyc waitsync 0 0 1 2`);
}

/** Keeps the genesis hash in the output of `taactl ca enrol` at the office, where it outlives a test's process. */
export async function publishHash(output: string): Promise<string> {
  await office.write('genesis-hash', /^genesisHash +(\w+)/m.exec(output)?.[1] ?? 'none');
  return publishedHash();
}

export const publishedHash = (): Promise<string> => office.run('cat genesis-hash');

/** Runs the playbook as the guide does. */
export const playbook = (flags = ''): Promise<Result> =>
  office.attempt(
    `${block('ansible.md', 'ansible-playbook').match(/^ansible-playbook[^#\n]*/m)?.[0] ?? 'false'} ${flags}`,
  );

/** How many tasks a run changed at all sites together. @throws if the run failed */
export function changesOf({ code, output }: Result): number {
  const counts = [...output.matchAll(/^\S+ +: ok=\d+ +changed=(\d+)/gm)];
  if (code !== 0 || counts.length === 0) throw new Error(`the playbook failed:\n${output}`);
  return counts.reduce((sum, [, count]) => sum + Number(count), 0);
}

export const writeYaml = (machine: Machine, file: string, value: unknown): Promise<void> =>
  machine.write(file, stringify(value));

export const readyz = async (site: Machine): Promise<string> =>
  (await site.attempt('curl -sS --max-time 5 http://127.0.0.1:7404/readyz')).output.trim();

export const untilReady = (awaited: readonly Machine[] = sites): Promise<void> =>
  until('every site to be ready', async () =>
    (await Promise.all(awaited.map(readyz))).every((answer) => answer === 'ok'),
  );

/** When systemd last started the node at each site. */
export const startTimes = (awaited: readonly Machine[] = sites): Promise<readonly string[]> =>
  Promise.all(
    awaited.map((site) => site.run('systemctl show taad --value --property=ExecMainStartTimestampMonotonic')),
  );

/** The output of a command at the office, whatever its exit code. */
export const outputOf = async (command: string): Promise<string> => (await office.attempt(command)).output;

/** The number of the last audit whose certificate the TSA has received. */
export const lastAudit = async (): Promise<number> =>
  Number(
    (JSON.parse(await tsa.run('curl -sS http://127.0.0.1:7410/status')) as { sequence?: string }).sequence ??
      0,
  );

/** Waits for two more certificates, because the first may have been on its way. */
export async function untilCertified(): Promise<void> {
  const seen = new Set([0, await lastAudit()]);
  const wanted = seen.size + 2;
  await until('the TSA to get certificates', async () => seen.add(await lastAudit()).size >= wanted);
}

export async function leader(): Promise<Machine> {
  // The exit code is not 0 while a node is missing.
  const { stdout } = await office.attempt('taactl status -o json');
  const name = stdout === '' ? null : (JSON.parse(stdout) as { leader?: string | null }).leader;
  const site = sites.find((each) => each.name === name);
  if (site === undefined) throw new Error('the cluster has no leader');
  return site;
}

export const untilOutput = (command: string, pattern: RegExp): Promise<void> =>
  until(`${command} to print ${pattern.source}`, async () => pattern.test(await outputOf(command)));

/** Repeats a command until it succeeds and prints `pattern`. @returns its output @throws with the last output */
export async function untilSuccess(machine: Machine, command: string, pattern = /^/): Promise<string> {
  let last: Result = { code: 1, stdout: '', output: '' };
  await until(`${command} to succeed`, async () => {
    last = await machine.attempt(command);
    return last.code === 0 && pattern.test(last.output);
  }).catch((cause: unknown) => {
    throw new Error(`on ${machine.name}, ${command} still prints:\n${last.output}`, { cause });
  });
  return last.output;
}

export const othersThan = (site: Machine): readonly Machine[] => sites.filter((other) => other !== site);

/** Cuts the link between the followers, and waits until the command of the guide calls the leader's site critical. @returns that site */
export async function separateFollowers(): Promise<Machine> {
  const site = await leader();
  const followers = othersThan(site)
    .map(({ address }) => address)
    .join(', ');
  await setFaults(`ip saddr { ${followers} } ip daddr { ${followers} } drop`);
  const answer = new RegExp(`role="leader"[^]*site="${site.name}"`);
  await until('the leader to call its site critical', async () =>
    answer.test(await site.run(block('upgrading.md', 'critical_site'))),
  );
  return site;
}
