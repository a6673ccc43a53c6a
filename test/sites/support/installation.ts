/** Installs a new cluster and its TSA on the test machines, by typing the commands of the guides. */

import { parse } from 'yaml';
import { currentPackage } from './artifacts.js';
import {
  CHRONY_SOURCE,
  TIME_SOURCE,
  changesOf,
  install,
  playbook,
  publishedHash,
  publishHash,
  untilOutput,
  writeYaml,
} from './cluster.js';
import { block, blocksOf, commandsOf, section } from './guides.js';
import type { Machine } from './machine.js';
import { administrators, authority, keeper, office, secondAuthority, tsa } from './testbed.js';

const { suzuki } = administrators;

interface Inventory {
  taa_sites: { vars: object; hosts: Record<string, object> };
}

export const readInventory = async (): Promise<Inventory> => parse(await office.run('cat inventory.yaml'));

/** What a person does in the editor. */
export async function editInventory(vars: object, hosts: Record<string, object> = {}): Promise<void> {
  const { taa_sites: before } = await readInventory();
  await writeYaml(office, 'inventory.yaml', {
    taa_sites: { vars: { ...before.vars, ...vars }, hosts: { ...before.hosts, ...hosts } },
  });
}

/** Types the blocks of one section of ansible.md, and counts the commands. */
export class Typist {
  count = 0;
  readonly #blocks: readonly string[];
  readonly #edit: () => Promise<void>;
  readonly #typed = new Set<string>();

  /** @param edit takes the place of the editor */
  constructor(heading: string, edit: () => Promise<void>) {
    this.#blocks = blocksOf(section('ansible.md', heading));
    this.#edit = edit;
  }

  /** The commands of the section that nobody has typed. */
  get omitted(): readonly string[] {
    return this.#blocks.filter((code) => !this.#typed.has(code));
  }

  /** @param values for the guide's placeholders, computed from the output so far @returns that output */
  async type(
    machine: Machine,
    words: string,
    values: (output: string) => Readonly<Record<string, string>> = () => ({}),
  ): Promise<string> {
    const code = this.#blocks.find((each) => each.includes(words));
    if (code === undefined) throw new Error(`the section has no block with "${words}"`);
    this.#typed.add(code);
    let output = '';
    for (const command of commandsOf(code)) {
      this.count += 1;
      if (command.startsWith('nano ')) await this.#edit();
      else output += await machine.runOrWait(filled(command, values(output)));
    }
    return output;
  }
}

export const filled = (text: string, values: Readonly<Record<string, string>>): string =>
  Object.entries(values).reduce((result, [word, value]) => result.replaceAll(word, value), text);

export const orderNumber = (output: string): string => /approval show (\d+)/.exec(output)?.[1] ?? 'none';
export const orderHash = (output: string): string => /--sha256 (\w+)/.exec(output)?.[1] ?? 'none';

/** Gives an order at the office. If it waits, a second administrator approves it. */
export async function order(command: string): Promise<string> {
  const output = await office.runOrWait(command);
  const number = orderNumber(output);
  if (number === 'none') return output;
  const hash = orderHash(await suzuki.run(`taactl approval show ${number}`));
  await suzuki.run(`taactl approval approve ${number} --sha256 ${hash}`);
  return output;
}

/** @param hosts replace those of the supplied inventory */
export async function installCluster(hosts: Record<string, object> = {}): Promise<Typist> {
  const file = await currentPackage('taad');
  await Promise.all(
    [authority, secondAuthority, keeper, ...Object.values(administrators)].map((machine) =>
      install(machine, file),
    ),
  );
  const typist = new Typist('A new cluster', async () =>
    editInventory(
      {
        taad_package: await office.receive(file),
        taad_settings: { ...TIME_SOURCE, listen: { ntp: '{{ taad_address }}:7405' } },
        taad_chrony_sources: [CHRONY_SOURCE],
      },
      hosts,
    ),
  );
  const people = Object.entries(administrators);
  for (const [name, machine] of people)
    await typist.type(machine, 'person request', () => ({ yamada: name }));
  await typist.type(keeper, '--name spare');
  await typist.type(office, 'nano');
  for (const [name, machine] of people) await machine.carry('.', `${name}.csr`, office, 'requests');
  await keeper.carry('.', 'spare.csr', office, 'requests');
  await office.carry('.', 'requests', authority, '.');
  await typist.type(secondAuthority, '--out ca2');
  await secondAuthority.carry('.', 'ca2/ca.crt', authority, '.');
  const $HASH = await publishHash(await typist.type(authority, 'ca enrol'));
  await authority.carry('.', 'answers', office, '.');
  for (const [, machine] of people) {
    if (machine !== office) await office.carry('.', 'answers', machine, '.');
    await typist.type(machine, 'person enrol', () => ({ $HASH }));
  }
  await office.carry('.', 'answers', keeper, '.');
  await typist.type(keeper, 'answers --directory spare', () => ({ $HASH }));
  await typist.type(office, 'taactl status', () => ({ $HASH }));
  await typist.type(keeper, 'person list');
  return typist;
}

/** Adds a node that the inventory has gained. @param round numbers the folders of its request and its answer */
export async function addNode(node: string, round: number): Promise<void> {
  changesOf(await playbook(`-e taad_requests=requests-${round}`));
  await office.carry('.', `requests-${round} -C .config/taactl genesis`, authority, '.');
  await authority.run(block('ansible.md', 'ca enrol requests-2').replaceAll('-2', `-${round}`));
  await authority.carry('.', `answers-${round}`, office, '.');
  await order(`taactl node add answers-${round}/${node}.member.yaml`);
  changesOf(await playbook(`-e taad_answers=answers-${round} -e taad_genesis_hash=${await publishedHash()}`));
}

/** Follows joining.md. The TSA is audited every two seconds, so that a pause shows at once. */
export async function joinTsa(): Promise<void> {
  await install(tsa, await currentPackage('taa-agent'));
  const request = await tsa.run(`
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout unit-1.key -out unit-1.crt -days 400 \\
      -subj '/CN=Unit 1' -addext extendedKeyUsage=critical,timeStamping -addext basicConstraints=CA:false
    ${block('tsa/joining.md', 'taa-agent request')}`);
  await tsa.carry('.', 'tsa.csr', authority, '.');
  await authority.run(block('tsa/joining.md', 'taactl ca issue'));
  await authority.carry('.', 'issued tsa.csr', office, '.');
  const $FINGERPRINT = /[\da-f]{64}/.exec(request)?.[0] ?? 'none';
  // This TSA has no gate.
  const enrolled = await order(
    filled(block('tsa/joining.md', '--certificate'), {
      $FINGERPRINT,
      '--record-tokens': '--no-record-tokens',
    }),
  );
  await writeYaml(office, 'change.yaml', { audit: { interval: '2s' } });
  await order('taactl policy change change.yaml --based-on 1');
  await office.carry('.', 'tsa-1.enrolment', tsa, '.');
  const genesisHash = /^genesis +(\w+)/m.exec(enrolled)?.[1] ?? 'none';
  await tsa.run(`
    ${block('tsa/joining.md', 'taa-agent enrol').replace(/[\da-f]{64}/, genesisHash)}
    sudo sed -i 's/^#status:/status:/' /etc/taa-agent/agent.yaml
    sudo systemctl enable --now taa-agent`);
  await untilOutput('taactl client list', /tsa-1 .* active .* pass/);
}
