/** `taactl client ntp-keys`: fetches a device's NTP key from every node, and prints the lines for chrony or NTPsec. */

import { lookUpDevice } from '#operations/cluster-client/device-lookup.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { flag } from '../../../shared/options.js';
import { command } from '../../cli/options.js';
import { deviceId, print, withConnection, warnerOf } from '../../cli/settings.js';
import { type NtpSource, fetchNtpKeys } from '#operations/operator/devices/ntp-keys.js';
import { lookUpConfirmed } from '../../order/confirm.js';

export const ntpKeysCommand = command(
  'ntp-keys <device>',
  {
    summary: 'Print the keys and settings with which a TSA takes time from the nodes by NTP',
    examples: ['taactl client ntp-keys tsa-1'],
  },
  (sub) =>
    sub
      .positional('device', deviceId)
      .option('ntpsec', flag('print the lines for NTPsec instead of chrony'))
      .option('renew', flag('replace the keys; the old ones stop working at once')),
  (flags, session) =>
    withConnection(flags, session, async (access) => {
      const { device } = await (flags.renew
        ? lookUpConfirmed(flags, session, access)
        : lookUpDevice(access, flags.device));
      const { servers, failed } = await fetchNtpKeys(
        access.connection,
        device,
        flags.renew,
        warnerOf(session),
      );
      print(session, flags, { device, servers, failed }, () =>
        (flags.ntpsec ? ntpsecLines : chronyLines)(servers),
      );
      if (failed.length > 0) session.exitCode = exitCodes.notFullyChecked;
    }),
);

const chronyLines = (servers: readonly NtpSource[]): string =>
  [
    '# For the key file of chrony (/etc/chrony/chrony.keys). These lines are secret.',
    ...servers.map(({ keyId, key }) => `${keyId} AES128 HEX:${key}`),
    '',
    `# For chrony.conf, in place of all other sources: ${servers.map(({ node }) => node).join(', ')}.`,
    ...servers.map(({ host, port, keyId }) => `server ${host} port ${port} key ${keyId} iburst`),
    '',
  ].join('\n');

const NTP_PORT = 123;

/** NTPsec 1.2.2, which Debian 12 has, sends only to port 123. */
const ntpsecLines = (servers: readonly NtpSource[]): string =>
  [
    '# For the key file of NTPsec (/etc/ntpsec/ntp.keys). These lines are secret.',
    ...servers.map(({ keyId, key }) => `${keyId} AES-128 ${key}`),
    '',
    `# For ntp.conf, in place of all other sources: ${servers.map(({ node }) => node).join(', ')}.`,
    'keys /etc/ntpsec/ntp.keys',
    `trustedkey ${servers.map(({ keyId }) => keyId).join(' ')}`,
    ...servers.flatMap(({ host, port, keyId }) => [
      ...(port === NTP_PORT
        ? []
        : [`# The firewall of ${host} must redirect UDP port ${NTP_PORT} to ${port}.`]),
      `server ${host} key ${keyId} iburst`,
    ]),
    '',
  ].join('\n');
