/**
 * Tests the agent's three packages, each from its installation to a token through the gate, and the systemd unit and alerts that come with
 * them. No systemd runs: the test starts the Debian package's agent itself, with the command and the account that the systemd unit names.
 */

import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import test, { type ExecutionContext } from 'ava';
import { readResponse } from '#agent/core/tokens.js';
import { formatEnrolment } from '#platform/files/enrolment-file.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { freePorts } from '#lab/ports.js';
import { encodePem } from '#platform/pki/pem.js';
import { clusterId } from '../../support/evidence/genesis-fixture.js';
import { AgentProcess, post } from '../../support/agent/setup.js';
import { startScriptedTsa } from '../../support/agent/snapshots.js';
import { folderOfNode } from '../../support/cluster/builds/node-binary.js';
import { OwnRoot } from '../../support/cluster/own-root.js';
import type { ImageConfig } from '../../support/cluster/pod.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { startCluster } from '../../support/sdk/real-cluster.js';
import { certify, readApplicant } from '#operations/operator/enrolment/enrol.js';

const root = findPackageRoot();
const deployed = (name: string): string => join(root, 'deploy', 'agent', name);
const folder = mkdtempSync(join(tmpdir(), 'taa-agent-packages-'));
chmodSync(folder, 0o755);
test.after.always(() => rmSync(folder, { recursive: true, force: true }));

const has = (program: string): boolean => spawnSync('sh', ['-c', 'command -v "$0"', program]).status === 0;
const run = (program: string, ...args: readonly string[]): string =>
  execFileSync(program, args, {
    cwd: folder,
    encoding: 'utf8',
    stdio: 'pipe',
    env: { ...process.env, DPKG_DEB_COMPRESSOR_TYPE: 'none' },
  });
const pack = (...options: readonly string[]): readonly string[] =>
  run(process.execPath, join(root, 'scripts/pack-release.js'), '--agent', ...options, folder)
    .trim()
    .split('\n')
    .map((name) => join(folder, name));

function testWith(
  needs: readonly string[],
  title: string,
  body: (t: ExecutionContext) => void | Promise<void>,
): void {
  const missing = needs.filter((need) => (need === 'root' ? process.getuid?.() !== 0 : !has(need)));
  if (missing.length === 0) test.serial(title, body);
  else test.serial.skip(`${title} (it needs ${missing.join(', ')})`, body);
}

/** A node, a TSA, and what the operator and the TSA's administrator write. */
async function setUp(t: ExecutionContext) {
  const { cluster, options } = await startCluster(t, ['n1']);
  const [port = 0] = await freePorts(1);
  const gate = `{ listen: 127.0.0.1:${port}, tsa: '${await startScriptedTsa(t)}', requireRegisteredUnit: false }`;
  writeFileSync(join(folder, 'chrony.conf'), 'maxslewrate 500\nmakestep 0.1 3\n');
  return {
    yaml: `gate: ${gate}\nchrony: { configuration: ${join(folder, 'chrony.conf')} }\n`,
    /** @returns the enrolment file */
    answer(request: string): string {
      const certificate = certify(
        readApplicant(request, clusterId, undefined),
        cluster.fixture.authority,
        365,
      );
      const file = join(folder, 'tsa-1.enrolment');
      writeFileSync(
        file,
        formatEnrolment({
          certificate: encodePem('CERTIFICATE', certificate),
          genesis: cluster.genesis,
          endpoints: options.endpoints,
        }),
      );
      return file;
    },
    untilToken: () =>
      until(
        'a token',
        async () =>
          readResponse(await post(`http://127.0.0.1:${port}/`, Buffer.from('a request'))).kind === 'token',
      ),
  };
}

testWith(
  ['npm'],
  'the npm package has no dependency and no native code, and enrols with an empty configuration',
  async (t) => {
    const [tarball = ''] = pack();
    const prefix = join(folder, 'prefix');
    mkdirSync(join(prefix, 'lib'), { recursive: true });
    run('npm', 'install', '--global', '--prefix', prefix, '--offline', '--no-audit', '--no-fund', tarball);
    const files = readdirSync(join(prefix, 'lib/node_modules/taa-agent'), {
      recursive: true,
      encoding: 'utf8',
    });
    t.deepEqual(
      files.filter((name) => /\.node$|node_modules/.test(name)),
      [],
    );
    const { answer, yaml, untilToken } = await setUp(t);
    const config = join(folder, 'agent.yaml');
    const program = join(prefix, 'bin/taa-agent');
    const options = ['--directory', join(folder, 'state')];
    const agent = (...args: readonly string[]): string =>
      run(program, ...args, ...options, '--config', config);
    writeFileSync(config, '');
    t.throws(() => agent('enrol', 'missing'), {
      message: /taa-agent: ENROLMENT_INVALID: missing does not exist/,
    });
    t.regex(agent('request', '--name', 'tsa-1'), /^[0-9a-f]{64}$/m);
    t.regex(
      agent('enrol', answer(join(folder, 'state/tsa.csr'))),
      /^This TSA is taa:.*\/client\/tsa-1 until/,
    );
    writeFileSync(config, yaml);
    t.regex(agent('check'), /^(ok .*\n)+note +TOKENS: only a running agent.*\n$/);
    const running = new AgentProcess(config, { command: [program, ...options] });
    t.teardown(() => running.kill());
    await untilToken();
  },
);

testWith(
  ['root', 'adduser', 'mandoc', 'systemd-analyze', 'tini', 'umoci'],
  'the Debian package and the image each run the agent under an account of its own',
  async (t) => {
    const node = folderOfNode(folder, process.execPath);
    const [archive = '', deb = ''] = pack('--image', '--deb', '--node', node);
    const machine = await OwnRoot.make(join(directoryFor(t), 'machine'), folder);
    t.teardown(() => machine.end());
    const { answer, yaml, untilToken } = await setUp(t);
    const runsUntilStopped = async (child: ChildProcess): Promise<void> => {
      t.teardown(() => child.kill('SIGKILL'));
      const exited = once(child, 'exit');
      await Promise.race([untilToken(), exited]);
      t.is(child.exitCode, null);
      child.kill('SIGTERM');
      t.deepEqual(await exited, [0, null]);
    };

    machine.run(
      'rm -rf /etc/dpkg/dpkg.cfg.d/* /var/lib/man-db/auto-update /run/systemd/system; dpkg --install "$1"',
      deb,
    );
    t.is(machine.run('zcat /usr/share/man/man8/taa-agent.8.gz | mandoc -T lint -W warning'), '');
    machine.run('taa-agent request --name tsa-1; cp /var/lib/taa-agent/tsa.csr "$1"', folder);
    machine.run(
      'taa-agent enrol "$1"; echo "$2" >>/etc/taa-agent/agent.yaml',
      answer(join(folder, 'tsa.csr')),
      yaml,
    );
    const unit = machine.run('cat /usr/lib/systemd/system/taa-agent.service');
    const asInUnit = (key: string): string[] => [
      ...['setpriv', '--reuid=taa-agent', '--regid=taa-agent', '--init-groups', '--no-new-privs'],
      ...(new RegExp(`^${key}=(.*)$`, 'm').exec(unit)?.[1] ?? '').split(' '),
    ];
    await runsUntilStopped(machine.start(asInUnit('ExecStart')));
    t.is(machine.run('"$@"', ...asInUnit('ExecStopPost')), '');
    t.notRegex(unit, /env node/);

    const layout = join(folder, 'layout');
    const image = join(folder, 'image');
    mkdirSync(layout);
    run('tar', '-xf', archive, '-C', layout);
    const [{ Config, RepoTags }] = JSON.parse(readFileSync(join(layout, 'manifest.json'), 'utf8')) as [
      { Config: string; RepoTags: [string] },
    ];
    run('umoci', '--log=error', 'raw', 'unpack', '--image', `${layout}:${RepoTags[0]}`, image);
    const { config } = JSON.parse(readFileSync(join(layout, Config), 'utf8')) as {
      config: ImageConfig & { Cmd: string[] };
    };
    machine.run(
      'cp /var/lib/taa-agent/{tsa.key,enrolment.json} "$1"; chown -R "$2" "$1"',
      join(image, 'var/lib/taa-agent'),
      config.User,
    );
    writeFileSync(join(image, 'etc/taa-agent/agent.yaml'), yaml.replace(/^chrony.*/m, ''));
    await runsUntilStopped(
      spawn('chroot', [`--userspec=${config.User}`, image, ...config.Entrypoint, ...config.Cmd], {
        stdio: ['ignore', 'ignore', 'inherit'],
        env: { PATH: process.env['PATH'], TINI_SUBREAPER: '1' },
      }),
    );

    t.regex(machine.run('dpkg --purge taa-agent; ls /var/lib/taa-agent'), /is kept.*tsa\.key/s);
  },
);

testWith(
  ['systemd-analyze'],
  "the agent's unit is valid, little exposed, and leaves a second for the closing command",
  (t) => {
    const unit = deployed('taa-agent.service');
    t.notThrows(() => run('systemd-analyze', 'verify', '--recursive-errors=yes', '--man=no', unit));
    t.notThrows(() => run('systemd-analyze', 'security', '--offline=true', '--threshold=20', unit));
    const text = readFileSync(unit, 'utf8');
    for (const line of [/^WatchdogSec=2s$/m, /^WatchdogSignal=SIGKILL$/m, /^ExecStopPost=\/\S+ .* close$/m])
      t.regex(text, line);
  },
);

test.serial("the polkit rule allows starting and stopping the TSA's unit, and nothing else", (t) => {
  const allows = (
    user: string,
    verb: string,
    unit: string,
    id = 'org.freedesktop.systemd1.manage-units',
  ): boolean => {
    const action = { id, lookup: (key: 'verb' | 'unit') => ({ verb, unit })[key] };
    const polkit = {
      Result: { YES: 'yes' },
      addRule: (rule: (...args: unknown[]) => unknown) => rule(action, { user }),
    };
    return runInNewContext(readFileSync(deployed('50-taa-agent.rules'), 'utf8'), { polkit }) === 'yes';
  };
  t.true(allows('taa-agent', 'stop', 'tsa.service') && allows('taa-agent', 'start', 'tsa.service'));
  t.false(allows('other', 'stop', 'tsa.service') || allows('taa-agent', 'stop', 'ssh.service'));
  t.false(
    allows('taa-agent', 'set-property', 'tsa.service') || allows('taa-agent', 'stop', 'tsa.service', 'other'),
  );
});

testWith(
  ['promtool'],
  "each of the agent's alerts fires in its story, and only for the agent that is ill",
  (t) => {
    t.notThrows(() => run('promtool', 'test', 'rules', deployed('taa-agent.test.yml')));
  },
);
