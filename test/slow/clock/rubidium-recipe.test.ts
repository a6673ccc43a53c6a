/** Tests deploy/chrony-standard.conf with a real chronyd, which gets the pulses of a simulated rubidium clock through a socket in place of a device. */

import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parse } from 'yaml';
import { queryChronyd } from '#clock/chronyd/query.js';
import { refidLabel } from '#clock/core/packets/ntp-packet.js';
import { startClock, type StandardStatus } from '#clock/index.js';
import {
  KEY,
  chronyTest,
  chronydServer,
  chronydWith,
  freePort,
} from '../../support/clock/chronyd-process.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../../../..', path), 'utf8');

/** The host's crystal is slow by this much against the rubidium. */
const CRYSTAL_ERROR_PPM = 100;

/** Sends chronyd's `struct sock_sample` once a second. Node cannot open a Unix datagram socket. */
const RUBIDIUM = `
import socket, struct, sys, time
out, began = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM), time.time()
while True:
    time.sleep(1)
    now = time.time()
    after_pulse = (-0.1 - (now - began) * ${CRYSTAL_ERROR_PPM}e-6) % 1
    out.sendto(struct.pack('lldiiii', int(now), int(now % 1 * 1e6), after_pulse, 1, 0, 0, 0x534F434B), sys.argv[1])
`;

/** The guide's example of a declaration, which is the one for this recipe. */
const declared = parse(
  /^- (\{ name: rubidium.*)$/m.exec(read('docs/guides/time-hardware.md'))?.[1] ?? '',
) as {
  readonly stratum: number;
  readonly refid: string;
};

const pythonTest: typeof chronyTest =
  spawnSync('python3', ['--version']).error === undefined
    ? chronyTest
    : (title, implementation) => test.skip(`${title} (python3 is not installed)`, implementation);

pythonTest(
  'with the supplied configuration chronyd serves a rubidium, and the node notices when the pulses end',
  async (t) => {
    const reference = await chronydServer(t);
    const port = await freePort();
    const socket = join(directoryFor(t), 'pps');
    const recipe = read('deploy/chrony-standard.conf')
      .replace(/^refclock PPS \S+(.*)$/m, `refclock SOCK ${socket}$1 pps`)
      .replace(/^allow .*$/m, 'allow 127.0.0.1')
      .replace(/^keyfile .*$/m, `keyfile ${join(reference.directory, 'keys')}`)
      .replace(/^driftfile .*$/m, '');
    const { commandPort } = await chronydWith(t, recipe, `port ${port}`, 'bindaddress 127.0.0.1');
    const { stratum, refid } = declared;
    const clock = await startClock({
      sources: [
        { name: 'reference', host: '127.0.0.1', port: reference.port, role: 'reference' },
        {
          name: 'rubidium',
          host: '127.0.0.1',
          port,
          role: 'standard',
          key: KEY,
          ratePpb: 1_000_000,
          stratum,
          refid,
        },
      ],
      profile: 'lab',
      // The reference is this host's clock here, so it is the rubidium that seems to be off.
      rho: { floorPpb: 1_000_000n },
    });
    t.teardown(() => clock.stop());
    const reaches = async (
      what: string,
      condition: (standard: StandardStatus) => boolean,
    ): Promise<StandardStatus> => {
      await until(what, async () => condition(await standard()));
      return standard();
    };
    const standard = async (): Promise<StandardStatus> =>
      (await clock.status()).standard ?? t.fail('no standard');

    const crystal = await reaches('an answer without pulses', ({ state }) => state === 'unexpected');
    t.is(refidLabel(crystal.identity?.refid ?? 0), '127.127.1.1');

    const rubidium = spawn('python3', ['-c', RUBIDIUM, socket], { stdio: 'ignore' });
    t.teardown(() => rubidium.kill());
    await reaches('ten seconds of measurement', ({ observedNs }) => observedNs > 10_000_000_000n);
    const { tracking } = (await queryChronyd('127.0.0.1', commandPort, 5_000).view) ?? t.fail('no answer');
    t.true(Math.abs(tracking.frequencyPpm + CRYSTAL_ERROR_PPM) < 1, `${tracking.frequencyPpm} ppm`);

    rubidium.kill();
    const fallen = await reaches('the end of the pulses', ({ state }) => state === 'unexpected');
    t.regex(fallen.dropped ?? '', /answered with stratum 10 and refid 127.127.1.1/);
  },
);

chronyTest(
  'a chronyd that has the key for MD5 gives no measurement, and the message names the type of the key',
  async (t) => {
    const reference = await chronydServer(t);
    const port = await freePort();
    const keys = join(directoryFor(t), 'keys');
    writeFileSync(keys, `${KEY.id} MD5 HEX:${Buffer.from(KEY.secret).toString('hex')}\n`, { mode: 0o600 });
    await chronydWith(t, `port ${port}`, 'bindaddress 127.0.0.1', 'allow 127.0.0.1', `keyfile ${keys}`);
    const clock = await startClock({
      sources: [
        { name: 'reference', host: '127.0.0.1', port: reference.port, role: 'reference' },
        { name: 'rubidium', host: '127.0.0.1', port, role: 'standard', key: KEY, ratePpb: 100 },
      ],
      profile: 'lab',
    });
    t.teardown(() => clock.stop());
    const detail = await new Promise<string>((resolve) => {
      clock.on((event) => {
        if (event.kind === 'anomaly' && event.code === 'sourceRefused' && event.source === 'rubidium')
          resolve(event.detail);
      });
    });
    t.regex(detail, /AES-CMAC key/);
    t.is((await clock.status()).standard?.state, 'silent');
  },
);
