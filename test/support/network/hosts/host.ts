/** Turns the private network and mount namespaces of this process into a host with its own addresses, /etc/hosts and name server. */

import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BRIDGE, DEAF, LINK_LOCAL, REAL, type Situation } from './situations.js';

const NAME_SERVER = '127.0.0.53';

export function ip(...commands: readonly string[]): void {
  execFileSync('ip', ['-batch', '-'], { input: commands.join('\n') });
}

export class Host {
  readonly #situation: Situation;
  readonly #hostsFile: string;
  #names = 0;

  private constructor(situation: Situation, directory: string) {
    this.#situation = situation;
    this.#hostsFile = join(directory, 'hosts');
  }

  /** The link `far` is left for a second host. */
  static async make(situation: Situation, directory: string): Promise<Host> {
    const files = {
      hosts: '127.0.0.1 localhost\n',
      'host.conf': 'multi on\n',
      'nsswitch.conf': 'hosts: files dns\n',
      // By default, a lost query is repeated after 5 s, and chance decides whether that is before or after the deadline of a call.
      'resolv.conf': `nameserver ${NAME_SERVER}\noptions timeout:6\n`,
    };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(directory, name), text);
      if (existsSync(`/etc/${name}`))
        execFileSync('mount', ['--bind', join(directory, name), `/etc/${name}`]);
    }
    // This machine's cache of names would answer from outside the namespaces.
    if (existsSync('/run/nscd')) execFileSync('mount', ['-t', 'tmpfs', 'none', '/run/nscd']);
    ip(
      'link set lo up',
      'link add near type veth peer name far',
      `address add ${REAL}/24 dev near`,
      `address add ${DEAF}/32 dev near`,
      `address add ${BRIDGE}/24 dev near`,
      `address add ${LINK_LOCAL}/64 dev near nodad`,
      'link set near up',
      'link set far up',
    );
    const slowHandshake = `ip daddr ${REAL} tcp flags syn tcp sport != @seen add @seen { tcp sport } drop`;
    const rules = `table inet faults {
      set seen { type inet_service; flags dynamic; }
      chain arriving {
        type filter hook input priority 0
        ip daddr ${DEAF} drop
        ${situation.hasSlowHandshake === true ? slowHandshake : ''}
      }
    }\n`;
    writeFileSync(join(directory, 'rules'), rules);
    execFileSync('nft', ['-f', join(directory, 'rules')]);
    if (situation.names === 'the first query is lost') await serveNames((isFirst) => !isFirst);
    if (situation.names === 'no query is answered') await serveNames(() => false);
    return new Host(situation, directory);
  }

  /** Each listener and client gets a name of its own, so that each loses its own first query. */
  newName(): string {
    const name = `host-${++this.#names}.taa.test`;
    const { names } = this.#situation;
    if (typeof names !== 'string')
      appendFileSync(this.#hostsFile, names.map((address) => `${address} ${name}\n`).join(''));
    return name;
  }
}

/** A name server (RFC 1035 §4.1) for which every name has the real address, and no other record. */
async function serveNames(answers: (isFirstOfItsKind: boolean) => boolean): Promise<void> {
  const HEADER_BYTES = 12;
  const TYPE_A = 1;
  const asked = new Set<string>();
  const socket = createSocket('udp4', (query, from) => {
    const question = query.subarray(HEADER_BYTES, query.indexOf(0, HEADER_BYTES) + 5);
    const isFirst = !asked.has(question.toString('hex'));
    asked.add(question.toString('hex'));
    if (!answers(isFirst)) return;
    const hasRecord = question.readUInt16BE(question.length - 4) === TYPE_A;
    const header = [...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, hasRecord ? 1 : 0, 0, 0, 0, 0];
    const record = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 0, 0, 4, ...REAL.split('.').map(Number)];
    socket.send(Buffer.from([...header, ...question, ...(hasRecord ? record : [])]), from.port, from.address);
  });
  await once(socket.bind(53, NAME_SERVER), 'listening');
}
