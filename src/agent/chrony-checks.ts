/** The checks of `taa-agent check` on the host's chronyd: how chronyd may step or slew the clock, and whether chronyd takes its time from the agent. */

import { isIP } from 'node:net';
import { join } from 'node:path';
import { isLoopback } from '#base/loopback.js';
import { queryChronyd } from '#clock/chronyd/query.js';
import { shortAddress } from '#clock/core/packets/chronyd-packets.js';
import {
  readClockAdjustments,
  readInBackground,
  type ClockAdjustments,
} from '#platform/files/chrony/configuration.js';
import { addressText, type HostPort } from '#platform/wire/host-port.js';
import { chronyFilesOf, judgeSlew, slewSettingsOf, type SlewVerdict } from '#sdk/chrony-slew.js';
import { listDirectory } from '#sdk/store/certificate-store.js';
import type { AgentConfig } from './config.js';
import { finding } from './core/findings.js';
import type { AgentFinding } from './core/status.js';
import { isLaboratory } from './identity.js';

/** chrony-wait holds the agent back until the error is this small, but for no longer than three minutes. */
const MAX_STEP_THRESHOLD_S = 0.1;
const NTP_PORT = 123;
const FOLLOW_THE_NODES =
  'It slews the monotonic clock from which the agent derives its time, so the two would correct each other. Let it follow the nodes, and add "noselect" to a line that only monitors the agent';

const isSameHost = (host: string, agent: HostPort): boolean =>
  isIP(host) === 0 ? isLoopback(host) : shortAddress(host) === shortAddress(agent.host);

/** Nothing proves how fast another program slews, so this is no "ok". */
const withoutChronyd = (cause: string): AgentFinding =>
  finding(
    'note',
    'CHRONY_SLEW',
    `${cause}, so nothing shows how fast this host's clock is slewed. On Linux, the tokens of an outage or of a slow signer then stay unconfirmed; chrony with "maxslewrate 500" avoids that`,
  );

export async function checkChronyFiles(config: AgentConfig): Promise<readonly AgentFinding[]> {
  if (!config.chrony.runs) return [withoutChronyd('the configuration states that no chronyd runs')];
  const file = config.chrony.configuration ?? undefined;
  const isExempt = slewSettingsOf(file, isLaboratory(config)) === null;
  const verdicts = await judgeSlew({ file });
  if (verdicts.length === 0) return [withoutChronyd('no chrony.conf was found')];
  return (await Promise.all(verdicts.map((verdict) => checkFile(verdict, config.ntp, isExempt)))).flat();
}

const tooFast = ({ reason, remedy }: NonNullable<SlewVerdict['slew']>, isExempt: boolean): AgentFinding =>
  isExempt
    ? finding('note', 'CHRONY_SLEW', `${reason}. Only a laboratory allows that; for a real TAA, ${remedy}`)
    : finding('problem', 'CHRONY_SLEW', `${reason}; ${remedy}`);

async function checkFile(
  verdict: SlewVerdict,
  ntp: HostPort | null,
  isExempt: boolean,
): Promise<readonly AgentFinding[]> {
  const { file } = verdict;
  const slew =
    verdict.kind === 'covered'
      ? finding(
          'ok',
          'CHRONY_SLEW',
          `${file} lets chronyd slew the clock by ${verdict.adjustments.maxSlewPpm} ppm`,
        )
      : tooFast(verdict.slew, isExempt);
  if (verdict.kind === 'unreadable') return [slew];
  return [slew, ...checkSteps(file, verdict.adjustments), ...(await checkConfiguredSources(file, ntp))];
}

function checkSteps(
  file: string,
  { stepThresholdS, atLeapSecond }: ClockAdjustments,
): readonly AgentFinding[] {
  const findings: AgentFinding[] = [];
  if (stepThresholdS > MAX_STEP_THRESHOLD_S)
    findings.push(
      finding(
        'note',
        'CHRONY_STEP',
        `${file} lets chronyd slew ${stepThresholdS === Infinity ? 'any error' : `an error of up to ${stepThresholdS} s`} after a boot, so audits may fail for many minutes; add "makestep ${MAX_STEP_THRESHOLD_S} 3" at its end`,
      ),
    );
  if (atLeapSecond === 'slew' || atLeapSecond === 'ignore')
    findings.push(
      finding(
        'problem',
        'CHRONY_LEAP_SECOND',
        `${file} says "leapsecmode ${atLeapSecond}", so audits fail after a leap second; use "leapsecmode system"`,
      ),
    );
  return findings;
}

async function checkConfiguredSources(file: string, ntp: HostPort | null): Promise<readonly AgentFinding[]> {
  if (ntp === null) return [];
  const sources = await readConfiguredSources(file);
  if (!sources.some(({ host, port }) => isSameHost(host, ntp) && port === ntp.port)) return [];
  const message = `${file} lets chronyd follow the agent at ${addressText(ntp)}. ${FOLLOW_THE_NODES}`;
  return [finding('problem', 'CHRONY_FOLLOWS_AGENT', message)];
}

/** The running chronyd may have sources that are in no file. */
export async function checkRunningChronyd(config: AgentConfig): Promise<readonly AgentFinding[]> {
  const { ntp, chrony } = config;
  if (ntp === null || !chrony.runs || chrony.commandPort === 0) return [];
  const view = await queryChronyd('127.0.0.1', chrony.commandPort, 1_000).view.catch(() => null);
  if (view === null) {
    const message = `no chronyd answers on port ${chrony.commandPort}; make sure that nothing sets this host's clock from ${addressText(ntp)}`;
    return [finding('note', 'CHRONY_SOURCES', message)];
  }
  // chronyd does not say the port of a source. A file may show that another server has the agent's address.
  const files = chronyFilesOf(chrony.configuration ?? undefined);
  const configured = (await Promise.all(files.map(readConfiguredSources))).flat();
  const isOtherServer = configured.some(({ host, port }) => isSameHost(host, ntp) && port !== ntp.port);
  const isFollowed = [view.selected, ...view.combined].some((source) =>
    isSameHost(source?.address ?? '', ntp),
  );
  return [
    isFollowed && !isOtherServer
      ? finding(
          'problem',
          'CHRONY_FOLLOWS_AGENT',
          `the running chronyd follows ${ntp.host}. ${FOLLOW_THE_NODES}`,
        )
      : finding('ok', 'CHRONY_SOURCES', 'the running chronyd does not follow the agent'),
  ];
}

/** The NTP servers that chronyd's files let it follow. */
async function readConfiguredSources(configuration: string): Promise<readonly HostPort[]> {
  const sources: HostPort[] = [];
  const readText = async (file: string, isSourceFile = false): Promise<string> => {
    const text = await readInBackground.readText(file);
    for (const line of text.split('\n')) {
      const [directive = '', ...values] = line.trim().split(/\s+/);
      const [host = '', ...options] = values.map((word) => word.toLowerCase());
      const port = options.includes('port') ? Number(options[options.indexOf('port') + 1]) : NTP_PORT;
      if (/^(server|pool|peer)$/i.test(directive) && !options.includes('noselect'))
        sources.push({ host, port });
      if (isSourceFile || !/^sourcedir$/i.test(directive)) continue;
      for (const folder of values)
        for (const name of listDirectory(folder).filter((one) => one.endsWith('.sources')))
          await readText(join(folder, name), true);
    }
    return text;
  };
  try {
    await readClockAdjustments(configuration, { ...readInBackground, readText }, 'ignore');
  } catch {
    // An unreadable configuration is a finding already, and the running chronyd is asked for the rest.
  }
  return sources;
}
