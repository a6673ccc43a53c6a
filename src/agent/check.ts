/**
 * The checks of `taa-agent check`. They tell the operator of a TSA which settings of this host keep the agent from working, and whether a
 * verifier would answer Yes for the tokens that the TSA issues today. The checks change nothing, and run none of the configured commands.
 */

import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { endianness } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { isLoopback } from '#base/loopback.js';
import { shortAddress } from '#clock/core/packets/chronyd-packets.js';
import { savedConflictsError } from '#sdk/log-watcher.js';
import { LogWatchStore } from '#sdk/store/log-watch-store.js';
import { ALARM_DAYS, expiryWarning } from '#evidence/certificate-expiry.js';
import { checkOptions } from '#sdk/options.js';
import { addressText } from '#platform/wire/host-port.js';
import { hostOf, portOf } from './address.js';
import { checkChronyFiles, checkRunningChronyd } from './chrony-checks.js';
import { canStopTsa, type AgentConfig, type Command, type GateConfig } from './config.js';
import { isCertificateNote, isRefusedRenewal, judgeCertificate } from './core/certificates.js';
import { closureFinding, finding, IF_NO_TSA } from './core/findings.js';
import type { AgentFinding } from './core/status.js';
import { connectOptionsOf, readIdentity } from './identity.js';
import { keyPairFilesIn, readKeyPair } from './key-pairs.js';
import { errorText } from './log.js';
import { readCertificates } from './network.js';
import { fetchStatus, type ServedStatus } from './status-client.js';
import { listAnnouncedFiles, readTokenState } from './tokens/files.js';
import { probeTransport } from './tokens/probe-transport.js';
import { REWRITE_MS } from './tokens/state-writer.js';

/** All findings of `taa-agent check`. */
export async function checkAll(config: AgentConfig): Promise<readonly AgentFinding[]> {
  const ofFiles = [...checkConfigFile(config), await checkOwnFiles(config), ...(await checkHost(config))];
  const isSlewProblem = ({ level, code }: AgentFinding): boolean =>
    level === 'problem' && code === 'CHRONY_SLEW';
  // An agent that chrony's file has closed would only repeat the problem of that file.
  const isRepetition = (found: AgentFinding): boolean => isSlewProblem(found) && ofFiles.some(isSlewProblem);
  const ofTokens = (await checkTokens(config)).filter((found) => !isRepetition(found));
  return [...ofFiles, ...ofTokens, ...(await checkLog(config))];
}

/** Only notes, because the agent may have worked with these values for years. The agent logs them at every start. */
export const checkConfigFile = ({ warnings }: AgentConfig): readonly AgentFinding[] =>
  warnings.map((warning) => finding('note', 'COMMENT_IN_VALUE', warning));

/** Whether the agent can read and use its keys and certificates. */
export async function checkOwnFiles(config: AgentConfig): Promise<AgentFinding> {
  try {
    const { credential } = checkOptions(connectOptionsOf(config));
    for (const files of keyPairFilesIn(config).values()) await readKeyPair(files);
    if (config.probe !== null) probeTransport(config.probe);
    for (const section of [config.gate, config.signServer])
      if (typeof section?.ca === 'string') readCertificates(section.ca);
    const warning = expiryWarning(credential.daysLeft());
    if (warning !== null)
      return finding(
        credential.daysLeft() < ALARM_DAYS ? 'problem' : 'note',
        'CERTIFICATE_ENDS',
        `the certificate of ${credential.identity} ${warning}. Ask the operator of the TAA to renew it; the running agent then fetches it`,
      );
    return finding(
      'ok',
      'CREDENTIAL',
      `the agent is ${credential.identity} for ${credential.daysLeft()} more days`,
    );
  } catch (error) {
    return finding('problem', 'CREDENTIAL', errorText(error));
  }
}

/** The ends of the certificates of the gate and for SignServer, as their files have them, unless the agent has said so already. */
async function checkCertificateFiles(
  config: AgentConfig,
  ofAgent: readonly AgentFinding[],
): Promise<readonly AgentFinding[]> {
  const now = Math.floor(Date.now() / 1000);
  const findings: AgentFinding[] = [];
  for (const [user, files] of keyPairFilesIn(config)) {
    // Files that the agent has refused harm no client.
    if (ofAgent.some((found) => isRefusedRenewal(found, user))) continue;
    try {
      const { validity } = await readKeyPair(files);
      findings.push(
        ...judgeCertificate({ user, file: files.certificate, validity, refusal: null }, now).findings,
      );
    } catch {
      // `checkOwnFiles` reports a pair that cannot be used.
    }
  }
  return findings.filter(({ code }) => !ofAgent.some((found) => found.code === code));
}

/** The findings of the running agent, from the file that it keeps for this purpose; null if no agent seems to run. */
export function readAgentFindings(directory: string): readonly AgentFinding[] | null {
  const state = readTokenState(directory);
  if (state === null || Math.abs(Date.now() - state.writtenMs) > 1.5 * REWRITE_MS) return null;
  return state.findings;
}

/** The findings of the running agent; null if no agent runs. The status port comes first, because the file may lie on a hung disk. */
async function askAgent(config: AgentConfig): Promise<readonly AgentFinding[] | null> {
  const { status, directory, plainClock } = config;
  if (status === null) return readAgentFindings(directory);
  const address = addressText(status);
  let served;
  try {
    served = await fetchStatus(status);
  } catch (error) {
    const message = `the status at ${address} cannot be read: ${errorText(error)}. Check whether the agent hangs, or another program uses that port`;
    return [finding('problem', 'STATUS_PORT', message)];
  }
  if (served !== null)
    return keepIfOwnAgent(listFindings(served, plainClock), served.identity, address, config);
  // The agent may still run with an earlier configuration, or in another container. But it may also have been killed, so this is no "ok".
  const noted = readAgentFindings(directory);
  const message = `nothing listens at ${address}; start the agent, or restart it if you have changed "status"`;
  return noted === null ? null : [finding('note', 'STATUS_PORT', message), ...noted];
}

function listFindings(served: ServedStatus, isPlainClock: boolean): readonly AgentFinding[] {
  if (served.open) return served.findings;
  return [
    closureFinding(served, isPlainClock),
    ...served.findings.filter(({ code }) => code !== served.code),
  ];
}

/** Two agents of one host may name the same status port. The first to start then answers for both. */
function keepIfOwnAgent(
  findings: readonly AgentFinding[],
  running: string,
  address: string,
  config: AgentConfig,
): readonly AgentFinding[] {
  let own: string;
  try {
    own = readIdentity(connectOptionsOf(config));
  } catch {
    const message = `the agent at ${address} is ${running}, and may be another one than that of this configuration; mend CREDENTIAL, and check again`;
    return [finding('note', 'STATUS_PORT', message), ...findings];
  }
  if (own === running) return findings;
  const message = `the agent at ${address} is ${running}, and not ${own}; give each agent its own "status" port, or restart the agent if you have enrolled it anew`;
  return [finding('problem', 'STATUS_PORT', message)];
}

/**
 * Whether clients get tokens, and these would get a Yes. The files of the certificates are judged too, because the agent may not run, or
 * may not have read them yet.
 */
export async function checkTokens(config: AgentConfig): Promise<readonly AgentFinding[]> {
  const ofAgent = await checkRunningAgent(config);
  const ofFiles = await checkCertificateFiles(config, ofAgent);
  return [...ofFiles, ...ofAgent];
}

/** The code of the finding that says that all is well, or that no agent runs to tell. */
export const serviceCode = (isPlainClock: boolean): string => (isPlainClock ? 'CLOCK' : 'TOKENS');

/** Whether today's tokens would get a Yes, or a plain clock is certified, as the running agent sees it. */
async function checkRunningAgent(config: AgentConfig): Promise<readonly AgentFinding[]> {
  const { directory, gate, probe, plainClock } = config;
  const code = serviceCode(plainClock);
  const question = plainClock ? 'the clock is certified' : 'tokens would get a Yes';
  try {
    // The files are listed before the agent is asked, because the agent deletes the file of a unit once that unit is registered.
    const isAnnouncing = listAnnouncedFiles(directory).length > 0;
    const ofAgent = await askAgent(config);
    if (ofAgent === null)
      return [
        finding('note', code, `only a running agent knows whether ${question}; check again while it runs`),
      ];
    const findings = [...ofAgent];
    const isLoaded = findings.some(({ code }) => code === 'UNIT_AWAITS_APPROVAL' || code === 'UNIT_STOLEN');
    if (isAnnouncing && !isLoaded)
      findings.push(
        finding(
          'note',
          'UNIT_AWAITS_APPROVAL',
          'the agent has not loaded the new unit yet; check again, and see its log',
        ),
      );
    if (!findings.every(isCertificateNote)) return findings;
    if (plainClock) return [finding('ok', code, question)];
    const message =
      probe === null
        ? 'the clock is certified and a valid unit is registered; only gate or probe could see whether the TSA uses them'
        : `${gate === null ? 'in its answers to probes, ' : ''}the TSA writes the right time, and signs with a registered unit`;
    return [...findings, finding('ok', code, message)];
  } catch (error) {
    return [finding('problem', code, errorText(error))];
  }
}

/** Only a note: today's tokens are sound, and scripts take a host out of service for a problem. */
export async function checkLog({ directory }: AgentConfig): Promise<readonly AgentFinding[]> {
  const error = await savedConflictsError(new LogWatchStore(join(directory, 'store')));
  return error === null ? [] : [finding('note', error.code, `${error.detail}. ${error.remedy}`)];
}

/** What files alone show. The agent logs these problems at every start. */
export async function checkHostFiles(config: AgentConfig): Promise<readonly AgentFinding[]> {
  const { gate, statusFile, commands } = config;
  return [
    ...(await checkChronyFiles(config)),
    ...(gate === null ? [] : [checkTsaPort(gate)]),
    ...[commands?.close, commands?.open].flatMap((command) => (command ? [checkCommand(command)] : [])),
    ...(statusFile === null || existsSync(dirname(statusFile))
      ? []
      : [finding('note', 'STATUS_FILE', `${dirname(statusFile)} must exist while the agent runs`)]),
    ...(!canStopTsa(config) && !config.plainClock
      ? [
          finding(
            'problem',
            'NO_OUTPUT',
            `the clock is audited, but nothing stops the TSA; configure gate, signServer, status, statusFile or onClose. ${IF_NO_TSA}`,
          ),
        ]
      : []),
  ];
}

/** Also asks the running chronyd, unless its files have shown already that it follows the agent. */
export async function checkHost(config: AgentConfig): Promise<readonly AgentFinding[]> {
  const findings = await checkHostFiles(config);
  if (findings.some(({ code }) => code === 'CHRONY_FOLLOWS_AGENT')) return findings;
  return [...findings, ...(await checkRunningChronyd(config))];
}

function checkTsaPort({ tsa }: GateConfig): AgentFinding {
  const url = new URL(tsa);
  const port = portOf(url);
  if (!isLoopback(hostOf(url)))
    return finding(
      'problem',
      'TSA_PORT',
      `the gate reaches the TSA at ${url.host}, which is not loopback, so others may reach it too; bind the TSA to 127.0.0.1, or make sure that a firewall admits only the gate`,
    );
  const addresses = listenersOn(port);
  const exposed = addresses.filter((address) => !isLoopback(address));
  if (exposed.length > 0)
    return finding(
      'problem',
      'TSA_PORT',
      `the TSA listens on ${exposed.map((host) => addressText({ host, port })).join(' and ')}, so clients can get tokens past the gate; bind it to 127.0.0.1`,
    );
  return addresses.length === 0
    ? finding('note', 'TSA_PORT', `nothing is seen to listen on port ${port}; check again while the TSA runs`)
    : finding('ok', 'TSA_PORT', `the TSA listens on port ${port} of loopback only`);
}

/** The addresses on which a TCP port is listened to, from Linux's tables of sockets (proc(5)); none on other systems. */
function listenersOn(port: number): readonly string[] {
  const LISTEN = '0A';
  const tables = ['/proc/net/tcp', '/proc/net/tcp6'].filter((file) => existsSync(file));
  return tables
    .flatMap((file) => readFileSync(file, 'latin1').split('\n'))
    .flatMap((line) => {
      const [, local = '', , state] = line.trim().split(/\s+/);
      const [address = '', digits = ''] = local.split(':');
      if (state !== LISTEN || parseInt(digits, 16) !== port) return [];
      // An address is printed as 32-bit words in the byte order of the machine.
      const bytes = Buffer.from(address, 'hex');
      if (endianness() === 'LE') bytes.swap32();
      return [
        bytes.length === 4
          ? bytes.join('.')
          : shortAddress(bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:')),
      ];
    });
}

function checkCommand([program]: Command): AgentFinding {
  if (/(^|\/)(sudo|su|doas|pkexec)$/.test(program))
    return finding(
      'problem',
      'COMMAND',
      `${program} cannot gain rights under taa-agent.service; call systemctl directly, and name the unit in /etc/polkit-1/rules.d/50-taa-agent.rules`,
    );
  const folders = program.includes('/') ? ['.'] : (process.env['PATH'] ?? '').split(delimiter);
  const path = folders.map((folder) => resolve(folder, program)).find(isExecutable);
  return path === undefined
    ? finding('problem', 'COMMAND', `${program} is not an executable program; give its full path`)
    : finding('ok', 'COMMAND', `${path} can be executed`);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
